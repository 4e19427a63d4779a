package testbinary

import (
	"fmt"
	"io"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"sync"
	"testing"

	"github.com/hmdsefi/faultline/internal/protocol"
	"github.com/hmdsefi/faultline/simgo/internal/launcher"
)

// Terminal returns where a test tells what its user should see in any case, such as that a
// build takes long: the standard error of the go command, beside what that says about
// downloads. What a test prints is shown late by go test ./..., and not at all if the package
// passes. It is the standard error of this process where there is no such place.
func Terminal() io.Writer { return terminal() }

var terminal = sync.OnceValue(func() io.Writer {
	if s := protocol.CurrentSuite(); s != nil && s.Quiet {
		return io.Discard
	}
	if launcher.Notices != nil {
		return launcher.Notices
	}
	if runtime.GOOS != "linux" {
		return console()
	}
	command, err := os.ReadFile(fmt.Sprintf("/proc/%d/cmdline", starter))
	name, _, _ := strings.Cut(string(command), "\x00")
	if err != nil || filepath.Base(name) != "go" {
		return os.Stderr
	}
	if f := standardErrorOf(starter); f != nil {
		return f // left open: there is one in a process
	}
	return console()
})

// console returns the terminal of this process, or its standard error if it has none.
func console() io.Writer {
	name := "/dev/tty"
	if runtime.GOOS == "windows" {
		name = "CONOUT$"
	}
	if f, err := os.OpenFile(name, os.O_WRONLY, 0); err == nil {
		return f // left open: there is one in a process
	}
	return os.Stderr
}

// AnnounceSkip tells the user why t is about to be skipped, although go test hides the output of a package
// that passes. go test does not reuse the result, which would be silent. A workflow of GitHub has no
// terminal, so the summary of its job gets the line too.
func AnnounceSkip(t *testing.T, why string) {
	doNotCacheResult()
	protocol.Notify(protocol.ProgramsSkipped, t.Name())
	line := fmt.Sprintf("faultline: %s is SKIPPED: %s\n", t.Name(), why)
	_, _ = io.WriteString(Terminal(), line)
	if f, err := os.OpenFile(os.Getenv("GITHUB_STEP_SUMMARY"), os.O_WRONLY|os.O_APPEND, 0); err == nil {
		_, _ = f.WriteString("\n    " + line) // a code block of Markdown
		_ = f.Close()
	}
}
