package cli

import (
	"fmt"
	"io"
	"os"
	"os/signal"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/spf13/cobra"

	"github.com/hmdsefi/faultline/cmd-faultline/internal/existing"
	"github.com/hmdsefi/faultline/internal/accepted"
	"github.com/hmdsefi/faultline/internal/actions"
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
	c.Flags().Duration("max-delay", 16*time.Millisecond, "`TIME`: the longest that a goroutine is held up; 0 also misses the races that need a stall")
	c.Flags().String("leaks", "fail", "`WHAT`: fail or warn when a goroutine can never continue")
	c.Flags().String("timing", "fail", "`WHAT`: fail or warn when a test relies on a time that is too short; the search is the same")
	c.Flags().Bool("accept", false, "record today's failures in "+accepted.FileName+"; later runs fail only for new ones")
	c.Flags().String("finding", "", "`NUMBERS`: with --accept and -run, record only these findings of the test's last report, such as 2 or 1,3")
	c.Flags().String("since", "", "`REVISION`: pass over failures that also occur at this git revision")
	c.Flags().StringArray("with", nil, "`SERVER`: give the tests a private postgres or redis, with an optional address as in postgres=db:5433, or as a URL")
	c.Flags().String("schema", "", "`PATH`: a .sql file or a directory of migrations that PostgreSQL starts with")
	c.Flags().Bool("simulated-only", false, "skip the tests that are set aside, so that no test uses the real machine; the default with --with")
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
	options := existing.Options{Version: version(s.Env).Version, Stdout: s.Out, Stderr: s.Err, Progress: s.Terminal}
	job := actions.Current()
	if job != nil {
		options.Stdout, options.Stderr = withoutCommands{to: s.Out, json: request.JSON}, withoutCommands{to: s.Err}
	}
	ctx, stop := signal.NotifyContext(s.context(), os.Interrupt, syscall.SIGTERM, syscall.SIGHUP)
	defer stop()
	result, runErr := existing.Run(ctx, request, options)
	if runErr != nil && (result == nil || !result.Stopped || len(result.Outcomes) == 0) {
		return withOutput(runErr)
	}
	var summary strings.Builder
	writeTestSummary(&summary, request, result)
	if request.JSON {
		err = writeAsEvents(options.Stdout, summary.String(), result)
	} else {
		_, err = io.WriteString(options.Stdout, summary.String())
	}
	if job != nil && !request.Accept {
		annotations := s.Out
		if request.JSON {
			annotations = s.Err
		}
		if err := reportToJob(job, annotations, result.Outcomes); err != nil {
			fmt.Fprintln(s.Err, "faultline: the summary of the job cannot be written:", err)
		}
	}
	if runErr != nil {
		return withOutput(runErr)
	}
	if err == nil && result.Failed {
		return exit(ExitNo)
	}
	return err
}

// writeAsEvents writes text as output events of go test -json, for the last package.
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
	return existing.WriteEvents(w, last, text)
}
