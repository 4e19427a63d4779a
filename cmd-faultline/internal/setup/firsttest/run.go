package firsttest

import (
	"bytes"
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"github.com/hmdsefi/faultline/simgo/testbinary"
)

// RunTest runs the test once, and returns its output. source is the text of the test, so that an unchanged test is not
// built again. The progress of the build goes to the user. The error says that the run was interrupted.
func (w *Writer) RunTest(source string, settings ...string) (output string, passed bool, err error) {
	var out bytes.Buffer
	cmd := exec.CommandContext(w.Context, "go", "test", "-count=1", "-v", "-timeout=30m", "-vet=off", ".")
	cmd.Stderr = w.progress
	if binary, ok := w.buildSimulated(source); ok {
		cmd = exec.CommandContext(w.Context, binary, "-test.v", "-test.timeout=30m")
		cmd.Stderr = &out
	}
	cmd.Dir, cmd.Stdout = w.TestDir, &out
	cmd.Env = slices.Concat(cmd.Environ(), []string{"GOWORK=off", "FAULTLINE_SHRINK=off", "FAULTLINE_ARTIFACTS=off"}, settings)
	cmd.WaitDelay = time.Second // a killed process leaves its children behind, with the pipes
	switch err := cmd.Run(); {
	case cmd.ProcessState == nil:
		return err.Error(), false, w.Context.Err()
	case !cmd.ProcessState.Exited(): // a signal may reach the child first
		return "", false, context.Canceled
	}
	return out.String(), cmd.ProcessState.Success(), w.Context.Err()
}

// buildSimulated builds the binary with the simulated runtime. go test would begin that build only after it has built
// a plain binary. If buildSimulated reports false, go test builds the test or says what is wrong with it.
func (w *Writer) buildSimulated(source string) (binary string, ok bool) {
	keptOldCopy := !isVersion(w.from) && !w.hasCopied
	if w.BuildDir == "" || keptOldCopy || testbinary.UsesLauncher() {
		return "", false
	}
	binary = filepath.Join(w.BuildDir, "simtest.test")
	if source != w.built {
		stop := w.startPlainBuild()
		defer stop()
		o := testbinary.Options{Dir: w.TestDir, Env: []string{"GOWORK=off"}, Output: binary, Log: w.progress}
		if testbinary.Build(w.Context, o) != nil {
			return "", false
		}
		w.built = source
	}
	return binary, true
}

// startPlainBuild fills the build cache for the user's first go test, until stop is called. That command compiles and
// vets the library for Go's own runtime, so it can reuse nothing of the simulated build. Each of the two builds keeps
// only about two processors busy.
func (w *Writer) startPlainBuild() (stop func()) {
	ctx, cancel := context.WithCancel(w.Context)
	cmd := exec.CommandContext(ctx, "go", "test", "-c", "-o", os.DevNull, ".")
	cmd.Dir = w.TestDir
	// The user's own GOGC wins. A killed go command leaves its temporary directory behind, and its compilers
	// run until the end of their packages.
	cmd.Env = slices.Concat([]string{"GOGC=400"}, cmd.Environ(), []string{"GOWORK=off", "GOTMPDIR=" + w.BuildDir})
	var building sync.WaitGroup
	building.Go(func() { _ = testbinary.Run(cmd) }) // the simulated build has the same errors
	return func() {
		cancel()
		building.Wait()
	}
}
