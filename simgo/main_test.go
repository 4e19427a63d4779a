package simgo_test

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"runtime/debug"
	"strings"
	"testing"

	"github.com/hmdsefi/faultline/simgo"
	"github.com/hmdsefi/faultline/simgo/testbinary"
)

const (
	realBinaryVariable  = "SIMGO_TEST_REAL_BINARY"  // the path of these tests with Go's own runtime
	realScriptsVariable = "SIMGO_TEST_REAL_SCRIPTS" // a file with the scripts that this binary is to run
)

// TestMain runs all tests in one binary that has the simulated runtime. The first build
// compiles the standard library anew, which takes about a minute.
func TestMain(m *testing.M) {
	if simgo.Available() || os.Getenv(realScriptsVariable) != "" {
		os.Exit(m.Run())
	}
	if runtime.GOOS != "linux" || runtime.GOARCH != "amd64" && runtime.GOARCH != "arm64" {
		fmt.Println("skipped: the simulated runtime needs Linux on amd64 or arm64")
		return
	}
	code, err := runSimulated()
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		code = 1
	}
	os.Exit(code)
}

func runSimulated() (code int, err error) {
	binary, err := simulatedBinary()
	if err != nil {
		return 0, err
	}
	var rest []string
	for _, a := range os.Args[1:] {
		if !strings.HasPrefix(a, "-test.testlogfile") { // the files of this process are meant
			rest = append(rest, a)
		}
	}
	self, err := os.Executable()
	if err != nil {
		return 0, err
	}
	cmd := exec.Command(binary, rest...)
	cmd.Env = append(os.Environ(), realBinaryVariable+"="+self)
	cmd.Stdout, cmd.Stderr = os.Stdout, os.Stderr
	err = cmd.Run()
	if cmd.ProcessState == nil {
		return 0, err
	}
	return cmd.ProcessState.ExitCode(), nil
}

// simulatedBinary builds the tests with the simulated runtime, unless the cache of test
// binaries has what belongs to this one.
func simulatedBinary() (binary string, err error) {
	self, err := os.Executable()
	if err != nil {
		return "", err
	}
	if binary, err = testbinary.CachedFile(self); err != nil {
		return "", err
	}
	if _, err := os.Stat(binary); err == nil {
		return binary, nil
	}
	if err := os.MkdirAll(filepath.Dir(binary), 0o755); err != nil {
		return "", err
	}
	dir, err := os.MkdirTemp(filepath.Dir(binary), "faultline-temp-")
	if err != nil {
		return "", err
	}
	defer func() { err = cmpError(err, os.RemoveAll(dir)) }()
	built := filepath.Join(dir, "simgo.test")
	if err := testbinary.Build(context.Background(), testbinary.Options{Flags: raceFlags(), Output: built}); err != nil {
		return "", err
	}
	return binary, os.Rename(built, binary)
}

func cmpError(a, b error) error {
	if a != nil {
		return a
	}
	return b
}

// raceFlags returns the flags that build the same binary with the race detector, if this
// one has it.
func raceFlags() (flags []string) {
	info, _ := debug.ReadBuildInfo()
	for _, s := range info.Settings {
		if s.Key == "-race" && s.Value == "true" {
			flags = []string{"-race"}
		}
	}
	return flags
}
