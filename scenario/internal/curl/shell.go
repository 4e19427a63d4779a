package curl

import (
	"fmt"
	"slices"
	"strings"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/human"
)

// text is a part of a request, in pieces.
type text []piece

// piece is a literal text, or else an expansion of the shell, such as ${SAVED_ID}.
type piece struct{ literal, expansion string }

func literal(s string) text { return text{{literal: s}} }

// address returns a word for a target, after the expansion that stands for its host.
func (t text) address(base string) string {
	isSpecial := func(p piece) bool { return !isPlain(p.literal) || strings.ContainsAny(p.literal, "\"$`\\!") }
	if slices.ContainsFunc(t, isSpecial) {
		return `"` + base + `"` + t.word()
	}
	for _, p := range t {
		base += p.literal + p.expansion
	}
	return `"` + base + `"`
}

// word returns a word in which the shell expands only the expansions.
func (t text) word() (word string) {
	for _, p := range t {
		switch {
		case p.expansion != "":
			word += `"` + p.expansion + `"`
		case isPlain(p.literal):
			word += human.ShellQuote(p.literal)
		default:
			word += `"$(` + text{p}.printf() + `)"`
		}
	}
	return word
}

// isPlain reports whether a text can be shown and pasted as it is.
func isPlain(text string) bool {
	text = strings.ReplaceAll(text, "\n", "")
	return artifact.Visible(text) == text && strings.ToValidUTF8(text, "") == text
}

// printf returns a command in printable ASCII that writes any bytes.
func (t text) printf() string {
	var format, arguments strings.Builder
	for _, p := range t {
		if p.expansion != "" {
			format.WriteString("%s")
			arguments.WriteString(` "` + p.expansion + `"`)
		}
		for _, c := range []byte(p.literal) {
			switch i := strings.IndexByte("\r\n\t\\", c); {
			case i >= 0:
				format.WriteString(`\` + `rnt\`[i:i+1])
			case c == '%':
				format.WriteString("%%")
			case c < ' ' || c > '~':
				fmt.Fprintf(&format, `\%03o`, c)
			default:
				format.WriteByte(c)
			}
		}
	}
	return "printf -- " + human.ShellQuote(format.String()) + arguments.String()
}
