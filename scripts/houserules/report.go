package main

import (
	"cmp"
	"fmt"
	"go/token"
	"slices"
)

// finding is one place that breaks one rule.
type finding struct {
	file string // relative to the root, with slashes
	line int    // from 1; 0 if the finding is about the file as a whole
	rule string
	text string
}

func (f finding) String() string {
	if f.line == 0 {
		return fmt.Sprintf("%s: %s: %s", f.file, f.rule, f.text)
	}
	return fmt.Sprintf("%s:%d: %s: %s", f.file, f.line, f.rule, f.text)
}

// report collects findings.
type report struct {
	findings []finding
}

// at reports rule at a position of a parsed file.
func (r *report) at(fset *token.FileSet, pos token.Pos, rule, format string, args ...any) {
	p := fset.Position(pos)
	r.add(p.Filename, p.Line, rule, format, args...)
}

// add reports rule at a line of a file.
func (r *report) add(file string, line int, rule, format string, args ...any) {
	r.findings = append(r.findings, finding{file, line, rule, fmt.Sprintf(format, args...)})
}

// sorted returns the findings in order of place, each once.
func (r *report) sorted() []finding {
	slices.SortFunc(r.findings, func(a, b finding) int {
		return cmp.Or(cmp.Compare(a.file, b.file), cmp.Compare(a.line, b.line), cmp.Compare(a.rule+a.text, b.rule+b.text))
	})
	return slices.Compact(r.findings)
}
