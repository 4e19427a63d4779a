package main

import (
	"encoding/json"
	"errors"
	"io/fs"
	"maps"
	"os"
	"sync"
	"time"
)

type ticket struct {
	ID      int       `json:"id"`
	Seat    string    `json:"seat"`
	Key     string    `json:"key"`
	Code    string    `json:"code"`
	Bought  time.Time `json:"bought"`
	Printed bool      `json:"printed"`
}

type account struct {
	Credit, LastID int
	Member         bool
	Expires        time.Time
	Renewal        string
	Tickets        map[string]ticket
}

const file = "account.json"

var (
	mu      sync.Mutex
	current = account{Credit: 100, Tickets: map[string]ticket{}} // its map is replaced, and never changed
)

func load() error {
	data, err := os.ReadFile(file)
	if errors.Is(err, fs.ErrNotExist) || bug == "never-loads" {
		return nil
	}
	return errors.Join(err, json.Unmarshal(data, &current))
}

func view() account {
	mu.Lock()
	defer mu.Unlock()
	return current
}

// update changes the account and saves it, or does neither.
func update(change func(*account) error) error {
	mu.Lock()
	defer mu.Unlock()
	next := current
	next.Tickets = maps.Clone(next.Tickets)
	if err := change(&next); err != nil {
		return err
	}
	if err := save(next); err != nil {
		return err
	}
	current = next
	return nil
}

func save(a account) error {
	f, err := os.Create(file + ".new")
	if err != nil {
		return err
	}
	if err := errors.Join(json.NewEncoder(f).Encode(a), f.Sync(), f.Close()); err != nil {
		return err
	}
	if err := os.Rename(f.Name(), file); err != nil || bug == "no-sync" {
		return err
	}
	dir, err := os.Open(".")
	if err != nil {
		return err
	}
	return errors.Join(dir.Sync(), dir.Close())
}
