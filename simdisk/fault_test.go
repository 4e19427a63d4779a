package simdisk_test

import (
	"errors"
	"io/fs"
	"os"
	"reflect"
	"strings"
	"syscall"
	"testing"

	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/simdisk"
)

// durableFile makes a file whose name is durable.
func (b *bench) durableFile(name string) *simdisk.File {
	b.t.Helper()
	f := b.create(name)
	b.ok(b.v.SyncDir("."))
	return f
}

func (b *bench) failSync(f simdisk.FailSync) *simdisk.Effect {
	b.t.Helper()
	e, err := b.v.FailSync(f)
	b.ok(err)
	return e
}

func wantIO(t *testing.T, err error) {
	t.Helper()
	var pe *fs.PathError
	if !errors.Is(err, syscall.EIO) || !errors.As(err, &pe) {
		t.Fatalf("got %v, want a PathError with EIO", err)
	}
}

// After a failed sync that dropped its pages the retry succeeds, reads show
// the data, and after a power loss it is gone, also from below later data.
func TestDropDirty(t *testing.T) {
	b := plain(t)
	f := b.durableFile("wal")
	b.put(f, "A")
	b.ok(f.Sync())
	e := b.failSync(simdisk.FailSync{Fail: simdisk.Fail{Times: 1}, Mode: simdisk.DropDirty})
	b.put(f, "B")
	wantIO(t, f.Sync())
	b.ok(f.Sync())
	b.has("wal", "AB")
	if got, want := b.v.Indeterminate(), []simdisk.Range{{Path: "wal", Off: 1, Len: 1}}; !reflect.DeepEqual(got, want) {
		t.Errorf("indeterminate %v, want %v", got, want)
	}
	b.put(f, "C")
	b.ok(f.Sync())
	if e.Affected() != 1 {
		t.Errorf("met %d, want 1", e.Affected())
	}
	b.lose(simdisk.KeepAll)
	b.has("wal", "A\x00C")
}

func TestKeepDirty(t *testing.T) {
	b := plain(t)
	f := b.durableFile("wal")
	e := b.failSync(simdisk.FailSync{Mode: simdisk.KeepDirty})
	b.put(f, "B")
	wantIO(t, f.Sync())
	wantIO(t, f.Sync())
	e.Undo()
	b.ok(f.Sync())
	b.lose(simdisk.LoseAll)
	b.has("wal", "B")
	if e.Affected() != 2 || len(b.v.Indeterminate()) != 0 {
		t.Errorf("met %d, want 2; indeterminate %v, want none", e.Affected(), b.v.Indeterminate())
	}
}

// A sync with nothing to write does not fail, and does not use the fault up.
func TestFailedSyncOfCleanFileIsInert(t *testing.T) {
	b := plain(t)
	f := b.durableFile("wal")
	e := b.failSync(simdisk.FailSync{Fail: simdisk.Fail{Times: 1}, Mode: simdisk.DropDirty})
	b.ok(f.Sync())
	b.ok(b.v.SyncDir("."))
	if e.Affected() != 0 {
		t.Errorf("met %d, want 0", e.Affected())
	}
	b.put(f, "B")
	wantIO(t, f.Sync())
}

func TestFailSyncMatches(t *testing.T) {
	b := plain(t)
	b.ok(b.v.MkdirAll("d/e", 0))
	wal, other := b.create("d/wal-1"), b.create("d/snap")
	b.failSync(simdisk.FailSync{Fail: simdisk.Fail{Match: "wal-*"}, Mode: simdisk.KeepDirty})
	b.put(wal, "x")
	b.put(other, "x")
	wantIO(t, wal.Sync())
	b.ok(other.Sync())
	b.ok(b.v.SyncDir("d"))
	b.failSync(simdisk.FailSync{Fail: simdisk.Fail{Match: "d/*"}, Mode: simdisk.KeepDirty})
	b.put(other, "x")
	wantIO(t, other.Sync())
	b.ok(b.v.Mkdir("d/f", 0))
	b.ok(b.v.SyncDir("d"))
}

