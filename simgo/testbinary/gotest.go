package testbinary

import (
	"context"
	"errors"
	"io"
	"os"
	"os/exec"
	"slices"
	"strings"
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
		return b.goCommand(b.dir, env, slices.Concat([]string{"build"}, first, []string{"testing"})...)
	})
	if err != nil {
		return errors.New(err.Error()) // no ExitError: no test has run, and nothing was printed
	}
	cmd := exec.CommandContext(ctx, b.command, command...)
	cmd.Dir, cmd.Env, cmd.Stdout, cmd.Stderr = b.dir, slices.Concat(os.Environ(), b.env, env), stdout, stderr
	return Run(cmd)
}

// isBuildFlag reports whether a flag of go test changes how the standard library is compiled.
func isBuildFlag(flag string) bool {
	name, _, _ := strings.Cut(strings.TrimLeft(flag, "-"), "=")
	return slices.Contains([]string{"toolexec", "overlay", "race", "trimpath", "tags", "gcflags", "mod"}, name)
}
