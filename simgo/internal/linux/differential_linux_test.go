//go:build amd64 || arm64

package linux_test

import (
	"encoding/binary"
	"errors"
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"
	"unsafe"

	"github.com/hmdsefi/faultline/simgo/internal/linux"
)

var seeds = flag.Uint64("linux.seeds", 50, "how many random programs of each kind to compare with the real machine")

// program makes random system calls. It uses only its directory and its own loopback listener.
type program struct {
	*rand.Rand
	dir   string
	pause time.Duration // for a segment to arrive
	fds   [4]int        // -1 if closed
	lines []string
}

// note writes down a call with its results.
func (p *program) note(values ...any) {
	for i, v := range values {
		var errno syscall.Errno
		if err, ok := v.(error); ok && errors.As(err, &errno) {
			values[i] = fmt.Sprintf("errno %d (%v)", errno, errno)
		}
	}
	p.lines = append(p.lines, sentence(values...))
}

func pick[T any](p *program, list ...T) T { return list[p.IntN(len(list))] }

// set closes the descriptor in a slot, and puts another one there.
func (p *program) set(slot, fd int) {
	if p.fds[slot] >= 0 {
		p.note("close", slot, syscall.Close(p.fds[slot]))
	}
	p.fds[slot] = fd
}

func (p *program) read(slot int) {
	b := make([]byte, pick(p, 1, 8, 100))
	n, err := syscall.Read(p.fds[slot], b)
	p.note("read", slot, len(b), fmt.Sprintf("%q", b[:max(n, 0)]), err)
}

func (p *program) write(slot int) {
	text := pick(p, "a", "bcd", "\x02\x00\x00\x00\x00\x00\x00\x00")
	n, err := syscall.Write(p.fds[slot], []byte(text))
	p.note("write", slot, len(text), n, err)
}

func (p *program) poll(slot int) {
	request := struct {
		fd             int32
		events, result int16
	}{int32(p.fds[slot]), syscall.EPOLLIN | syscall.EPOLLOUT | syscall.EPOLLRDHUP, 0}
	var now syscall.Timespec
	errno := syscall.EINTR
	for errno == syscall.EINTR {
		_, _, errno = syscall.Syscall6(syscall.SYS_PPOLL, uintptr(unsafe.Pointer(&request)), 1, uintptr(unsafe.Pointer(&now)), 0, 0, 0)
	}
	p.note("poll", slot, fmt.Sprintf("%#x", request.result), int(errno))
}

func (p *program) epollWait(fd int) {
	ready := make([]syscall.EpollEvent, 4)
	ready = ready[:must(syscall.EpollWait(fd, ready, 0))]
	slices.SortFunc(ready, func(a, b syscall.EpollEvent) int { return int(a.Fd - b.Fd) })
	p.note("epoll_wait", ready)
}

// name returns a path below the directory. No link leads out of it.
func (p *program) name() (short, full string) {
	short = pick(p, "a", "b", "d", "l", "a", "b", "d/a", "d/d", "l/a", "a/", "d/", "l/", "d/.")
	return short, p.dir + "/" + short
}

func (p *program) changeName() {
	a, pathA := p.name()
	b, pathB := p.name()
	switch p.IntN(10) {
	case 0:
		p.note("mkdir", a, syscall.Mkdir(pathA, 0o750))
	case 1:
		p.note("rmdir", a, syscall.Rmdir(pathA))
	case 2:
		p.note("unlink", a, syscall.Unlink(pathA))
	case 3:
		p.note("rename", a, b, rename(pathA, pathB))
	case 4:
		p.note("link", a, b, syscall.Link(pathA, pathB))
	case 5:
		target := pick(p, "a", "d", "l")
		p.note("symlink", target, b, syscall.Symlink(target, pathB))
	case 6:
		p.note("truncate", a, syscall.Truncate(pathA, 2))
	case 7:
		p.note("chmod", a, syscall.Chmod(pathA, 0o1770))
	case 8:
		var st syscall.Stat_t
		err := syscall.Lstat(pathA, &st)
		if st.Mode&syscall.S_IFMT == syscall.S_IFDIR { // these depend on the file system
			st.Size, st.Nlink = 0, 0
		}
		p.note("lstat", a, fmt.Sprintf("%o", st.Mode), st.Size, st.Nlink, err)
	case 9:
		p.note("rename without replacing", a, b, renameNoReplace(pathA, pathB))
	}
}

// rename hides one difference between kernels. Two errors apply when a file is renamed to a
// directory above it and the new path ends with a slash. Linux 7.3 returns ENOTEMPTY, but older
// kernels and nodes return ENOTDIR.
func rename(from, to string) error {
	err := syscall.Rename(from, to)
	if errors.Is(err, syscall.ENOTEMPTY) && strings.HasSuffix(to, "/") && !must(os.Lstat(from)).IsDir() {
		parent, target := must(filepath.EvalSymlinks(filepath.Dir(from))), must(filepath.EvalSymlinks(to))
		if strings.HasPrefix(parent+"/", target+"/") {
			return syscall.ENOTDIR
		}
	}
	return err
}

