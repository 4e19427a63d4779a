package testbinary

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"slices"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/internal/testpattern"
)

// Again returns a command that runs t, with all of its subtests and no other test, in
// another process of this binary. The process has the flags, the environment and the
// directory of this one, adds to its coverage, and writes no profiles. See [Run].
func Again(ctx context.Context, t *testing.T) (*exec.Cmd, error) {
	self, err := os.Executable()
	if err != nil {
		return nil, err
	}
	var flags []string
	for _, name := range profileNames {
		flags = append(flags, name+"=")
	}
	args, err := childArgs(t, testpattern.Exact(t.Name()), flags)
	if err != nil {
		return nil, err
	}
	cmd := exec.CommandContext(ctx, self, args...)
	cmd.Dir, cmd.Env = startDir, append(os.Environ(), inputsEnv()...)
	return cmd, nil
}

// Rerun describes another process of this binary. The process has the flags and the directory of this one,
// and adds to its coverage.
type Rerun struct {
	Name   string    // tells its profiles from those of other processes
	Flags  []string  // replace flags of this process, such as run=^TestA$ for -test.run
	Env    []string  // its whole environment
	Output io.Writer // gets its standard output and error
	// Child says that it works for this process: it shares its [Starter], and it can name the variables that it reads.
	Child bool

	Binary string   // another build of these tests that runs in place of this binary; may be empty
	Stdin  *os.File // may be nil
	Inputs string   // the file in which it lists what it reads, see [ReadInputs]; may be empty
}

// Run runs the process within the deadline of t, and waits for it. If tests fail, the error is an [exec.ExitError].
func (r Rerun) Run(t *testing.T) (err error) {
	self, err := os.Executable()
	if err != nil {
		return err
	}
	var flags []string
	for _, name := range profileNames {
		if file := flagValue(name); file != "" {
			flags = append(flags, name+"="+profileName(file, r.Name))
		}
	}
	if r.Inputs != "" && !r.Child {
		log := r.Inputs + ".log"
		flags = append(flags, "testlogfile="+log)
		defer func() { err = errors.Join(err, appendTestLog(r.Inputs, log)) }()
	}
	args, err := childArgs(t, "", append(flags, r.Flags...))
	if err != nil {
		return err
	}
	cmd := exec.Command(cmp.Or(r.Binary, self), args...)
	cmd.Dir, cmd.Env, cmd.Stdout, cmd.Stderr = startDir, r.Env, r.Output, r.Output
	cmd.WaitDelay = 5 * time.Second // for processes that it leaves behind with the pipe
	if r.Stdin != nil {
		cmd.Stdin = r.Stdin
	}
	if r.Inputs != "" {
		cmd.Env = append(slices.Clip(cmd.Env), InputsVariable+"="+r.Inputs)
	} else if r.Child {
		env, reportInputs := followInputs()
		defer reportInputs()
		cmd.Env = slices.Concat(cmd.Env, env)
	}
	if r.Child {
		cmd.Env = append(slices.Clip(cmd.Env), fmt.Sprintf("%s=%d", childVariable, starter))
	}
	if err = Run(cmd); errors.Is(err, exec.ErrWaitDelay) {
		return nil
	}
	return err
}
