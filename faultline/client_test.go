package faultline

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/history"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/simdisk"
	"github.com/hmdsefi/faultline/simnet"
	"github.com/hmdsefi/faultline/simnet/stream"
)

// TestDeadClientDoesNothing ends clients by a crash and by the end of the run. What their
// deferred calls do then changes neither the history nor the properties, and fails nothing.
func TestDeadClientDoesNothing(t *testing.T) {
	for _, kill := range []bool{true, false} {
		var all []string
		out, err := Once(Options{Duration: time.Second, QuietFor: -1}, 1, func(w *World) {
			reached, never, holds, mark := w.Reachable("reached"), w.Unreachable("never"), w.Always("holds"), w.Watermark("mark")
			n := w.Client("c1", func(c *Client) {
				put := c.Invoke("put", 1)
				put.Write("x", 1)
				defer func() {
					put.Read("x", 2)
					put.Attempt("n1")
					put.OK("stored")
					c.Invoke("get", 2).Fail("closed")
					reached()
					never("it was reached")
					holds(false, "it does not hold")
					mark(7)
					w.Fail("own", "it fails")
					all = append(all, "to the end")
					panic("the last deferred call")
				}()
				c.Recv()
			})
			if kill {
				w.Sim().At(kernel.Time(time.Millisecond), n.Kill)
			}
		})
		if err != nil || out.Failure != nil {
			t.Fatalf("killed %t: got %v, %v", kill, err, out.Failure)
		}
		for op := range out.World.History().All() {
			all = append(all, op.String())
		}
		if want := []string{"to the end", "c1 put(1) pending [0s, …]"}; !slices.Equal(all, want) {
			t.Errorf("killed %t: got %q, want %q", kill, all, want)
		}
		for _, p := range out.system.Tally.Coverage.Properties {
			if p.Seen != 0 {
				t.Errorf("killed %t: the property %q was met", kill, p.Name)
			}
		}
	}
}

// surroundings are what the deferred calls of a dead client can reach.
type surroundings struct {
	world         *World
	client, other *Node
	ledger        *Ledger
	put           *history.Op
	cut           *simnet.Effect
	full          *simdisk.Effect
	conn          *stream.Conn
}

// TestDeadClientReachesNothing compares a run in which a client dies quietly with those in which
// one of its deferred calls acts on the world. The same call in an event has an effect.
func TestDeadClientReachesNothing(t *testing.T) {
	quiet := reached(t, func(*surroundings) {}, true)
	if !strings.HasPrefix(quiet, "failure <nil>\n") {
		t.Fatalf("the quiet run fails:\n%s", quiet)
	}
	for name, act := range map[string]func(s *surroundings){
		"acknowledge":       func(s *surroundings) { s.ledger.Acknowledge("x") },
		"invoke":            func(s *surroundings) { s.world.History().Invoke("c1", "get", 1).OK(2) },
		"end an operation":  func(s *surroundings) { s.put.OK(nil) },
		"attempt":           func(s *surroundings) { s.put.Attempt("n1").End("late") },
		"access":            func(s *surroundings) { s.put.Write("x", 1) },
		"after":             func(s *surroundings) { s.world.Sim().After(time.Millisecond, func() {}) },
		"kill":              func(s *surroundings) { s.other.Kill() },
		"send":              func(s *surroundings) { s.other.Send("n2", "late") },
		"write":             func(s *surroundings) { _ = s.other.Disk().WriteFile("late", nil, 0o600) },
		"write to its disk": func(s *surroundings) { _ = s.client.Disk().WriteFile("late", nil, 0o600) },
		"buggify": func(s *surroundings) {
			for i := range 100 { // some are active
				s.other.Buggify(fmt.Sprint("late", i), 1_000_000)
			}
		},
		"cut":                func(s *surroundings) { s.world.Net().Cut(simnet.Outbound("n1")) },
		"heal":               func(s *surroundings) { s.world.Net().Heal() },
		"undo":               func(s *surroundings) { s.cut.Undo() },
		"link":               func(s *surroundings) { s.world.Link("n1", "c1", simnet.Link{Latency: 1}) },
		"fill a disk":        func(s *surroundings) { _, _ = s.other.Disk().Full(0) },
		"free a disk":        func(s *surroundings) { s.full.Undo() },
		"wipe a disk":        func(s *surroundings) { s.other.Disk().Wipe() },
		"close a connection": func(s *surroundings) { s.conn.Close() },
		"dial":               func(s *surroundings) { _ = s.other.Streams().Dial("n1", "echo", func(*stream.Conn, error) {}) },
		"reset all":          func(s *surroundings) { s.other.Streams().ResetAll() },
		"refuse connections": func(s *surroundings) { s.other.Streams().Begin(stream.Refusing) },
		"drain":              func(s *surroundings) { s.world.Net().DrainBy(kernel.Time(2010 * time.Millisecond)) },
		"watch the network": func(s *surroundings) {
			s.world.Net().Watch(func(n *kernel.Node, _ simnet.Operation, _ simnet.When, _ simnet.Message) { n.Log("late") })
		},
		"watch a disk": func(s *surroundings) {
			s.other.Disk().OnOp(func(simdisk.Op, simdisk.When) { s.other.Log("late") })
		},
		"journal":          func(s *surroundings) { s.other.Disk().SetJournaled(true) },
		"keep old sectors": func(s *surroundings) { s.other.Disk().KeepOld() },
		"invariant":        func(s *surroundings) { s.world.Invariant("late", func(*Node) error { return errors.New("late") }) },
		"final check":      func(s *surroundings) { s.world.Final("late", func() error { return errors.New("late") }) },
		"group":            func(s *surroundings) { s.world.Group("targets", s.other) },
	} {
		if got := reached(t, act, true); got != quiet {
			t.Errorf("%s: a dead client has changed the run to\n%s\nfrom\n%s", name, got, quiet)
		}
		if reached(t, act, false) == quiet {
			t.Errorf("%s: the call has no effect in an event either", name)
		}
	}
}

