// Package accepted reads and writes the file in which a module lists the failures that faultline test accepts.
package accepted

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/hmdsefi/faultline/internal/protocol"
)

// FileName is the name of the file, beside go.mod.
const FileName = "faultline.accepted"

// Entry is one accepted failure.
type Entry struct {
	Package   string // import path
	Test      string // the test function; the entry covers its subtests
	Class     protocol.Class
	Signature string
	Comment   string // the lines with # that people have written above it, with their line ends
}

const separator = " | "

// String returns the line of an entry, without its comment.
func (e Entry) String() string {
	return e.Package + " " + e.Test + separator + string(e.Class) + separator + e.Signature
}

// header begins the file.
const header = `# These failures do not fail "faultline test". Each line has a test, a class and a signature.
# "faultline test --accept" writes this file. It keeps a comment that stands right above a line.
`

// Read reads the file of the module in dir. A module without the file has no entries.
func Read(dir string) ([]Entry, error) {
	path := filepath.Join(dir, FileName)
	data, err := os.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	var entries []Entry
	comment := ""
	for i, line := range strings.Split(strings.TrimPrefix(string(data), "\ufeff"), "\n") {
		switch line = strings.TrimSpace(line); {
		case line == "" || slices.Contains(strings.Split(header, "\n"), line):
		case strings.HasPrefix(line, "#"):
			comment += line + "\n"
		default:
			e, err := parse(line)
			if err != nil {
				return nil, fmt.Errorf("%s:%d: %w; correct the line, or remove it and run faultline test --accept", path, i+1, err)
			}
			e.Comment, comment = comment, ""
			entries = append(entries, e)
		}
	}
	return entries, nil
}

func parse(line string) (Entry, error) {
	fields := strings.SplitN(line, separator, 3)
	names := strings.Fields(fields[0])
	if len(fields) < 3 || len(names) != 2 {
		return Entry{}, fmt.Errorf("%q is not of the form PACKAGE TEST | CLASS | SIGNATURE", line)
	}
	e := Entry{Package: names[0], Test: names[1], Class: protocol.Class(fields[1]), Signature: fields[2]}
	if !slices.Contains(protocol.Classes(), e.Class) {
		return Entry{}, fmt.Errorf("%q is no class of failures; the classes are %q", e.Class, protocol.Classes())
	}
	return e, nil
}

// Write replaces the file of the module in dir, whole or not at all. It sorts the entries, and keeps the first
// of equal ones. Without entries it removes the file.
func Write(dir string, entries []Entry) error {
	path := filepath.Join(dir, FileName)
	if len(entries) == 0 {
		if err := os.Remove(path); !errors.Is(err, fs.ErrNotExist) {
			return err
		}
		return nil
	}
	entries = slices.Clone(entries)
	slices.SortStableFunc(entries, func(a, b Entry) int { return cmp.Compare(a.String(), b.String()) })
	entries = slices.CompactFunc(entries, func(a, b Entry) bool { return a.String() == b.String() })
	var text strings.Builder
	text.WriteString(header + "\n")
	for _, e := range entries {
		text.WriteString(e.Comment + e.String() + "\n")
	}
	temporary := fmt.Sprintf("%s.%d.tmp", path, os.Getpid())
	err := os.WriteFile(temporary, []byte(text.String()), 0o644) //nolint:gosec // people commit this file
	if err == nil {
		err = os.Rename(temporary, path)
	}
	if err != nil {
		_ = os.Remove(temporary)
	}
	return err
}
