package debugger

import (
	"slices"
	"strings"
	"syscall"
)

// attached looks at the name of the tracer, because strace and some sandboxes trace processes too.
func attached() bool {
	tracer := field(status("self"), "TracerPid")
	if tracer == "" || tracer == "0" {
		return false
	}
	name := field(status(tracer), "Name")
	return slices.ContainsFunc([]string{"dlv", "delve", "gdb", "lldb"}, func(debugger string) bool { return strings.Contains(name, debugger) })
}

// status returns the start of the status of a process, or "". Package os would note the file as an
// input of the test.
func status(process string) string {
	fd, err := syscall.Open("/proc/"+process+"/status", syscall.O_RDONLY|syscall.O_CLOEXEC, 0)
	if err != nil {
		return ""
	}
	defer func() { _ = syscall.Close(fd) }()
	text := make([]byte, 512)
	n, _ := syscall.Read(fd, text) // an error leaves no text
	return string(text[:max(n, 0)])
}

func field(status, name string) string {
	for line := range strings.Lines(status) {
		if value, ok := strings.CutPrefix(line, name+":"); ok {
			return strings.TrimSpace(value)
		}
	}
	return ""
}
