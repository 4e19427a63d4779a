package overlay

import (
	"fmt"
	"go/version"
	"io/fs"
	"path"
	"slices"
	"strings"
)

// edit is a change of one file. The patches write it like a hunk of a unified diff,
// but with the file instead of line numbers:
//
//	# Why it is there.
//	@@ runtime/debug.go
//	 func NumCPU() int {
//	+	if simulated() {
//	+		return simCPUs
//	+	}
//
// The lines of context and those that are removed are the anchor, which must be in the
// file exactly once. With "every" behind the name of the file, one removed line and one
// added line are pieces of text, and the first is replaced wherever it stands.
// With "since go1.28" or "before go1.28" there, the edit is only for those releases.
type edit struct {
	file          string // below GOROOT/src
	old, new      string
	every         bool
	since, before string // minor releases, or empty
	place         string // of the edit itself, for errors
}

// editsIn returns the edits in a folder of patches that are for a release, in the order in which they apply.
func editsIn(folder, release string) ([]edit, error) {
	names, err := fs.Glob(patches, path.Join("patches", folder, "*.patch"))
	if err != nil {
		return nil, err
	}
	var edits []edit
	for _, name := range names {
		text, err := patches.ReadFile(name)
		if err != nil {
			return nil, err
		}
		list, err := parseEdits(name, string(text))
		if err != nil {
			return nil, err
		}
		edits = append(edits, list...)
	}
	return slices.DeleteFunc(edits, func(e edit) bool { return !e.isFor(release) }), nil
}

// isFor reports whether the edit applies to a release.
func (e *edit) isFor(release string) bool {
	isBefore := func(minor string) bool { return version.Compare(minorOf(release), minor) < 0 }
	return (e.since == "" || !isBefore(e.since)) && (e.before == "" || isBefore(e.before))
}

// parseHeader reads what follows the @@ of an edit.
func parseHeader(header, place string) (edit, error) {
	rest, before, hasBefore := strings.Cut(header, " before ")
	rest, since, hasSince := strings.Cut(rest, " since ")
	if hasBefore && !version.IsValid(before) || hasSince && !version.IsValid(since) {
		return edit{}, fmt.Errorf(`overlay: %s: %q has an invalid release; write "file.go every since go1.27 before go1.28"`, place, header)
	}
	file, every := strings.CutSuffix(rest, " every")
	return edit{file: path.Clean(file), every: every, since: since, before: before, place: place}, nil
}

// parseEdits reads a file of edits.
func parseEdits(name, text string) ([]edit, error) {
	var edits []edit
	blank := 0 // lines, which belong to an edit only if it goes on behind them
	for i, line := range strings.Split(strings.ReplaceAll(text, "\r\n", "\n"), "\n") {
		place := fmt.Sprintf("%s:%d", name, i+1)
		switch {
		case line == "":
			blank++
		case line[0] == '#':
		case strings.HasPrefix(line, "@@ "):
			e, err := parseHeader(line[3:], place)
			if err != nil {
				return nil, err
			}
			edits = append(edits, e)
			blank = 0
		case len(edits) > 0 && strings.ContainsRune(" +-", rune(line[0])):
			e := &edits[len(edits)-1]
			e.old += strings.Repeat("\n", blank)
			e.new += strings.Repeat("\n", blank)
			blank = 0
			e.add(line[0], line[1:])
		default:
			return nil, fmt.Errorf("overlay: %s: %q is neither a comment nor part of an edit", place, line)
		}
	}
	for _, e := range edits {
		if e.old == "" || e.old == e.new {
			return nil, fmt.Errorf("overlay: %s: the edit has no anchor or changes nothing", e.place)
		}
	}
	return edits, nil
}

// add adds a line with its mark.
func (e *edit) add(mark byte, line string) {
	if !e.every {
		line += "\n"
	}
	if mark != '+' {
		e.old += line
	}
	if mark != '-' {
		e.new += line
	}
}

// apply returns the text of the file after the edit.
func (e *edit) apply(text string) (string, error) {
	if e.every {
		if !strings.Contains(text, e.old) {
			return text, fmt.Errorf("%s: %s does not have this text:\n%s", e.place, e.file, e.old)
		}
		return strings.ReplaceAll(text, e.old, e.new), nil
	}
	at := linesAt(text, e.old)
	if len(at) != 1 {
		return text, fmt.Errorf("%s: %s has these lines %d times, not once:\n%s", e.place, e.file, len(at), e.old)
	}
	return text[:at[0]] + e.new + text[at[0]+len(e.old):], nil
}

// linesAt returns where in a text these whole lines are.
func linesAt(text, lines string) (at []int) {
	for start := 0; ; start++ {
		i := strings.Index(text[start:], lines)
		if i < 0 {
			return at
		}
		start += i
		if start == 0 || text[start-1] == '\n' {
			at = append(at, start)
		}
	}
}