// renameNoReplace calls renameat2 with RENAME_NOREPLACE. Both paths must be absolute.
func renameNoReplace(from, to string) syscall.Errno {
	const noReplace = 1
	a, b := must(syscall.BytePtrFromString(from)), must(syscall.BytePtrFromString(to))
	_, _, errno := syscall.Syscall6(linux.Number("renameat2"), 0, uintptr(unsafe.Pointer(a)), 0, uintptr(unsafe.Pointer(b)), noReplace, 0)
	return errno
}

func (p *program) files() {
	for range 150 {
		switch slot := p.IntN(len(p.fds)); p.IntN(12) {
		case 0, 1, 2:
			short, full := p.name()
			flags := pick(p, os.O_RDONLY, os.O_WRONLY, os.O_RDWR) | pick(p, 0, os.O_CREATE, os.O_CREATE, os.O_CREATE|os.O_EXCL, syscall.O_DIRECTORY) |
				pick(p, 0, 0, os.O_APPEND, os.O_TRUNC, syscall.O_NOFOLLOW)
			fd, err := syscall.Open(full, flags, 0o640)
			if p.note("open", slot, short, fmt.Sprintf("%#x", flags), err); err == nil {
				p.set(slot, fd)
			}
		case 3:
			p.read(slot)
		case 4:
			p.write(slot)
		case 5:
			p.note("ftruncate", slot, syscall.Ftruncate(p.fds[slot], int64(p.IntN(9))))
		case 6:
			lock := syscall.Flock_t{Type: pick[int16](p, syscall.F_RDLCK, syscall.F_WRLCK, syscall.F_UNLCK), Start: int64(p.IntN(4)), Len: int64(p.IntN(3))}
			command := pick(p, syscall.F_SETLK, linux.SetOpenLock)
			p.note("lock", slot, command, lock, syscall.FcntlFlock(uintptr(p.fds[slot]), command, &lock))
		case 7:
			how := pick(p, syscall.LOCK_SH, syscall.LOCK_EX, syscall.LOCK_UN)
			p.note("flock", slot, how, syscall.Flock(p.fds[slot], how|syscall.LOCK_NB))
		default:
			p.changeName()
		}
	}
}

// watches changes files while inotify watches their directory.
func (p *program) watches() {
	const mask = syscall.IN_CREATE | syscall.IN_DELETE | syscall.IN_MOVE | syscall.IN_MODIFY | syscall.IN_ATTRIB | syscall.IN_CLOSE_WRITE
	p.fds[0] = must(syscall.InotifyInit1(syscall.IN_NONBLOCK))
	must(syscall.InotifyAddWatch(p.fds[0], p.dir, mask))
	for range 40 {
		a, b := p.dir+pick(p, "/a", "/b", "/long-name-of-a-file"), p.dir+pick(p, "/a", "/b")
		switch p.IntN(6) {
		case 0, 1:
			p.note("write", os.WriteFile(a, []byte(pick(p, "x", "")), 0o600))
		case 2:
			p.note("rename", syscall.Rename(a, b))
		case 3:
			p.note("remove", os.Remove(a))
		case 4:
			p.note("mkdir", syscall.Mkdir(b, 0o700))
		case 5:
			p.note("chmod", syscall.Chmod(a, 0o700))
		}
		events := make([]byte, 1024)
		n, _ := syscall.Read(p.fds[0], events)
		for events = events[:max(n, 0)]; len(events) > 0; {
			word := func(i int) uint32 { return binary.NativeEndian.Uint32(events[4*i:]) }
			end := syscall.SizeofInotifyEvent + word(3)
			p.note("event", fmt.Sprintf("%#x %v %q", word(1), word(2) != 0, events[syscall.SizeofInotifyEvent:end]))
			events = events[end:]
		}
	}
}

// events uses a pipe, an eventfd or a pair of Unix sockets, with poll and epoll.
func (p *program) events() {
	var ends [2]int
	switch kind := pick(p, "pipe", "eventfd", "stream", "datagram"); kind {
	case "pipe":
		check(syscall.Pipe2(ends[:], syscall.O_NONBLOCK))
	case "eventfd":
		fd, _, _ := syscall.Syscall(syscall.SYS_EVENTFD2, 0, syscall.O_NONBLOCK|uintptr(p.IntN(2)), 0)
		ends = [2]int{int(fd), must(syscall.Dup(int(fd)))}
	case "stream":
		ends = must(syscall.Socketpair(syscall.AF_UNIX, syscall.SOCK_STREAM|syscall.SOCK_NONBLOCK, 0))
	case "datagram":
		ends = must(syscall.Socketpair(syscall.AF_UNIX, syscall.SOCK_SEQPACKET|syscall.SOCK_NONBLOCK, 0))
	}
	p.fds[0], p.fds[1], p.fds[2] = ends[0], ends[1], must(syscall.EpollCreate1(0))
	for range 60 {
		switch slot := p.IntN(2); p.IntN(21) / 4 {
		case 0:
			p.read(slot)
		case 1:
			p.write(slot)
		case 2:
			p.poll(slot)
		case 3:
			op := pick(p, syscall.EPOLL_CTL_ADD, syscall.EPOLL_CTL_ADD, syscall.EPOLL_CTL_MOD, syscall.EPOLL_CTL_DEL)
			event := syscall.EpollEvent{Events: pick[uint32](p, syscall.EPOLLIN, syscall.EPOLLIN|1<<31, syscall.EPOLLOUT, syscall.EPOLLIN|syscall.EPOLLONESHOT), Fd: int32(slot)}
			p.note("epoll_ctl", slot, op, fmt.Sprintf("%#x", event.Events), syscall.EpollCtl(p.fds[2], op, p.fds[slot], &event))
		case 4:
			p.epollWait(p.fds[2])
		default:
			p.set(slot, -1)
		}
	}
}

