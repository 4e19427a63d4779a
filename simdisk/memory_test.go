package simdisk

import (
	"errors"
	"strings"
	"syscall"
	"testing"
)

// appendAndSync writes to a new file of a new volume, and syncs after each write.
func appendAndSync(t *testing.T, limit int64, writes, size int) (*Volume, *File, error) {
	t.Helper()
	v, err := NewVolume(Config{})
	if err != nil {
		t.Fatal(err)
	}
	v.d.all.memory.limit = limit
	f, err := v.Create("log")
	for i := 0; i < writes && err == nil; i++ {
		if _, err = f.Write([]byte(strings.Repeat(string(rune('a'+i%26)), size))); err == nil {
			err = f.Sync()
		}
	}
	return v, f, err
}

func TestSyncedFileTakesMemoryOnce(t *testing.T) {
	for _, size := range []int{100, pageSize, 100_000} {
		_, f, err := appendAndSync(t, 0, 1_000_000/size, size)
		if err != nil {
			t.Fatal(err)
		}
		pages := map[*byte]bool{}
		for _, s := range []sparse{f.ino.data, f.ino.disk} {
			for _, p := range s.pieces {
				pages[&p.b[0]] = true
			}
		}
		if most := int(f.ino.data.size/pageSize) + 2; len(pages) > most {
			t.Errorf("with writes of %d bytes the file takes %d pages, want at most %d", size, len(pages), most)
		}
	}
}

func TestMemoryLimit(t *testing.T) {
	const limit, size = 1 << 20, 1 << 14
	if v, _, err := appendAndSync(t, limit, limit/size-2, size); err != nil || v.d.sim.Err() != nil {
		t.Fatalf("below the limit: %v, %v", err, v.d.sim.Err())
	}
	v, _, err := appendAndSync(t, limit, limit/size+1, size)
	const want = "volume cannot write 16384 more bytes to log: the files of a run may take 1 MiB of memory"
	if !errors.Is(err, syscall.ENOSPC) || !strings.Contains(err.Error(), want) {
		t.Errorf("the write above the limit returns %v, want ENOSPC and %q", err, want)
	}
	if err := v.d.sim.Err(); err == nil || !strings.Contains(err.Error(), want) {
		t.Errorf("the run has the error %v, want %q", err, want)
	}
}

// A removed file takes memory until its removal is durable, and so does what is stored in mapped memory.
func TestMemoryLimitCountsEverything(t *testing.T) {
	const limit, size = 1 << 20, 1 << 14
	data := []byte(strings.Repeat("a", size))
	for name, step := range map[string]func(v *Volume, log *File, i int64){
		"removed files": func(v *Volume, _ *File, _ int64) {
			if f, err := v.Create("temporary"); err == nil {
				_, _ = f.Write(data)
				_ = f.Close()
				_ = v.Remove("temporary")
			}
		},
		"mapped memory": func(_ *Volume, log *File, i int64) {
			_ = log.Truncate((i + 1) * size)
			log.Store(i*size, data)
		},
	} {
		v, log, _ := appendAndSync(t, limit, 0, 0)
		for i := range int64(2 * limit / size) {
			step(v, log, i)
		}
		if err := v.d.sim.Err(); err == nil || !strings.Contains(err.Error(), "may take 1 MiB of memory") {
			t.Errorf("%s: the run has the error %v", name, err)
		}
	}
}
