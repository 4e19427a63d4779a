package wire

import (
	"regexp"
	"slices"
	"strings"
	"unicode"

	"github.com/hmdsefi/faultline/internal/sqltext"
	"github.com/hmdsefi/faultline/kernel/fact"
)

// These limit a described statement and each of its values, in characters.
const maxSQL, maxValue = 400, 40

// OneLine returns the start of a statement on one line.
func OneLine(sql string) string {
	return sqltext.Shorten(strings.Join(strings.Fields(strings.ToValidUTF8(sql, "\ufffd")), " "), maxSQL)
}

// Text returns the statement on one line, followed by its parameters.
func (c *Conversation) Text() string {
	if len(c.values) == 0 {
		return OneLine(c.sql)
	}
	return OneLine(c.sql) + " [" + sqltext.Shorten(strings.Join(c.values, ", "), maxSQL) + "]"
}

// Brief implements [sqlnode.Statement].
func (c *Conversation) Brief() string { return c.statement().Brief() }

// Access implements [sqlnode.Statement].
func (c *Conversation) Access() fact.Access { return c.statement().Access() }

func (c *Conversation) statement() sqltext.Statement {
	return sqltext.OfMySQL(strings.ToValidUTF8(c.sql, "\ufffd"), c.values)
}

// verb returns the first word of the statement in upper case.
func (c *Conversation) verb() string {
	var word string
	for s := (sqltext.Scanner{Dialect: sqltext.MySQL, Rest: c.sql}); s.Rest != ""; {
		if token := s.Next(); unicode.IsLetter(rune(token.Text[0])) {
			word += token.Text
		} else if word != "" {
			break
		}
	}
	return strings.ToUpper(word)
}

var (
	ddl             = regexp.MustCompile(`^(CREATE|ALTER|DROP|RENAME|TRUNCATE)\b`)
	temporaryObject = regexp.MustCompile(`\b(TEMPORARY TABLE|DROP PREPARE)\b`)
)

// hasRun reports whether the command has succeeded, and one of its bare statements matches.
func (c *Conversation) hasRun(matches func(statement string) bool) bool {
	return c.Runs() && !c.outcome.hasFailed && slices.ContainsFunc(sqltext.BareMySQL(c.sql), matches)
}

// HasChangedSchema reports whether the command contains DDL and has succeeded.
func (c *Conversation) HasChangedSchema() bool {
	return c.hasRun(func(s string) bool { return ddl.MatchString(s) && !temporaryObject.MatchString(s) })
}

// HasStoredRows reports whether the command has changed rows for good. XA COMMIT and engines without
// transactions, such as MyISAM, do that without a commit that the gate can see.
func (c *Conversation) HasStoredRows() bool {
	if c.InTransaction() {
		return false
	}
	hasWritten := c.outcome.count > 0 && c.writesRows()
	return hasWritten || c.hasRun(func(s string) bool { return strings.HasPrefix(s, "XA COMMIT") })
}

func (c *Conversation) writesRows() bool {
	return slices.Contains([]string{"INSERT", "REPLACE", "UPDATE", "DELETE"}, c.verb())
}

// NoRows implements [sqlnode.Statement].
func (c *Conversation) NoRows() bool {
	o := &c.outcome
	if o.count > 0 || o.hasMatched || o.hasFailed || !c.Runs() {
		return false
	}
	return len(o.columns) > 0 || c.writesRows()
}

// Result implements [sqlnode.Statement]. It is empty if the result says nothing, as for BEGIN or the
// insertion of one row.
func (c *Conversation) Result() string {
	o := &c.outcome
	switch {
	case o.count == 0 && o.hasMatched:
		return "no change"
	case o.count == 0 && !c.NoRows(), o.count == 1 && len(o.rows) == 0 && c.verb() == "INSERT":
		return ""
	}
	var rows [][]string
	for _, payload := range o.rows {
		rows = append(rows, c.fields(payload))
	}
	return sqltext.Rows(o.count, rows)
}

// fields describes the values of a row, each with the name of its column.
func (c *Conversation) fields(payload []byte) (fields []string) {
	const skippedBits = 8 + 2 // the header of a binary row, and the unused bits of its bitmap
	r, isBinary := &reader{payload}, c.command == comExecute
	var nulls bitmap
	if isBinary {
		nulls = r.bitmap(skippedBits + len(c.outcome.columns))
	}
	for i, column := range c.outcome.columns {
		value := "NULL"
		if isBinary && !nulls.has(skippedBits+i) {
			value = column.readBinary(r)
		} else if !isBinary && !r.skipNull() {
			value = column.describe(r.text())
		}
		fields = append(fields, sqltext.Shorten(column.name, maxName)+"="+value)
	}
	return fields
}

// maxName limits the name of a column, which for an expression is the whole expression.
const maxName = 24
