package gotest

import (
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/hmdsefi/faultline/simgo/testbinary"
)

// SummaryOutput returns where a passing test prints its summary. Since go test PKG hides the
// output of a package that passes, that is the terminal of the go command, if it has one.
// Patterns such as ./... keep their one line per package.
func SummaryOutput() io.Writer {
	process := fmt.Sprintf("/proc/%d", testbinary.Starter())
	if wantsSummary(process) {
		return testbinary.Terminal()
	}
	return os.Stdout
}

// wantsSummary reports whether a directory of /proc describes a go command that has no package
// pattern and prints everything to one terminal.
func wantsSummary(process string) bool {
	command, err := os.ReadFile(filepath.Join(process, "cmdline"))
	args := strings.Split(string(command), "\x00")
	if err != nil || filepath.Base(args[0]) != "go" || slices.ContainsFunc(args[1:], isPackagePattern) {
		return false
	}
	stdout, err := os.Stat(filepath.Join(process, "fd", "1"))
	if err != nil || stdout.Mode()&os.ModeCharDevice == 0 {
		return false
	}
	stderr, err := os.Stat(filepath.Join(process, "fd", "2"))
	return err == nil && os.SameFile(stdout, stderr)
}

func isPackagePattern(arg string) bool {
	return arg == "work" || arg == "all" || !strings.HasPrefix(arg, "-") && strings.Contains(arg, "...")
}
