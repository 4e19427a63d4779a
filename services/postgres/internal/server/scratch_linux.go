package server

import (
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"syscall"
)

// scratch is a temporary directory with a janitor: a process that stops the server in the directory and
// removes it as soon as the test's process ends, however that happens.
type scratch struct {
	dir     string
	janitor *exec.Cmd
	leash   io.WriteCloser // the janitor's standard input
}

// janitorScript reads the process ID of the current server, or an empty line while there is none,
// until its input ends.
const janitorScript = `
trap '' HUP INT TERM
while read -r line; do pid=$line; done
if [ -n "$pid" ] && kill -QUIT "$pid"; then
	tries=0
	while [ -e "$1/data/postmaster.pid" ] && [ $((tries += 1)) -lt 100 ]; do sleep 0.05; done
fi
rm -rf "$1" || { sleep 2; rm -rf "$1"; }
`

func newScratch(parent string) (*scratch, error) {
	dir, err := os.MkdirTemp(parent, "faultline-postgres-")
	if err != nil {
		return nil, err
	}
	s := &scratch{dir: dir, janitor: exec.Command("/bin/sh", "-c", janitorScript, "faultline-postgres-janitor", dir)}
	s.janitor.Dir, s.janitor.Env = "/", []string{"PATH=/usr/bin:/bin:" + os.Getenv("PATH")}
	s.janitor.SysProcAttr = &syscall.SysProcAttr{Setsid: true} // it outlives a kill of the process group
	if s.leash, err = s.janitor.StdinPipe(); err == nil {
		err = s.janitor.Start()
	}
	if err != nil {
		return nil, errors.Join(err, os.Remove(dir))
	}
	return s, nil
}

// memoryNeeded is how much room /dev/shm must have for a cluster and its write-ahead log.
const memoryNeeded = 256 << 20

// newServerScratch returns a directory that belongs to the server's user, in memory if there is room.
func newServerScratch() (*scratch, error) {
	parent := "/dev/shm"
	var fs syscall.Statfs_t
	if syscall.Statfs(parent, &fs) != nil || fs.Bavail*uint64(fs.Bsize) < memoryNeeded {
		parent = "/tmp" // TMPDIR can be too long for a socket, and closed to the server's user
	}
	s, err := newScratch(parent)
	if err != nil {
		return nil, err
	}
	if err := chown(s.dir, serverUser()); err != nil {
		s.remove()
		return nil, err
	}
	return s, nil
}

func (s *scratch) data() string { return filepath.Join(s.dir, "data") }

// watch tells the janitor which server to stop; nil for none.
func (s *scratch) watch(server *os.Process) {
	line := ""
	if server != nil {
		line = fmt.Sprint(server.Pid)
	}
	_, _ = fmt.Fprintln(s.leash, line) // without its janitor the server still works
}

// remove lets the janitor do its work now.
func (s *scratch) remove() {
	_ = s.leash.Close()
	_ = s.janitor.Wait()
}

func chown(path string, owner *syscall.Credential) error {
	if owner == nil {
		return nil
	}
	return os.Chown(path, int(owner.Uid), int(owner.Gid))
}
