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
	"github.com/hmdsefi/faultline/internal/testpattern"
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
	if !slices.Contains(names, testpattern.Top(p.Name)) { // they are sources of something else
		return nil
	}
	return names
}

// escapeGlob makes a pattern that matches only path.
func escapeGlob(path string) string {
	return regexp.MustCompile(`[*?[]`).ReplaceAllString(path, "[$0]")
}

// WhyNotRun says why this process does not run another test of the package: there is no such
// test function, or the flags of go test leave it out. It is empty if the process runs it, or if
// that cannot be told.
func (p Test) WhyNotRun(test string) string {
	name := testpattern.Top(test)
	if name == testpattern.Top(p.Name) {
		return ""
	}
	if all := p.Functions(); all != nil && !slices.Contains(all, name) {
		return "this package has no " + name
	}
	if run := flagValue("test.run"); !testpattern.Runs(name, run, "") {
		return fmt.Sprintf("-run %s leaves out %s", human.ShellQuote(run), name)
	}
	if skip := flagValue("test.skip"); !testpattern.Runs(name, "", skip) {
		return fmt.Sprintf("-skip %s leaves out %s", human.ShellQuote(skip), name)
	}
	return ""
}

// FailsFast reports whether go test has the flag -failfast.
func FailsFast() bool { return flagValue("test.failfast") == "true" }

// SelectsSubtests reports whether the flags of go test select among the subtests of the test.
func (p Test) SelectsSubtests() bool {
	return len(p.selectedBy(flagValue("test.run")))+len(p.selectedBy(flagValue("test.skip"))) > 0
}

// SelectedSubtests returns the expressions by which go test -run selects among the subtests
// of the test.
func (p Test) SelectedSubtests() []string { return p.selectedBy(flagValue("test.run")) }

func (p Test) selectedBy(pattern string) []string {
	var expressions []string
	for _, levels := range testpattern.Below(p.Name, pattern) {
		if len(levels) > 0 {
			expressions = append(expressions, levels[0])
		}
	}
	return expressions
}

// NamedSubtests returns the subtests that the pattern of go test -run spells out, each with all its levels below the test.
// It returns nil if the pattern selects more, such as all subtests or a choice of names.
func (p Test) NamedSubtests() []string { return p.namedBy(flagValue("test.run")) }

func (p Test) namedBy(pattern string) (names []string) {
	for _, levels := range testpattern.Below(p.Name, pattern) {
		name := testpattern.Plain(strings.Join(levels, "/"))
		if name == "" || strings.ContainsAny(name, "*?|()[]{}") || !testpattern.Runs(p.Name+"/"+name, pattern, "") {
			return nil
		}
		names = append(names, name)
	}
	return names
}

// AimedPattern returns the pattern of go test -run if it names the test and selects among its subtests, and else "".
func (p Test) AimedPattern() string {
	if run := flagValue("test.run"); testpattern.AimsAt(p.Name, run) {
		return run
	}
	return ""
}

func flagValue(name string) string {
	if f := flag.Lookup(name); f != nil {
		return f.Value.String()
	}
	return ""
}
