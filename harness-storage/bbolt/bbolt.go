// Package bbolt runs the contract of package storage with [go.etcd.io/bbolt].
package bbolt

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"github.com/hmdsefi/faultline/faultline"
	storage "github.com/hmdsefi/faultline/harness-storage"
	"go.etcd.io/bbolt"
)

var bucket = []byte("bucket")

// Engine returns a bbolt engine with options drawn from the seed.
func Engine(w *faultline.World) storage.Engine {
	opt := *bbolt.DefaultOptions
	opt.Timeout = time.Second
	opt.FreelistType = []bbolt.FreelistType{bbolt.FreelistArrayType, bbolt.FreelistMapType}[w.Draw("free list", 0, 1)]
	opt.NoFreelistSync = w.Draw("free list in memory only", 0, 1) == 1
	batch := w.Draw("batches", 0, 1) == 1
	text := fmt.Sprintf("bbolt with a free list of type %s", opt.FreelistType)
	if opt.NoFreelistSync {
		text += " in memory only"
	}
	if batch {
		text += " and batches"
	}
	return storage.Engine{Options: text, Open: func() (storage.Store, error) {
		if err := os.MkdirAll(storage.Dir, 0o755); err != nil {
			return nil, err
		}
		db, err := bbolt.Open(filepath.Join(storage.Dir, "bolt.db"), 0o644, &opt)
		if err != nil {
			return nil, err
		}
		return store{db, batch}, db.Update(func(tx *bbolt.Tx) error {
			_, err := tx.CreateBucketIfNotExists(bucket)
			return err
		})
	}}
}

type store struct {
	db    *bbolt.DB
	batch bool
}

func (s store) Commit(changes []storage.Change) error {
	update := s.db.Update
	if s.batch {
		update = s.db.Batch
	}
	return update(func(tx *bbolt.Tx) error { return change(tx, changes) })
}

func (s store) Abort(changes []storage.Change) error {
	tx, err := s.db.Begin(true)
	if err != nil {
		return err
	}
	return errors.Join(change(tx, changes), tx.Rollback())
}

func change(tx *bbolt.Tx, changes []storage.Change) error {
	b := tx.Bucket(bucket)
	for _, c := range changes {
		var err error
		if c.Value == "" {
			err = b.Delete([]byte(c.Key))
		} else {
			err = b.Put([]byte(c.Key), []byte(c.Value))
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func (s store) Load() (map[string]string, error) {
	held := map[string]string{}
	return held, s.db.View(func(tx *bbolt.Tx) error {
		return tx.Bucket(bucket).ForEach(func(k, v []byte) error {
			held[string(k)] = string(v)
			return nil
		})
	})
}

// Verify looks at each page.
func (s store) Verify() error {
	return s.db.View(func(tx *bbolt.Tx) error {
		var all error
		for err := range tx.Check() {
			all = errors.Join(all, err)
		}
		return all
	})
}
