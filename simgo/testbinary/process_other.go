//go:build !linux

package testbinary

import (
	"os"
	"os/exec"
)

// Run runs a process. If this one is killed, the other ends at its own deadline.
func Run(cmd *exec.Cmd) error { return cmd.Run() }

// standardErrorOf returns nil: only Linux gives access to the files of another process.
func standardErrorOf(int) *os.File { return nil }
