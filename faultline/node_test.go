package faultline

import (
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/internal/runner/wording"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/simnet/stream"
)

// A world with streams: a client asks a server over a connection, under the
// faults of connections, and another version of the server and a spare one come
// in at run time.
func TestWorldWithStreams(t *testing.T) {
	total, spare, second := 0, false, false
	serve := func(n *Node, word string) kernel.Handler {
		_, err := n.Streams().Listen("ask", func(c *stream.Conn) {
			_, _ = c.Write([]byte(word))
			c.Close()
		})
		if err != nil {
			t.Error(err)
		}
		return kernel.Idle{}
	}
	Run(t, Options{Seeds: 3, Duration: 8 * time.Second}, func(w *World) {
		answers := 0
		server := w.Server("s1", func(n *Node) kernel.Handler { return serve(n, "one") })
		w.Streams(stream.Config{Timeout: time.Second})
		w.Version("v2", func(n *Node) kernel.Handler { return serve(n, "two") }, server)
		w.Spare("s2", func(n *Node) kernel.Handler { spare = true; return serve(n, "spare") })
		w.State("asked often", func() bool { return answers > 5 })
		w.Faults(fault.Streams())
		w.Script(
			fault.Fault{Kind: fault.Join, At: time.Second, Target: fault.Target{Group: "spares"}},
			fault.Fault{Kind: fault.Upgrade, When: fault.Trigger{State: "asked often"}, Target: fault.Target{Group: "servers"}, Profile: "v2"},
		)
		w.Client("c1", func(c *Client) {
			for {
				c.Sleep(100 * time.Millisecond)
				conn, err := c.Streams().DialWait(c.Proc, "s1", "ask")
				if err != nil {
					continue
				}
				word, err := io.ReadAll(reader{c, conn})
				if err == nil {
					answers++
					total++
					second = second || string(word) == "two"
				}
				conn.Close()
			}
		})
	})
	if total < 50 || !spare || !second {
		t.Errorf("%d answers, the spare server came: %v, the second version answered: %v", total, spare, second)
	}
}

// reader reads a connection for a client.
type reader struct {
	c    *Client
	conn *stream.Conn
}

func (r reader) Read(b []byte) (int, error) { return r.conn.ReadWait(r.c.Proc, b) }

// lazy answers, and forgets to when it is told to be lazy.
type lazy struct {
	kernel.Idle
	n    *Node
	lazy *[]kernel.Time
}

func (l *lazy) Receive(from string, msg any) {
	if l.n.Buggify("forget to answer", 200_000) {
		*l.lazy = append(*l.lazy, l.n.Sim().Now())
	}
}

func lazySetup(times *[]kernel.Time) func(w *World) {
	return func(w *World) {
		*times = nil
		w.Server("s", func(n *Node) kernel.Handler { return &lazy{n: n, lazy: times} })
		w.Client("c", func(c *Client) {
			for {
				c.Send("s", 1)
				c.Sleep(50 * time.Millisecond)
			}
		})
	}
}

// In a quarter of the runs, at the rate that was asked for, and not in the quiet
// phase.
func TestBuggify(t *testing.T) {
	active, hits, asked := 0, 0, 0
	opt := Options{Duration: 8 * time.Second, QuietFor: 4 * time.Second}
	for seed := range uint64(200) {
		var times []kernel.Time
		if _, err := Once(opt, seed, lazySetup(&times)); err != nil {
			t.Fatal(err)
		}
		if len(times) == 0 {
			continue
		}
		active++
		hits, asked = hits+len(times), asked+80
		if last := times[len(times)-1]; last >= kernel.Time(4*time.Second) {
			t.Fatalf("seed %d: in the quiet phase, at %v", seed, last)
		}
	}
	if active < 35 || active > 65 {
		t.Errorf("active in %d of 200 runs, want about 50", active)
	}
	if share := 1000 * hits / asked; share < 160 || share > 240 {
		t.Errorf("%d of %d calls, want about a fifth", hits, asked)
	}
}

// It is part of the schedule: a replay does it again, and without it it is not done.
func TestBuggifyIsReplayed(t *testing.T) {
	opt := Options{Duration: 8 * time.Second, QuietFor: 4 * time.Second}
	for seed := range uint64(40) {
		var times, again []kernel.Time
		out, err := Record(opt, seed, lazySetup(&times))
		if err != nil {
			t.Fatal(err)
		}
		if len(times) < 2 {
			continue
		}
		s := *out.Schedule
		if len(s.Choices) != len(times) {
			t.Fatalf("%d choices, want %d", len(s.Choices), len(times))
		}
		if got := wording.Choice(s.Choices[0], ""); got != fmt.Sprintf(`s takes "forget to answer" at call %d`, s.Choices[0].N) {
			t.Errorf("in words it is %q", got)
		}
		if _, err := Replay(opt, &s, lazySetup(&again)); err != nil || len(again) != len(times) {
			t.Fatalf("the replay was lazy at %v, the run at %v (%v)", again, times, err)
		}
		s.Choices = s.Choices[1:]
		if _, err := Replay(opt, &s, lazySetup(&again)); err != nil || len(again) != len(times)-1 || again[0] != times[1] {
			t.Fatalf("without the first it was lazy at %v, the run at %v (%v)", again, times, err)
		}
		return
	}
	t.Error("in none of 40 runs")
}

func TestBuggifyMisuse(t *testing.T) {
	for name, ppm := range map[string]uint32{"": 1, "too often": 1_000_001} {
		out, err := Once(Options{Duration: time.Second}, 1, func(w *World) {
			w.Server("s", func(n *Node) kernel.Handler {
				n.AfterFunc(1, func() { n.Buggify(name, ppm) })
				return kernel.Idle{}
			})
		})
		if err != nil || out.Failure == nil || out.Failure.Kind != kernel.KindMisuse {
			t.Errorf("%q, %d: %v, %v", name, ppm, out.Failure, err)
		}
	}
}

// A program that is one function runs from each start, and its node stays up when it returns.
func TestMainProgram(t *testing.T) {
	var got []string
	out, err := Once(Options{Duration: 2 * time.Second}, 1, func(w *World) {
		got = nil
		server := w.Server("n1", Main(func(n *Node, p *kernel.Proc) {
			from, msg := p.Recv()
			got = append(got, fmt.Sprint(n.Boot(), " ", from, " ", msg))
			n.Send(from, "done")
		}))
		w.Client("c1", func(c *Client) {
			for i := range 3 {
				c.Send("n1", i)
				c.Sleep(400 * time.Millisecond)
			}
		})
		w.Script(fault.Fault{Kind: fault.Kill, At: 600 * time.Millisecond, For: time.Millisecond, Target: fault.Target{Nodes: []string{"n1"}}})
		w.Final("n1 is up", func() error {
			if !server.Alive() {
				return errors.New("it is down")
			}
			return nil
		})
	})
	if want := []string{"1 c1 0", "2 c1 2"}; err != nil || out.Failure != nil || !slices.Equal(got, want) {
		t.Errorf("n1 received %q, want %q (%v, %v)", got, want, out.Failure, err)
	}
	_, err = Once(Options{}, 1, func(w *World) { w.Server("n1", Main(nil)) })
	if err == nil || !strings.Contains(err.Error(), "n1") {
		t.Errorf("a node without a program: %v", err)
	}
}
