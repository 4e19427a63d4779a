package suspect

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/hmdsefi/faultline/internal/run/origin"
)

// files is a module. The comments HERE and CALLED are at the lines of a stack.
var files = map[string]string{
	"go.mod": "module example.org/m\n\ngo 1.26\n",
	"node/node.go": `package node

import (
	"math/rand"
	"sort"
	"time"

	"example.org/m/ids"
)

type clock interface{ Now() int64 }

type system struct{}

func (system) Now() int64 { return time.Now().UnixNano() } // the clock

type node struct {
	clock   clock
	peers   map[string]int
	lease   int64
	backoff int
	hits    int
	log     func(any)
	send    func(to string, msg message)
}

type message struct {
	ID    string
	Until int64
	Wait  int
	Hits  int
	Names []string
}

var started int

func (n *node) renew() { n.lease = n.clock.Now() + 10 }

func (n *node) retry() {
	n.backoff = rand.Intn(10) // the backoff
	n.log(time.Now())
}

func (n *node) start() {
	started++ // the counter
	n.hits = started
}

func (n *node) tick() {
	var names []string
	for name := range n.peers {
		names = append(names, name)
	}
	sort.Strings(names)
	for _, name := range names {
		n.tell(name) // CALLED
	}
}

func (n *node) tell(to string) {
	n.send(to, message{ID: ids.New(), Until: n.lease, Wait: n.backoff, Hits: n.hits}) // HERE
}

func (n *node) gossip() {
	for to := range n.peers { // the order
		n.send(to, message{}) // GOSSIP
	}
}
`,
	"ids/ids.go": `package ids

import (
	"os"
	"strconv"
)

var host = strconv.Itoa(os.Getpid()) // the process

func New() string { return host + "-1" }
`,
}

// frame returns the place of a comment.
func frame(t *testing.T, dir, comment string) origin.Frame {
	t.Helper()
	for name, text := range files {
		if before, _, ok := strings.Cut(text, comment+"\n"); ok {
			return origin.Frame{File: filepath.Join(dir, filepath.FromSlash(name)), Line: strings.Count(before, "\n") + 1}
		}
	}
	t.Fatalf("no comment %q", comment)
	return origin.Frame{}
}

func TestRank(t *testing.T) {
	dir := t.TempDir()
	for name, text := range files {
		path := filepath.Join(dir, filepath.FromSlash(name))
		if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	tell := []origin.Frame{frame(t, dir, "// HERE"), frame(t, dir, "// CALLED")}
	for _, c := range []struct {
		stack []origin.Frame
		field string
		class Class
		want  string
	}{
		{tell, "Until", EachRun, "// the clock"},
		{tell, "Wait", EachRun, "// the backoff"},
		{tell, "ID", EachBuild, "// the process"},
		{tell, "Hits", Later, "// the counter"},
		{[]origin.Frame{frame(t, dir, "// GOSSIP")}, "", EachRun, "// the order"},
	} {
		q := Question{Stacks: [][]origin.Frame{c.stack}, Class: c.class}
		if c.field != "" {
			q.Fields = []string{c.field}
		}
		want := frame(t, dir, c.want)
		got := Rank(q)
		if len(got) == 0 || got[0].File != want.File || got[0].Line != want.Line {
			t.Errorf("%s: got %v, want line %d of %s first", c.want, got, want.Line, want.File)
		}
	}
}

func TestNoSource(t *testing.T) {
	stack := []origin.Frame{{Func: "f", File: filepath.Join(t.TempDir(), "gone", "f.go"), Line: 3}}
	if got := Rank(Question{Stacks: [][]origin.Frame{stack}}); len(got) != 0 {
		t.Errorf("without source: %v", fmt.Sprint(got))
	}
}
