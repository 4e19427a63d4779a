package cli

import (
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/cmd-faultline/internal/existing"
	"github.com/hmdsefi/faultline/human"
	"github.com/hmdsefi/faultline/internal/protocol"
)

func testCommand(s *session) *cobra.Command {
	c := &cobra.Command{
		Use: "test [PACKAGES]", Short: "run existing tests under many goroutine schedules",
		DisableFlagParsing: true, // the flags of go test have one dash
		RunE: func(c *cobra.Command, args []string) error {
			if slices.ContainsFunc(args, func(a string) bool { return a == "-h" || a == "--help" || a == "-help" }) {
				_, err := fmt.Fprint(s.Out, page(c))
				return err
			}
			return s.test(args)
		},
	}
	c.Flags().Duration("budget", 2*time.Second, "`TIME`: the simulated work of each test, as CPU time")
	c.Flags().Int("preemptions", 0, "`N`: run all schedules with up to N preemptions, or fail")
	c.Flags().Int("seeds", 0, "`N`: run this many random schedules of each test, in place of a budget")
	c.Flags().String("leaks", "fail", "`WHAT`: fail or warn when a goroutine can never continue")
	return c
}

func (s *session) test(args []string) error {
	args, err := existing.WithGoFlags(s.context(), args)
	if err != nil {
		return err
	}
	request, err := existing.Parse(args)
	if err != nil {
		return usageError{err}
	}
	result, err := existing.Run(s.context(), request, version(s.Env).Version, s.Out, s.Err)
	if err != nil {
		return withOutput(err)
	}
	out := s.Out
	if slices.Contains(request.Flags, "-json") {
		out = s.Err
	}
	if slices.Contains(request.Flags, "-v") {
		writeSchedules(out, result.Outcomes)
	}
	writeOutcomes(out, result.Outcomes)
	if result.Failed {
		return exit(ExitNo)
	}
	return nil
}

// writeOutcomes lists warnings, and the tests that are not simulated with their failures. It counts all tests.
func writeOutcomes(w io.Writer, outcomes []protocol.Outcome) {
	var passed, failed, skipped, refused int
	warned := map[string]bool{}
	for _, o := range outcomes {
		for _, text := range o.Warnings {
			if !warned[text] {
				warned[text] = true
				fmt.Fprintln(w, artifact.Visible(fmt.Sprintf("warning, first in %s %s: %s", o.Package, o.Test, text)))
			}
		}
		switch {
		case o.NotSimulated != "":
			refused++
			fmt.Fprintln(w, artifact.Visible(fmt.Sprintf("not simulated: %s %s: %s", o.Package, o.Test, o.NotSimulated)))
			failure, _, _ := strings.Cut(o.Failure, "\n\n") // stacks follow
			if _, log, ok := strings.Cut(o.Failure, "\nthe test has logged:\n"); ok {
				failure += "\n" + strings.TrimPrefix(log, failure+"\n")
			}
			for line := range strings.Lines(failure) {
				fmt.Fprintln(w, "    "+artifact.Visible(strings.Join(strings.Fields(line), " ")))
			}
		case o.Failed:
			failed++
		case o.Skipped:
			skipped++
		default:
			passed++
		}
	}
	fmt.Fprint(w, coverageLine(outcomes))
	fmt.Fprintf(w, "faultline: %s: %d passed, %d failed, %d skipped, %d not simulated\n", human.Plural(len(outcomes), "test"), passed, failed, skipped, refused)
}
