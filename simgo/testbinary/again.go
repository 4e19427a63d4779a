package testbinary

import (
	"context"
	"os"
	"os/exec"
	"testing"
)

// Again returns a command that runs t, with all of its subtests and no other test, in
// another process of this binary. The process has the flags, the environment and the
// directory of this one, adds to its coverage, and writes no profiles. See [Run].
func Again(ctx context.Context, t *testing.T) (*exec.Cmd, error) {
	return again(ctx, t, t.Name())
}

// Results returns a command as [Again] does, but for another test than t. It prints the results of
// that test and of its subtests as go test -v does.
//
// Deprecated: faultline no longer runs other tests. Use [Again].
func Results(ctx context.Context, t *testing.T, test string) (*exec.Cmd, error) {
	return again(ctx, t, test, "v=true")
}

func again(ctx context.Context, t *testing.T, test string, flags ...string) (*exec.Cmd, error) {
	self, err := os.Executable()
	if err != nil {
		return nil, err
	}
	for _, name := range profileNames {
		flags = append(flags, name+"=")
	}
	args, err := childArgs(t, exactPattern(test), flags)
	if err != nil {
		return nil, err
	}
	cmd := exec.CommandContext(ctx, self, args...)
	cmd.Dir, cmd.Env = startDir, append(os.Environ(), inputsEnv()...)
	return cmd, nil
}