// Names stay pending when the sync of their directory fails.
func TestFailedDirSyncKeepsNames(t *testing.T) {
	b := plain(t)
	e := b.failSync(simdisk.FailSync{Fail: simdisk.Fail{Times: 1}, Mode: simdisk.DropDirty})
	b.create("a")
	wantIO(t, b.v.SyncDir("."))
	b.ok(b.v.SyncDir("."))
	b.lose(simdisk.LoseAll)
	b.has("a", "")
	if e.Affected() != 1 {
		t.Errorf("met %d, want 1", e.Affected())
	}
}

// The other handles of a file hear of a failed sync once; new ones do not.
func TestErrorCursor(t *testing.T) {
	b := plain(t)
	f := b.durableFile("wal")
	g, err := b.v.OpenFile("wal", os.O_RDWR, 0)
	b.ok(err)
	b.failSync(simdisk.FailSync{Fail: simdisk.Fail{Times: 1}, Mode: simdisk.DropDirty})
	b.put(f, "B")
	wantIO(t, f.Sync())
	wantIO(t, g.Sync())
	b.ok(g.Sync())
	b.ok(f.Sync())
	h, err := b.v.Open("wal")
	b.ok(err)
	b.ok(h.Sync())
}

func TestFullDisk(t *testing.T) {
	b := newBench(t, kernel.Config{}, simdisk.Config{Capacity: 10})
	f := b.create("a")
	n, err := f.Append([]byte("0123456789abc"))
	if n != 10 || !errors.Is(err, syscall.ENOSPC) {
		t.Fatalf("wrote %d, %v; want 10 and ENOSPC", n, err)
	}
	b.has("a", "0123456789")
	if n, err := f.WriteAt([]byte("xy"), 0); n != 2 || err != nil {
		t.Fatalf("overwriting needs no space: %d, %v", n, err)
	}
	if n, err := f.WriteAt([]byte("pq"), 9); n != 1 || !errors.Is(err, syscall.ENOSPC) {
		t.Fatalf("wrote %d, %v; want 1 and ENOSPC", n, err)
	}
	if err := f.Allocate(11); !errors.Is(err, syscall.ENOSPC) {
		t.Fatalf("Allocate: %v, want ENOSPC", err)
	}
	b.ok(b.v.Remove("a"))
	if b.v.Used() != 10 {
		t.Errorf("used %d, want 10 while a handle is open", b.v.Used())
	}
	b.ok(f.Close())
	if b.v.Used() != 0 {
		t.Errorf("used %d, want 0", b.v.Used())
	}
	g := b.create("b")
	e, err := b.v.Full(3)
	b.ok(err)
	if n, err := g.Append([]byte("0123")); n != 3 || !errors.Is(err, syscall.ENOSPC) {
		t.Fatalf("wrote %d, %v; want 3 and ENOSPC", n, err)
	}
	e.Undo()
	b.put(g, "3456789")
	if e.Affected() != 1 || b.v.Used() != 10 {
		t.Errorf("met %d, used %d; want 1 and 10", e.Affected(), b.v.Used())
	}
}

// Space is counted over crashes too, and an unlinked file that only a handle
// of a killed process held is gone.
func TestSpaceAfterCrashes(t *testing.T) {
	b := plain(t)
	b.n.Start()
	b.sim.RunUntil(0)
	f := b.durableFile("a")
	b.put(f, "0123")
	b.ok(f.Sync())
	b.ok(b.v.Remove("a"))
	b.put(b.create("b"), "xyz")
	b.n.Kill()
	if b.v.Used() != 3 {
		t.Errorf("used %d after the kill, want 3", b.v.Used())
	}
	b.lose(simdisk.LoseAll)
	b.has("a", "0123") // the removal is lost
	if b.v.Used() != 4 {
		t.Errorf("used %d after the power loss, want 4", b.v.Used())
	}
}

