package testbinary

import (
	"os/exec"
	"slices"
	"strings"
)

// LaunchDebugger runs a Linux program through the launcher, with the permission to trace its
// children. The program sees the directories that a test does. It must end when its standard input
// does, because Ctrl-C does not reach it.
func LaunchDebugger(cmd *exec.Cmd) error {
	l, err := findLauncher()
	if err != nil {
		return err
	}
	cache, err := cacheDir()
	if err != nil {
		return err
	}
	return l.RunDebugger(cmd, cache)
}

// optimizeLibrary returns the flag that exempts the standard library from the -N and -l in a value
// of -gcflags, if they apply to it. Without optimization the simulated runtime overflows the stack
// that its functions may use.
func optimizeLibrary(gcflags string) []string {
	pattern, value, _ := strings.Cut(gcflags, "=")
	all := strings.Fields(value)
	kept := slices.DeleteFunc(slices.Clone(all), func(f string) bool { return f == "-N" || f == "-l" })
	if pattern != "all" && pattern != "std" || len(kept) == len(all) {
		return nil
	}
	return []string{"-gcflags=std=" + strings.Join(kept, " ")}
}
