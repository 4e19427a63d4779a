package deployment

import (
	"regexp"
	"slices"
	"strings"

	"github.com/hmdsefi/faultline/internal/runner/world/services"
	"github.com/hmdsefi/faultline/internal/sqltext"
)

// sending says how a tool gives a file to the server.
type sending struct {
	// split returns the queries of an up section.
	split func(sql string) []services.Span
	// noTransaction matches the marker without which the tool begins a transaction. It is nil if the tool begins none.
	noTransaction *regexp.Regexp
	// isRaw says that the tool knows neither down sections nor byte order marks.
	isRaw bool
	// splitsMarked says that the tool sends a file with that marker statement by statement, as psql does.
	splitsMarked bool
}

// scriptOf returns a new file as the tool sends it. t may be nil.
func (t *tool) scriptOf(m migration, applied []migration) services.Script {
	if t == nil || t.sends == nil || slices.ContainsFunc(applied, t.sends.wouldFail) { // The release uses an option of the tool.
		return m.Script
	}
	return t.sends.scriptOf(m)
}

func (s *sending) scriptOf(m migration) services.Script {
	script, isMarked := m.Script, s.noTransaction != nil && s.noTransaction.MatchString(m.SQL)
	if isMarked && s.splitsMarked {
		return script
	}
	if s.isRaw {
		script.SQL = m.raw
	}
	script.Tool = &services.Sending{Queries: s.split(script.SQL), InTransaction: s.noTransaction != nil && !isMarked}
	return script
}

// wouldFail reports whether the tool would send a byte order mark, or a statement that cannot run in its transaction.
func (s *sending) wouldFail(m migration) bool {
	script := s.scriptOf(m)
	if strings.HasPrefix(script.SQL, byteOrderMark) {
		return true
	}
	return script.Tool != nil && slices.ContainsFunc(script.Tool.Queries, func(q services.Span) bool {
		alone, others := countStatements(script.SQL[q.Begin:q.End])
		return alone > 0 && (script.Tool.InTransaction || alone+others > 1)
	})
}

// outsideOfTransactions matches the statements that PostgreSQL refuses within a transaction.
var outsideOfTransactions = regexp.MustCompile(`(?i)^\s*(VACUUM|ALTER\s+SYSTEM|(CREATE|DROP)\s+DATABASE|` +
	`((CREATE|DROP)\s+(UNIQUE\s+)?INDEX|REINDEX\s+\w+)\s+CONCURRENTLY)\b`)

// countStatements returns how many statements of a text cannot run in a transaction, and how many others it has.
func countStatements(sql string) (alone, others int) {
	var code strings.Builder // without comments, and without the semicolons of strings
	for s := (sqltext.Scanner{Dialect: sqltext.PostgreSQL, Rest: sql}); s.Rest != ""; {
		switch token := s.Next(); {
		case token.Kind == sqltext.Comment:
			code.WriteByte(' ')
		case token.Kind == sqltext.Code || !strings.Contains(token.Text, ";"):
			code.WriteString(token.Text)
		}
	}
	for statement := range strings.SplitSeq(code.String(), ";") {
		if outsideOfTransactions.MatchString(statement) {
			alone++
		} else if strings.TrimSpace(statement) != "" {
			others++
		}
	}
	return alone, others
}

func asOneQuery(sql string) []services.Span { return []services.Span{{End: len(sql)}} }

var (
	blockBegin = regexp.MustCompile(`(?im)^--\s*\+(goose|migrate)\s+StatementBegin`)
	blockEnd   = regexp.MustCompile(`(?im)^--\s*\+(goose|migrate)\s+StatementEnd`)
	// wordOfComment matches a line from its first word that begins with two dashes.
	wordOfComment = regexp.MustCompile(`(^|\s)--.*`)
)

// atLineEnds splits as goose and sql-migrate do, which know no SQL. A query ends with each line that ends with a semicolon,
// even within a string or a function. Only a block from StatementBegin to StatementEnd stays whole.
func atLineEnds(sql string) (queries []services.Span) {
	var next services.Span
	isInBlock := false
	for line := range strings.Lines(sql) {
		if next.Begin == next.End && !hasSQL(line) {
			next.Begin += len(line)
		}
		next.End += len(line)
		endsQuery := !isInBlock && strings.HasSuffix(strings.TrimSpace(wordOfComment.ReplaceAllString(line, "")), ";")
		if blockBegin.MatchString(line) {
			isInBlock = true
		} else if blockEnd.MatchString(line) {
			isInBlock, endsQuery = false, true
		}
		if endsQuery && next.Begin < next.End {
			queries, next.Begin = append(queries, next), next.End
		}
	}
	if hasSQL(sql[next.Begin:]) {
		queries = append(queries, next)
	}
	return queries
}