// Nothing is kept about files that are gone for good.
func TestRemovedFilesLeaveNothingPending(t *testing.T) {
	b := plain(t)
	for _, closeFirst := range []bool{true, false} {
		f := b.create("a")
		b.put(f, "x")
		if closeFirst {
			b.ok(f.Close())
		}
		b.ok(b.v.Remove("a"))
		if n := b.v.Pending(); n != 3 {
			t.Errorf("%d operations are pending, want link, write and unlink", n)
		}
		b.ok(b.v.SyncDir("."))
		if !closeFirst {
			b.ok(f.Close())
		}
		if n := b.v.Pending(); n != 0 || b.v.Used() != 0 {
			t.Errorf("%d operations are pending and %d bytes used, want none", n, b.v.Used())
		}
	}
}

func TestFailWritesAndReads(t *testing.T) {
	b := plain(t)
	f := b.create("a")
	b.put(f, "x")
	w, err := b.v.FailWritesAs(simdisk.WriteError, simdisk.Fail{Times: 1})
	b.ok(err)
	_, err = f.Append([]byte("y"))
	wantIO(t, err)
	b.put(f, "z")
	r, err := b.v.FailReads(simdisk.Fail{})
	b.ok(err)
	_, err = b.v.ReadFile("a")
	wantIO(t, err)
	r.Undo()
	r.Undo()
	b.has("a", "xz")
	if w.Affected() != 1 || r.Affected() != 1 {
		t.Errorf("met %d and %d, want 1 and 1", w.Affected(), r.Affected())
	}
}

func TestCorrupt(t *testing.T) {
	b := plain(t)
	f := b.durableFile("a")
	b.put(f, strings.Repeat("x", 100))
	idle, err := b.v.Corrupt("a", 0, 0, 1)
	b.ok(err)
	b.has("a", strings.Repeat("x", 100))
	if len(b.v.Injected()) != 0 || idle.Affected() != 0 {
		t.Errorf("nothing was at rest, but %v was damaged", b.v.Injected())
	}
	b.ok(f.Sync())
	e, err := b.v.Corrupt("a", 10, 5, 1)
	b.ok(err)
	in := b.v.Injected()
	if len(in) != 1 || in[0].Path != "a" || in[0].Off < 10 || in[0].Off >= 15 || in[0].Len != 1 {
		t.Fatalf("injected %v, want one byte from 10 to 14", in)
	}
	bad, err := b.v.ReadFile("a")
	b.ok(err)
	diff := 0
	for i, c := range bad {
		if c != 'x' {
			diff++
			if int64(i) != in[0].Off {
				t.Errorf("byte %d is damaged, want %d", i, in[0].Off)
			}
		}
	}
	if diff != 1 || e.Affected() != 1 {
		t.Errorf("%d bytes differ and %d reads met it, want 1 and 1", diff, e.Affected())
	}
	if got, err := fs.ReadFile(b.v.Durable(), "a"); string(got) != string(bad) {
		t.Errorf("the device gives %q (%v), want the damage too", got, err)
	}
	b.lose(simdisk.LoseAll)
	if got, _ := b.v.ReadFile("a"); string(got) != string(bad) {
		t.Errorf("the damage did not last over a power loss")
	}
	f, err = b.v.OpenFile("a", os.O_RDWR, 0)
	b.ok(err)
	_, err = f.WriteAt([]byte("yyyyy"), 10)
	b.ok(err)
	b.has("a", strings.Repeat("x", 10)+"yyyyy"+strings.Repeat("x", 85)) // dirty pages hide it
	b.ok(f.Sync())
	if len(b.v.Injected()) != 0 {
		t.Errorf("writing the bytes again did not mend them: %v", b.v.Injected())
	}
	e, err = b.v.Corrupt("a", 0, 0, 3)
	b.ok(err)
	e.Undo()
	b.has("a", strings.Repeat("x", 10)+"yyyyy"+strings.Repeat("x", 85))
}

// Damage to a file that was removed counts as long as a power loss would bring
// the file back.
func TestCorruptRemoved(t *testing.T) {
	b := plain(t)
	f := b.durableFile("a")
	b.put(f, strings.Repeat("x", 100))
	b.ok(f.Sync())
	_, err := b.v.Corrupt("a", 10, 1, 1)
	b.ok(err)
	b.ok(b.v.Remove("a"))
	if in := b.v.Injected(); len(in) != 1 || in[0].Path != "a" || b.v.PendingNames() != 1 {
		t.Errorf("injected %v, want a byte of the removed file", in)
	}
	b.ok(b.v.SyncDir("."))
	if in := b.v.Injected(); len(in) != 0 || b.v.PendingNames() != 0 {
		t.Errorf("injected %v, and the file is gone for good", in)
	}
}

