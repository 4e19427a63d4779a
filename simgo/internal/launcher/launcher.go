// Package launcher runs a Linux test binary on a machine that cannot run it natively: in a container, or
// through a command such as lima.
package launcher

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strconv"
	"strings"

	"github.com/hmdsefi/faultline/simgo/internal/words"
)

const (
	// Variable names the environment variable that chooses the launcher.
	Variable = "FAULTLINE_LAUNCHER"
	// ImageVariable names the environment variable for an image in place of the empty image.
	ImageVariable = "FAULTLINE_IMAGE"
	// ArchVariable names the environment variable for the architecture of the test binary.
	ArchVariable = "FAULTLINE_ARCH"
	// TempPrefix begins the names of temporary directories in the cache of test binaries.
	TempPrefix = "faultline-temp-"
)

// engines are the commands that run containers with the flags of docker.
var engines = []string{"docker", "podman", "nerdctl", "finch"}

// Wanted reports whether test binaries run through a launcher here.
func Wanted() bool { return wanted(runtime.GOOS == "linux" && !OtherArch(), setting()) }

// Forced reports whether the user has named a launcher, or an architecture that needs one.
func Forced() bool { return setting() != "" && setting() != "off" || OtherArch() }

// OtherArch reports whether the user asks for another architecture than this process has.
func OtherArch() bool { return Arch() != runtime.GOARCH }

// CheckArch returns an error if a test that runs natively would have the wrong architecture.
func CheckArch() error {
	if !OtherArch() {
		return nil
	}
	return fmt.Errorf("%s=%s, but this test runs on %s without a launcher; run it with go test and without %s=off", ArchVariable, Arch(), runtime.GOARCH, Variable)
}

// Arch returns the architecture that the user asks for, or else that of this process.
func Arch() string { return cmp.Or(strings.TrimSpace(os.Getenv(ArchVariable)), runtime.GOARCH) }

func setting() string { return strings.TrimSpace(os.Getenv(Variable)) }

func wanted(native bool, setting string) bool { return setting != "off" && (setting != "" || !native) }

// UnavailableError says why a test cannot be launched. Its first line says what to do.
type UnavailableError struct{ Why string }

func (e *UnavailableError) Error() string { return e.Why }

// Launcher runs Linux binaries.
type Launcher struct {
	command []string // the engine, or the user's command with its arguments
	image   string   // empty if command is no engine
	user    string   // for --user; empty if the engine already gives files to the user
	lima    bool     // Linux is a virtual machine of Lima or Colima, which shares only the home directory by default
}

// nameOf returns docker for a command such as /usr/bin/docker or docker.exe.
func nameOf(command string) string { return strings.TrimSuffix(filepath.Base(command), ".exe") }

// Find returns the launcher that the environment asks for. The error is an [UnavailableError].
func Find() (*Launcher, error) {
	command := words.Split(setting())
	if _, err := exec.LookPath(setting()); err == nil { // a path with spaces needs no quotes
		command = []string{setting()}
	}
	switch {
	case len(command) == 0 || setting() == "container":
		return findEngine(engines)
	case len(command) == 1 && slices.Contains(engines, nameOf(command[0])):
		return findEngine(command)
	}
	if _, err := exec.LookPath(command[0]); err != nil {
		return nil, &UnavailableError{fmt.Sprintf("%s=%q names no command in PATH; use off, container, docker, podman, or a command that runs its arguments on Linux", Variable, setting())}
	}
	return &Launcher{command: command, lima: strings.Contains(nameOf(command[0]), "lima")}, nil
}

// BuildEnv returns the environment in which the go command builds a binary for a launcher. The binary is
// static, so that an empty image can run it.
func BuildEnv() []string { return buildEnv(Arch()) }

func buildEnv(goarch string) []string {
	if goarch != "arm64" {
		goarch = "amd64"
	}
	return []string{"GOOS=linux", "GOARCH=" + goarch, "CGO_ENABLED=0"}
}

// CheckFlags returns an [UnavailableError] if a flag of the go command needs cgo.
func CheckFlags(flags []string) error {
	for _, f := range flags {
		if name := strings.TrimSuffix(f, "=true"); slices.Contains([]string{"-race", "-msan", "-asan"}, name) {
			return &UnavailableError{name + " needs a C compiler for Linux, and a launcher runs only static binaries; run the test without " + name + ", or natively on Linux"}
		}
	}
	return nil
}

