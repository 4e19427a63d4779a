package cli

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/human"
	"github.com/hmdsefi/faultline/internal/protocol"
	"github.com/hmdsefi/faultline/internal/recheck"
)

func recheckCommand(s *session) *cobra.Command {
	var o recheckOptions
	c := &cobra.Command{
		Use: "recheck [DIR]", Short: "say which of the last findings are fixed",
		Args: between(0, 1, "one directory or none"),
		RunE: func(_ *cobra.Command, args []string) error { return s.recheck(args, o) },
	}
	c.Flags().StringVar(&o.test, "test", "", "`NAME`: only the findings of this test; '*' matches any text")
	c.Flags().BoolVarP(&o.verbose, "verbose", "v", false, "also print the output of the test, with its stories")
	c.Flags().BoolVar(&o.json, "json", false, "print one JSON object for each finding")
	c.Flags().StringVar(&o.within, "within", "", "`DIR`: only the tests of packages in DIR")
	return c
}

type recheckOptions struct {
	test, within  string
	verbose, json bool
}

// recheckJSON is a line of what recheck --json prints.
type recheckJSON struct {
	Package string `json:"package"`
	Test    string `json:"test"`
	Finding int    `json:"finding"`
	Verdict string `json:"verdict"`
	Harm    string `json:"harm,omitempty"`
	Place   string `json:"place,omitempty"`
	Title   string `json:"title"`
	Reason  string `json:"reason"`
}

func (s *session) recheck(args []string, o recheckOptions) error {
	tests, err := s.lastFindings(args, o)
	if err != nil {
		return err
	}
	var problems []error
	allPass := true
	for _, test := range tests {
		fmt.Fprintf(s.Err, "rechecking %s of %s\n", human.Plural(len(test.Findings), "finding"), artifact.Visible(test.Test))
		rows, err := s.recheckTest(test, o)
		if err == nil {
			err = s.printVerdicts(rows, o)
		}
		problems = append(problems, err)
		allPass = allPass && !slices.ContainsFunc(rows, func(r recheckJSON) bool { return !recheck.Passes(r.Verdict) })
	}
	if err := errors.Join(problems...); err != nil || allPass {
		return withOutput(err)
	}
	return exit(ExitNo)
}

// recheckTest runs a test with its findings, and returns a verdict for each.
func (s *session) recheckTest(test failedTest, o recheckOptions) ([]recheckJSON, error) {
	dir, err := os.MkdirTemp("", "faultline-recheck-")
	if err != nil {
		return nil, err
	}
	defer func() { _ = os.RemoveAll(dir) }()
	list, results := filepath.Join(dir, recheck.FileName), filepath.Join(dir, "results.jsonl")
	if err := test.Write(list); err != nil {
		return nil, err
	}
	settings := origin{test.folder, test.pkg, o.within != ""}.settings((*artifact.Invocation)(&test.Invocation))
	settings.warn(s.Err)
	settings.flags = append(settings.flags, "-v", "-timeout=0") // only -v shows why a test is skipped
	in := &artifact.Invocation{Dir: test.pkg, Env: settings.env, Args: settings.commandLine(test.Test)}
	in.Env = append(in.Env, "FAULTLINE_RECHECK="+list, resultsVariable+"="+results, "FAULTLINE_SHRINK=off", "FAULTLINE_SHARD=")
	run, err := s.processOf(in)
	if err != nil {
		return nil, err
	}
	var output bytes.Buffer
	to := io.Writer(&output)
	if o.verbose {
		to = s.Err
	}
	run.Stdout, run.Stderr = to, to
	ended := run.Run()
	lines, _, err := protocol.ReadLines[protocol.Result](results, 0)
	if err != nil {
		return nil, err
	}
	rows, err := verdictsOf(test.List, lines, ended)
	if err != nil {
		return nil, fmt.Errorf("%w\n%s", err, bytes.TrimSpace(output.Bytes()))
	}
	return rows, nil
}

// verdictsOf pairs the findings with the results of their test. ended is the error of its process.
func verdictsOf(list *recheck.List, results []protocol.Result, ended error) (rows []recheckJSON, _ error) {
	allPass := true
	for n, f := range list.Findings {
		i := slices.IndexFunc(results, func(r protocol.Result) bool { return r.Test == list.Test && r.Finding == n+1 })
		if i < 0 {
			return nil, fmt.Errorf("%s has given no verdict; it must build and run, with the library of this command", list.Test)
		}
		allPass = allPass && recheck.Passes(results[i].Verdict)
		if seen := results[i]; seen.Title != "" { // only that failure is known to be there
			if seen.Title != f.Title && f.Damage != "" {
				results[i].Message += "\nthe finding was reported as: " + f.Title
			}
			f.Damage, f.Place, f.Title = seen.Harm, seen.Place, seen.Title
		}
		rows = append(rows, recheckJSON{
			Package: list.Package,
			Test:    list.Test,
			Finding: n + 1,
			Verdict: results[i].Verdict,
			Harm:    f.Damage,
			Place:   f.Place,
			Title:   f.Title,
			Reason:  results[i].Message,
		})
	}
	if allPass && ended != nil {
		return nil, fmt.Errorf("%s shows none of its findings, but it fails: %w", list.Test, ended)
	}
	return rows, nil
}

func (s *session) printVerdicts(rows []recheckJSON, o recheckOptions) error {
	out := s.lines()
	if o.json {
		for _, r := range rows {
			out.print(compactJSON(r))
		}
		return out.Flush()
	}
	const longestTitle = 70
	var cells [][]string
	counts := map[string]int{}
	for _, r := range rows {
		counts[r.Verdict]++
		cells = append(cells, []string{fmt.Sprint(r.Finding), r.Verdict, r.Harm, cmp.Or(r.Place, "-"), human.Shorten(r.Title, longestTitle)})
	}
	var totals []string
	for _, verdict := range []string{recheck.Fixed, recheck.NotSeen, recheck.StillThere, recheck.Unclear} {
		if counts[verdict] > 0 {
			totals = append(totals, fmt.Sprint(counts[verdict], " ", verdict))
		}
	}
	out.print(artifact.Visible(rows[0].Test), ": ", strings.Join(totals, ", "))
	colors := map[string]string{recheck.StillThere: red, recheck.Unclear: amber}
	for i, line := range columns(cells) {
		out.print("  ", s.paint(colors[rows[i].Verdict], line))
		for reason := range strings.SplitSeq(rows[i].Reason, "\n") {
			out.print("       ", artifact.Visible(reason))
		}
	}
	switch len(rows) {
	case counts[recheck.Fixed]:
		out.print("next: run the whole test, because a fix can uncover another bug")
	case counts[recheck.Fixed] + counts[recheck.NotSeen]:
		out.print("next: run the whole test, also with other values of FAULTLINE_BASE_SEED, because a rarer form of a bug can remain")
	}
	return out.Flush()
}