// A torn write leaves whole sectors from its start.
func TestTornSectors(t *testing.T) {
	lengths := map[int]bool{}
	for seed := range uint64(60) {
		b := newBench(t, kernel.Config{Seed: seed}, simdisk.Config{})
		f := b.durableFile("a")
		b.put(f, strings.Repeat("x", 100))
		b.ok(f.Sync())
		b.put(f, strings.Repeat("y", 2000))
		b.lose(simdisk.Torn)
		got, err := b.v.ReadFile("a")
		b.ok(err)
		if want := strings.Repeat("x", 100) + strings.Repeat("y", 2000); !strings.HasPrefix(want, string(got)) {
			t.Fatalf("seed %d: not a prefix of what was written", seed)
		}
		if n := len(got); n != 100 && n != 2100 && n%512 != 0 {
			t.Fatalf("seed %d: torn after %d bytes, not at a sector", seed, n)
		}
		lengths[len(got)] = true
	}
	if len(lengths) < 5 {
		t.Errorf("only the lengths %v came up in 60 seeds", lengths)
	}
}

// A write that reaches the device carries its whole sectors, with what earlier
// writes put there: within a sector no write is there without its past.
func TestSectorCarriesEarlierWrites(t *testing.T) {
	for seed := range uint64(200) {
		b := newBench(t, kernel.Config{Seed: seed}, simdisk.Config{})
		f := b.durableFile("a")
		b.put(f, "one")
		b.put(f, "two")
		b.lose(simdisk.KeepSubset)
		switch got, _ := b.v.ReadFile("a"); string(got) {
		case "", "one", "onetwo":
		default:
			t.Fatalf("seed %d: %q", seed, got)
		}
	}
}

// What was durable is never lost by moving it, whatever is kept.
func TestMovesLoseNothing(t *testing.T) {
	moves := map[string]func(b *bench){
		"into a new directory": func(b *bench) {
			b.ok(b.v.MkdirAll("x/y", 0))
			b.ok(b.v.Rename("d/f", "x/y/f"))
		},
		"out of a removed directory": func(b *bench) {
			b.ok(b.v.Rename("d/f", "f"))
			b.ok(b.v.Remove("d"))
		},
		"with a ring of directories": func(b *bench) {
			b.ok(b.v.Rename("e", "d/e"))
			b.ok(b.v.Rename("d/e", "e"))
			b.ok(b.v.Rename("d", "e/d"))
		},
		"over an emptied directory": func(b *bench) {
			b.ok(b.v.Rename("d/f", "f"))
			b.ok(b.v.Do(simdisk.Op{Kind: simdisk.Rename, Path: "e", To: "d", Replace: true}).Err)
		},
		"synced where it went": func(b *bench) {
			b.ok(b.v.MkdirAll("x/y", 0))
			b.ok(b.v.Rename("d/f", "x/y/f"))
			b.ok(b.v.SyncDir("x/y"))
		},
	}
	for name, move := range moves {
		states := map[string]bool{}
		for seed := range uint64(100) {
			b := newBench(t, kernel.Config{Seed: seed}, simdisk.Config{})
			b.ok(b.v.Mkdir("d", 0))
			b.ok(b.v.Mkdir("e", 0))
			f := b.create("d/f")
			b.put(f, "precious")
			b.ok(f.Sync())
			b.ok(b.v.SyncDir("."))
			b.ok(b.v.SyncDir("d"))
			move(b)
			b.lose(simdisk.KeepSubset)
			state := dump(b.v.FS())
			if strings.Count(state, "precious") != 1 {
				t.Fatalf("%s, seed %d: left %q", name, seed, state)
			}
			states[state] = true
		}
		if len(states) < 2 && !strings.Contains(name, "synced") {
			t.Errorf("%s: always %v; the test is too weak", name, states)
		}
	}
}
