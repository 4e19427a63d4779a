//go:build linux && (amd64 || arm64)

package gofs_test

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"math/rand/v2"
	"os"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/simdisk"
)

// TestCrashes: what a program finds after a crash, of a new file whose directory it has
// not synced, and of memory that it has changed.
func TestCrashes(t *testing.T) {
	simulated(t)
	for _, c := range []struct {
		name    string
		crash   func(w *world)
		profile simdisk.Profile
		want    string
	}{
		{"kill", func(w *world) { w.node.Kill() }, simdisk.Ordered, "synced, written; changed"},
		{"power loss", func(w *world) { w.node.PowerLoss() }, simdisk.Ordered, "synced; -------"},
		{"power loss without a journal", func(w *world) { w.node.PowerLoss() }, simdisk.LoseAll, "open /log: no such file or directory"},
	} {
		t.Run(c.name, func(t *testing.T) {
			w, _ := run(t, 1, func(w *world) {
				if w.node.Boot() > 1 {
					w.say("%s", found())
					return
				}
				if err := work(); err != nil {
					w.say("%v", err)
				}
				select {}
			}, func(w *world) {
				if err := w.fs.SetCrashProfile(w.node, c.profile); err != nil {
					t.Error(err)
				}
				w.sim.After(time.Second, func() {
					if err := w.disk.SetNextCrash(simdisk.LoseAll); err != nil {
						t.Error(err)
					}
					c.crash(w)
					w.node.Start()
				})
			})
			if got := strings.Join(w.lines, "\n"); got != c.want {
				t.Errorf("the program finds %q, want %q", got, c.want)
			}
		})
	}
}

// work writes a log that is synced in part, and changes a file through memory.
func work() error {
	f, err := os.Create("/log")
	if err != nil {
		return err
	}
	if err := f.Truncate(4096); err != nil {
		return err
	}
	if _, err := f.WriteAt([]byte("-------"), 4000); err != nil {
		return err
	}
	if _, err := f.WriteAt([]byte("synced"), 0); err != nil {
		return err
	}
	if err := f.Sync(); err != nil {
		return err
	}
	m, err := syscall.Mmap(int(f.Fd()), 0, 4096, syscall.PROT_READ|syscall.PROT_WRITE, syscall.MAP_SHARED)
	if err != nil {
		return err
	}
	copy(m[4000:], "changed")
	_, err = f.WriteAt([]byte(", written"), 6)
	return err
}

func found() string {
	b, err := os.ReadFile("/log")
	if err != nil {
		return err.Error()
	}
	return strings.TrimRight(string(b[:4000]), "\x00") + "; " + strings.TrimRight(string(b[4000:]), "\x00")
}

// TestErrorsOfTheDisk: faults reach a program as the errors of a real system.
func TestErrorsOfTheDisk(t *testing.T) {
	simulated(t)
	w, _ := run(t, 1, func(w *world) {
		f, err := os.Create("/a")
		if err != nil {
			w.say("%v", err)
			return
		}
		_, err = f.Write(make([]byte, 100))
		w.say("%v %v", err, errors.Is(err, syscall.ENOSPC))
		err = f.Sync()
		w.say("%v %v", err, errors.Is(err, syscall.EIO))
		_, err = io.ReadAll(f)
		w.say("%v", err)
	}, func(w *world) {
		_, err1 := w.disk.Full(10)
		_, err2 := w.disk.FailSync(simdisk.FailSync{Mode: simdisk.DropDirty})
		if err := errors.Join(err1, err2); err != nil {
			t.Error(err)
		}
	})
	want := "write /a: no space left on device true\nsync /a: input/output error true\n<nil>"
	if got := strings.Join(w.lines, "\n"); got != want {
		t.Errorf("got\n%s\nwant\n%s", got, want)
	}
}

