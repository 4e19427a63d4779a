package planted

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"runtime/debug"
	"slices"
	"testing"

	"github.com/hmdsefi/faultline/simgo"
	"github.com/hmdsefi/faultline/simgo/testbinary"
)

// TestMain runs all tests in a second binary, in which the services count as a user's code.
func TestMain(m *testing.M) {
	switch {
	case simgo.Available():
		m.Run()
	case runtime.GOOS != "linux" || runtime.GOARCH != "amd64" && runtime.GOARCH != "arm64":
		fmt.Println("skipped: the simulated runtime needs Linux on amd64 or arm64")
	default:
		if err := runAsUserCode(); err != nil {
			fmt.Fprintln(os.Stderr, err)
			os.Exit(1)
		}
	}
}

// runAsUserCode builds these tests with the simulated runtime, and runs them.
//
// The runtime never holds up a function below faultline's import path, so no race would be found here.
// The build therefore names the files, which makes the go command call the package command-line-arguments.
func runAsUserCode() error {
	dir, err := os.MkdirTemp("", "planted-")
	if err != nil {
		return err
	}
	defer func() { _ = os.RemoveAll(dir) }()
	files, _ := filepath.Glob("*.go") // the pattern is valid
	build := testbinary.Options{Packages: files, Output: filepath.Join(dir, "planted.test")}
	if hasRaceDetector() {
		build.Flags = []string{"-race"}
	}
	if err := testbinary.Build(context.Background(), build); err != nil {
		return err
	}
	cmd := exec.Command(build.Output, os.Args[1:]...)
	cmd.Env = append(os.Environ(), testbinary.RepeatRaces())
	cmd.Stdout, cmd.Stderr = os.Stdout, os.Stderr
	return testbinary.Run(cmd)
}

func hasRaceDetector() bool {
	info, ok := debug.ReadBuildInfo()
	return ok && slices.Contains(info.Settings, debug.BuildSetting{Key: "-race", Value: "true"})
}
