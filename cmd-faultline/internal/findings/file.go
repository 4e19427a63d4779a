// Package findings keeps what sweeps have run and found, in one SQLite file.
//
// A change is in the file, and survives a crash, when the method that makes it returns.
package findings

import (
	"context"
	"database/sql"
	_ "embed"
	"errors"
	"fmt"
	"io/fs"
	"net/url"
	"os"
	"path/filepath"

	"modernc.org/sqlite" // registers the driver, too
	sqlite3 "modernc.org/sqlite/lib"
)

// DefaultFile is the name of the file where none is given.
const DefaultFile = "faultline.db"

const (
	// applicationID marks the file as ours, as SQLite has it: "FLTL".
	applicationID = 0x464c544c
	// version is the version of the schema.
	version = 1
)

//go:embed schema.sql
var schema string

// File is an open findings file.
type File struct {
	path string
	db   *sql.DB
	lock *sql.DB // held by the sweep that writes; nil for readers
}

// Open opens a findings file to read it. There must be one.
func Open(path string) (*File, error) {
	if _, err := os.Stat(path); err != nil {
		if errors.Is(err, fs.ErrNotExist) {
			err = fmt.Errorf("there is no findings file %s; faultline sweep writes one", path)
		}
		return nil, err
	}
	return open(path, false)
}

// OpenForSweep opens a findings file for the only sweep that may write to it, and creates it if
// necessary.
func OpenForSweep(path string) (*File, error) {
	lock, err := takeLock(path)
	if err != nil {
		return nil, err
	}
	f, err := open(path, true)
	if err != nil {
		_ = lock.Close()
		return nil, err
	}
	f.lock = lock
	if _, err := f.db.Exec(migration); err != nil {
		_ = f.Close()
		return nil, f.fail(err)
	}
	return f, nil
}

// takeLock takes an exclusive lock on a file beside the findings file. The system gives it up
// when the process ends, however it ends.
func takeLock(path string) (*sql.DB, error) {
	lock, err := connect(path+".lock", "busy_timeout(0)")
	if err != nil {
		return nil, err
	}
	if _, err = lock.Exec("BEGIN EXCLUSIVE"); err != nil {
		_ = lock.Close()
		if hasCode(err, sqlite3.SQLITE_BUSY) {
			return nil, fmt.Errorf("another sweep is writing to %s; wait until it ends, or name another file with --file", path)
		}
		return nil, fmt.Errorf("%s.lock: %w; give a directory that can be written to", path, explain(err))
	}
	return lock, nil
}

func connect(path string, pragmas ...string) (*sql.DB, error) {
	full, err := filepath.Abs(path)
	if err != nil {
		return nil, err
	}
	name := url.URL{Scheme: "file", OmitHost: true, Path: filepath.ToSlash(full), RawQuery: url.Values{"_pragma": pragmas}.Encode()}
	db, err := sql.Open("sqlite", name.String())
	if err != nil {
		return nil, err
	}
	db.SetMaxOpenConns(1) // a lock and a transaction belong to a connection
	return db, nil
}

func open(path string, create bool) (*File, error) {
	db, err := connect(path, "busy_timeout(10000)", "foreign_keys(1)", "synchronous(EXTRA)")
	if err != nil {
		return nil, err
	}
	f := &File{path: path, db: db}
	if err := f.prepare(create); err != nil {
		_ = db.Close()
		return nil, err
	}
	return f, nil
}

// prepare checks the file. If it is empty and create is set, prepare makes its tables.
func (f *File) prepare(create bool) error {
	var id, made, tables int
	var check string
	err := f.db.QueryRow("SELECT count(*) FROM sqlite_schema").Scan(&tables)
	for pragma, value := range map[string]any{"application_id": &id, "user_version": &made, "quick_check(1)": &check} {
		if err == nil {
			err = f.db.QueryRow("PRAGMA " + pragma).Scan(value)
		}
	}
	switch {
	case hasCode(err, sqlite3.SQLITE_NOTADB), hasCode(err, sqlite3.SQLITE_CORRUPT), err == nil && check != "ok":
		return fmt.Errorf("%s is damaged, or is no findings file; nothing was changed. Move it away, or put back a copy", f.path)
	case err != nil:
		return f.fail(err)
	case tables == 0 && !create:
		return fmt.Errorf("%s is empty; name a file that faultline sweep has written", f.path)
	case tables == 0:
		_, err := f.db.Exec(fmt.Sprintf("BEGIN; %s PRAGMA application_id = %d; PRAGMA user_version = %d; COMMIT", schema, applicationID, version))
		return f.fail(err)
	case id != applicationID:
		return fmt.Errorf("%s is the database of another program; name another file", f.path)
	case made > version:
		return fmt.Errorf("%s was written by a later release of faultline (format %d, this one reads up to %d); update the command", f.path, made, version)
	}
	return nil
}

// Close closes the file and lets another sweep write to it.
func (f *File) Close() error {
	err := f.db.Close()
	if f.lock != nil {
		err = errors.Join(err, f.lock.Close())
	}
	return err
}

// change makes a change that is either whole in the file or not at all.
func (f *File) change(do func(tx *sql.Tx) error) error {
	tx, err := f.db.BeginTx(context.Background(), nil)
	if err != nil {
		return f.fail(err)
	}
	if err := do(tx); err != nil {
		_ = tx.Rollback()
		return f.fail(err)
	}
	return f.fail(tx.Commit())
}

// fail names the file in an error.
func (f *File) fail(err error) error {
	if err == nil {
		return nil
	}
	return fmt.Errorf("%s: %w", f.path, explain(err))
}

// explain says what to do about an error of the system.
func explain(err error) error {
	switch {
	case hasCode(err, sqlite3.SQLITE_FULL):
		return fmt.Errorf("the disk is full; free some space and run the sweep again, which goes on after the last seeds that were saved (%w)", err)
	case hasCode(err, sqlite3.SQLITE_READONLY), hasCode(err, sqlite3.SQLITE_CANTOPEN):
		return fmt.Errorf("it cannot be written (%w)", err)
	}
	return err
}

func hasCode(err error, code int) bool {
	var e *sqlite.Error
	return errors.As(err, &e) && e.Code()&0xff == code
}
