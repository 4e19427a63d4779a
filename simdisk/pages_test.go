package simdisk_test

import (
	"bytes"
	"errors"
	"io/fs"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/hmdsefi/faultline/simdisk"
)

// pagedFile is a file that gets only whole pages, as that of a database does.
type pagedFile struct {
	*simdisk.File
	volume          *simdisk.Volume
	cached, durable []byte
}

const wholePage = 4096

func newPagedFile(t *testing.T, pages int) *pagedFile {
	t.Helper()
	v, _ := simdisk.NewVolume(simdisk.Config{})
	file, err := v.Create("db")
	if err != nil {
		t.Fatal(err)
	}
	if err := errors.Join(file.Truncate(int64(pages*wholePage)), file.Sync(), v.SyncDir(".")); err != nil {
		t.Fatal(err)
	}
	return &pagedFile{File: file, volume: v, cached: make([]byte, pages*wholePage), durable: make([]byte, pages*wholePage)}
}

func (f *pagedFile) fill(page int, b byte) error {
	content := f.cached[page*wholePage:][:wholePage]
	for i := range content {
		content[i] = b
	}
	_, err := f.WriteAt(content, int64(page*wholePage))
	return err
}

func (f *pagedFile) isIn(v *simdisk.Volume) bool {
	cached, _ := fs.ReadFile(v.FS(), "db")
	durable, _ := fs.ReadFile(v.Durable(), "db")
	return bytes.Equal(cached, f.cached) && bytes.Equal(durable, f.durable)
}

func TestRewrittenPagesKeepTheirContent(t *testing.T) {
	const pages, contents = 3, 3 // so few that writes often repeat each other
	f, r := newPagedFile(t, pages), rand.New(rand.NewPCG(1, 1))
	snapshots := map[*simdisk.Snapshot]pagedFile{}
	for step := range 3000 {
		var err error
		switch action := r.IntN(30); {
		case action == 0:
			snapshots[f.volume.Snapshot()] = pagedFile{cached: slices.Clone(f.cached), durable: slices.Clone(f.durable)}
		case action < 8:
			err, f.durable = f.Sync(), slices.Clone(f.cached)
		default:
			err = f.fill(r.IntN(pages), byte(r.IntN(contents)))
		}
		if err != nil || !f.isIn(f.volume) {
			t.Fatalf("the file is wrong after step %d, whose error is %v", step, err)
		}
	}
	for snapshot, then := range snapshots {
		v, _ := simdisk.NewVolume(simdisk.Config{})
		if v.Restore(snapshot); !then.isIn(v) {
			t.Fatal("later writes have changed a snapshot")
		}
	}
}

func TestRewrittenPageTakesNoMemory(t *testing.T) {
	f, content := newPagedFile(t, 1), byte(0)
	allocations := testing.AllocsPerRun(100, func() {
		content++
		if err := errors.Join(f.fill(0, content), f.Sync()); err != nil {
			t.Fatal(err)
		}
	})
	if allocations != 0 {
		t.Errorf("a write and a sync make %v allocations, want none", allocations)
	}
}
