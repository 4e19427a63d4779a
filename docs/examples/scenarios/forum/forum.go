package main

import (
	"slices"
	"sync"
	"time"
)

type thread struct {
	Number      int
	Title       string
	Author      string
	Opened      time.Time
	Closes      time.Time
	Replies     []event
	Indexed     bool
	LinkPreview string
}

// forum is the state that the journal describes.
type forum struct {
	mu         sync.Mutex
	journal    journal
	sessions   map[string]string // the user of each cookie
	threads    map[int]*thread
	lastNumber int
	total      func() int // of the threads, from a cache
}

const week = 7 * 24 * time.Hour

// record stores an event and applies it. The caller holds the lock.
func (f *forum) record(e event) {
	e.At = time.Now()
	f.journal.append(e)
	f.apply(e)
}

func (f *forum) apply(e event) {
	t := f.threads[e.Thread]
	switch e.Kind {
	case "sign in":
		f.sessions[e.Text] = e.User
	case "reserve":
		f.lastNumber++
	case "open":
		f.threads[e.Thread] = &thread{Number: e.Thread, Title: e.Text, Author: e.User, Opened: e.At, Closes: e.At.Add(week)}
	case "reply":
		t.Replies = append(t.Replies, e)
	case "extend":
		t.Closes = t.Closes.Add(week)
	case "preview":
		t.LinkPreview = e.Text
	case "index":
		t.Indexed = true
	case "empty":
		t.Replies = nil
	case "delete":
		delete(f.threads, e.Thread)
	}
}

// change records events of a thread, and reports whether the thread exists.
func (f *forum) change(number int, events ...event) bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.threads[number] == nil {
		return false
	}
	for _, e := range events {
		e.Thread = number
		f.record(e)
	}
	return true
}

// index finishes new threads, seconds after they were opened.
func (f *forum) index() {
	for range time.Tick(2 * time.Second) {
		f.mu.Lock()
		for number, t := range f.threads {
			if !t.Indexed {
				f.record(event{Kind: "index", Thread: number})
			}
		}
		f.mu.Unlock()
	}
}

// removeClosed deletes the threads that have closed, now and every ten minutes.
func (f *forum) removeClosed() {
	f.mu.Lock()
	defer f.mu.Unlock()
	for number, t := range f.threads {
		if time.Now().After(t.Closes) {
			f.record(event{Kind: "delete", Thread: number})
		}
	}
	time.AfterFunc(10*time.Minute, f.removeClosed)
}

func (f *forum) titles() (titles []string) {
	f.mu.Lock()
	defer f.mu.Unlock()
	for _, t := range f.threads {
		titles = append(titles, t.Title)
	}
	slices.Sort(titles)
	return titles
}

// hasTitle reports whether a thread has the title. The caller holds the lock.
func (f *forum) hasTitle(title string) bool {
	for _, t := range f.threads {
		if t.Title == title {
			return true
		}
	}
	return false
}
