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
	c.Flags().StringVar(within, "within", "", "`DIR`: look for the package in DIR, and leave out the test's own arguments")
}

// testCommand returns what runs the test of an artifact again, and how it is written. The artifact may be someone
// else's, so the command is put together here, from the parts that [origin.settings] lets through.
func (s *session) testCommand(a *artifact.Artifact, dir, schedule, within string) (*exec.Cmd, string, error) {
	if schedule == "" && a.Report.Variant != "" && a.Schedule != nil { // the seed alone leads to another run
		schedule = dir
	}
	pkg, err := testedDir(a.Report, dir, within)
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
	settings := origin{bundleOf(a.Report, dir), pkg, within != ""}.settings(invocationOf(a.Report.Replay))
	settings.warn(s.Err)
	in := &artifact.Invocation{Dir: pkg, Env: settings.env, Args: settings.commandLine(a.Report.Test)}
	in.Env = append(in.Env, name+"="+value)
	for _, variable := range a.Report.Env {
		if variable.Name == "FAULTLINE_MAX_DELAY" && schedule == "" { // it changes what a seed means
			in.Env = append(in.Env, variable.Name+"="+variable.Value)
		}
	}
	if f := a.Report.Failure; f != nil && f.Kind == "determinism" { // one run shows no difference
		in.Env = append(in.Env, "FAULTLINE_CHECK_DETERMINISM=1")
	}
	text := in.String()
	if artifact.Visible(text) != text {
		return nil, "", fmt.Errorf("the command for %s has hidden characters and is not run: %s", dir, text)
	}
	run, err := s.processOf(in)
	return run, text, err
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

// testedDir returns the directory of the package of the artifact in a folder, which may have
// been made on another machine. With within, it must be in that directory.
func testedDir(r *artifact.Report, folder, within string) (string, error) {
	dir := ""
	if within != "" {
		dir = ownDir(r.Package, within)
	}
	if dir == "" {
		dir = ownDir(r.Package, "")
	}
	if ran := invocationOf(r.Replay).Dir; dir == "" && mayHavePackage(ran, bundleOf(r, folder)) {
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

// bundleOf returns the directory that may have come with an artifact: the root of its artifacts, or the artifact itself
// if it was moved.
func bundleOf(r *artifact.Report, dir string) string {
	full, err := filepath.Abs(dir)
	if err != nil {
		return dir
	}
	key := artifact.Key{Package: r.Package, Test: r.Test, Seed: uint64(r.Seed), Variant: r.Variant}
	return strings.TrimSuffix(full, key.Dir())
}

// mayHavePackage reports whether a test may run in the directory that an artifact has recorded.
func mayHavePackage(recorded, bundle string) bool {
	return filepath.IsAbs(recorded) && isDir(recorded) && !cameWith(bundle, recorded)
}

// cameWith reports whether a file or a directory may have come with artifacts. It could then have any code.
func cameWith(bundle, name string) bool {
	_, err := inside(bundle, name)
	return err == nil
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
		case "FAULTLINE_SEED", "FAULTLINE_SEEDS", "FAULTLINE_FROM", "FAULTLINE_BATCH", "FAULTLINE_FOR", "FAULTLINE_SEED_LIST", "FAULTLINE_BASE_SEED", "FAULTLINE_EXPLORE", "FAULTLINE_SCHEDULE", "FAULTLINE_REPLAY",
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
