// Package mask replaces the values in a message with #, so that two messages of one failure are equal in every run.
//
// Pins and findings store masked messages. So a change of these rules needs a migration.
package mask

import (
	"regexp"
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
