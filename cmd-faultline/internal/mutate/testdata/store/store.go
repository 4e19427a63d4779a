// Package store is a server with keys and a counter, for the tests of mutate.
package store

import (
	"fmt"
	"os"
	"strings"

	"github.com/hmdsefi/faultline/faultline"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/simdisk"
)

// Request asks for an operation: put, get, increment or count.
type Request struct {
	Seq            int
	Op, Key, Value string
}

// Reply answers a request.
type Reply struct {
	Seq   int
	Value string
	Count int64
}

type server struct {
	kernel.Idle
	node    *faultline.Node
	journal *simdisk.File
	values  map[string]string
	count   int64
	served  int
}

// New returns a server that keeps its state in a journal.
func New(n *faultline.Node) kernel.Handler { return &server{node: n, values: map[string]string{}} }

func (s *server) Start() {
	disk := s.node.Disk()
	text, _ := disk.ReadFile("journal")
	s.journal, _ = disk.OpenFile("journal", os.O_RDWR|os.O_CREATE|os.O_APPEND, 0o600)
	_ = disk.SyncDir(".")
	for line := range strings.Lines(string(text)) {
		s.replay(line)
	}
}

func (s *server) replay(line string) {
	var r Request
	_, _ = fmt.Sscan(line, &r.Op, &r.Key, &r.Value)
	s.apply(r)
}

func (s *server) Receive(from string, msg any) {
	r := msg.(Request)
	s.measure()
	if r.Op == "put" || r.Op == "increment" {
		s.write(r)
	}
	if r.Op == "reset" {
		s.reset()
	}
	s.node.Send(from, Reply{Seq: r.Seq, Value: s.values[r.Key], Count: s.count})
}

func (s *server) write(r Request) {
	_, _ = s.journal.Write(fmt.Appendln(nil, r.Op, r.Key, r.Value))
	_ = s.journal.Sync()
	s.apply(r)
}

func (s *server) apply(r Request) {
	switch r.Op {
	case "put":
		s.values[r.Key] = r.Value
	case "increment":
		s.count++
	}
}

func (s *server) measure() {
	s.served++
	s.awaitDisk()
}

// awaitDisk spins without its guard, but only after a restart.
func (s *server) awaitDisk() {
	for s.node.Boot() != 1 {
		if s.node.Disk() != nil {
			return
		}
	}
}

func (s *server) reset() {
	clear(s.values)
}
