// Package sqlstore is the engine of SQLite, for any driver.
package sqlstore

import (
	"database/sql"
	"errors"
	"fmt"
	"os"

	"github.com/hmdsefi/faultline/faultline"
	storage "github.com/hmdsefi/faultline/harness-storage"
)

// Name names the database for a driver. More parameters can follow.
const Name = "file:" + storage.Dir + "/sqlite.db?_txlock=immediate"

// Settings are the pragmas of each connection.
type Settings struct {
	JournalMode string
	Synchronous string
	PageSize    int
	Checkpoint  int // pages in the log before a checkpoint
}

// Draw returns settings with which SQLite promises that commits are durable.
func Draw(w *faultline.World) Settings {
	return Settings{
		JournalMode: []string{"delete", "truncate", "persist", "wal"}[w.Draw("journal", 0, 3)],
		// With less than "extra" a power loss can undo the removal of the journal, and with it an
		// acknowledged transaction.
		Synchronous: "extra",
		PageSize:    512 << w.Draw("size of pages", 0, 5),
		Checkpoint:  w.Draw("pages in the log before a checkpoint", 1, 200),
	}
}

// Engine returns an engine. open must apply the pragmas to each connection.
func (s Settings) Engine(open func(pragmas []string) (*sql.DB, error)) storage.Engine {
	pragmas := []string{
		fmt.Sprintf("page_size(%d)", s.PageSize),
		fmt.Sprintf("journal_mode(%s)", s.JournalMode),
		fmt.Sprintf("synchronous(%s)", s.Synchronous),
		fmt.Sprintf("wal_autocheckpoint(%d)", s.Checkpoint),
	}
	return storage.Engine{
		Options: fmt.Sprintf("SQLite with journal_mode=%s and pages of %d bytes", s.JournalMode, s.PageSize),
		Open: func() (storage.Store, error) {
			if err := os.MkdirAll(storage.Dir, 0o755); err != nil {
				return nil, err
			}
			db, err := open(pragmas)
			if err != nil {
				return nil, err
			}
			db.SetMaxOpenConns(1) // SQLite has one writer at a time
			_, err = db.Exec("CREATE TABLE IF NOT EXISTS pairs (key TEXT PRIMARY KEY, value TEXT)")
			return store{db}, err
		},
	}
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