// reached returns the trace of a run in which a client dies, and what else of it is left. Either a
// deferred call of the client acts, or an event at that time.
func reached(t *testing.T, act func(s *surroundings), dead bool) string {
	t.Helper()
	s := &surroundings{}
	var durable []fs.DirEntry
	out, err := Record(Options{Duration: 3 * time.Second, QuietFor: -1}, 1, func(w *World) {
		w.Streams(stream.Config{})
		s.world = w
		s.other = w.Server("n1", Main(func(n *Node, p *kernel.Proc) {
			if _, err := n.Streams().Listen("echo", func(*stream.Conn) {}); err != nil {
				t.Error(err)
			}
			p.Recv()
		}))
		n2 := w.Server("n2", Main(func(n *Node, p *kernel.Proc) {
			s.conn, _ = n.Streams().DialWait(p, "n1", "echo")
			p.Recv()
		}))
		s.ledger = w.Ledger(func(fs.FS, string) bool { return true }, s.other)
		s.client = w.Client("c1", func(c *Client) {
			defer func() {
				if dead {
					act(s)
				}
			}()
			c.Recv()
		})
		w.Sim().After(time.Second/2, func() {
			s.put = w.History().Invoke("c2", "put", 1)
			s.cut = w.Net().Cut(simnet.Pair{From: "n1", To: "n2"})
			s.full, _ = n2.Disk().Full(0)
		})
		w.Sim().After(time.Second, func() {
			s.client.Kill()
			if !dead {
				act(s)
			}
		})
		w.Group("targets", n2)
		w.Script(fault.Fault{Kind: fault.Pause, At: 2200 * time.Millisecond, For: time.Millisecond, Target: fault.Target{Group: "targets", Pick: fault.All}})
		w.Sim().After(2*time.Second, func() { // shows what the disks and the network do
			_ = n2.Disk().WriteFile("probe", []byte("x"), 0o600)
			d := s.other.Disk()
			_ = d.WriteFile("probe", []byte("x"), 0o600)
			if f, err := d.OpenFile("probe", os.O_RDWR, 0); err == nil {
				_ = f.Sync()
				_, _ = f.WriteAt([]byte("y"), 0)
				_ = f.Sync()
				_, _ = d.Damage(simdisk.Damage{Kind: simdisk.StaleSector, File: "probe", Len: 1})
			}
			durable, _ = fs.ReadDir(d.Durable(), ".")
			w.Net().Degrade([]simnet.Pair{{From: "n1", To: "c1"}}, simnet.Degradation{Delay: 1_000_000, LongDelay: 800 * time.Millisecond})
			s.other.Send("c1", "probe")
		})
	})
	if err != nil || s.conn == nil {
		t.Fatalf("got %v and the connection %v", err, s.conn)
	}
	text := fmt.Sprintf("failure %v\nhistory %+v\nledger %v\nchoices %v\ndurable %v\n", out.Failure, s.world.History().Operations(), s.ledger.acked, out.Schedule.Choices, durable)
	for r := range s.world.Sim().Records() {
		if r.Kind != "inert" {
			r.Index = 0 // counts the others too
			text += fmt.Sprintln(r)
		}
	}
	return text
}
