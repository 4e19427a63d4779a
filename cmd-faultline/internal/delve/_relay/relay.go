// Relay runs a test binary under a Delve server, and connects the server to its standard input and
// output. Both programs are in the directory of this one, and print to its standard error. The
// arguments are the name of the test binary and its arguments.
package main

import (
	"fmt"
	"io"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"syscall"
	"time"
)

func main() {
	if err := run(); err != nil {
		fmt.Fprintln(os.Stderr, "faultline:", err)
		os.Exit(1)
	}
}

func run() error {
	private, err := os.MkdirTemp("/dev/shm", "faultline-debug-") // a shared directory may not hold a socket
	if err != nil {
		return err
	}
	defer os.RemoveAll(private)
	dir, socket := filepath.Dir(os.Args[0]), filepath.Join(private, "server")
	args := []string{"exec", "--headless", "--listen=unix:" + socket, "--log-dest=" + filepath.Join(private, "log"), filepath.Join(dir, os.Args[1]), "--"}
	server := exec.Command(filepath.Join(dir, "dlv"), append(args, os.Args[2:]...)...)
	server.Env, server.Stdout, server.Stderr = append(os.Environ(), "XDG_CONFIG_HOME="+private), os.Stderr, os.Stderr
	if err := server.Start(); err != nil {
		return err
	}
	go func() {
		connection, err := net.Dial("unix", socket)
		for ; err != nil; connection, err = net.Dial("unix", socket) { // until the server listens, or has failed
			time.Sleep(20 * time.Millisecond)
		}
		go io.Copy(os.Stdout, connection)
		io.Copy(connection, os.Stdin)
		server.Process.Signal(syscall.SIGTERM) // it kills the test
	}()
	err = server.Wait()
	time.Sleep(100 * time.Millisecond) // for its last answer
	return err
}
