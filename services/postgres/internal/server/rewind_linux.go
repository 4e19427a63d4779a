package server

import (
	"fmt"
	"os"
	"syscall"
	"time"
)

// The requests on the socket of a launcher. gate/rewind.h explains how a server is rewound.
const (
	launchRequest = iota
	snapshotRequest
	rewindRequest
)

// rewindTimeout is how long the sessions of the last run may take to end. After that the server starts anew, with the same result.
const rewindTimeout = 10 * time.Second

// canRewind reports whether all state of a server is in its shared memory and its files. PostgreSQL 14 has a process for statistics.
func (in *Installation) canRewind() bool { return in.major >= 15 }

// mostStarts is how often a reset starts a server that is too slow to take its snapshot.
const mostStarts = 5

// Reset leaves a running server that has the data of its image, and has had no session of the test. It fills the
// server's caches for a database.
func (s *Server) Reset(database string) error {
	if s.EndSessions(); s.snapshot != nil && s.ask(rewindRequest) {
		if err := os.Truncate(s.logPath(), 0); err != nil {
			return err
		}
		return s.snapshot.restore(s.scratch.Data(), serverUser())
	}
	for range mostStarts {
		if err := s.restart(database); err != nil || s.process != nil {
			return err
		}
	}
	return fmt.Errorf("the server has not become idle within %v of any of its %d starts; run the test on a less busy machine",
		rewindTimeout, mostStarts)
}

// restart starts the server anew, and takes a snapshot if it can. It leaves no process if the snapshot takes too long.
func (s *Server) restart(database string) error {
	s.stop(syscall.SIGQUIT)
	if err := s.start(); err != nil || !s.image.in.canRewind() {
		return err
	}
	if session, err := Dial(s.scratch.Dir, database); err == nil { // otherwise the test's own session gets the error
		_ = session.Close()
	}
	var err error
	if s.ask(snapshotRequest) {
		s.snapshot, err = s.image.snapshotOf(s.scratch.Data())
	}
	return err
}

// ask sends a request to the running server, and reports whether the server has carried it out.
func (s *Server) ask(request byte) bool {
	if _, err := s.launcher.socket.Write([]byte{request}); err != nil {
		return false
	}
	select {
	case reply := <-s.replies:
		return reply == 0
	case <-s.exited:
	case <-time.After(rewindTimeout):
		s.stop(syscall.SIGQUIT) // it must not answer later
	}
	return false
}
