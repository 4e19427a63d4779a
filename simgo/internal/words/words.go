// Package words splits and joins lists of arguments as the go command does for GOFLAGS.
package words

import (
	"regexp"
	"strings"
)

// word is quoted as a whole, or not at all. There are no escapes.
var word = regexp.MustCompile(`'([^']*)'|"([^"]*)"|(\S+)`)

// Split returns the words of a text.
func Split(text string) (list []string) {
	for _, m := range word.FindAllStringSubmatch(text, -1) {
		list = append(list, m[1]+m[2]+m[3])
	}
	return list
}

// Join is the inverse of [Split]. The result is never empty, because the go command replaces an empty
// GOFLAGS with what go env -w has stored.
func Join(list []string) string {
	var b strings.Builder
	for _, w := range list {
		switch {
		case !strings.ContainsAny(w, " \t\r\n"):
		case strings.Contains(w, "'"):
			w = `"` + w + `"`
		default:
			w = "'" + w + "'"
		}
		b.WriteString(" " + w)
	}
	return b.String() + " "
}
