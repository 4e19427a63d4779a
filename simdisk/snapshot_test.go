package simdisk_test

import (
	"errors"
	"io/fs"
	"testing"

	"github.com/hmdsefi/faultline/simdisk"
)

func TestSnapshotKeepsWhatIsNotSynced(t *testing.T) {
	first, _ := simdisk.NewVolume(simdisk.Config{})
	synced, err := first.Create("synced")
	if err != nil {
		t.Fatal(err)
	}
	_, err = synced.Write([]byte("old"))
	err = errors.Join(err, synced.Sync(), first.SyncDir("."), first.WriteFile("unsynced", []byte("new"), 0o644))
	if err != nil {
		t.Fatal(err)
	}
	snapshot := first.Snapshot()
	for range 2 { // neither the original nor a copy changes the snapshot
		v, _ := simdisk.NewVolume(simdisk.Config{})
		if err := errors.Join(first.WriteFile("synced", []byte("later"), 0o644), v.WriteFile("replaced", nil, 0o644)); err != nil {
			t.Fatal(err)
		}
		v.Restore(snapshot)
		for name, want := range map[string][2]string{"synced": {"old", "old"}, "unsynced": {"new", ""}} {
			cached, _ := fs.ReadFile(v.FS(), name)
			durable, _ := fs.ReadFile(v.Durable(), name)
			if got := [2]string{string(cached), string(durable)}; got != want {
				t.Errorf("%s has %q in the cache and on the device, want %q", name, got, want)
			}
		}
		if _, err := v.Stat("replaced"); err == nil || v.Pending() != 2 {
			t.Errorf("the replaced file gives %v, and %d operations are pending; want an error, a creation and a write", err, v.Pending())
		}
		if err := v.WriteFile("unsynced", []byte("changed"), 0o644); err != nil {
			t.Fatal(err)
		}
	}
}
