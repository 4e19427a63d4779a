package protocol

import (
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
)

// The processes that a test starts inherit its environment. They must not write to the files in which
// the test itself reports.

// nestedVariable holds the number of a process and a directory.
const nestedVariable = "FAULTLINENESTED"

// ExcludeNested returns a variable for the environment of a test process. With it, only processes that
// this one starts write to the files in dir, and not those that they start in turn.
func ExcludeNested(dir string) string {
	return fmt.Sprintf("%s=%d %s", nestedVariable, os.Getpid(), filepath.Clean(dir))
}

// IsExcluded reports whether a process must not write to a file. starter is the process that has
// started it.
func IsExcluded(path string, starter int) bool {
	pid, dir, set := strings.Cut(os.Getenv(nestedVariable), " ")
	return set && filepath.Dir(path) == dir && pid != strconv.Itoa(starter)
}

// IsSwept reports whether faultline sweep reads a file of results. It then judges the runs by that file alone.
func IsSwept(path string) bool {
	_, dir, set := strings.Cut(os.Getenv(nestedVariable), " ")
	return set && path != "" && filepath.Dir(path) == dir
}
