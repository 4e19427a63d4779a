// Package badger runs the contract of package storage with [github.com/dgraph-io/badger/v4].
package badger

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/dgraph-io/badger/v4"
	"github.com/hmdsefi/faultline/faultline"
	storage "github.com/hmdsefi/faultline/harness-storage"
)

// Engine returns a Badger engine with options drawn from the seed.
func Engine(w *faultline.World) storage.Engine {
	memory := int64(w.Draw("KiB in a table in memory", 64, 1024)) << 10
	threshold := int64(w.Draw("least value in the value log", 64, 1024))
	sync := w.Draw("sync each transaction", 0, 1) == 1
	if !sync {
		threshold = 1 << 10 // a power loss can take a value out of the value log, and badger then reads it as empty
	}
	opt := badger.DefaultOptions(storage.Dir).WithLogger(nil).WithSyncWrites(sync).
		WithMemTableSize(memory).WithValueThreshold(threshold).WithValueLogFileSize(2 << 20).
		WithBlockCacheSize(1 << 20).WithBaseTableSize(128 << 10).WithNumMemtables(2).WithNumCompactors(2)
	text := fmt.Sprintf("badger with tables of %d KiB in memory, values from %d bytes in the value log", memory>>10, threshold)
	if !sync {
		text += ", syncs now and then"
	}
	return storage.Engine{Options: text, Expires: true, Lazy: !sync, FailStop: true, Open: func() (storage.Store, error) {
		if err := removeEmpty(); err != nil {
			return nil, err
		}
		db, err := badger.Open(opt)
		return store{db}, err
	}}
}

// removeEmpty does what an operator has to do after a power loss: a file that was just created can
// be empty, and badger does not start with it.
func removeEmpty() error {
	files, err := os.ReadDir(storage.Dir)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	for _, f := range files {
		info, failed := f.Info()
		if ext := filepath.Ext(f.Name()); failed == nil && info.Size() == 0 && (ext == ".mem" || ext == ".vlog") {
			failed = os.Remove(filepath.Join(storage.Dir, f.Name()))
		}
		err = errors.Join(err, failed)
	}
	return err
}

type store struct{ db *badger.DB }

// Sync implements [storage.Syncer]. Badger syncs the log of the newest memtable only, so this
// syncs those of the others, see TestSyncAfterRotation.
func (s store) Sync() error {
	err := s.db.Sync()
	logs, _ := filepath.Glob(filepath.Join(storage.Dir, "*.mem")) // the pattern is valid
	for _, name := range logs[:max(len(logs)-1, 0)] {
		err = errors.Join(err, syncLog(name))
	}
	return err
}

// syncLog syncs the log of a memtable, unless a flush has replaced it.
func syncLog(name string) error {
	f, err := os.Open(name)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil {
		return err
	}
	return errors.Join(f.Sync(), f.Close())
}

// Verify compares the checksums of all tables.
func (s store) Verify() error { return s.db.VerifyChecksum() }

func (s store) Commit(changes []storage.Change) error {
	return s.db.Update(func(tx *badger.Txn) error { return change(tx, changes) })
}

func (s store) Abort(changes []storage.Change) error {
	tx := s.db.NewTransaction(true)
	defer tx.Discard()
	return change(tx, changes)
}

func change(tx *badger.Txn, changes []storage.Change) error {
	for _, c := range changes {
		var err error
		if c.Value == "" {
			err = tx.Delete([]byte(c.Key))
		} else {
			e := badger.NewEntry([]byte(c.Key), []byte(c.Value))
			if c.For > 0 {
				e = e.WithTTL(c.For)
			}
			err = tx.SetEntry(e)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func (s store) Load() (map[string]string, error) {
	held := map[string]string{}
	return held, s.db.View(func(tx *badger.Txn) error {
		it := tx.NewIterator(badger.DefaultIteratorOptions)
		defer it.Close()
		for it.Rewind(); it.Valid(); it.Next() {
			value, err := it.Item().ValueCopy(nil)
			if err != nil {
				return err
			}
			held[string(it.Item().Key())] = string(value)
		}
		return nil
	})
}
