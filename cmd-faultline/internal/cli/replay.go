package cli

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"

	"github.com/spf13/cobra"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/internal/protocol"
)

func replayCommand(s *session) *cobra.Command {
	var o replayOptions
	c := &cobra.Command{
		Use: "replay DIR", Short: "run the failing test again",
		Args: exactly(1, "the artifact directory"),
		RunE: func(_ *cobra.Command, args []string) error { return s.replay(args[0], o) },
	}
	c.Flags().BoolVar(&o.print, "print", false, "print the command, and do not run it")
	c.Flags().StringVar(&o.schedule, "schedule", "", "`FILE`: replay this schedule file instead, or the smallest schedule of this artifact directory")
	c.Flags().BoolVar(&o.full, "full", false, "replay the original run, even if there is a shrunk one")
	withinFlag(c, &o.within)
	return c
}

type replayOptions struct {
	print    bool
	schedule string
	full     bool
	within   string
}

func (s *session) replay(dir string, o replayOptions) error {
	if o.schedule != "" && o.full {
		return usagef("--schedule replays a schedule file and --full the original run; use one of them")
	}
	a, err := artifact.Read(dir)
	if err != nil {
		return err
	}
	if o.schedule != "" {
		if o.schedule, _, err = schedulePath(o.schedule, false); err != nil {
			return err
		}
	}
	if o.schedule == "" && !o.full && hasFile(a, artifact.MinimalFile) {
		o.schedule = filepath.Join(dir, artifact.MinimalFile)
	}
	run, text, err := s.testCommand(a, dir, o.schedule, o.within)
	if err != nil {
		return err
	}
	of := a.Report.Named()
	if o.schedule != "" {
		sch, err := readSchedule(o.schedule, true)
		if err != nil {
			return err
		}
		of = artifact.RunOf(sch)
	}
	if o.print {
		fmt.Fprintln(s.Out, text)
		return nil
	}
	fmt.Fprintln(s.Err, text)
	if full, err := filepath.Abs(dir); err == nil {
		run.Env = append(run.Environ(), protocol.ReplayedVariable+"="+full)
	}
	w, err := watch(run, a.Report, of)
	if err != nil {
		return err
	}
	defer w.close()
	run.Stdin, run.Stdout, run.Stderr = s.In, s.Out, s.Err
	// An interrupt from the keyboard goes to the command too, and it decides.
	interrupts := make(chan os.Signal, 1)
	signal.Notify(interrupts, os.Interrupt)
	defer signal.Stop(interrupts)
	err = run.Run()
	var ended *exec.ExitError
	switch {
	case errors.As(err, &ended) && ended.ExitCode() > 0:
		return exit(ended.ExitCode())
	case err != nil:
		return fmt.Errorf("the command did not end by itself: %w", err)
	}
	if ran, err := w.saw(); err != nil || ran {
		return err
	}
	return s.nothingRun(run, a.Report.Test, "the command has ended well without a run of this seed; does the test still reach faultline.Run?")
}
