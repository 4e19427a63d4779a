package testbinary

import (
	"fmt"
	"io"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"sync"

	"github.com/hmdsefi/faultline/simgo/internal/launcher"
)

// Terminal returns where a test tells what its user should see in any case, such as that a
// build takes long: the standard error of the go command, beside what that says about
// downloads. What a test prints is shown late by go test ./..., and not at all if the package
// passes. It is the standard error of this process where there is no such place.
func Terminal() io.Writer { return terminal() }

var terminal = sync.OnceValue(func() io.Writer {
	if launcher.Notices != nil {
		return launcher.Notices
	}
	if runtime.GOOS != "linux" {
		return console()
	}
	parent := fmt.Sprintf("/proc/%d/", starter)
	command, err := os.ReadFile(parent + "cmdline")
	name, _, _ := strings.Cut(string(command), "\x00")
	if err != nil || filepath.Base(name) != "go" {
		return os.Stderr
	}
	// A file would have another position there.
	info, err := os.Stat(parent + "fd/2")
	if err != nil || info.Mode()&(os.ModeCharDevice|os.ModeNamedPipe) == 0 {
		return os.Stderr
	}
	f, err := os.OpenFile(parent+"fd/2", os.O_WRONLY|os.O_APPEND, 0)
	if err != nil {
		return os.Stderr
	}
	return f // left open: there is one in a process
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
