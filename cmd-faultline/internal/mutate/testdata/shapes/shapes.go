// Package shapes has each shape of code that an operator knows, and shapes that it must leave alone. A comment lists the
// mutants that begin on its line.
package shapes

import (
	"errors"
	"os"
	"sync"
	"testing"
)

type term uint64

type flag bool

type node struct {
	mu      sync.Mutex
	term    term
	leader  *node
	votes   map[string]bool
	isReady flag
	done    chan struct{}
}

const servers = 5

var restarts int

func (n *node) guards(t term, isNew, isOld bool) bool {
	if t < n.term { // guard left out: t < n.term is always false; off by one: t < n.term becomes t <= n.term
		return false
	}
	if isNew || isOld { // guard left out: isNew is always false; guard left out: isOld is always false
		panic("no")
	}
	if n.leader != nil && isNew { // guard left out: isNew is always true
		isOld = true
	}
	if isOld { // branch left out: isOld is always false
		isNew = false
	} else if n.isReady {
		isNew = true
	}
	switch {
	case isNew: // branch left out: isNew is always false
		return true
	}
	return false
}

func (n *node) statements(t term, name string) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.term = t               // store left out: n.term = t
	n.votes[name] = true     // store left out: n.votes[name] = true
	restarts++               // store left out: restarts++
	delete(n.votes, name)    // call left out: delete(n.votes, name)
	defer close(n.done)      // call left out: defer close(n.done)
	go func() { <-n.done }() // call left out: go func() { <-n.done }(); call left out: <-n.done
	select {
	case n.done <- struct{}{}:
	default:
	}
}

func save(f *os.File) error {
	_ = f.Sync()                     // sync left out: _ = f.Sync()
	if err := f.Sync(); err != nil { // sync left out: f.Sync(); error ignored: err != nil is always false
		return errors.Join(err)
	}
	return f.Close() // call left out: f.Close()
}

func quorums(sorted []uint64, votes, shift int) (uint64, bool) {
	const majority = servers/2 + 1
	var enough [servers/2 + 1]bool
	needed := len(sorted)/2 + 1 // quorum too small: len(sorted)/2 + 1 becomes len(sorted)/2
	isLarge := 1<<shift < needed
	wins := votes > len(enough)/2 // quorum too small: votes > len(enough)/2 becomes votes >= len(enough)/2
	last := sorted[needed/2]      // off by one: needed/2 becomes needed/2 + 1; off by one: needed/2 becomes needed/2 - 1
	return last, wins && isLarge && needed == majority
}

func check(t *testing.T, n *node) {
	if n.term > 0 {
		t.Fail()
	}
}
