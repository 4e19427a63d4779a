package mutate

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/hmdsefi/faultline/human"
	"github.com/hmdsefi/faultline/internal/testpattern"
)

// Report has the verdicts on the mutants that were chosen.
type Report struct {
	Mutants []*Mutant // in the order of the source
	Dir     string    // has the page and the JSON file

	Tests     []string
	Runs      int         // of those tests without a mutant
	Failures  []string    // of those runs
	IsRed     bool        // those failures fail a test, so its checks can have caught less than they would
	Unreached []*Function // with a chosen mutant, that no run calls
	Uncalled  []string    // assertions

	options Options
}

// The files in the directory of a report.
const (
	pageFile = "mutants.html"
	jsonFile = "mutants.json"
)

// noteReach adds what the runs without a mutant have shown.
func (r *Report) noteReach(p *project, j *judge) error {
	isAnyReached := false
	for _, f := range p.files {
		for _, function := range f.functions {
			function.IsReached = j.visits(function.number)
			isAnyReached = isAnyReached || function.IsReached
		}
		for _, a := range f.assertions {
			if !j.visits(a.number) {
				r.Uncalled = append(r.Uncalled, a.Position()+"  "+human.Shorten(oneLine(a.Text()), longestCode))
			}
		}
	}
	if !isAnyReached {
		return errors.New("no run calls any function of the mutated packages; name those that the test runs with --target")
	}
	for _, m := range r.Mutants {
		if !m.Function.IsReached && !slices.Contains(r.Unreached, m.Function) {
			r.Unreached = append(r.Unreached, m.Function)
		}
	}
	for _, test := range j.tests {
		r.noteTest(test)
	}
	return nil
}

func (r *Report) noteTest(test *reference) {
	r.Tests, r.Runs = append(r.Tests, test.name), r.Runs+len(test.runs)
	r.IsRed = r.IsRed || test.hasFailed
	for i, f := range test.failures {
		if slices.Index(test.known, test.known[i]) == i {
			r.Failures = append(r.Failures, f.Test+": "+f.Headline)
		}
	}
	r.Uncalled = append(r.Uncalled, unmetProperties(test.coverage)...)
}

// Count returns how many mutants have a result.
func (r *Report) Count(result Result) (n int) {
	for _, m := range r.Mutants {
		if m.Result == result {
			n++
		}
	}
	return n
}

// Scored returns how many mutants count for the score.
func (r *Report) Scored() int { return r.Count(Caught) + r.Count(Unnoticed) + r.Count(NotReached) }

// Score returns the percentage of those mutants that are caught. It is 100 if there are none.
func (r *Report) Score() float64 {
	if r.Scored() == 0 {
		return 100
	}
	return 100 * float64(r.Count(Caught)) / float64(r.Scored())
}

// files returns the mutants of each file, in the order of the source.
func (r *Report) files() (groups [][]*Mutant) {
	for i, m := range r.Mutants {
		if i == 0 || m.File != r.Mutants[i-1].File {
			groups = append(groups, nil)
		}
		groups[len(groups)-1] = append(groups[len(groups)-1], m)
	}
	return groups
}

func (r *Report) write() error {
	page, err := r.page()
	if err != nil {
		return err
	}
	return errors.Join(os.WriteFile(filepath.Join(r.Dir, pageFile), page, 0o644), os.WriteFile(filepath.Join(r.Dir, jsonFile), r.json(), 0o644))
}

// command returns the command that runs the tests with a mutant. If the mutant is caught, it makes only that run.
func (r *Report) command(m *Mutant) string {
	o := &r.options
	var words []string
	if m.Run != "" {
		words = append(words, "FAULTLINE_SEED="+human.ShellQuote(m.Run))
	}
	for _, name := range []string{"FAULTLINE_BUDGET", "FAULTLINE_SEEDS", "FAULTLINE_BASE_SEED"} { // they choose the runs
		if value := os.Getenv(name); value != "" && m.Run == "" {
			words = append(words, name+"="+human.ShellQuote(value))
		}
	}
	if value := os.Getenv("FAULTLINE_MAX_DELAY"); value != "" { // it changes what a seed means
		words = append(words, "FAULTLINE_MAX_DELAY="+human.ShellQuote(value))
	}
	words = append(words, "faultline", "mutate", "--mutant", m.ID)
	if m.Test != "" {
		words = append(words, "--run", human.ShellQuote(testpattern.Exact(m.Test)))
	} else if o.Run != "" {
		words = append(words, "--run", human.ShellQuote(o.Run))
	}
	for _, pattern := range o.Targets {
		words = append(words, "--target", human.ShellQuote(pattern))
	}
	words = append(words, human.ShellQuote(o.Package))
	for i, flag := range o.Flags {
		if i == 0 {
			words = append(words, "--")
		}
		words = append(words, human.ShellQuote(flag))
	}
	return strings.Join(words, " ")
}

// Position returns the file and the line.
func (p place) Position() string { return fmt.Sprintf("%s:%d", p.File.Name, p.Start.Line) }

const longestCode = 80

// Description says in a line what the mutant does.
func (m *Mutant) Description() string {
	code := human.Shorten(oneLine(m.Text()), longestCode)
	switch m.Replacement {
	case "", "error(nil)":
		return fmt.Sprintf("%s: %s", m.Operator, code)
	case "true", "false":
		return fmt.Sprintf("%s: %s is always %s", m.Operator, code, m.Replacement)
	}
	return fmt.Sprintf("%s: %s becomes %s", m.Operator, code, human.Shorten(oneLine(m.Replacement), longestCode))
}

// Evidence returns the result with its reason.
func (v Verdict) Evidence() string {
	switch {
	case v.Result == "":
		return "not tried"
	case v.Failure != "":
		return fmt.Sprintf("%s: %s", v.Result, v.Failure)
	case v.Runs > 0:
		return fmt.Sprintf("%s in %s", v.Result, human.Plural(v.Runs, "run"))
	}
	return string(v.Result)
}
