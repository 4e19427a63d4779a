// Package sqltext divides SQL into tokens, and describes statements for reports. It knows only their common forms.
package sqltext

import (
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"unicode/utf8"
)

// Statement is a statement with the values of its parameters.
type Statement struct {
	sql    string // in one line, without comments
	values []string
}

// Lengths in characters: of a brief statement without its parameters, and of a list of columns that it keeps.
const maxBrief, maxColumns = 170, 40

var (
	selectedColumns = regexp.MustCompile(`(?i)\b(SELECT )([^()]+?)( FROM )`)
	returnedColumns = regexp.MustCompile(`(?i)\b(RETURNING )([^()]+)()$`)
	change          = regexp.MustCompile(`(?i)\b(?:INSERT INTO|DELETE FROM|UPDATE \S+(?: AS)?(?: \w+)? SET) `)
	placeholder     = regexp.MustCompile(`'[^']*'|\$\d+`)
)

// New returns a statement whose parameters are $1, $2 and so on. The values are literals.
func New(sql string, values []string) Statement {
	sql = Rewrite(Basic, sql, func(t Token) string {
		if t.Kind == Comment {
			return " "
		}
		return t.Text
	})
	return Statement{singleLine(sql), values}
}

func singleLine(sql string) string {
	return strings.TrimRight(strings.Join(strings.Fields(sql), " "), "; ")
}

// Bare returns SQL without its comments and strings.
func Bare(sql string) string {
	return Rewrite(Basic, sql, func(t Token) string {
		if t.Kind == Code {
			return t.Text
		}
		return " "
	})
}

// Brief returns the statement in few words, with its parameters in place. It leaves out comments and long lists of
// columns. Of a long statement with WITH it keeps the part that changes data.
func (s Statement) Brief() string {
	sql := s.sql
	for _, columns := range []*regexp.Regexp{selectedColumns, returnedColumns} {
		sql = columns.ReplaceAllStringFunc(sql, func(text string) string {
			if m := columns.FindStringSubmatch(text); m != nil && len(m[2]) > maxColumns {
				return m[1] + "…" + m[3]
			}
			return text
		})
	}
	if at := change.FindStringIndex(sql); at != nil && len(sql) > maxBrief && strings.EqualFold(sql[:len("WITH")], "WITH") {
		sql = "WITH … " + sql[at[0]:]
	}
	return s.fill(Shorten(sql, maxBrief))
}

// fill puts the values of the parameters into a part of the statement.
func (s Statement) fill(sql string) string {
	return placeholder.ReplaceAllStringFunc(sql, func(name string) string {
		if n, _ := strconv.Atoi(name[1:]); n >= 1 && n <= len(s.values) {
			return s.values[n-1]
		}
		return name
	})
}

// Shorten cuts a text after some characters, and marks the cut.
func Shorten(text string, most int) string {
	if utf8.RuneCountInString(text) <= most {
		return text
	}
	return fmt.Sprintf("%.*s…", most, text)
}
