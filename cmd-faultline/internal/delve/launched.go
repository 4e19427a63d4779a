package delve

import (
	"context"
	"debug/buildinfo"
	_ "embed" // for the relay
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"slices"
	"strings"

	"github.com/hmdsefi/faultline/simgo/testbinary"
)

// Behind a launcher, Delve's server runs on Linux beside the test. A container has no network, and
// a virtual machine cannot share a socket. So the one connection of a client is relayed through
// the standard input and output of the launcher.

//go:embed _relay/relay.go
var relaySource []byte

// runLaunched debugs a binary that was built for the launcher. target is the environment of that build.
func (s *Session) runLaunched(ctx context.Context, target []string) error {
	if err := s.buildServer(ctx, target); err != nil {
		return err
	}
	network, address := "tcp", s.Listen
	if s.Listen == "" {
		network, address = "unix", filepath.Join(s.Temp, "client")
	}
	listener, err := net.Listen(network, address)
	if err != nil {
		return err
	}
	if s.Listen != "" {
		_, _ = fmt.Fprintln(s.Out, "API server listening at:", listener.Addr()) // as Delve says it; IDEs wait for this line
		interrupted, stop := signal.NotifyContext(ctx, os.Interrupt)
		defer stop()
		return s.serve(interrupted, listener)
	}
	serving, stop := context.WithCancel(ctx)
	served := make(chan error)
	go func() { served <- s.serve(serving, listener) }()
	err = s.terminal(ctx, "connect", "unix:"+address)
	stop()
	return errors.Join(<-served, err)
}

// serve connects the first client to a launched server, until the client leaves or ctx is done.
func (s *Session) serve(ctx context.Context, listener net.Listener) error {
	defer context.AfterFunc(ctx, func() { _ = listener.Close() })()
	client, err := listener.Accept()
	_ = listener.Close()
	if ctx.Err() != nil {
		return nil
	} else if err != nil {
		return err
	}
	defer func() { _ = client.Close() }()
	defer context.AfterFunc(ctx, func() { _ = client.Close() })()
	requests, send, err := os.Pipe()
	if err != nil {
		return err
	}
	defer func() { _ = requests.Close() }()
	go func() {
		_, _ = io.Copy(send, client) // however the client leaves, the server ends
		_ = send.Close()
	}()
	cmd := exec.Command(filepath.Join(s.Temp, "relay"), slices.Concat([]string{filepath.Base(s.binary())}, s.Args)...)
	cmd.Dir = s.Dir
	cmd.Env, cmd.Stdin, cmd.Stdout, cmd.Stderr = slices.Concat(cmd.Environ(), s.BuildEnv, s.Env), requests, lenient{client}, s.Err
	if err := testbinary.LaunchDebugger(cmd); err != nil {
		return fmt.Errorf("the launcher cannot run Delve: %w", err)
	}
	return nil
}

// lenient drops what a client that has left cannot take.
type lenient struct{ io.Writer }

func (l lenient) Write(b []byte) (int, error) {
	_, _ = l.Writer.Write(b)
	return len(b), nil
}

// buildServer builds the relay and the user's version of Delve for the launcher.
func (s *Session) buildServer(ctx context.Context, target []string) error {
	version := "latest"
	if info, err := buildinfo.ReadFile(s.Delve); err == nil && info.Main.Path == module && strings.HasPrefix(info.Main.Version, "v") && !strings.Contains(info.Main.Version, "+") {
		version = info.Main.Version
	}
	_, _ = fmt.Fprintf(s.Err, "faultline: building %s@%s for Linux\n", mainPackage, version)
	env := append(slices.Clone(target), "GOWORK=off", "GOFLAGS=-buildvcs=false")
	out, err := goCommand(ctx, s.Temp, env, "mod", "download", "-json", module+"@"+version)
	if err != nil {
		return err
	}
	var source struct{ Dir string }
	if err := json.Unmarshal(out, &source); err != nil {
		return fmt.Errorf("go mod download: %w", err)
	}
	if _, err := goCommand(ctx, source.Dir, env, "build", "-mod=readonly", "-ldflags=-s", "-o", filepath.Join(s.Temp, "dlv"), mainPackage); err != nil {
		return err
	}
	if err := os.WriteFile(filepath.Join(s.Temp, "relay.go"), relaySource, 0o600); err != nil {
		return err
	}
	_, err = goCommand(ctx, s.Temp, env, "build", "-ldflags=-s", "-o", "relay", "relay.go")
	return err
}

// ignoreInterrupts keeps Ctrl-C from ending this process, until the function that it returns is called.
func ignoreInterrupts() (restore func()) {
	interrupts := make(chan os.Signal, 1)
	signal.Notify(interrupts, os.Interrupt)
	return func() { signal.Stop(interrupts) }
}
