package main

import (
	"bytes"
	"encoding/json"
	"errors"
	"io"
	"log"
	"os"
	"time"
)

// event is a line of the journal.
type event struct {
	Kind   string
	Thread int
	User   string
	Text   string
	At     time.Time
}

// journal is an append-only file of events.
type journal struct{ file *os.File }

// openJournal replays the events of the file, and cuts off a torn last line.
func openJournal(apply func(event)) (journal, error) {
	file, err := os.OpenFile("journal", os.O_RDWR|os.O_CREATE|os.O_APPEND, 0o600)
	if err != nil {
		return journal{}, err
	}
	data, err := io.ReadAll(file)
	if err != nil {
		return journal{}, err
	}
	var intact int64
	for line := range bytes.Lines(data) {
		var e event
		if !bytes.HasSuffix(line, []byte("\n")) || json.Unmarshal(line, &e) != nil {
			break
		}
		apply(e)
		intact += int64(len(line))
	}
	dir, err := os.Open(".")
	if err != nil {
		return journal{}, err
	}
	return journal{file}, errors.Join(file.Truncate(intact), file.Sync(), dir.Sync(), dir.Close())
}

// append makes an event durable. After an error the file's content is unknown, so the program exits.
func (j journal) append(e event) {
	if err := errors.Join(json.NewEncoder(j.file).Encode(e), j.file.Sync()); err != nil {
		log.Fatal(err)
	}
}
