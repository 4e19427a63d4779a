package host

import (
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"syscall"
)

// Scratch is a temporary directory with a janitor: a process that stops the server in the directory and
// removes it as soon as the test's process ends, however that happens.
type Scratch struct {
	Dir string

	janitor *exec.Cmd
	leash   io.WriteCloser // the janitor's standard input
}

// janitorScript reads the process ID of the current server, or an empty line while there is none,
// until its input ends. The verb stands for the commands that stop the server.
const janitorScript = `
trap '' HUP INT TERM
while read -r line; do pid=$line; done
%s
rm -rf "$1" || { sleep 2; rm -rf "$1"; }
`

func newScratch(parent, product, stop string) (*Scratch, error) {
	prefix := "faultline-" + product + "-"
	dir, err := os.MkdirTemp(parent, prefix)
	if err != nil {
		return nil, err
	}
	s := &Scratch{Dir: dir, janitor: exec.Command("/bin/sh", "-c", fmt.Sprintf(janitorScript, stop), prefix+"janitor", dir)}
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

// memoryNeeded is how much room /dev/shm must have for a database and its write-ahead log.
const memoryNeeded = 256 << 20

// NewScratch returns a directory for a server, in memory if there is room. stop is a shell script
// that stops the server. It finds the directory in $1 and the watched process, if any, in $pid.
func NewScratch(product, stop string) (*Scratch, error) {
	parent := "/dev/shm"
	var fs syscall.Statfs_t
	if syscall.Statfs(parent, &fs) != nil || fs.Bavail*uint64(fs.Bsize) < memoryNeeded {
		parent = "/tmp" // TMPDIR can be too long for a socket, and closed to the server's user
	}
	return newScratch(parent, product, stop)
}

// Data returns the place for the data directory of the server.
func (s *Scratch) Data() string { return filepath.Join(s.Dir, "data") }

// Watch tells the janitor which server to stop; nil for none.
func (s *Scratch) Watch(server *os.Process) {
	line := ""
	if server != nil {
		line = fmt.Sprint(server.Pid)
	}
	_, _ = fmt.Fprintln(s.leash, line) // without its janitor the server still works
}

// Remove lets the janitor do its work now.
func (s *Scratch) Remove() {
	_ = s.leash.Close()
	_ = s.janitor.Wait()
}
