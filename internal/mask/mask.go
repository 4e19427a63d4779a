// Package mask replaces the values in a message with #, so that two messages of one failure are equal in every run.
//
// Pins and findings store masked messages. So a change of these rules needs a migration.
package mask

import (
	"regexp"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"
)

// Value stands for a value.
const Value = "#"

var (
	quoted    = regexp.MustCompile(`"(\\.|[^"\\])*"`)
	bracketed = regexp.MustCompile(`\([^()]*\)|\[[^\[\]]*\]|\{[^{}]*\}`)
)

// Quoted masks the strings in a text, as %q writes them.
func Quoted(text string) string { return quoted.ReplaceAllString(text, Value) }

// Bracketed masks the lists, the arguments of calls and the asides in a text.
func Bracketed(text string) string {
	for bracketed.MatchString(text) {
		text = bracketed.ReplaceAllString(text, Value)
	}
	return text
}

// Bare returns a word without the punctuation around it.
func Bare(word string) string { return strings.Trim(word, ",;:.") }

// IsValue reports whether a bare word is a value: a single letter, or a word with a digit, an equals sign or a mask.
func IsValue(word string) bool {
	return strings.ContainsAny(word, Value+"=") ||
		strings.ContainsFunc(word, unicode.IsDigit) ||
		utf8.RuneCountInString(word) == 1
}

// Sentence masks the values among the words of a text, and drops the punctuation. Adjacent values become one.
func Sentence(text string) string {
	var bare []string
	for word := range strings.FieldsSeq(text) {
		if word = Bare(word); word != "" {
			bare = append(bare, word)
		}
	}
	return strings.Join(maskWords(bare), " ")
}

// LogLine masks all values in a line that a process has printed. It drops those at the start, such as a time.
func LogLine(line string) string {
	words := maskWords(strings.Fields(Bracketed(Quoted(line))))
	return strings.TrimSpace(strings.TrimPrefix(strings.Join(words, " "), Value))
}

func maskWords(words []string) []string {
	for i, word := range words {
		if bare := Bare(word); bare == "" || IsValue(bare) {
			words[i] = Value
		}
	}
	return slices.CompactFunc(words, func(a, b string) bool { return a == Value && b == Value })
}

// Words keeps only the words of a text, and masks the values among them. Unlike [LogLine] it keeps the words within quotes
// and brackets, where structured logs and the bodies of responses have their messages.
func Words(text string) string {
	isMark := func(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsDigit(r) }
	return strings.Join(maskWords(strings.FieldsFunc(text, isMark)), " ")
}
