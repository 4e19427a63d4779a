package postgres

import (
	"regexp"
	"slices"
	"strings"

	"github.com/hmdsefi/faultline/internal/sqltext"
)

// query is a part of a script that the server gets at once.
type query struct {
	sql    string
	offset int    // in the script
	rows   []byte // input of COPY FROM STDIN; nil for other statements
}

var (
	// noTransaction matches the markers of goose, sql-migrate, dbmate, tern and Atlas, and the output of pg_dump.
	noTransaction = regexp.MustCompile(`(?im)^\s*(--\s*(\+goose\s+no transaction|\+migrate\s+up\s+notransaction|migrate:up\s+transaction:false|` +
		`atlas:txmode\s+none|PostgreSQL database dump)|---- tern: disable-tx ----)`)
	// needsPsql matches the start of a statement that fails if a whole script is one query.
	needsPsql = regexp.MustCompile(`(?i)^(?:\s|--.*\n|/\*(?s:.*?)\*/)*(\\|VACUUM\b|ALTER\s+SYSTEM\b|(CREATE|DROP)\s+DATABASE\b|` +
		`((CREATE|DROP)\s+(UNIQUE\s+)?INDEX|REINDEX\s+\w+)\s+CONCURRENTLY\b)`)
	// harmlessCommand matches the commands of psql that change no data.
	harmlessCommand = regexp.MustCompile(`^\\((un)?restrict|(un)?set|q?echo|warn|timing|pset|encoding|x)\b`)

	copyEnd = regexp.MustCompile(`(?m)^\\\.\r?$`)
)

// queries returns what the script's tool sends. Without a tool it returns the whole script, or its statements if it must
// run outside a transaction.
func (s script) queries() []query {
	if s.Tool != nil {
		return s.queriesOfTool()
	}
	list := s.statements()
	isForPsql := slices.ContainsFunc(list, func(q query) bool { return q.rows != nil || needsPsql.MatchString(q.sql) })
	if !isForPsql && !noTransaction.MatchString(s.SQL) {
		return []query{{sql: s.SQL}}
	}
	return slices.DeleteFunc(list, func(q query) bool { return harmlessCommand.MatchString(q.sql) })
}

func (s script) queriesOfTool() (list []query) {
	for _, q := range s.Tool.Queries {
		list = append(list, query{sql: s.SQL[q.Begin:q.End], offset: q.Begin})
	}
	if !s.Tool.InTransaction {
		return list
	}
	return slices.Concat([]query{{sql: "BEGIN"}}, list, []query{{sql: "COMMIT", offset: len(s.SQL)}})
}

// statements returns the statements of a script, and its commands of psql.
func (s script) statements() (list []query) {
	for start := 0; start < len(s.SQL); {
		begin, end, copies := nextStatement(s.SQL[start:])
		q := query{sql: s.SQL[start+begin : start+end], offset: start + begin}
		start += end
		var at []int
		if copies { // otherwise each statement would search the rest of the script
			at = copyEnd.FindStringIndex(s.SQL[start:])
		}
		if at != nil {
			_, rows, _ := strings.Cut(s.SQL[start:start+at[0]], "\n")
			q.rows, start = append([]byte{}, rows...), start+at[1]
		}
		// pg_dump 17 and later write this default, which older servers do not know.
		if !strings.HasSuffix(q.sql, "SET transaction_timeout = 0;") {
			list = append(list, q)
		}
	}
	return list
}

// nextStatement returns where the first statement of a text begins and ends, and whether it is COPY FROM STDIN.
// A command of psql counts as a statement.
func nextStatement(text string) (begin, end int, copies bool) {
	depth, previous := 0, "" // depth counts parentheses, BEGIN ATOMIC and CASE
	isEmpty := true
	for s := (sqltext.Scanner{Dialect: sqltext.PostgreSQL, Rest: text}); s.Rest != ""; {
		token := s.Next()
		if token.Kind == sqltext.Code && !strings.ContainsAny(token.Text, "();") {
			continue
		}
		end = len(text) - len(s.Rest)
		word := strings.ToUpper(token.Text)
		switch {
		case word == ";" && depth == 0:
			return 0, end, copies
		case token.Kind == sqltext.Command:
			if isEmpty || !harmlessCommand.MatchString(token.Text) { // otherwise the server refuses the statement around it
				return end - len(token.Text), end, false
			}
		case word == "(", word == "CASE" && depth > 0, word == "ATOMIC" && previous == "BEGIN":
			depth++
		case word == ")", word == "END":
			depth = max(depth-1, 0)
		case word == "STDIN" && previous == "FROM":
			copies = true
		}
		isEmpty = isEmpty && token.Kind == sqltext.Comment
		previous = word
	}
	return 0, len(text), false
}
