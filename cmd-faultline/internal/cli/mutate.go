package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"os"
	"os/exec"
	"os/signal"
	"regexp"
	"runtime"
	"strings"
	"syscall"

	"github.com/spf13/cobra"

	"github.com/hmdsefi/faultline/cmd-faultline/internal/mutate"
)

type mutateOptions struct {
	mutate.Options
	only     string
	mutant   string
	minScore float64
}

func mutateCommand(s *session) *cobra.Command {
	var o mutateOptions
	c := &cobra.Command{
		Use: "mutate [PACKAGE]", Short: "plant bugs, and count those that a test catches",
		RunE: func(c *cobra.Command, args []string) error {
			var flags []string
			if n := c.ArgsLenAtDash(); n >= 0 {
				args, flags = args[:n], args[n:]
			}
			if len(args) > 1 {
				return usagef("mutate takes the package of the test, not %d packages; name those to mutate with --target", len(args))
			}
			o.Package, o.Log = cmp.Or(strings.Join(args, ""), "."), s.Err
			if err := o.complete(flags); err != nil {
				return err
			}
			return s.mutate(o)
		},
	}
	f := c.Flags()
	f.StringVar(&o.Run, "run", "", "`REGEXP`: judge these tests, as go test selects them")
	f.StringSliceVar(&o.Targets, "target", nil, "`PACKAGES`: mutate these packages, which may be dependencies; by default, your own packages that the test uses")
	f.StringVar(&o.Since, "since", "", "`REV`: mutate only the lines that have changed since the branch left this git revision")
	f.StringVar(&o.only, "only", "", "`REGEXP`: judge only the mutants whose file, function, FILE:LINE or ID matches")
	f.IntVar(&o.Sample, "sample", 0, "`N`: judge a random sample of the mutants, always the same")
	f.Float64Var(&o.minScore, "min-score", 0, "`PERCENT`: fail if the score is lower")
	f.StringVar(&o.mutant, "mutant", "", "`ID`: run the tests with this mutant, as go test -v does")
	f.IntVar(&o.Parallel, "parallel", 0, "`N`: run that many processes; by default, one for each processor")
	f.StringVar(&o.Out, "out", "", "`DIR`: keep the verdicts, the page and the JSON file there")
	return c
}

// complete checks the options, and fills in the defaults. flags are those of go test.
func (o *mutateOptions) complete(flags []string) (err error) {
	switch {
	case !(o.minScore >= 0 && o.minScore <= 100):
		return usagef("--min-score %v: give a percentage from 0 to 100", o.minScore)
	case o.Sample < 0:
		return usagef("--sample %d: give 1 or more", o.Sample)
	case o.Parallel < 0:
		return usagef("--parallel %d: give 1 or more", o.Parallel)
	}
	if _, err := regexp.Compile(o.Run); err != nil {
		return usagef("--run: %w", err)
	}
	if o.only != "" {
		if o.Only, err = regexp.Compile(o.only); err != nil {
			return usagef("--only: %w", err)
		}
	}
	build, err := warmOptions(flags)
	if err != nil || build.Output != "" {
		return usagef("only build flags may follow --, such as -tags=x, and not %s", strings.Join(flags, " "))
	}
	o.Flags, o.Parallel = build.Flags, cmp.Or(o.Parallel, runtime.GOMAXPROCS(0))
	o.Dir, err = os.Getwd()
	return err
}

func (s *session) mutate(o mutateOptions) error {
	ctx, stop := signal.NotifyContext(s.context(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	if o.mutant != "" {
		err := mutate.Test(ctx, o.Options, o.mutant, s.Out)
		if _, hasFailed := err.(*exec.ExitError); hasFailed { //nolint:errorlint // the error of a build wraps one too
			return exit(ExitNo)
		}
		return withOutput(err)
	}
	report, err := mutate.Run(ctx, o.Options)
	if report != nil {
		fmt.Fprint(s.Out, report.Summary())
	}
	switch {
	case errors.Is(ctx.Err(), context.Canceled):
		return errors.New("mutate was interrupted; the same command goes on with the verdicts so far")
	case err != nil:
		return withOutput(err)
	case report.IsRed:
		return errors.New("the test fails without a mutant, and that failure can hide others; fix it, or accept it with faultline test --accept")
	case report.Score() < o.minScore:
		return answerNo{fmt.Errorf("the score is %.1f%%, and --min-score asks for %v%%", math.Floor(10*report.Score())/10, o.minScore)}
	}
	return nil
}
