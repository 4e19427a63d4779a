// Package sqlite runs the contract of package storage with SQLite, through database/sql and
// [modernc.org/sqlite], which needs no C.
package sqlite

import (
	"database/sql"
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"github.com/hmdsefi/faultline/faultline"
	storage "github.com/hmdsefi/faultline/harness-storage"
	_ "modernc.org/sqlite" // the driver
)

// Engine returns a SQLite engine with options drawn from the seed.
func Engine(w *faultline.World) storage.Engine {
	mode := []string{"delete", "truncate", "persist", "wal"}[w.Draw("journal", 0, 3)]
	page := 512 << w.Draw("size of pages", 0, 5)
	checkpoint := w.Draw("pages in the log before a checkpoint", 1, 200)
	// With less than "extra" a power loss can undo the removal of the journal, and with it an
	// acknowledged transaction.
	name := fmt.Sprintf("file:%s?_txlock=immediate&_pragma=page_size(%d)&_pragma=journal_mode(%s)&_pragma=synchronous(extra)&_pragma=wal_autocheckpoint(%d)",
		filepath.Join(storage.Dir, "sqlite.db"), page, mode, checkpoint)
	return storage.Engine{Options: fmt.Sprintf("SQLite with journal_mode=%s and pages of %d bytes", mode, page), Open: func() (storage.Store, error) {
		if err := os.MkdirAll(storage.Dir, 0o755); err != nil {
			return nil, err
		}
		db, err := sql.Open("sqlite", name)
		if err != nil {
			return nil, err
		}
		db.SetMaxOpenConns(1) // SQLite has one writer at a time
		_, err = db.Exec("CREATE TABLE IF NOT EXISTS pairs (key TEXT PRIMARY KEY, value TEXT)")
		return store{db}, err
	}}
}

type store struct{ db *sql.DB }

func (s store) Commit(changes []storage.Change) error {
	tx, err := s.change(changes)
	if err != nil {
		return err
	}
	return tx.Commit()
}

func (s store) Abort(changes []storage.Change) error {
	tx, err := s.change(changes)
	if err != nil {
		return err
	}
	return tx.Rollback()
}

func (s store) change(changes []storage.Change) (*sql.Tx, error) {
	tx, err := s.db.Begin()
	if err != nil {
		return nil, err
	}
	for _, c := range changes {
		if c.Value == "" {
			_, err = tx.Exec("DELETE FROM pairs WHERE key = ?", c.Key)
		} else {
			_, err = tx.Exec("INSERT OR REPLACE INTO pairs VALUES (?, ?)", c.Key, c.Value)
		}
		if err != nil {
			return nil, errors.Join(err, tx.Rollback())
		}
	}
	return tx, nil
}

func (s store) Load() (map[string]string, error) {
	rows, err := s.db.Query("SELECT key, value FROM pairs")
	if err != nil {
		return nil, err
	}
	defer func() { _ = rows.Close() }()
	held := map[string]string{}
	for rows.Next() {
		var key, value string
		if err := rows.Scan(&key, &value); err != nil {
			return nil, err
		}
		held[key] = value
	}
	return held, rows.Err()
}

func (s store) Verify() error {
	var found string
	if err := s.db.QueryRow("PRAGMA integrity_check").Scan(&found); err != nil {
		return err
	}
	if found != "ok" {
		return errors.New(found)
	}
	return nil
}
