package testbinary

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"reflect"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/internal/protocol"
	"github.com/hmdsefi/faultline/internal/testpattern"
	"github.com/hmdsefi/faultline/simgo/internal/launcher"
	"github.com/hmdsefi/faultline/simgo/overlay"
)

// childVariable is set in the environment of a child process, to the number of the process
// that has started its parent.
const childVariable = "SIMGO_CHILD"

// isChild is set in a process that [Continue] has started. Processes that this one starts
// do not inherit it. starter is the process that has started this one or, for a child, its
// parent: usually the go command.
var isChild, starter = func() (isChild bool, starter int) {
	value := takeVariable(childVariable)
	if value == "" {
		return false, os.Getppid()
	}
	starter, _ = strconv.Atoi(value)
	return true, starter
}()

// takeVariable returns an environment variable that is meant for this process alone, and removes it.
func takeVariable(name string) string {
	value := os.Getenv(name)
	_ = os.Unsetenv(name)
	return value
}

// Starter returns the number of the process that has started this one. In a process that
// [Continue] has started, it is the one that has started the first binary.
func Starter() int { return starter }

// startDir is the directory that the process was started in, which tests can leave.
var startDir, _ = os.Getwd()

// Continue returns if simulated says that this binary has the simulated runtime.
// Otherwise it runs t in a child process whose binary has it, and ends t with the
// child's result: the rest of the test function runs in the child only.
//
// Call it from the goroutine of t, before t starts subtests that need the runtime.
func Continue(t *testing.T, simulated bool) {
	t.Helper()
	switch {
	case simulated && isChild:
		noteToolchain()
		announce(t)
		return
	case simulated:
		if err := launcher.CheckArch(); err != nil {
			t.Fatalf("faultline: %v", err)
		}
		listOwnInputs()
		return
	case isChild:
		t.Fatal("faultline: this binary was built for the simulation but has no simulated runtime; " +
			"does GOFLAGS or a wrapper of the go command replace -overlay?")
	}
	binary, err := simulatedBinary()
	if err != nil {
		t.Fatalf("faultline: %v", err)
	}
	continueIn(t, binary)
}

// Unsupported returns an error if the Go release here cannot build a binary with the simulated
// runtime and no other one is allowed or to be had, or if the default launcher cannot run the
// binary. Its first line says what to do. It is nil when [Continue] has a binary, or fails for another reason.
func Unsupported() error {
	if isChild {
		return nil
	}
	var unfit *overlay.UnfitError
	var unavailable *launcher.UnavailableError
	if _, err := simulatedBinary(); errors.As(err, &unfit) || errors.As(err, &unavailable) && !launcher.Forced() {
		return err
	}
	return nil
}

// continueIn runs t in a process of the binary and ends it with the result.
func continueIn(t *testing.T, binary string) {
	t.Helper()
	if err := runChild(t, binary); err != nil {
		t.Fatalf("faultline: %v", err)
	}
	if t.Failed() {
		t.FailNow()
	}
	end(t)
}

// runChild runs t in a process of the binary. The error says why the process did not
// report a result itself.
func runChild(t *testing.T, binary string) error {
	t.Helper()
	args, err := childArgs(t, testpattern.Within(t.Name(), flagValue("run")), profileFlags(t))
	if err != nil {
		return err
	}
	out := newRelay(t, os.Stdout)
	cmd := exec.Command(binary, args...)
	cmd.Dir = startDir
	env, reportInputs := followInputs()
	defer reportInputs()
	cmd.Env = slices.Concat(os.Environ(), env, []string{fmt.Sprintf("%s=%d", childVariable, starter), versionVariable + "=" + runtime.Version(), RepeatRaces()})
	cmd.Stdout, cmd.Stderr = out, out // one pipe, which keeps their order
	cmd.WaitDelay = 5 * time.Second   // for processes that the child leaves behind with the pipe

	err = runSimulated(cmd)
	var exit *exec.ExitError
	if err != nil && !errors.As(err, &exit) && !errors.Is(err, exec.ErrWaitDelay) {
		return fmt.Errorf("cannot start the test binary with the simulated runtime: %w", err)
	}
	if len(ownCommands()) > 0 {
		if err := adoptCoverage(); err != nil {
			t.Errorf("faultline: cannot report the coverage of commands: %v", err)
		}
	}
	return out.close(exit)
}

// RepeatRaces returns the environment variable that makes the race detector report a race in each
// run that has it. By default it reports a race once in a process, and a replay would pass.
// The variable also keeps the detector from sleeping for a second when a process exits. And it lets the detector reuse its
// pages for buffers of up to 2 MiB. New pages for each such buffer would cost page faults in every run.
func RepeatRaces() string {
	const options = "suppress_equal_stacks=0 atexit_sleep_ms=0 clear_shadow_mmap_threshold=2097152 "
	return "GORACE=" + strings.TrimSpace(options+os.Getenv("GORACE"))
}

// describeExit says how a process ended that did not report a result.
func describeExit(exit *exec.ExitError) string {
	if exit == nil {
		return "exited with status 0"
	}
	if status, ok := exit.Sys().(syscall.WaitStatus); ok && status.Signaled() {
		if status.Signal() == syscall.SIGKILL {
			return "was killed (signal 9), perhaps because the system ran out of memory,"
		}
		return "was ended by a signal: " + status.Signal().String()
	}
	return "ended with " + exit.String()
}

// end ends t as if its function had returned. Package testing has no call for that: it
// reports a plain Goexit as a mistake, and FailNow and SkipNow change the result.
func end(t *testing.T) {
	finished := reflect.ValueOf(t).Elem().FieldByName("finished")
	if !finished.IsValid() || finished.Kind() != reflect.Bool {
		t.Skip("faultline: passed, in a binary with the simulated runtime")
	}
	*(*bool)(finished.Addr().UnsafePointer()) = true
	runtime.Goexit()
}

// announce tells the parent process that t has come as far as it had there, and later
// that t is over. What is printed before and after is a repetition: the parent runs that
// part too.
func announce(t *testing.T) {
	protocol.Send(os.Stdout, protocol.Reached, t.Name())
	protocol.Send(t.Output(), protocol.ReachedInLog, t.Name())
	t.Cleanup(func() { protocol.Send(os.Stdout, protocol.Over, t.Name()) })
}

// profileName returns the file for a profile of the child: beside that of the parent,
// which writes its own at the end.
func profileName(file, test string) string {
	ext := filepath.Ext(file)
	return strings.TrimSuffix(file, ext) + "." + strings.ReplaceAll(test, "/", "_") + ext
}
