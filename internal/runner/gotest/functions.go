package gotest

import (
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/hmdsefi/faultline/human"
	"github.com/hmdsefi/faultline/internal/protocol"
)

var testFunction = regexp.MustCompile(`(?m)^func ((?:Test|Fuzz)[\pL\pN_]*)[(\[]`)

// Functions returns the names of all test functions in the sources of the test's package,
// whatever their build constraints. It returns nil if the sources are not there, as when the
// binary runs on another machine.
func (p Test) Functions() []string {
	files, _ := filepath.Glob(filepath.Join(escapeGlob(p.Dir), "*_test.go")) // the pattern is valid
	var names []string
	for _, file := range files {
		text, err := os.ReadFile(file)
		if err != nil {
			return nil // one of them may be in it
		}
		for _, m := range testFunction.FindAllSubmatch(text, -1) {
			names = append(names, string(m[1]))
		}
	}
	if !slices.Contains(names, function(p.Name)) { // they are sources of something else
		return nil
	}
	return names
}

// escapeGlob makes a pattern that matches only path.
func escapeGlob(path string) string {
	return regexp.MustCompile(`[*?[]`).ReplaceAllString(path, "[$0]")
}

// function returns the test function that a test is of, or a subtest.
func function(test string) string {
	name, _, _ := strings.Cut(test, "/")
	return name
}

// WhyNotRun says why this process does not run another test of the package: there is no such
// test function, or the flags of go test leave it out. It is empty if the process runs it, or if
// that cannot be told.
func (p Test) WhyNotRun(test string) string {
	name := function(test)
	if name == function(p.Name) {
		return ""
	}
	if all := p.Functions(); all != nil && !slices.Contains(all, name) {
		return "this package has no " + name
	}
	if run := flagValue("test.run"); run != "" && !selects(run, name, false) {
		return fmt.Sprintf("-run %s leaves out %s", human.ShellQuote(run), name)
	}
	if skip := flagValue("test.skip"); skip != "" && selects(skip, name, true) {
		return fmt.Sprintf("-skip %s leaves out %s", human.ShellQuote(skip), name)
	}
	return ""
}

// SelectsSubtests reports whether the flags of go test select among the subtests of the test.
func (p Test) SelectsSubtests() bool {
	depth := strings.Count(p.Name, "/") + 1
	deeper := func(alternative string) bool { return len(protocol.Split(alternative, '/')) > depth }
	return slices.ContainsFunc(protocol.Split(flagValue("test.run"), '|'), deeper) ||
		slices.ContainsFunc(protocol.Split(flagValue("test.skip"), '|'), deeper)
}

// SelectedSubtests returns the expressions by which go test -run selects among the subtests
// of the test.
func (p Test) SelectedSubtests() []string { return p.selectedBy(flagValue("test.run")) }

func (p Test) selectedBy(pattern string) []string {
	var expressions []string
	names := strings.Split(p.Name, "/")
	for _, alternative := range protocol.Split(pattern, '|') {
		if levels := protocol.Split(alternative, '/'); len(levels) > len(names) && matchEach(levels, names) {
			expressions = append(expressions, levels[len(names)])
		}
	}
	return expressions
}

// matchEach reports whether each name matches the expression of its level.
func matchEach(levels, names []string) bool {
	for i, name := range names {
		if ok, err := regexp.MatchString(levels[i], name); !ok || err != nil {
			return false
		}
	}
	return true
}

func flagValue(name string) string {
	if f := flag.Lookup(name); f != nil {
		return f.Value.String()
	}
	return ""
}

// selects reports whether a pattern of -run or -skip matches a test function. With whole, it must
// match all subtests too. The pattern has alternatives, and these have an expression for each level.
func selects(pattern, function string, whole bool) bool {
	for _, alternative := range protocol.Split(pattern, '|') {
		levels := protocol.Split(alternative, '/')
		if whole && len(levels) > 1 {
			continue
		}
		if ok, err := regexp.MatchString(levels[0], function); ok || err != nil {
			return err == nil
		}
	}
	return false
}
