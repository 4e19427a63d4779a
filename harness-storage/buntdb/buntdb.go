// Package buntdb runs the contract of package storage with [github.com/tidwall/buntdb].
package buntdb

import (
	"errors"
	"os"
	"path/filepath"

	"github.com/hmdsefi/faultline/faultline"
	storage "github.com/hmdsefi/faultline/harness-storage"
	"github.com/tidwall/buntdb"
)

// Engine returns a BuntDB engine with options drawn from the seed.
func Engine(w *faultline.World) storage.Engine {
	shrink := w.Draw("KiB before the file is rewritten", 4, 256) << 10
	return storage.Engine{Options: "buntdb", Expires: true, Torn: true, Open: func() (storage.Store, error) {
		if err := os.MkdirAll(storage.Dir, 0o755); err != nil {
			return nil, err
		}
		db, err := buntdb.Open(filepath.Join(storage.Dir, "bunt.db"))
		if err != nil {
			return nil, err
		}
		var cfg buntdb.Config
		if err := db.ReadConfig(&cfg); err != nil {
			return nil, err
		}
		cfg.SyncPolicy, cfg.AutoShrinkMinSize, cfg.OnExpiredSync = buntdb.Always, shrink, deleteIfExpired
		return store{db}, db.SetConfig(cfg)
	}}
}

// deleteIfExpired deletes a key only if its current value has expired. v1.4.0 can report a value
// that was replaced, and by default it deletes the new one.
func deleteIfExpired(key, _ string, tx *buntdb.Tx) error {
	if _, err := tx.Get(key); !errors.Is(err, buntdb.ErrNotFound) {
		return err
	}
	return change(tx, []storage.Change{{Key: key}})
}

type store struct{ db *buntdb.DB }

// Verify implements [storage.Store]. The database reads its whole file when it opens it.
func (store) Verify() error { return nil }

func (s store) Commit(changes []storage.Change) error {
	return s.db.Update(func(tx *buntdb.Tx) error { return change(tx, changes) })
}

func (s store) Abort(changes []storage.Change) error {
	tx, err := s.db.Begin(true)
	if err != nil {
		return err
	}
	return errors.Join(change(tx, changes), tx.Rollback())
}

func change(tx *buntdb.Tx, changes []storage.Change) error {
	for _, c := range changes {
		var err error
		switch {
		case c.Value == "":
			_, err = tx.Delete(c.Key)
		case c.For > 0:
			_, _, err = tx.Set(c.Key, c.Value, &buntdb.SetOptions{Expires: true, TTL: c.For})
		default:
			_, _, err = tx.Set(c.Key, c.Value, nil)
		}
		if err != nil && !errors.Is(err, buntdb.ErrNotFound) {
			return err
		}
	}
	return nil
}

func (s store) Load() (map[string]string, error) {
	held := map[string]string{}
	return held, s.db.View(func(tx *buntdb.Tx) error {
		return tx.Ascend("", func(key, _ string) bool {
			if value, err := tx.Get(key); err == nil { // it has not expired
				held[key] = value
			}
			return true
		})
	})
}
