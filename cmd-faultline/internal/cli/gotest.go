package cli

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/hmdsefi/faultline/artifact"
)

func withinFlag(c *cobra.Command, within *string) {
	c.Flags().StringVar(within, "within", "", "`DIR`: run go test for a package in DIR, not the recorded command")
}

// testCommand returns what runs the test of an artifact again, and how it is
// written. That is the text which the artifact records, as long as neither a
// schedule nor a directory that must hold the package is given, and the directory
// of that text is there. Otherwise it is a go test that is made up here, and nothing
// that the artifact says is run.
func (s *session) testCommand(a *artifact.Artifact, dir, schedule, within string) (*exec.Cmd, string, error) {
	if schedule == "" && within == "" {
		if ran := invocationOf(a.Report.Replay).Dir; ran == "" || isDir(ran) {
			return s.shellCommand(a, dir)
		}
	}
	if schedule == "" && a.Report.Variant != "" && a.Schedule != nil { // the seed alone leads to another run
		schedule = dir
	}
	pkg, err := testedDir(a.Report, within)
	if err != nil {
		return nil, "", err
	}
	name, value := "FAULTLINE_SEED", a.Report.Named().String()
	if schedule != "" {
		full, err := filepath.Abs(schedule)
		if info, statErr := os.Stat(full); statErr == nil && info.IsDir() {
			full = filepath.Join(full, artifact.ScheduleFile)
		}
		if err == nil {
			_, err = readSchedule(full, true)
		}
		if err != nil {
			return nil, "", err
		}
		name, value = "FAULTLINE_SCHEDULE", full
	}
	settings := origin{dir, pkg, within != ""}.settings(invocationOf(a.Report.Replay))
	settings.warn(s.Err)
	in := &artifact.Invocation{Dir: pkg, Env: settings.env, Args: settings.commandLine(a.Report.Test)}
	in.Env = append(in.Env, name+"="+value)
	for _, variable := range a.Report.Env {
		if variable.Name == "FAULTLINE_MAX_DELAY" && schedule == "" { // it changes what a seed means
			in.Env = append(in.Env, variable.Name+"="+variable.Value)
		}
	}
	run, err := s.processOf(in)
	return run, in.String(), err
}

// processOf returns the process for an invocation of go test or faultline test that was put together here.
func (s *session) processOf(in *artifact.Invocation) (run *exec.Cmd, err error) {
	program, args := in.Args[0], slices.Clone(in.Args[1:])
	if program == "faultline" {
		if program, err = os.Executable(); err != nil {
			return nil, err
		}
	}
	if end, ok := s.context().Deadline(); ok { // the test ends by itself, not only go
		timeout := max(time.Until(end).Truncate(time.Second), time.Second)
		args = slices.Insert(args, slices.Index(args, "-run"), "-timeout", timeout.String())
	}
	run = exec.CommandContext(s.context(), program, args...)
	run.WaitDelay = 5 * time.Second
	run.Dir, run.Env = in.Dir, append(withoutSeeds(os.Environ()), in.Env...)
	return run, nil
}

// testedDir returns the directory of the package that an artifact is of, which may have
// been made on another machine. With within, it must be in that directory.
func testedDir(r *artifact.Report, within string) (string, error) {
	dir := ""
	if within != "" {
		dir = listedDir(r.Package, within)
	}
	if dir == "" {
		dir = listedDir(r.Package, "")
	}
	if ran := invocationOf(r.Replay).Dir; dir == "" && isDir(ran) {
		dir = ran
	}
	switch {
	case dir == "":
		return "", fmt.Errorf("the directory of package %q is not known here; run this in its module, or name the module's directory with --within", r.Package)
	case within != "":
		return inside(within, dir)
	}
	return dir, nil
}

// shellCommand returns the command that an artifact records, to be run in the
// shell. It must show all of itself.
func (s *session) shellCommand(a *artifact.Artifact, dir string) (*exec.Cmd, string, error) {
	command := a.Report.Replay.Command
	switch {
	case command == "":
		return nil, "", fmt.Errorf("%s has no command to run; set FAULTLINE_REPLAY to it and run go test", dir)
	case artifact.Visible(command) != command:
		return nil, "", fmt.Errorf("the command of %s has hidden characters and is not run: %s", dir, command)
	}
	run := exec.CommandContext(s.context(), "sh", "-c", command)
	if run.Err != nil {
		return nil, "", fmt.Errorf("there is no shell 'sh' to run it in; run it yourself: %s", command)
	}
	run.Dir = a.Report.Replay.Dir
	return run, command, nil
}

// context is done when what the command runs must end.
func (s *session) context() context.Context {
	if s.Context == nil {
		return context.Background()
	}
	return s.Context
}

// withoutSeeds takes away the variables that say which seeds are run.
func withoutSeeds(env []string) []string {
	return slices.DeleteFunc(slices.Clone(env), func(e string) bool {
		name, _, _ := strings.Cut(e, "=")
		switch name {
		case "FAULTLINE_SEED", "FAULTLINE_SEEDS", "FAULTLINE_FROM", "FAULTLINE_FOR", "FAULTLINE_SEED_LIST", "FAULTLINE_BASE_SEED", "FAULTLINE_EXPLORE", "FAULTLINE_SCHEDULE", "FAULTLINE_REPLAY",
			"FAULTLINE_RECHECK", "FAULTLINE_SHRINK_DIR", "FAULTLINE_COVERAGE_MERGE":
			return true
		}
		return false
	})
}

// inside returns the real place of a directory that must be within another one.
func inside(within, dir string) (string, error) {
	outer, err := filepath.Abs(within)
	if err == nil {
		outer, err = filepath.EvalSymlinks(outer)
	}
	if err != nil {
		return "", fmt.Errorf("--within: %w", err)
	}
	real, err := filepath.EvalSymlinks(dir)
	if err != nil {
		return "", err
	}
	rel, err := filepath.Rel(outer, real)
	if err != nil || rel == ".." || strings.HasPrefix(rel, ".."+string(filepath.Separator)) {
		return "", fmt.Errorf("the package is in %s, which is not within %s", real, outer)
	}
	return real, nil
}

// leadsOutside reports that a directory, which need not be there yet, would come
// to be outside of another one, because of a symbolic link on the way.
func leadsOutside(within, dir string) error {
	for {
		_, err := os.Lstat(dir)
		if err == nil {
			_, err = inside(within, dir)
			return err
		}
		parent := filepath.Dir(dir)
		if !os.IsNotExist(err) || parent == dir {
			return err
		}
		dir = parent
	}
}
