package server

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/hmdsefi/faultline/internal/runner/sqlnode/host"
)

// fixedSettings leave nothing that SQL can see to the processes that run in real time.
var fixedSettings = []string{
	"listen_addresses=", "port=5432", "ssl=off", "fsync=off", "full_page_writes=off", "restart_after_crash=off",
	"autovacuum=off", "bgwriter_lru_maxpages=0", "checkpoint_timeout=1d", "max_wal_size=100GB",
	"max_parallel_workers=0", "max_worker_processes=0", "max_logical_replication_workers=0",
	"wal_level=minimal", "max_wal_senders=0", "archive_mode=off", "logging_collector=off", "shared_preload_libraries=",
	"dynamic_shared_memory_type=mmap", "unix_socket_directories=..",
}

// pathSettings could point a server at the files of another cluster.
var pathSettings = []string{"data_directory", "config_file", "hba_file", "ident_file", "external_pid_file"}

// SettingName returns the canonical spelling of a setting's name.
func SettingName(name string) string { return strings.ReplaceAll(strings.ToLower(name), "-", "_") }

// IsFixed reports whether a test must leave a setting alone.
func IsFixed(name string) bool {
	name = SettingName(name)
	return slices.Contains(pathSettings, name) || slices.ContainsFunc(fixedSettings, func(s string) bool { return strings.HasPrefix(s, name+"=") })
}

// defaultSettings make a server start quickly and say little.
var defaultSettings = []string{
	"shared_buffers=16MB", "max_files_per_process=200", "jit=off", "timezone=UTC", "log_min_messages=fatal", "log_min_error_statement=panic",
}

// Server is a private PostgreSQL server that listens on a Unix socket.
type Server struct {
	image    *Image
	scratch  *host.Scratch
	launcher *launcher   // nil before the first start
	process  *os.Process // nil while the server is stopped
	exited   chan struct{}
	replies  chan int32 // of the running server, see ask
	snapshot *Image     // its files when it was ready for sessions; nil if it cannot be rewound
	backends []*Backend

	schemaTime time.Time // see Prepare
}

// Prepare renames the database of an empty cluster, calls apply with the directory of a server's socket,
// and returns the files that this leaves. settings are those of all servers, as name=value. The sessions of apply
// see the time now, or the start of the year 2000 if that is zero.
func (in *Installation) Prepare(database string, settings []string, now time.Time, apply func(socketDir string) error) (*Image, error) {
	s := &Server{image: &Image{in: in, settings: settings, files: in.empty.files}, schemaTime: now}
	defer s.Remove()
	if err := s.start(); err != nil {
		return nil, err
	}
	session, err := Dial(s.scratch.Dir, "postgres")
	if err != nil {
		return nil, err
	}
	// ALTER DATABASE cannot rename the database of its own session.
	rename := "UPDATE pg_database SET datname = " + QuoteLiteral(database) + " WHERE NOT datistemplate"
	if err := errors.Join(session.Exec(rename, nil), session.Close()); err != nil {
		return nil, err
	}
	if err := apply(s.scratch.Dir); err != nil {
		return nil, err
	}
	if refusal := loggedRefusal.FindStringSubmatch(s.Log()); refusal != nil { // the user's code has ignored the error
		return nil, fmt.Errorf("a migration: %s", refusal[1])
	}
	return s.Save()
}

// loggedRefusal matches the message of gate/outside.h in the log.
var loggedRefusal = regexp.MustCompile(`FATAL: +(not simulated: .*)`)

// Save ends all sessions, stops the server cleanly and returns its files.
func (s *Server) Save() (*Image, error) {
	for _, b := range s.backends {
		for b.State != Exited {
			b.Run(Turn{Signal: int64(syscall.SIGTERM)})
		}
	}
	s.stop(syscall.SIGINT) // with a checkpoint
	image, err := s.image.in.readImage(s.scratch.Data())
	image.settings = s.image.settings
	return image, err
}

// NewServer returns a stopped server for the image.
func (image *Image) NewServer() *Server { return &Server{image: image} }

// startTimeout is how long a server may take until it accepts connections.
const startTimeout = 15 * time.Second

// start starts a stopped server with the files of its image.
func (s *Server) start() (err error) {
	if s.scratch == nil {
		if s.scratch, err = newServerScratch(); err != nil {
			return err
		}
	}
	if err := s.image.restore(s.scratch.Data(), serverUser()); err != nil {
		return err
	}
	if err := s.launch(); err != nil {
		return err
	}
	for deadline := time.Now().Add(startTimeout); time.Now().Before(deadline); {
		if status, _ := os.ReadFile(filepath.Join(s.scratch.Data(), "postmaster.pid")); bytes.Contains(status, []byte("\nready")) {
			return nil
		}
		select {
		case <-s.exited:
			deadline = time.Time{}
		case <-time.After(time.Millisecond):
		}
	}
	s.stop(syscall.SIGQUIT)
	return fmt.Errorf("the server does not start: %s", s.Log())
}

func (s *Server) logPath() string { return filepath.Join(s.scratch.Dir, "log") }

// Log returns the fatal errors that the server has logged.
func (s *Server) Log() string {
	text, _ := os.ReadFile(s.logPath())
	return strings.TrimSpace(string(text))
}

// EndSessions ends all sessions. It does not wait for their processes.
func (s *Server) EndSessions() {
	for _, b := range s.backends {
		b.close()
	}
	s.backends = nil
}

// stop stops the server, and waits until all of its processes have exited.
func (s *Server) stop(how syscall.Signal) {
	if s.process == nil {
		return
	}
	_ = s.process.Signal(how) // it may have exited
	<-s.exited
	_ = s.process.Release()
	s.scratch.Watch(nil)
	s.EndSessions()
	s.process, s.snapshot = nil, nil
}

// Remove stops the server and removes its files.
func (s *Server) Remove() {
	if s.stop(syscall.SIGQUIT); s.scratch != nil {
		s.launcher.stop()
		s.scratch.Remove()
		s.scratch, s.launcher = nil, nil
	}
}

func socketIn(dir string) string { return filepath.Join(dir, ".s.PGSQL.5432") }
