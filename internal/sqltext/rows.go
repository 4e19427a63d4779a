package sqltext

import (
	"strconv"
	"strings"
)

// MaxRows is how many rows of a result are worth keeping for [Rows].
const MaxRows = 5

// maxResult is how many characters of values a described result has.
const maxResult = 70

// Rows describes a result, such as "no rows", "20 rows", "id=7, name='x'" or "2 rows: id=1, id=2".
// count is how many rows a statement has returned or changed, and first has the described fields of
// the first rows that it has returned.
func Rows(count int, first [][]string) string {
	switch {
	case count == 0:
		return "no rows"
	case count == 1 && len(first) == 0:
		return "1 row"
	case count == 1:
		return Shorten(strings.Join(first[0], ", "), maxResult)
	}
	var keys []string
	for _, fields := range first {
		keys = append(keys, fields[:min(len(fields), 1)]...)
	}
	if len(keys) > 0 && count > len(keys) {
		keys = append(keys, "…")
	}
	return strings.TrimSuffix(strconv.Itoa(count)+" rows: "+Shorten(strings.Join(keys, ", "), maxResult), ": ")
}
