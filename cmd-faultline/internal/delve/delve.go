// Package delve builds a test binary for debugging, and runs it under Delve. Delve is a program
// that the user has installed.
package delve

import (
	"cmp"
	"context"
	_ "embed" // for the script
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
)

const (
	module      = "github.com/go-delve/delve"
	mainPackage = module + "/cmd/dlv"
)

// Session is one test binary under Delve.
type Session struct {
	Delve string // path of dlv, see Find
	Temp  string // an empty directory for the files of the session

	Dir       string   // of the package
	Flags     []string // of the go command
	BuildEnv  []string // of the go command and the test, besides the environment of this process
	Env       []string // of the test alone
	Args      []string // of the test binary
	Simulated bool     // the test needs the simulated runtime
	Debugged  []string // patterns of the packages that are compiled without optimization
	Stalls    []Place  // where goroutines of the recorded run stall

	Listen   string   // address for an IDE, see Address; empty for Delve's terminal
	Commands []string // for the terminal, before the test starts

	In       io.Reader
	Out, Err io.Writer
}

// Find returns the path of dlv: in PATH, or where go install puts it.
func Find(ctx context.Context) (string, error) {
	if path, err := exec.LookPath("dlv"); err == nil {
		return path, nil
	}
	out, _ := exec.CommandContext(ctx, "go", "env", "GOBIN", "GOPATH").Output() // without Go there are no such places
	bin, gopath, _ := strings.Cut(strings.TrimRight(string(out), "\r\n"), "\n")
	if list := filepath.SplitList(gopath); bin == "" && len(list) > 0 {
		bin = filepath.Join(list[0], "bin")
	}
	if path, err := exec.LookPath(filepath.Join(bin, "dlv")); err == nil && bin != "" {
		return path, nil
	}
	return "", errors.New("the debugger Delve is not installed: dlv is not in PATH; install it with: go install " + mainPackage + "@latest")
}

// Address completes a port, or a host and a port, to an address to listen on. The default host is
// the loopback interface, because whoever connects can run any code.
func Address(text string) (address string, loopback bool, err error) {
	host, port, err := net.SplitHostPort(text)
	if err != nil {
		host, port = "", text
	}
	if _, err := strconv.ParseUint(port, 10, 16); err != nil {
		return "", false, fmt.Errorf("%q is not an address; give a port, such as 2345, or a host and a port", text)
	}
	host = cmp.Or(host, "127.0.0.1")
	return net.JoinHostPort(host, port), host == "localhost" || net.ParseIP(host).IsLoopback(), nil
}

// Run builds the test and debugs it until the user quits.
func (s *Session) Run(ctx context.Context) error {
	target, err := s.build(ctx)
	switch {
	case err != nil:
		return err
	case target != nil:
		return s.runLaunched(ctx, target)
	}
	args := slices.Concat([]string{s.binary(), "--"}, s.Args)
	if s.Listen == "" {
		return s.terminal(ctx, "exec", args...)
	}
	return s.delve(ctx, nil, slices.Concat([]string{"exec", "--headless", "--listen=" + s.Listen}, args)...)
}

//go:embed stops.star
var script string

// terminal runs a command of Delve that opens its terminal.
func (s *Session) terminal(ctx context.Context, command string, args ...string) error {
	star, first := filepath.Join(s.Temp, "stops.star"), filepath.Join(s.Temp, "init")
	// Delve reports a line of this file that fails, and goes on with the next line.
	lines := strings.Join(append(slices.Clip(s.Commands), "source "+star), "\n") + "\n"
	text := script + "\nwanted_breakpoints = " + strconv.Itoa(len(s.Commands)) + "\n"
	if err := errors.Join(os.WriteFile(star, []byte(text), 0o600), os.WriteFile(first, []byte(lines), 0o600)); err != nil {
		return err
	}
	return s.delve(ctx, s.In, slices.Concat([]string{command, "--allow-non-terminal-interactive", "--init=" + first}, args)...)
}

func (s *Session) delve(ctx context.Context, in io.Reader, args ...string) error {
	cmd := exec.CommandContext(ctx, s.Delve, args...)
	cmd.Dir = s.Dir
	cmd.Env, cmd.Stdin, cmd.Stdout, cmd.Stderr = slices.Concat(cmd.Environ(), s.BuildEnv, s.Env), in, s.Out, s.Err
	defer ignoreInterrupts()() // Ctrl-C is for Delve
	if err := cmd.Run(); err != nil {
		return fmt.Errorf("%s %s: %w", s.Delve, args[0], err)
	}
	return nil
}
