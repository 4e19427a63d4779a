package cli

import (
	"encoding/json"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/hmdsefi/faultline/cmd-faultline/internal/existing"
	"github.com/hmdsefi/faultline/internal/accepted"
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
	c.Flags().Duration("max-delay", 16*time.Millisecond, "`TIME`: the longest that a goroutine is held up; 0 turns timing failures off")
	c.Flags().String("leaks", "fail", "`WHAT`: fail or warn when a goroutine can never continue")
	c.Flags().Bool("accept", false, "record today's failures in "+accepted.FileName+"; later runs fail only for new ones")
	c.Flags().Bool("simulated-only", false, "skip the tests that are set aside, so that no test uses the real machine")
	c.Flags().String("focus", "", "`SUBTEST`: search only this subtest, and run its siblings in the default order")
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
	result, err := existing.Run(s.context(), request, existing.Options{
		Version:  version(s.Env).Version,
		Stdout:   s.Out,
		Stderr:   s.Err,
		Progress: s.Terminal,
	})
	if err != nil {
		return withOutput(err)
	}
	var summary strings.Builder
	writeTestSummary(&summary, request, result)
	if request.JSON {
		err = writeAsEvents(s.Out, summary.String(), result)
	} else {
		_, err = io.WriteString(s.Out, summary.String())
	}
	if err == nil && result.Failed {
		return exit(ExitNo)
	}
	return err
}

// writeAsEvents writes text as output events of go test -json, for the last package. Tools such as gotestsum
// would count lines on the standard error as errors.
func writeAsEvents(w io.Writer, text string, result *existing.Result) error {
	var last string
	switch {
	case len(result.Outcomes) > 0:
		last = result.Outcomes[len(result.Outcomes)-1].Package
	case len(result.Missing) > 0 && len(result.Packages) > 0: // only the text says why the command fails
		last = result.Packages[len(result.Packages)-1]
	default:
		return nil
	}
	type event struct {
		Time                    time.Time
		Action, Package, Output string
	}
	events := json.NewEncoder(w)
	for line := range strings.Lines(text) {
		if err := events.Encode(event{time.Now(), "output", last, line}); err != nil {
			return err
		}
	}
	return nil
}
