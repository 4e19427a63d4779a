package sqltext

import (
	"slices"
	"strconv"
	"strings"
)

// OfSQLite is [New] for the parameters of SQLite, such as ?, ?2 and :id. names has the name of each value, or "".
func OfSQLite(sql string, names, values []string) Statement {
	s := New(sql, values)
	// These lists are no map, because a local map takes a random seed from the calling goroutine. Only traced runs of a
	// program get here, so the program's own maps would then have another order.
	var seen []string
	var numbers []int
	highest := 0
	s.sql = Rewrite(SQLite, s.sql, func(t Token) string {
		text := t.Text
		if t.Kind == Name {
			return strings.Trim(text, "`")
		}
		if t.Kind != Parameter {
			return text
		}
		n, err := strconv.Atoi(text[1:])
		switch {
		case err == nil:
		case text == "?":
			n = highest + 1
		case slices.Contains(names, text[1:]):
			n = slices.Index(names, text[1:]) + 1
		case slices.Contains(seen, text):
			n = numbers[slices.Index(seen, text)]
		default:
			n = highest + 1
		}
		highest, seen, numbers = max(highest, n), append(seen, text), append(numbers, n)
		return "$" + strconv.Itoa(n)
	})
	return s
}

// Control returns "BEGIN", "COMMIT" or "ROLLBACK" for a single statement that begins or ends a transaction, or else "".
func (s Statement) Control() string {
	first, rest, _ := strings.Cut(strings.ToUpper(s.sql), " ")
	switch {
	case strings.Contains(rest, ";"):
	case first == "END":
		return "COMMIT"
	case first == "BEGIN", first == "COMMIT", first == "ROLLBACK" && !slices.Contains(strings.Fields(rest), "TO"):
		return first
	}
	return ""
}