// connect puts both ends of a TCP connection into the first two slots.
func (p *program) connect() {
	p.fds[2], p.fds[0] = must(syscall.Socket(syscall.AF_INET, syscall.SOCK_STREAM, 0)), must(syscall.Socket(syscall.AF_INET, syscall.SOCK_STREAM, 0))
	check(syscall.Bind(p.fds[2], &syscall.SockaddrInet4{Addr: [4]byte{127, 0, 0, 1}}))
	check(syscall.Listen(p.fds[2], 1))
	check(syscall.Connect(p.fds[0], must(syscall.Getsockname(p.fds[2]))))
	accepted, _, err := syscall.Accept(p.fds[2])
	p.fds[1] = must(accepted, err)
	for _, fd := range p.fds[:2] {
		check(syscall.SetNonblock(fd, true))
		check(syscall.SetsockoptInt(fd, syscall.IPPROTO_TCP, syscall.TCP_NODELAY, 1))
	}
}

// edges watches a TCP connection with edge-triggered epoll. An extra event would hide the bug of a
// program that stops reading too early.
func (p *program) edges() {
	p.connect()
	time.Sleep(p.pause)
	p.fds[3] = must(syscall.EpollCreate1(0))
	for slot, fd := range p.fds[:2] {
		event := syscall.EpollEvent{Events: pick[uint32](p, syscall.EPOLLIN, syscall.EPOLLOUT, syscall.EPOLLIN|syscall.EPOLLOUT) | 1<<31, Fd: int32(slot)}
		check(syscall.EpollCtl(p.fds[3], syscall.EPOLL_CTL_ADD, fd, &event))
	}
	for range 15 {
		pick(p, p.read, p.write)(p.IntN(2))
		time.Sleep(p.pause)
		p.epollWait(p.fds[3])
	}
}

// connection uses both ends of a TCP connection.
func (p *program) connection() {
	p.connect()
	for range 25 {
		switch slot := p.IntN(2); p.IntN(14) {
		case 0, 1, 2, 3:
			p.read(slot)
			continue
		case 4, 5, 6:
			p.poll(slot)
			continue
		case 7:
			p.note("shutdown", slot, syscall.Shutdown(p.fds[slot], syscall.SHUT_WR))
		case 8:
			p.note("linger", slot, syscall.SetsockoptLinger(p.fds[slot], syscall.SOL_SOCKET, syscall.SO_LINGER, &syscall.Linger{Onoff: 1}))
		case 9:
			p.set(slot, -1)
		default:
			p.write(slot)
		}
		time.Sleep(p.pause)
	}
}

// transcript runs the program of a seed, and returns what it has seen.
func transcript(run func(*program), seed uint64, dir string, pause time.Duration) []string {
	defer syscall.Umask(syscall.Umask(0o022))
	check(os.MkdirAll(dir, 0o700))
	p := &program{Rand: rand.New(rand.NewPCG(seed, 0)), dir: dir, pause: pause, fds: [4]int{-1, -1, -1, -1}}
	run(p)
	for slot := range p.fds {
		p.set(slot, -1)
	}
	return p.lines
}

// Random programs see the same on a node as on the real machine.
func TestAsOnTheRealMachine(t *testing.T) {
	simulated(t)
	for name, run := range map[string]func(*program){
		"files": (*program).files, "contents": (*program).contents, "inotify": (*program).watches,
		"events": (*program).events, "tcp": (*program).connection, "edges": (*program).edges,
	} {
		t.Run(name, func(t *testing.T) {
			for seed := range *seeds {
				var got []string
				simulate(t, seed, func(w *world) { w.node("n1", func() { got = transcript(run, seed, "/tmp/d", time.Millisecond) }) })
				want := transcript(run, seed, filepath.Join(t.TempDir(), "d"), 100*time.Microsecond)
				if !slices.Equal(got, want) { // a busy machine can be late with a segment
					want = transcript(run, seed, filepath.Join(t.TempDir(), "d"), 50*time.Millisecond)
				}
				if i := firstDifference(got, want); i >= 0 {
					t.Errorf("seed %d, after\n\t%s\nreal: %s\nnode: %s", seed, strings.Join(want[max(i-12, 0):i], "\n\t"), line(want, i), line(got, i))
				}
			}
		})
	}
}
