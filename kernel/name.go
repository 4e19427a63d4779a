package kernel

import (
	"errors"
	"fmt"
	"strings"
	"unicode"
	"unicode/utf8"
)

// CheckName returns an error unless the name of a node, check or role is safe to store in a file
// and to print on one line. A valid name is nonempty UTF-8 without control characters, line
// separators or bidirectional controls (U+202A to U+202E, U+2066 to U+2069).
func CheckName(name string) error {
	if name == "" {
		return errors.New("it is empty")
	}
	if !utf8.ValidString(name) {
		return errors.New("it is not valid UTF-8")
	}
	if i := strings.IndexFunc(name, unseen); i >= 0 {
		r, _ := utf8.DecodeRuneInString(name[i:])
		return fmt.Errorf("%U in it is a control character", r)
	}
	return nil
}

// unseen reports whether a character has an effect in place of a look.
func unseen(r rune) bool {
	return unicode.IsControl(r) || r == '\u2028' || r == '\u2029' || '\u202a' <= r && r <= '\u202e' || '\u2066' <= r && r <= '\u2069'
}