// TestLargeMap: a map of 10 GiB, as etcd has it, costs what the program touches. That also holds if
// the program wants all of it in memory.
func TestLargeMap(t *testing.T) {
	simulated(t)
	for _, c := range []struct {
		name        string
		size, flags int
		lock        bool
	}{
		{"as it is", 10 << 30, 0, false},
		{"filled ahead", 1 << 30, syscall.MAP_POPULATE, false},
		{"locked", 1 << 30, syscall.MAP_LOCKED, false},
		{"locked later", 1 << 30, 0, true},
	} {
		t.Run(c.name, func(t *testing.T) {
			before, most := sharedMemory(t), 0
			w, _ := run(t, 1, func(w *world) {
				f, err := os.Create("/db")
				if err == nil {
					err = f.Truncate(int64(c.size))
				}
				if err == nil {
					_, err = f.WriteAt([]byte("last"), int64(c.size)-4)
				}
				var m []byte
				if err == nil {
					m, err = syscall.Mmap(int(f.Fd()), 0, c.size, syscall.PROT_READ|syscall.PROT_WRITE, syscall.MAP_SHARED|c.flags)
				}
				if err == nil && c.lock {
					err = syscall.Mlock(m)
				}
				if err != nil {
					w.say("%v", err)
					return
				}
				m[c.size/2] = 'x'
				b := make([]byte, 1)
				_, err = f.ReadAt(b, int64(c.size)/2)
				w.say("%s %s %v", m[c.size-4:], b, err)
				time.Sleep(time.Minute)
				w.say("%v", syscall.Munmap(m))
			}, func(w *world) { w.sim.After(30*time.Second, func() { most = sharedMemory(t) }) })
			if got := strings.Join(w.lines, "\n"); got != "last x <nil>\n<nil>" {
				t.Error(got)
			}
			if most <= before || most > before+1024 {
				t.Errorf("the process has %d KiB of shared memory, and %d before: want a few pages more", most, before)
			}
		})
	}
}

// TestMapShowsWrites: a map agrees with its file while writes change it, and while it grows and shrinks.
func TestMapShowsWrites(t *testing.T) {
	simulated(t)
	w, _ := run(t, 1, func(w *world) { w.say("%v", compareMap()) })
	if got := strings.Join(w.lines, "\n"); got != "<nil>" {
		t.Error(got)
	}
}

func compareMap() error {
	const most = 1 << 18
	f, err := os.Create("/db")
	if err != nil {
		return err
	}
	mapped, err := syscall.Mmap(int(f.Fd()), 0, 2*most, syscall.PROT_READ, syscall.MAP_SHARED)
	if err != nil {
		return err
	}
	for step := range 500 {
		off := rand.Int64N(most * int64(step+1) / 500)
		if step%20 == 0 {
			err = f.Truncate(off)
		} else {
			_, err = f.WriteAt(bytes.Repeat([]byte{byte(step)}, 1+rand.IntN(9000)), off)
		}
		content, readErr := os.ReadFile("/db")
		if err := errors.Join(err, readErr); err != nil {
			return err
		}
		if !bytes.Equal(mapped[:len(content)], content) {
			return fmt.Errorf("after step %d the map differs from the file", step)
		}
	}
	return nil
}

// TestExitDuringSync: the disk completes a call whose goroutine is gone. That must wake nobody else.
func TestExitDuringSync(t *testing.T) {
	simulated(t)
	w, _ := run(t, 1, func(w *world) {
		f, err := os.Create("/log")
		for range 100 {
			go func() { w.say("synced: %v", f.Sync()) }()
		}
		time.Sleep(time.Microsecond)
		w.say("exits: %v", err)
	})
	if got := strings.Join(w.lines, "\n"); got != "exits: <nil>" {
		t.Error(got)
	}
}

// sharedMemory returns how much shared memory this process has, in KiB.
func sharedMemory(t *testing.T) (size int) {
	t.Helper()
	status, err := os.ReadFile("/proc/self/status")
	if err != nil {
		t.Fatal(err)
	}
	_, rest, _ := strings.Cut(string(status), "\nRssShmem:")
	if _, err := fmt.Sscan(rest, &size); err != nil {
		t.Fatalf("RssShmem is not in /proc/self/status: %v", err)
	}
	return size
}

