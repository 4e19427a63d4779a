// Package pebble runs the contract of package storage with [github.com/cockroachdb/pebble/v2].
package pebble

import (
	"errors"
	"fmt"

	"github.com/cockroachdb/pebble/v2"
	"github.com/hmdsefi/faultline/faultline"
	storage "github.com/hmdsefi/faultline/harness-storage"
)

// Engine returns a Pebble engine with options drawn from the seed. The engine keeps no values in
// blob files, because v2.1.7 cannot write blob files when the disk is full.
func Engine(w *faultline.World) storage.Engine { return engine(w, false) }

func engine(w *faultline.World, blobs bool) storage.Engine {
	memory := uint64(w.Draw("KiB in a table in memory", 16, 256)) << 10
	files := w.Draw("files before a compaction", 1, 4)
	sync := w.Draw("sync each transaction", 0, 1) == 1
	text := fmt.Sprintf("pebble with tables of %d KiB in memory, compaction after %d files", memory>>10, files)
	if !sync {
		text += ", syncs now and then"
	}
	return storage.Engine{Options: text, Lazy: !sync, FailStop: true, Open: func() (storage.Store, error) {
		opt := &pebble.Options{
			Logger: logger{}, FormatMajorVersion: pebble.FormatNewest, CacheSize: 1 << 20,
			MemTableSize: memory, L0CompactionFileThreshold: files, MaxManifestFileSize: 4 << 10,
		}
		opt.Experimental.ValueSeparationPolicy = func() pebble.ValueSeparationPolicy {
			return pebble.ValueSeparationPolicy{Enabled: blobs, MinimumSize: 64, MaxBlobReferenceDepth: 3, TargetGarbageRatio: 0.3}
		}
		db, err := pebble.Open(storage.Dir, opt)
		write := pebble.NoSync
		if sync {
			write = pebble.Sync
		}
		return store{db, write}, err
	}}
}

// logger is silent. The program ends after an error that pebble cannot go on with.
type logger struct{}

func (logger) Infof(string, ...any)  {}
func (logger) Errorf(string, ...any) {}

func (logger) Fatalf(format string, args ...any) { panic(fmt.Sprintf(format, args...)) }

type store struct {
	db    *pebble.DB
	write *pebble.WriteOptions
}

// Sync implements [storage.Syncer].
func (s store) Sync() error { return s.db.LogData([]byte("sync"), pebble.Sync) }

// Verify compares the order and the checksums of all levels.
func (s store) Verify() error { return s.db.CheckLevels(nil) }

func (s store) Commit(changes []storage.Change) error {
	b := s.db.NewBatch()
	err := change(b, changes)
	if err == nil {
		err = b.Commit(s.write)
	}
	return errors.Join(err, b.Close())
}

func (s store) Abort(changes []storage.Change) error {
	b := s.db.NewIndexedBatch()
	return errors.Join(change(b, changes), b.Close())
}

func change(b *pebble.Batch, changes []storage.Change) error {
	for _, c := range changes {
		var err error
		if c.Value == "" {
			err = b.Delete([]byte(c.Key), nil)
		} else {
			err = b.Set([]byte(c.Key), []byte(c.Value), nil)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func (s store) Load() (map[string]string, error) {
	it, err := s.db.NewIter(nil)
	if err != nil {
		return nil, err
	}
	held := map[string]string{}
	for it.First(); it.Valid(); it.Next() {
		value, err := it.ValueAndErr()
		if err != nil {
			return nil, errors.Join(err, it.Close())
		}
		held[string(it.Key())] = string(value)
	}
	return held, errors.Join(it.Error(), it.Close())
}