// CheckCommandLine returns an error if the go command with this process ID has a flag that changes the binary
// and that is recorded nowhere. It is for systems that have no /proc to tell the exact flags.
func CheckCommandLine(pid int) error {
	line, _ := exec.Command("ps", "-ww", "-o", "args=", "-p", strconv.Itoa(pid)).Output() // Windows has no ps
	return checkCommandLine(string(line))
}

func checkCommandLine(line string) error {
	line, _, _ = strings.Cut(line, " -args")
	for word := range strings.FieldsSeq(line) {
		name, _, _ := strings.Cut(strings.TrimLeft(word, "-"), "=")
		if word[0] == '-' && slices.Contains([]string{"mod", "modfile", "overlay"}, name) {
			return fmt.Errorf("the flag -%s of go test cannot reach the binary for Linux; set it in GOFLAGS, with an absolute path", name)
		}
	}
	return nil
}

// Run runs cmd on Linux, with its arguments, directory and environment. Both its streams go to cmd.Stdout.
// It also sees cache, the directory of test binaries. The process ends when this
// process does. Run returns what it wrote to [Notices], and an [exec.ExitError] if it failed.
func (l *Launcher) Run(cmd *exec.Cmd, cache string) (notices []byte, err error) {
	var shared []mount
	err = l.launch(cmd, cache, func(p *process) { shared = p.mounts }, func(outer *exec.Cmd, temp string) error {
		// Nothing is written to this pipe. The process ends when the pipe closes, see endWithInput.
		if _, err := outer.StdinPipe(); err != nil {
			return err
		}
		err := outer.Run()
		var notStarted error // the process creates the file
		if notices, notStarted = os.ReadFile(noticesIn(temp)); notStarted != nil && (err != nil || l.lima) {
			notices = l.adviceFor(shared)
		}
		return err
	})
	return notices, err
}

// adviceFor says what a launcher needs that has not started a process, or has not let it write.
func (l *Launcher) adviceFor(shared []mount) []byte {
	text := fmt.Appendf(nil, "faultline: %s must share these directories with Linux, and allow writing:\n", l.command[0])
	for _, m := range shared {
		text = fmt.Appendf(text, "\t%s\n", m.host)
	}
	if l.lima {
		text = append(text, "Lima and Colima share only your home directory, and Lima needs writable: true for it; set TMPDIR to a directory there\n"...)
	}
	if OtherArch() {
		text = fmt.Appendf(text, "it also needs an emulator for %s, such as Docker Desktop has, or the package qemu-user-static on Linux\n", Arch())
	}
	return text
}

// launch translates cmd, lets adjust change the result, and calls run with the command of the host.
func (l *Launcher) launch(cmd *exec.Cmd, cache string, adjust func(*process), run func(outer *exec.Cmd, temp string) error) (err error) {
	guestTemp := os.TempDir() // the default artifact directory is there
	if home, _ := os.UserHomeDir(); l.lima && !inside(guestTemp, home) {
		guestTemp = filepath.Join(cache, "tmp")
		_ = os.MkdirAll(guestTemp, 0o755) // the process reports what it cannot write
	}
	temp, err := os.MkdirTemp(cache, TempPrefix)
	if err != nil { // a cache that was filled ahead may be read-only
		temp, err = os.MkdirTemp("", TempPrefix)
	}
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(temp)) }()
	p := describe(cmd, runtime.GOOS == "windows", temp, guestTemp, cache)
	if p.err != nil {
		return p.err
	}
	adjust(&p)
	var outer *exec.Cmd
	if l.image != "" {
		if zones, ok := copyZones(temp); ok {
			p.settings = append(p.settings, "ZONEINFO="+p.guestPath(zones))
		}
		if err := l.addUser(&p, temp); err != nil {
			return err
		}
		outer, err = l.inContainer(p)
	} else {
		outer, err = l.inShell(p, temp)
	}
	if err != nil {
		return err
	}
	outer.Stdout, outer.Stderr, outer.WaitDelay = cmd.Stdout, cmd.Stderr, cmd.WaitDelay
	return run(outer, temp)
}