// TestMachineFiles: time zones and certificates can be read, and the rest of the machine
// is not there.
func TestMachineFiles(t *testing.T) {
	simulated(t)
	w, _ := run(t, 1, func(w *world) {
		zone, err := time.LoadLocation("Europe/Paris")
		w.say("%v %v", zone, err)
		_, err = os.ReadFile("/etc/shadow")
		w.say("%v", err)
		_, err = os.Stat("/proc/self/smaps")
		w.say("%v", err)
		f, err := os.OpenFile("/etc/passwd", os.O_RDONLY, 0)
		if err == nil {
			_, err = f.Write([]byte("x"))
		}
		w.say("%v", err)
		_, err = os.StartProcess("/bin/true", nil, &os.ProcAttr{})
		w.say("%v", err)
	})
	want := `Europe/Paris <nil>
open /etc/shadow: no such file or directory
stat /proc/self/smaps: no such file or directory (not simulated: the file /proc/self/smaps; if the program needs it, create it in the function of the node)
write /etc/passwd: bad file descriptor
fork/exec /bin/true: a simulated program cannot start a real process; run the other program as a node, or replace it in the test`
	if got := strings.Join(w.lines, "\n"); got != want {
		t.Errorf("got\n%s\nwant\n%s", got, want)
	}
}

// TestCertificatesAndZone: programs read the machine's time zone and certificates.
func TestCertificatesAndZone(t *testing.T) {
	simulated(t)
	for _, name := range []string{"/etc/localtime", "/etc/ssl/certs/ca-certificates.crt"} {
		want, err := os.ReadFile(name)
		if err != nil {
			t.Log(err)
			continue
		}
		var got []byte
		run(t, 1, func(*world) { got, err = os.ReadFile(name) })
		if err != nil || !bytes.Equal(got, want) {
			t.Errorf("%s has %d bytes, and %d on the machine: %v", name, len(got), len(want), err)
		}
	}
}

// TestTempDir: programs make temporary files in /tmp, also when the real machine has another
// place for them.
func TestTempDir(t *testing.T) {
	simulated(t)
	t.Setenv("TMPDIR", "/of/the/host")
	w, _ := run(t, 1, func(w *world) {
		f, err := os.CreateTemp("", "x")
		w.say("%v %v", err, err == nil && strings.HasPrefix(f.Name(), "/tmp/x"))
	})
	if got := strings.Join(w.lines, "\n"); got != "<nil> true" {
		t.Error(got)
	}
}

// storm does all sorts of things with files, from several goroutines.
func storm(w *world) {
	for i := range 4 {
		go func() {
			for n := range 50 {
				name := fmt.Sprintf("/tmp/%d-%d", i, rand.IntN(5))
				switch rand.IntN(5) {
				case 0:
					_ = os.Remove(name)
				case 1:
					list, err := os.ReadDir("/tmp")
					w.say("%v %v", len(list), err)
				case 2:
					b, err := os.ReadFile(name)
					w.say("%s %v", b, err)
				default:
					err := os.WriteFile(name, fmt.Append(nil, n), 0o600)
					if err == nil && n%7 == 0 {
						err = syncFile(name)
					}
					w.say("%v", err)
				}
				time.Sleep(time.Duration(rand.IntN(1000)) * time.Microsecond)
			}
		}()
	}
	select {}
}

func syncFile(name string) error {
	f, err := os.Open(name)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil {
		return err
	}
	return errors.Join(f.Sync(), f.Close())
}

// stormHashes runs storm with power losses, and returns what came of it.
func stormHashes(t *testing.T) string {
	out := ""
	for seed := range uint64(20) {
		w, hash := run(t, seed, storm, func(w *world) {
			for i := range 3 {
				w.sim.After(time.Duration(10+10*i)*time.Millisecond, func() {
					w.node.PowerLoss()
					w.node.Start()
				})
			}
		})
		out += fmt.Sprintf("%s %d lines\n", hash, len(w.lines))
	}
	return out
}
