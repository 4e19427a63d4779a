//go:build amd64 || arm64

package gofs

import (
	"io/fs"
	"os"
	"path"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"

	"github.com/hmdsefi/faultline/simgo/internal/linux"
)

// visible are the files of the real machine that programs can read, and cannot change:
// what the standard library looks for, and what differs little between machines.
var visible = []string{
	"/etc/localtime", "/etc/timezone", "/usr/share/zoneinfo", "/usr/lib/zoneinfo", "/usr/share/lib/zoneinfo",
	"/etc/ssl", "/etc/pki", "/etc/ca-certificates", "/usr/share/ca-certificates", "/usr/local/share/certs",
	"/etc/mime.types", "/usr/share/mime", "/usr/local/share/mime", "/etc/services", "/etc/protocols",
	"/etc/passwd", "/etc/group", "/bin", "/usr/bin", "/usr/local/bin",
}

// fixedFile is a file that is not on the node's disk: a device, a generated file, or a file of the
// real machine. A file on the disk hides a fixed file of the same path. It implements fs.FileInfo.
type fixedFile struct {
	path     string
	mode     fs.FileMode
	size     int64
	modified time.Time
	shown    bool // it is a file of [FS.Show], which programs can change
	leadsOut bool // it is a link there that appears as its target, see lookShown

	device   device
	generate func(p *process) string
	target   string             // of a link
	open     *linux.Description // that a link in /proc/self/fd leads to, if that has no path
	content  []byte             // nil until it is read
}

// device is a character device.
type device uint8

const (
	noDevice device = iota
	nullDevice
	zeroDevice
	fullDevice
	randomDevice
	assertionDevice // see [FS.OnAssertion]
)

func (f *fixedFile) Name() string       { return path.Base(f.path) }
func (f *fixedFile) Size() int64        { return f.size }
func (f *fixedFile) Mode() fs.FileMode  { return f.mode }
func (f *fixedFile) ModTime() time.Time { return f.modified }
func (f *fixedFile) IsDir() bool        { return f.mode.IsDir() }
func (f *fixedFile) Sys() any           { return nil }

func (f *fixedFile) absoluteTarget() string {
	if path.IsAbs(f.target) {
		return f.target
	}
	return path.Join(path.Dir(f.path), f.target)
}

// ownPath rewrites the paths below /proc/PID and /dev/fd to those below /proc/self.
func (p *process) ownPath(name string) string {
	if rest, ok := strings.CutPrefix(name, "/dev/fd/"); ok {
		return "/proc/self/fd/" + rest
	}
	if strings.HasPrefix(name, "/proc/") {
		if rest, ok := strings.CutPrefix(name, p.procDir()+"/"); ok {
			return "/proc/self/" + rest
		}
	}
	return name
}

func (p *process) procDir() string { return "/proc/" + strconv.Itoa(p.of.ID) }
func (p *process) executable() string {
	return path.Join("/usr/local/bin", path.Base(p.of.Node.Name()))
}

// lookFixed returns the fixed file at a clean, absolute path, or nil.
func (p *process) lookFixed(name string) *fixedFile {
	own := p.ownPath(name)
	f, ok := generated[own]
	switch {
	case ok && f.mode.Type() == fs.ModeSymlink:
		f.target, f.generate = f.generate(p), nil
	case ok:
		if f.generate != nil && !within(own, "/proc") {
			f.size = int64(len(f.generate(p)))
		}
	case within(own, "/proc/self/fd"):
		if f, ok = p.descriptorLink(path.Base(own)); !ok {
			return nil
		}
	case within(name, "/proc") && name == p.procDir():
		f.mode = fs.ModeDir | 0o555
	case within(name, "/usr/local/bin") && name == p.executable():
		f.mode, f.content = 0o755, []byte{}
	default:
		return p.lookMachine(name)
	}
	f.path, f.modified = name, p.bootTime()
	return new(f) // &f would allocate for each missing file too
}

// bootTime returns when the node's monotonic clock was 0, by its wall clock.
func (p *process) bootTime() time.Time { return p.of.Node.Now().Add(-p.of.Node.Monotonic()) }

// descriptorLink returns an entry of /proc/self/fd.
func (p *process) descriptorLink(name string) (fixedFile, bool) {
	fd, err := strconv.Atoi(name)
	d := p.of.Lookup(fd)
	if err != nil || d == nil {
		return fixedFile{}, false
	}
	link := fixedFile{mode: fs.ModeSymlink | 0o700, open: d, target: "anon_inode:"}
	if f, ok := d.File.(*file); ok && !f.removed() {
		link.open, link.target = nil, f.path()
		return link, true
	}
	switch st := d.File.Stat(); st.Mode & syscall.S_IFMT {
	case syscall.S_IFSOCK:
		link.target = "socket:[" + strconv.FormatUint(st.Ino, 10) + "]"
	case syscall.S_IFIFO:
		link.target = "pipe:[" + strconv.FormatUint(st.Ino, 10) + "]"
	case syscall.S_IFCHR:
		link.target = "/dev/null"
	}
	return link, true
}

