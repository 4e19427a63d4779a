package server

import (
	"encoding/binary"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"syscall"
)

// launcher is a process that has loaded the server's program, and forks each server of a directory. See gate/gate.c.
type launcher struct {
	process *exec.Cmd
	socket  *os.File
}

func (s *Server) startLauncher() error {
	in := s.image.in
	var args []string
	for _, list := range [][]string{defaultSettings, s.image.settings, fixedSettings} {
		for _, setting := range list {
			args = append(args, "-c", setting)
		}
	}
	if in.major >= 18 {
		args = append(args, "-c", "io_method=sync")
	}
	log, err := os.OpenFile(s.logPath(), os.O_CREATE|os.O_WRONLY|os.O_APPEND, 0o600)
	if err != nil {
		return err
	}
	pair, err := syscall.Socketpair(syscall.AF_UNIX, syscall.SOCK_STREAM|syscall.SOCK_CLOEXEC, 0)
	if err != nil {
		return errors.Join(err, log.Close())
	}
	ours, theirs := os.NewFile(uintptr(pair[0]), "launcher"), os.NewFile(uintptr(pair[1]), "launcher")
	cmd := in.command(s.scratch, "postgres", args...)
	// The server's user may be unable to reach the cache, so it loads the gate from a descriptor.
	cmd.Env = append(cmd.Env, "LD_PRELOAD=/proc/self/fd/3", "GATE_LAUNCHER=1")
	if in.canRewind() {
		cmd.Env = append(cmd.Env, "GATE_REWIND=1")
	}
	if !s.schemaTime.IsZero() {
		cmd.Env = append(cmd.Env, fmt.Sprint("GATE_SCHEMA_TIME=", s.schemaTime.Unix()))
	}
	cmd.ExtraFiles, cmd.Stderr = []*os.File{in.gate, theirs}, log
	if err := errors.Join(cmd.Start(), log.Close(), theirs.Close()); err != nil {
		return errors.Join(err, ours.Close())
	}
	s.launcher = &launcher{process: cmd, socket: ours}
	return nil
}

// launch starts the process of a server.
func (s *Server) launch() error {
	if s.launcher == nil {
		if err := s.startLauncher(); err != nil {
			return err
		}
	} else if err := os.Truncate(s.logPath(), 0); err != nil {
		return err
	}
	socket, pid := s.launcher.socket, int32(0)
	_, _ = socket.Write([]byte{launchRequest}) // the read fails too
	if err := binary.Read(socket, binary.NativeEndian, &pid); err != nil {
		return fmt.Errorf("the server does not start: %s", s.Log())
	}
	s.process, _ = os.FindProcess(int(pid)) // it never fails on Linux
	s.scratch.Watch(s.process)
	exited, replies := make(chan struct{}), make(chan int32, 1)
	s.exited, s.replies = exited, replies
	go func() {
		defer close(exited)
		var message int32
		for binary.Read(socket, binary.NativeEndian, &message) == nil && message != pid { // after an error the log says why
			replies <- message
		}
	}()
	return nil
}

// stop ends a launcher whose server has stopped.
func (l *launcher) stop() {
	if l != nil {
		_ = errors.Join(l.socket.Close(), l.process.Wait())
	}
}
