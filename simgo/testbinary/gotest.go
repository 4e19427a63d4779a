package testbinary

import (
	"context"
	"errors"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"
)

// Test runs go test with the simulated runtime. env is added to the environment of the go command, and
// Output is not used. If tests fail, the error is an [exec.ExitError]. See [ServeExec].
func Test(ctx context.Context, o Options, env []string, stdout, stderr io.Writer) error {
	target, err := LauncherEnv(o.Flags)
	if err != nil {
		return err
	}
	if target != nil {
		self, err := os.Executable()
		if err != nil {
			return err
		}
		o.Flags, env = append(slices.Clip(o.Flags), "-exec='"+self+"'"), append(slices.Clip(env), execVariable+"=1")
	}
	b, err := newBuilder(ctx, o.Dir, target, o.Log)
	if err != nil {
		return err
	}
	defer b.close()
	var command []string
	err = b.withOverlay(o.Flags, func(flags []string) error {
		command = slices.Concat([]string{"test", "-vet=off"}, flags, o.Packages)
		// Tests can take long, so only this first step is followed as a build.
		first := slices.DeleteFunc(slices.Clone(flags), func(f string) bool { return !isBuildFlag(f) })
		logged := append(slices.Clip(env), buildLog+"="+filepath.Join(b.temp, stepsFile))
		return b.goCommand(b.dir, logged, slices.Concat([]string{"build"}, first, []string{"testing"})...)
	})
	if err != nil {
		return errors.New(err.Error()) // no ExitError: no test has run, and nothing was printed
	}
	var pruning sync.WaitGroup // what this build needs has just been marked as used
	pruning.Go(func() { prune(b.cache) })
	defer pruning.Wait()
	cmd := exec.CommandContext(ctx, b.command, command...)
	cmd.Dir, cmd.Env, cmd.Stdout, cmd.Stderr = b.dir, slices.Concat(os.Environ(), b.env, env), stdout, stderr
	cmd.Cancel = func() error { return cmd.Process.Signal(os.Interrupt) } // it then removes its temporary directory
	cmd.WaitDelay = time.Second                                           // for the tests of a go command that was killed
	if err := Run(cmd); !errors.Is(err, exec.ErrWaitDelay) {
		return err
	}
	return nil
}

// BuildIDs compiles the tests of packages with the simulated runtime, without linking them. For each import path it returns
// a text that changes whenever the test binary does. It leaves out the packages that have no tests or do not build.
func BuildIDs(ctx context.Context, o Options) (map[string]string, error) {
	b, err := newBuilder(ctx, o.Dir, nil, o.Log)
	if err != nil {
		return nil, err
	}
	defer b.close()
	var out []byte
	err = b.withOverlay(o.Flags, func(flags []string) (err error) {
		list := []string{"list", "-e", "-test", "-deps", "-export", "-json=ImportPath,BuildID,DefaultGODEBUG,Deps"}
		env := append(slices.Clip(o.Env), exportArchives, buildLog+"="+filepath.Join(b.temp, stepsFile))
		out, err = b.output(b.dir, env, b.command, slices.Concat(list, flags, o.Packages)...)
		return err
	})
	if err != nil {
		return nil, err
	}
	packages, err := decodeAll[struct {
		ImportPath, BuildID, DefaultGODEBUG string
		Deps                                []string
	}](out)
	compiled, tests := map[string]string{}, map[string]string{}
	for _, p := range packages { // dependencies come first
		compiled[p.ImportPath] = p.BuildID
		if tested, isTest := strings.CutSuffix(p.ImportPath, ".test"); isTest && p.BuildID != "" {
			ids := []string{b.toolexec, p.DefaultGODEBUG, p.BuildID}
			for _, dependency := range p.Deps {
				ids = append(ids, compiled[dependency])
			}
			tests[tested] = strings.Join(ids, " ")
		}
	}
	return tests, err
}

// isBuildFlag reports whether a flag of go test changes how the standard library is compiled.
func isBuildFlag(flag string) bool {
	name, _, _ := strings.Cut(strings.TrimLeft(flag, "-"), "=")
	return slices.Contains([]string{"toolexec", "overlay", "race", "trimpath", "tags", "gcflags", "mod"}, name)
}
