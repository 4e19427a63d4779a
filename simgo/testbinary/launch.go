package testbinary

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"

	"github.com/hmdsefi/faultline/simgo/internal/launcher"
)

// UsesLauncher reports whether binaries with the simulated runtime are built for Linux and run through a
// launcher, such as Docker. That is the default on other systems.
func UsesLauncher() bool { return launcher.Wanted() }

// ArchVariable names the environment variable for the architecture that tests run on.
const ArchVariable = launcher.ArchVariable

// OtherArch reports whether [ArchVariable] asks for another architecture than this process has. Then
// every simulation has to [Continue] in a second binary.
func OtherArch() bool { return launcher.OtherArch() }

var findLauncher = sync.OnceValues(launcher.Find)

// LauncherEnv returns what the go command needs in its environment to build a program for the
// launcher, or nil if there is no launcher. The error says why a binary that is built with these
// flags could not run.
func LauncherEnv(flags []string) ([]string, error) {
	if !launcher.Wanted() {
		return nil, launcher.CheckArch()
	}
	if err := launcher.CheckFlags(flags); err != nil {
		return nil, err
	}
	_, err := findLauncher()
	return launcher.BuildEnv(), err
}

// runSimulated runs a binary with the simulated runtime, natively or through the launcher.
func runSimulated(cmd *exec.Cmd) error {
	if !launcher.Wanted() {
		return Run(cmd)
	}
	l, err := findLauncher()
	if err != nil {
		return err
	}
	cache, err := cacheDir()
	if err != nil {
		return err
	}
	cmd.Env = append(cmd.Environ(), CacheVariable+"="+filepath.Dir(cache), "XDG_CACHE_HOME="+cache, flagsVariable+"="+strings.Join(CommandFlags(), "\n"))
	notices, err := l.Run(cmd, cache)
	_, _ = Terminal().Write(notices)
	return err
}

// flagsVariable passes [CommandFlags] to a launched process, which cannot see the go command.
const flagsVariable = "SIMGO_FLAGS"

var launchedFlags = takeVariable(flagsVariable)

// execVariable is set when go test -exec starts this program to launch a test binary.
const execVariable = "SIMGO_EXEC"

// ServeExec launches a test binary and ends the process, if [Test] has made go test start this program for
// that. A program that calls Test calls ServeExec first.
func ServeExec() {
	if takeVariable(execVariable) == "" {
		return
	}
	cmd := exec.Command(os.Args[1], os.Args[2:]...)
	cmd.Dir, cmd.Stdout, cmd.Stderr = startDir, os.Stdout, os.Stderr
	var exit *exec.ExitError
	switch err := runSimulated(cmd); {
	case errors.As(err, &exit):
		os.Exit(exit.ExitCode())
	case err != nil:
		fmt.Fprintln(os.Stderr, "faultline:", err)
		os.Exit(1)
	}
	os.Exit(0)
}
