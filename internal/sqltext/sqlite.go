package sqltext

import (
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// quotedOrParameter matches what is in quotes too, because a question mark there is no parameter.
var quotedOrParameter = regexp.MustCompile(`'[^']*'|"[^"]*"|\x60\w+\x60|\?\d*|[:@$]\w+`)

// OfSQLite is [New] for the parameters of SQLite, such as ?, ?2 and :id. names has the name of each value, or "".
func OfSQLite(sql string, names, values []string) Statement {
	s := New(sql, values)
	highest, numbers := 0, map[string]int{}
	s.sql = quotedOrParameter.ReplaceAllStringFunc(s.sql, func(text string) string {
		if strings.Contains("'\"`", text[:1]) {
			return strings.Trim(text, "`")
		}
		n, err := strconv.Atoi(text[1:])
		switch {
		case err == nil:
		case text == "?":
			n = highest + 1
		case slices.Contains(names, text[1:]):
			n = slices.Index(names, text[1:]) + 1
		case numbers[text] != 0:
			n = numbers[text]
		default:
			n = highest + 1
		}
		highest, numbers[text] = max(highest, n), n
		return "$" + strconv.Itoa(n)
	})
	return s
}
