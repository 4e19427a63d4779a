package mutate

import (
	"fmt"
	"math"
	"path/filepath"
	"slices"
	"strings"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/human"
	"github.com/hmdsefi/faultline/internal/testpattern"
)

// meanings explains the results, in the order of a report.
var meanings = []struct {
	Result  Result
	Meaning string
}{
	{Caught, "a check fails"},
	{Unnoticed, "the servers do something else, and the test passes"},
	{NotReached, "no run gets there, or makes that guard decide"},
	{NoEffect, "no message, file or response changes; not scored"},
	{CaughtAtOnce, "it fails without faults; not scored"},
}

// mostListed is how many lines a list in the terminal has. The page has all.
const mostListed = 40

// Summary returns the report for the terminal. The score comes last, so that it stays on the screen.
func (r *Report) Summary() string {
	if len(r.Mutants) == 0 {
		return fmt.Sprintf("No line that has changed since %s has a mutant.\n", human.Visible(r.options.Since))
	}
	var b strings.Builder
	writeList(&b, "Functions that no run reaches. Add the operation or the fault that leads there:", r.unreachedByFile())
	writeList(&b, "Further lines that no run reaches, or where no run makes a guard decide:", r.unreachedLines())
	writeList(&b, "Assertions that no run calls, or that never hold:", r.Uncalled)
	writeList(&b, "Unnoticed mutants. Add the check or the fault that shows them:", r.unnoticed())
	writeList(&b, "The test fails without a mutant. These failures have caught nothing:", r.Failures)
	writeList(&b, "Mutants have led to failures that the original code has too. These are bugs, and have caught nothing:", r.bugs())
	for _, m := range meanings {
		fmt.Fprintf(&b, "  %5d  %-15s %s\n", r.Count(m.Result), m.Result, m.Meaning)
	}
	if open := r.Count(""); open > 0 {
		fmt.Fprintf(&b, "  %5d  %-15s %s\n", open, "not tried", "run the same command again to go on")
	}
	fmt.Fprintf(&b, "\n%s\n", human.Visible(r.Headline()))
	fmt.Fprintf(&b, "page:  %s\njson:  %s\n", filepath.Join(r.Dir, pageFile), filepath.Join(r.Dir, jsonFile))
	if i := slices.IndexFunc(r.Mutants, func(m *Mutant) bool { return m.Result == Unnoticed }); i >= 0 {
		fmt.Fprintf(&b, "try:   %s\n", human.Visible(r.command(r.Mutants[i])))
	}
	return b.String()
}

// Headline returns the score in a sentence.
func (r *Report) Headline() string {
	tests := fmt.Sprintf("%s of %s", human.Plural(r.Runs, "run"), human.List(r.Tests, 3))
	switch {
	case r.Count("") > 0: // the mutants that are not reached are all known by now, so they would weigh too much
		return fmt.Sprintf("No score yet: %s not tried", human.Plural(r.Count(""), "mutant"))
	case r.Scored() == 0:
		return "No score: no mutant counts for it"
	}
	text := fmt.Sprintf("Score %.0f%%: %d of %s caught by %s", math.Floor(r.Score()), r.Count(Caught), human.Plural(r.Scored(), "mutant"), tests)
	if r.IsRed {
		text += "; that may be too low, because the test fails without a mutant"
	}
	return text
}

func writeList(b *strings.Builder, title string, lines []string) {
	if len(lines) == 0 {
		return
	}
	fmt.Fprintln(b, title)
	for _, line := range lines[:min(len(lines), mostListed)] {
		fmt.Fprintf(b, "  %s\n", human.Visible(line))
	}
	if len(lines) > mostListed {
		fmt.Fprintf(b, "  and %d more on the page\n", len(lines)-mostListed)
	}
	fmt.Fprintln(b)
}

func (r *Report) unreachedByFile() (lines []string) {
	for i, f := range r.Unreached {
		if i == 0 || f.File != r.Unreached[i-1].File {
			lines = append(lines, f.File.Name+": "+f.Name)
		} else {
			lines[len(lines)-1] += ", " + f.Name
		}
	}
	return lines
}

// unreachedLines returns the lines with a mutant that is not reached, for each function that runs.
func (r *Report) unreachedLines() (lines []string) {
	var previous *Mutant
	for _, m := range r.Mutants {
		switch {
		case m.Result != NotReached || !m.Function.IsReached:
			continue
		case previous == nil || previous.Function != m.Function:
			lines = append(lines, m.Function.Name+": "+m.Position())
		case previous.Start.Line != m.Start.Line:
			lines[len(lines)-1] += fmt.Sprint(", ", m.Start.Line)
		}
		previous = m
	}
	return lines
}

func (r *Report) unnoticed() (lines []string) {
	mutants := slices.DeleteFunc(slices.Clone(r.Mutants), func(m *Mutant) bool { return m.Result != Unnoticed })
	width := 0
	for _, m := range mutants {
		width = max(width, len(m.Position()))
	}
	for _, m := range mutants {
		lines = append(lines, fmt.Sprintf("%s  %-*s  %9s  %s", m.ID, width, m.Position(), human.Plural(m.Runs, "run"), m.Description()))
	}
	return lines
}

func (r *Report) bugs() (lines []string) {
	for _, m := range r.Mutants {
		for _, bug := range m.Bugs {
			command := []string{"go test -run", human.ShellQuote(testpattern.Exact(bug.Test)), human.ShellQuote(r.options.Package)}
			for _, flag := range r.options.Flags {
				command = append(command, human.ShellQuote(flag))
			}
			lines = append(lines, bug.Failure, fmt.Sprintf("  FAULTLINE_SCHEDULE=%s %s", human.ShellQuote(bug.Schedule), strings.Join(command, " ")))
		}
	}
	return lines
}

// unmetProperties returns the properties that tests declare, and that none of their seeds has met.
func unmetProperties(parts []artifact.Coverage) (lines []string) {
	sums := map[string]*artifact.Coverage{}
	var tests []string
	for _, part := range parts {
		if sums[part.Test] == nil {
			sums[part.Test], tests = new(artifact.Coverage), append(tests, part.Test)
		}
		sums[part.Test].Merge(part)
	}
	for _, test := range tests {
		for _, p := range sums[test].Properties {
			if p.Seen == 0 {
				lines = append(lines, fmt.Sprintf("%s  %s %q", test, p.Kind, p.Name))
			}
		}
	}
	return lines
}