// fixedNames returns the names that fixed files may have in a directory, sorted.
func (p *process) fixedNames(dir string) (names []string) {
	if dir == p.procDir() {
		dir = "/proc/self"
	}
	dir = p.ownPath(dir)
	add := func(name string) {
		if strings.HasPrefix(name, dir) && path.Dir(name) == dir {
			names = append(names, path.Base(name))
		}
	}
	for name := range generated {
		add(name)
	}
	for _, name := range visible {
		add(name)
	}
	add(p.procDir())
	add(p.executable())
	if dir == "/proc/self/fd" {
		for fd := range p.of.Descriptors() {
			names = append(names, strconv.Itoa(fd))
		}
	}
	if p.isCopied(dir) || p.lookMachine(dir) != nil {
		names = append(names, machineNames(dir)...)
	} else {
		p.fs.noteHidden(dir)
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// lookMachine returns a file of the real machine, or nil if programs do not see it. It
// is for calls from within the simulation, whose system calls are real.
func (p *process) lookMachine(name string) *fixedFile {
	const zones = "/lib/time/zoneinfo.zip" // of the Go installation
	if p.shows(name) {
		noteInput("stat", name)
		return p.lookShown(name)
	}
	if p.fs.HideCertificates && (within(name, "/etc/ssl") || within(name, "/etc/pki")) {
		return nil
	}
	if !strings.HasSuffix(name, zones) && !slices.ContainsFunc(visible, func(dir string) bool { return within(name, dir) }) {
		return nil
	}
	noteInput("stat", name)
	info, err := os.Stat(name)
	if err != nil {
		return nil
	}
	return machineFile(name, info)
}

// machineFile returns a regular file or a directory of the real machine. It returns nil for other kinds.
func machineFile(name string, info fs.FileInfo) *fixedFile {
	if !info.Mode().IsRegular() && !info.IsDir() {
		return nil
	}
	return &fixedFile{path: name, mode: info.Mode() & (fs.ModeDir | fs.ModePerm), size: info.Size(), modified: info.ModTime()}
}

// machineNames lists a directory of the real machine, as far as it can be read.
func machineNames(dir string) (names []string) {
	noteInput("open", dir)
	fd, err := syscall.Open(dir, syscall.O_RDONLY|syscall.O_CLOEXEC, 0)
	if err != nil {
		return nil
	}
	defer func() { _ = syscall.Close(fd) }()
	for b := make([]byte, 1<<16); ; {
		n, err := syscall.ReadDirent(fd, b)
		if err != nil || n == 0 {
			return names
		}
		_, _, names = syscall.ParseDirent(b[:n], -1, names)
	}
}

// load reads the content. A generated file is generated anew when it is read from its start.
func (f *fixedFile) load(p *process, off int64) syscall.Errno {
	switch {
	case f.generate != nil && (off == 0 || f.content == nil):
		f.content = []byte(f.generate(p))
		if describesLoad(f.path) {
			p.fs.noteHidden(p.ownPath(f.path))
		}
	case f.content == nil:
		return f.loadMachine()
	}
	return 0
}

// loadMachine reads a file of the real machine. Package os would take locks, which are choices of the run.
func (f *fixedFile) loadMachine() syscall.Errno {
	noteInput("open", f.path)
	fd, err := syscall.Open(f.path, syscall.O_RDONLY|syscall.O_CLOEXEC, 0)
	if err != nil {
		return errnoOf(err)
	}
	defer func() { _ = syscall.Close(fd) }()
	content := make([]byte, 0, f.size+1)
	for { // the files below /proc have no size
		content = slices.Grow(content, 1)
		n, err := syscall.Read(fd, content[len(content):cap(content)])
		if err != nil {
			return errnoOf(err)
		}
		if content = content[:len(content)+n]; n == 0 {
			f.content = content
			return 0
		}
	}
}

func (f *fixedFile) readAt(p *process, b []byte, off int64) (int, syscall.Errno) {
	switch {
	case f.IsDir():
		return 0, syscall.EISDIR
	case f.device == nullDevice, f.device == assertionDevice:
		return 0, 0
	case f.device == randomDevice:
		return linux.FillRandom(b), 0
	case f.device != noDevice:
		clear(b)
		return len(b), 0
	}
	if errno := f.load(p, off); errno != 0 || off >= int64(len(f.content)) {
		return 0, errno
	}
	return copy(b, f.content[off:]), 0
}
