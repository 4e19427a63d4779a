//go:build amd64 || arm64

package gofs

import (
	"errors"
	"io/fs"
	"os"
	"path"
	"slices"
	"strings"
	"syscall"

	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/simdisk"
	"github.com/hmdsefi/faultline/simgo"
	"github.com/hmdsefi/faultline/simgo/internal/linux"
)

// system is what the files of a run need on Linux. It implements [linux.FileSystem].
type system struct {
	fs      *FS
	kernel  *linux.System
	buffers [][]byte // that no call uses

	copied map[nodePath]fs.FileMode // the shown files that were copied up

	machines []*machine // by the index of the node; may be nil
}

// start makes package os ask these files.
func (s *FS) start() error {
	s.system = system{fs: s, kernel: linux.For(s.sim)}
	s.system.kernel.Files = &s.system
	statementHook = announceStatement
	return nil
}

func (s *system) refusals() []Refusal {
	var list []Refusal
	for _, r := range s.kernel.Refused() {
		list = append(list, Refusal(r))
	}
	return list
}

func (s *system) limitFiles(n *kernel.Node, spare int) (hits func() uint64, end func()) {
	return s.kernel.LimitFiles(n, spare)
}

// process has the files of a process. It implements [simdisk.Observer].
type process struct {
	*system
	of        *linux.Process
	volume    *simdisk.Volume
	dir       *file // the working directory; nil for the root
	umask     uint32
	usesPaths bool // see beginPaths
	memory    memory
	*machine
	watchers []*inotify
}

// Start gives a new process the disk of its node.
func (s *system) Start(of *linux.Process) {
	v, err := s.fs.volume(of.Node)
	if err != nil {
		s.fs.sim.Misuse(err)
		return
	}
	p := &process{system: s, of: of, volume: v, umask: 0o022, machine: s.machineOf(of.Node, v)}
	of.Files = p
	if s.fs.shown == "" {
		p.furnish()
	} else { // most tests use no file, so beginPaths furnishes their disk
		p.dir = p.newFile(syscall.O_DIRECTORY, nil, &fixedFile{path: s.fs.dir, mode: fs.ModeDir | 0o755})
	}
	p.processes = append(p.processes, p)
	of.OnEnd(func() {
		if of.Running() { // it has exited
			p.memory.save()
		}
		p.memory.free()
		p.processes = slices.DeleteFunc(p.processes, func(other *process) bool { return other == p })
	})
}

// furnish gives the disk the directories that every Linux machine has.
func (p *process) furnish() {
	for _, dir := range []string{"etc", "run", "usr/local", "var/lib", "var/log"} {
		p.volume.Preinstall(dir, 0o755, "")
	}
	for _, dir := range []string{"tmp", "var/tmp", "dev/shm"} {
		p.volume.Preinstall(dir, 0o777|fs.ModeSticky, "")
	}
	p.volume.Preinstall("root", 0o700, "")
	p.volume.Preinstall("var/run", 0, "../run")
}

// beginPaths is called when the program first uses a path. It makes the directory that TMPDIR names.
func (p *process) beginPaths() {
	p.usesPaths = true
	if p.fs.shown != "" {
		p.furnish()
		p.volume.Preinstall(p.fs.shown[1:], 0o755, "")
	}
	if dir := absolute(os.TempDir()); dir != "/tmp" && dir != "/" {
		p.volume.Preinstall(dir[1:], 0o755, "")
	}
}

// MakeSocket creates the file of a Unix socket.
func (*system) MakeSocket(of *linux.Call, name string) (uint64, syscall.Errno) {
	inode, errno := callOf(of).makeNode(atWorkingDir, name, fs.ModeSocket|0o777)
	if errno == syscall.EEXIST {
		errno = syscall.EADDRINUSE
	}
	return inode, errno
}

// FindSocket returns the inode number of the file at a path.
func (*system) FindSocket(of *linux.Call, name string) (uint64, syscall.Errno) {
	x, errno := callOf(of).existing(atWorkingDir, name, true)
	if errno != 0 {
		return 0, errno
	}
	return inodeOf(x.info), 0
}

// call is a system call about files.
type call struct {
	*linux.Call
	*process
}

func callOf(c *linux.Call) call { return call{c, c.Files.(*process)} }

// waiting is how a call waits for the disk.
type waiting struct {
	linux.Waiter
	result simdisk.Result
	end    func(simdisk.Result)
}

func newWaiting() *waiting {
	w := new(waiting)
	w.end = func(r simdisk.Result) {
		w.result = r
		w.Wake()
	}
	return w
}

// perform waits for an operation of the disk.
func (c call) perform(op simdisk.Op) (simdisk.Result, syscall.Errno) {
	if c.fs.sim.Level() == kernel.LevelFull {
		op.By, op.Goroutine = simgo.Caller(), c.Program().Actor()
		op.From = new(c.Program().FileCaller())
		if task := c.Program().Task(); task.Number != 0 {
			op.For = new(task)
		}
	}
	if c.fs.isInstant() {
		result := c.volume.Do(op)
		linux.SkipWait()
		if c.fs.instantOps++; c.fs.instantOps == mostInstantOps {
			linux.StopSkippingWaits()
		}
		return result, errnoOf(result.Err)
	}
	w, ok := c.Scratch.(*waiting)
	if !ok {
		w = newWaiting()
		c.Scratch = w
	}
	c.volume.Submit(op, w.end)
	w.Wait()
	result := w.result
	w.result = simdisk.Result{}
	return result, errnoOf(result.Err)
}

// run is do for a call whose result is 0.
func (c call) run(op simdisk.Op) (int, syscall.Errno) {
	_, errno := c.do(op)
	return 0, errno
}

// errnoOf returns the number of an error of the disk.
func errnoOf(err error) syscall.Errno {
	if err == nil {
		return 0
	}
	if n, ok := errors.AsType[syscall.Errno](err); ok {
		return n
	}
	if errors.Is(err, simdisk.ErrStale) {
		return syscall.EIO
	}
	return syscall.EBADF
}

// buffer returns memory for a call: the disk cannot be given a part of a stack, which moves.
func (s *system) buffer(n int) []byte {
	if k := len(s.buffers); k > 0 {
		b := s.buffers[k-1]
		s.buffers = s.buffers[:k-1]
		if cap(b) >= n {
			return b[:n]
		}
	}
	return make([]byte, n, max(n, 4096))
}

// giveBack ends the use of a buffer.
func (s *system) giveBack(b []byte) {
	if cap(b) <= 1<<20 && len(s.buffers) < 16 {
		s.buffers = append(s.buffers, b)
	}
}

// absolute turns a path of the volume into a path of the program.
func absolute(at string) string { return path.Clean("/" + at) }

// within reports whether a clean path is dir or below it.
func within(name, dir string) bool {
	rest, ok := strings.CutPrefix(name, dir)
	return ok && (rest == "" || rest[0] == '/')
}
