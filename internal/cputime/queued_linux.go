package cputime

import (
	"strconv"
	"strings"
	"syscall"
	"time"
)

// queued returns how long the threads of this process have waited for a processor, or 0 if the kernel does not
// say. It avoids package os, which would note the files as inputs of the test.
func queued() (sum time.Duration) {
	const tasks = "/proc/self/task/"
	dir, err := syscall.Open(tasks, syscall.O_RDONLY|syscall.O_CLOEXEC, 0)
	if err != nil {
		return 0
	}
	defer func() { _ = syscall.Close(dir) }()
	buffer := make([]byte, 4096)
	for {
		n, err := syscall.ReadDirent(dir, buffer)
		if err != nil || n == 0 {
			return sum
		}
		_, _, threads := syscall.ParseDirent(buffer[:n], -1, nil)
		for _, thread := range threads {
			sum += queuedIn(tasks + thread + "/schedstat")
		}
	}
}

// queuedIn reads the second number of a schedstat file. It returns 0 for a thread that has ended.
func queuedIn(path string) time.Duration {
	fd, err := syscall.Open(path, syscall.O_RDONLY|syscall.O_CLOEXEC, 0)
	if err != nil {
		return 0
	}
	defer func() { _ = syscall.Close(fd) }()
	var text [80]byte
	n, _ := syscall.Read(fd, text[:]) // an error leaves no text
	fields := strings.Fields(string(text[:max(n, 0)]))
	if len(fields) < 2 {
		return 0
	}
	nanoseconds, _ := strconv.ParseInt(fields[1], 10, 64) // 0 after an error
	return time.Duration(nanoseconds)
}
