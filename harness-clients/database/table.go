package database

import (
	"bufio"
	"encoding/json"
	"errors"
	"io"
	"log"
	"maps"
	"os"
	"sync"
)

// Table stores the table "lists" in memory and in a log. Sessions lock the rows that they use
// until their transaction ends, so transactions are strictly serializable.
type Table struct {
	writing sync.Mutex // guards the log
	log     *os.File

	mu     sync.Mutex // guards what follows
	rows   map[string]string
	owners map[string]*Session // of locked rows
	freed  chan struct{}       // closed when rows are unlocked
}

// OpenTable opens a server's table, recovering it after a crash.
func OpenTable() (*Table, error) {
	const dir = "/data"
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return nil, err
	}
	f, err := os.OpenFile(dir+"/lists.log", os.O_RDWR|os.O_CREATE, 0o644)
	if err != nil {
		return nil, err
	}
	t := &Table{log: f, rows: map[string]string{}, owners: map[string]*Session{}, freed: make(chan struct{})}
	whole, err := t.recover()
	if err != nil {
		return nil, err
	}
	_, err = f.Seek(whole, io.SeekStart)
	return t, errors.Join(err, f.Truncate(whole), f.Sync(), syncDir(dir), syncDir("/"))
}

// recover reads the log up to the first transaction that is not there as a whole, and returns
// where that begins.
func (t *Table) recover() (whole int64, err error) {
	for r := bufio.NewReader(t.log); ; {
		line, err := r.ReadBytes('\n')
		if err == io.EOF {
			return whole, nil
		}
		if err != nil {
			return 0, err
		}
		if json.Unmarshal(line, &t.rows) != nil {
			return whole, nil
		}
		whole += int64(len(line))
	}
}

func syncDir(name string) error {
	dir, err := os.Open(name)
	if err != nil {
		return err
	}
	return errors.Join(dir.Sync(), dir.Close())
}

// commit makes the changes of a transaction durable, and then visible. The process ends after an
// error, since nobody knows what is on disk.
func (t *Table) commit(changes map[string]string) {
	if len(changes) == 0 {
		return
	}
	if err := t.write(changes); err != nil {
		log.Fatal(err)
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	maps.Copy(t.rows, changes)
}

func (t *Table) write(changes map[string]string) error {
	line, err := json.Marshal(changes)
	if err != nil {
		return err
	}
	t.writing.Lock()
	defer t.writing.Unlock()
	if _, err := t.log.Write(append(line, '\n')); err != nil {
		return err
	}
	return t.log.Sync()
}
