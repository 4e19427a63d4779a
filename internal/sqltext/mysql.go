package sqltext

import (
	"regexp"
	"strconv"
	"strings"
)

// BareMySQL returns the statements of a text in upper case, with single spaces and without comments.
// Each string and each quoted name becomes an empty string, unless the name needs no quotes.
// The body of a routine is divided at its semicolons too.
func BareMySQL(sql string) (statements []string) {
	bare := Rewrite(MySQL, sql, func(t Token) string {
		switch {
		case t.Kind == Code, t.Kind == Name && plainName.MatchString(t.Text):
			return t.Text
		case t.Kind == String, t.Kind == Name:
			return "''"
		}
		return " "
	})
	for statement := range strings.SplitSeq(strings.ToUpper(bare), ";") {
		statements = append(statements, singleLine(statement))
	}
	return statements
}

var plainName = regexp.MustCompile("^`\\w+`$")

// OfMySQL is [New] for the quotes, the comments and the parameters of MySQL.
func OfMySQL(sql string, values []string) Statement {
	count := 0
	sql = Rewrite(MySQL, sql, func(t Token) string {
		switch {
		case t.Kind == Comment, t.Kind == Marker:
			return " "
		case t.Kind == Name:
			return strings.Trim(t.Text, "`")
		case t.Kind == String && len(t.Text) >= 2:
			return standardString(t.Text)
		case t.Text == "?" && count < len(values):
			count++
			return "$" + strconv.Itoa(count)
		}
		return t.Text
	})
	return Statement{singleLine(sql), values}
}

// standardString returns a string of MySQL with the quotes of standard SQL.
func standardString(quoted string) string {
	quote, text := quoted[0], []byte(nil)
	for i := 1; i < len(quoted)-1; i++ {
		c, next := quoted[i], quoted[i+1]
		if c == quote || c == '\\' && strings.IndexByte(`'"\`, next) >= 0 {
			i++
		}
		text = append(text, quoted[i])
	}
	return "'" + strings.ReplaceAll(string(text), "'", "''") + "'"
}
