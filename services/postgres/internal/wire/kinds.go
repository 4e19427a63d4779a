package wire

import (
	"regexp"
	"slices"
	"strings"

	"github.com/hmdsefi/faultline/internal/sqltext"
)

// word matches the next word of a statement, with the parenthesis that makes it a call, or a semicolon.
var word = regexp.MustCompile(`[\w"$]+\s*\(?|;`)

var (
	// harmlessCalls are the keywords and functions without any effect that are followed by a parenthesis.
	harmlessCalls = strings.Fields(`ALL AND ANY AS AVG BY CAST COALESCE COUNT EXISTS FILTER FROM GREATEST IN JOIN LEAST LENGTH LOWER
		MAX MIN NOT NULLIF ON OR OVER SELECT SUM UPPER USING WHERE`)
	// effectWords make a query lock or write, or begin another statement.
	effectWords = strings.Fields("FOR INTO INSERT UPDATE DELETE MERGE ;")
)

// words returns the words of the running statement in upper case, without comments and strings.
func (s *Statements) words() []string {
	sql := sqltext.Bare(s.running.sql)
	return word.FindAllString(strings.ToUpper(strings.TrimRight(sql, "; \t\r\n")), -1)
}

// beginsWith reports whether the first word is among some keywords.
func beginsWith(words []string, keywords ...string) bool {
	return len(words) > 0 && slices.Contains(keywords, strings.TrimRight(words[0], "( \t\r\n"))
}

// IsPlainRead reports whether the text of the running statement shows that it neither writes nor locks rows.
func (s *Statements) IsPlainRead() bool {
	words := s.words()
	for _, w := range words {
		name, isCall := strings.CutSuffix(w, "(")
		if name = strings.TrimSpace(name); slices.Contains(effectWords, name) || isCall && !slices.Contains(harmlessCalls, name) {
			return false
		}
	}
	return len(words) == 0 || beginsWith(words, "SELECT", "WITH", "SHOW", "BEGIN", "START")
}

// IsScript reports whether the running statement consists of several statements.
func (s *Statements) IsScript() bool {
	return strings.Contains(s.running.sql, ";") && slices.Contains(s.words(), ";")
}

// IsCommit reports whether the running statement is COMMIT.
func (s *Statements) IsCommit() bool { return beginsWith(s.words(), "COMMIT", "END") }

// NamesDatabase reports whether the running statement creates, changes or drops a database.
func (s *Statements) NamesDatabase() bool {
	if !strings.Contains(strings.ToUpper(s.running.sql), "DATABASE") { // nearly always, and this test is faster
		return false
	}
	words := s.words()
	return beginsWith(words, "CREATE", "ALTER", "DROP") && beginsWith(words[1:], "DATABASE")
}
