package main

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/hmdsefi/faultline/internal/finding"
	"github.com/hmdsefi/faultline/internal/protocol"
	"github.com/hmdsefi/faultline/internal/testpattern"
)

// record is a module with its examined result. Its file has comments that begin with #, and these lines:
//
//	module PATH@VERSION
//	packages PATTERN...
//	skip PATTERN        tests that do not run, such as those that dial other hosts
//	flags FLAG...       of faultline test, in place of --budget=100ms
//	recorded failures   the lines below name all tests that may fail
//	recorded all        they also name all tests that may be set aside
//	bug TEST            the test function must fail with a likely bug
//	fails TEST          it may fail, for a flaw of its own
//	aside TEST          it may be set aside, as a whole or in part
type record struct {
	file, module, skip string
	packages, flags    []string
	recorded           string   // empty if the module has no result yet
	entries            []string // the lines about tests
}

func readRecord(file string) (*record, error) {
	text, err := os.ReadFile(file)
	if err != nil {
		return nil, err
	}
	r := &record{packages: []string{"."}, flags: []string{"--budget=100ms"}}
	for i, line := range strings.Split(string(text), "\n") {
		switch word, value, _ := strings.Cut(strings.TrimSpace(line), " "); word {
		case "", "#":
		case "module":
			r.module = value
		case "packages":
			r.packages = strings.Fields(value)
		case "skip":
			r.skip = value
		case "flags":
			r.flags = strings.Fields(value)
		case "recorded":
			r.recorded = value
		case "bug", "fails", "aside":
			r.entries = append(r.entries, word+" "+value)
		default:
			return nil, fmt.Errorf("%s:%d: a line cannot begin with %q; record.go has the format", file, i+1, word)
		}
	}
	if !strings.Contains(r.module, "@") {
		return nil, fmt.Errorf("%s has no line of the form module PATH@VERSION", file)
	}
	r.file, err = filepath.Abs(file)
	return r, err
}

func (r *record) has(word, test string) bool { return slices.Contains(r.entries, word+" "+test) }

// testID names a test or a subtest.
type testID struct{ pkg, name string }

// compare returns the lines that the record lacks, each with a comment, and the problems that no line can excuse.
// passes says of each test that has run under go test whether it has passed there.
func (r *record) compare(outcomes []protocol.Outcome, passes map[testID]bool) (lines, problems []string) {
	seen := map[string]bool{}
	add := func(word, function, why string) {
		if line := word + " " + function; !seen[line] && !r.has(word, function) {
			seen[line] = true
			lines = append(lines, "# "+strings.Join(strings.Fields(why), " ")+"\n"+line)
		}
	}
	for _, o := range outcomes {
		function := testpattern.Top(o.Test)
		passed, hasRun := passes[testID{o.Package, o.Test}]
		switch {
		case slices.ContainsFunc(o.Findings, finding.Finding.IsLikelyBug) && r.has("bug", function):
			seen["bug "+function] = true
		case r.has("bug", function):
		case o.Status == protocol.Failed:
			add("fails", function, describeFailure(o, hasRun && !passed))
		case o.NotSimulated == protocol.WithItsParent:
		case o.NotSimulated != "" && strings.HasPrefix(function, "Test") && r.recorded != "failures":
			add("aside", function, o.NotSimulated)
		case o.Status == protocol.Passed && o.NotSimulated == "" && hasRun && !passed && !r.has("fails", function):
			problems = append(problems, o.Test+" passes, but fails under go test")
		}
	}
	for _, entry := range r.entries {
		if function, isBug := strings.CutPrefix(entry, "bug "); isBug && !seen[entry] {
			problems = append(problems, function+" no longer has a likely bug")
		}
	}
	return lines, append(problems, r.checkShare(outcomes)...)
}

func describeFailure(o protocol.Outcome, failsUnderGoTest bool) string {
	text := "its search has ended with an error"
	if len(o.Findings) > 0 {
		text = string(o.Findings[0].Class) + ": " + o.Findings[0].Headline
	}
	if failsUnderGoTest {
		text += "; go test fails too"
	}
	return text
}

// checkShare demands that some test is simulated, or 90% of the tests if the record does not name the others. Examples
// and fuzz tests do not count, because they are never simulated.
func (r *record) checkShare(outcomes []protocol.Outcome) (problems []string) {
	var all, simulated int
	for _, o := range outcomes {
		if !strings.HasPrefix(o.Test, "Test") {
			continue
		}
		all++
		if o.NotSimulated == "" && o.Status != protocol.Skipped {
			simulated++
		}
	}
	if simulated == 0 || r.recorded == "failures" && 10*simulated < 9*all {
		problems = append(problems, fmt.Sprintf("only %d of %d tests are simulated", simulated, all))
	}
	return problems
}

// extend adds lines to the file.
func (r *record) extend(lines []string) error {
	text, err := os.ReadFile(r.file)
	if err != nil {
		return err
	}
	if r.recorded == "" {
		text = append(text, "recorded all\n"...)
	}
	if len(lines) > 0 {
		text = fmt.Appendf(text, "\n# These results are not examined yet.\n%s\n", strings.Join(lines, "\n"))
	}
	return os.WriteFile(r.file, text, 0o600)
}
