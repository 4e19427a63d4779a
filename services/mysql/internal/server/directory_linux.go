package server

import (
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"sync/atomic"
	"syscall"

	"github.com/hmdsefi/faultline/internal/runner/sqlnode/host"
	"github.com/hmdsefi/faultline/internal/sqltext"
)

// directory is the temporary directory of a server and of all its forks. A server remembers the
// paths of its files, so only one fork can run at a time.
type directory struct {
	*host.Scratch
	isBusy atomic.Bool
}

// stopScript kills the process group of a server whose test has ended.
const stopScript = `[ -z "$pid" ] || kill -KILL "-$pid"`

func newDirectory() (*directory, error) {
	scratch, err := host.NewScratch("mysql", stopScript)
	if err != nil {
		return nil, err
	}
	if err := os.Mkdir(scratch.Data(), 0o700); err != nil {
		scratch.Remove()
		return nil, err
	}
	return &directory{Scratch: scratch}, nil
}

// start starts a program that ends with the directory. It inherits no environment, so no variable
// can point it at another server.
func (d *directory) start(cmd *exec.Cmd) error {
	log, err := os.OpenFile(d.logPath(), os.O_CREATE|os.O_WRONLY|os.O_APPEND, 0o600)
	if err != nil {
		return err
	}
	cmd.Env = append(cmd.Env, "TZ=UTC", "HOME="+d.Dir, "PATH=/usr/bin:/bin:"+os.Getenv("PATH"))
	cmd.Dir, cmd.Stdout, cmd.Stderr = d.Dir, log, log
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	err = cmd.Start()
	d.Watch(cmd.Process)
	return errors.Join(err, log.Close())
}

func (d *directory) logPath() string { return filepath.Join(d.Dir, "log") }

var routineLine = regexp.MustCompile(`(?m)^(.*\[(Note|System|Warning)\].*|Version: .*|)\n`)

// log returns the errors that the server has logged.
func (d *directory) log() string {
	const maxLog = 3000
	text, _ := os.ReadFile(d.logPath())
	return sqltext.Shorten(strings.TrimSpace(routineLine.ReplaceAllString(string(text), "")), maxLog)
}
