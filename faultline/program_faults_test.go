package faultline

import (
	"bytes"
	"errors"
	"fmt"
	"net"
	"os"
	"slices"
	"syscall"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/fault"
)

// witness counts what ordinary Go programs see of their files, clocks and connections.
type witness map[string]int

func (s witness) note(format string, args ...any) { s[fmt.Sprintf(format, args...)]++ }

// server is a program that does a bit of everything, again and again.
func (s witness) server(version string) func(n *Node) {
	return func(n *Node) {
		s.note("%s starts as %s", n.Name(), version)
		go s.watchClocks(n)
		go s.keepLog(n)
		go s.answerDatagrams()
		for _, peer := range []string{"n1", "n2", "n3"} {
			if peer != n.Name() {
				go s.talk(n.Name(), peer)
			}
		}
		l, err := net.Listen("tcp", ":7")
		for err == nil {
			var c net.Conn
			if c, err = l.Accept(); err == nil {
				go s.echo(c)
			} else if errors.Is(err, syscall.EMFILE) {
				err = nil
				time.Sleep(10 * time.Millisecond)
			}
		}
		panic(err)
	}
}

func (s witness) watchClocks(n *Node) {
	for {
		before, virtual := time.Now(), n.Sim().Now()
		time.Sleep(10 * time.Millisecond)
		after := time.Now()
		s.note("%s sleeps for %v, %v by the wall, %v by the timer", n.Name(), n.Sim().Now().Sub(virtual), after.Round(0).Sub(before.Round(0)), after.Sub(before))
	}
}

// keepLog appends to a file, reads it, and makes another one.
func (s witness) keepLog(n *Node) {
	line := []byte("line\n")
	for ; ; time.Sleep(10 * time.Millisecond) {
		f, err := os.OpenFile("/tmp/log", os.O_APPEND|os.O_CREATE|os.O_WRONLY, 0o644)
		if err == nil {
			_, err = f.Write(line)
			s.note("%s writes: %v, %v, %v", n.Name(), err, f.Sync(), f.Close())
		}
		text, err := os.ReadFile("/tmp/log")
		s.note("%s reads: %v, whole lines: %v", n.Name(), err, bytes.Count(text, line)*len(line) == len(text))
		if len(text) == len(line) {
			s.note("%s has a new file", n.Name())
		}
	}
}

func (s witness) echo(c net.Conn) {
	b := make([]byte, 100)
	for {
		n, err := c.Read(b)
		if err != nil {
			_ = c.Close()
			return
		}
		s.note("%d bytes arrive", n)
		_, _ = c.Write(b[:n])
	}
}

// talk sends lines to a server, and waits for each to come back. It takes a new connection for
// every few of them.
func (s witness) talk(from, to string) {
	line, answer := bytes.Repeat([]byte("x"), 100), make([]byte, 100)
	for ; ; time.Sleep(10 * time.Millisecond) {
		c, err := net.DialTimeout("tcp", to+":7", 100*time.Millisecond)
		for i := 0; err == nil && i < 5; i++ {
			_ = c.SetDeadline(time.Now().Add(100 * time.Millisecond))
			if _, err = c.Write(line); err == nil {
				_, err = c.Read(answer)
			}
			s.note("%s hears from %s: %v", from, to, err == nil)
		}
		if err != nil {
			s.note("%s loses %s: %v", from, to, err)
		}
		if c != nil {
			_ = c.Close()
		}
	}
}

func (s witness) answerDatagrams() {
	p, err := net.ListenPacket("udp", ":53")
	for b := make([]byte, 10); err == nil; {
		var from net.Addr
		if _, from, err = p.ReadFrom(b); err == nil {
			s.note("a datagram arrives")
			_, err = p.WriteTo(b, from)
		}
	}
	panic(err)
}

// sendDatagrams sends one after another and waits for no answer.
func sendDatagrams(to string) {
	c, err := net.Dial("udp", to+":53")
	for err == nil {
		time.Sleep(5 * time.Millisecond)
		_, _ = c.Write([]byte("x")) // the port may be closed for a while
	}
	panic(err)
}

// sees runs programs with a fault, and returns what they have seen.
func sees(t *testing.T, faults ...fault.Fault) (seen string, outcomes []fault.Outcome) {
	t.Helper()
	s := witness{}
	out, err := Once(Options{Duration: 600 * time.Millisecond, QuietFor: 150 * time.Millisecond}, 1, func(w *World) {
		servers := w.GoServers(3, s.server("v1"))
		w.GoVersion("v2", s.server("v2"), servers...)
		w.GoSpare("spare", s.server("v1"))
		w.GoClient("c1", func(*Client) {
			go sendDatagrams("n1")
			s.talk("c1", "n1")
		})
		w.GoClient("idle", func(*Client) { select {} })
		w.Script(faults...)
	})
	if err != nil || out.Failure != nil {
		t.Fatal(faults, err, out.Failure)
	}
	for _, f := range out.system.Injector.Faults() {
		outcomes = append(outcomes, f.Outcome)
	}
	return fmt.Sprint(s), outcomes
}

// Ordinary Go programs notice each kind of fault.
func TestEachFaultHitsPrograms(t *testing.T) {
	if testing.Short() {
		t.Skip("builds a test binary with the simulated runtime")
	}
	ContinueSimulated(t)
	undisturbed, _ := sees(t)
	if again, _ := sees(t, fault.Fault{Kind: fault.Kill, At: 200 * time.Millisecond, For: 200 * time.Millisecond, Target: fault.Target{Nodes: []string{"idle"}}}); again != undisturbed {
		t.Fatalf("programs notice a fault of another node:\n%s\n%s", undisturbed, again)
	}
	several := []fault.Kind{fault.Ring, fault.Bridge, fault.Partial, fault.SwapDisks}
	single := []fault.Kind{fault.DropMessage, fault.HoldMessage, fault.LoseReply}
	for _, k := range fault.Kinds() {
		info, _ := k.Info()
		f := fault.Fault{Kind: k, At: 200 * time.Millisecond, For: 200 * time.Millisecond, Target: fault.Target{Nodes: []string{"n1"}}}
		switch {
		case info.Area == fault.AreaCall:
			continue // see TestFaultsAtSites
		case k == fault.Join:
			f.Target.Nodes = []string{"spare"}
		case k == fault.Upgrade:
			f.Profile = "v2"
		case k == fault.Signal:
			f.Profile = "SIGHUP"
		case k == fault.DNSStale:
			continue // it needs a node that has moved, see TestStaleLookups
		case slices.Contains(several, k):
			f.Target.Nodes = []string{"n1", "n2", "n3"}
		case k == fault.Bandwidth:
			f.Rate = 1000
		case k == fault.SlowDisk:
			f.Rate = 100
		case k == fault.Corrupt:
			f.File = "/tmp/log"
		case slices.Contains(single, k):
			f.Message, f.Amount = "data", 20*time.Millisecond
		case info.Area == fault.AreaNetwork:
			f.Rate, f.Amount = 300_000, 20*time.Millisecond
		case info.Area == fault.AreaClock || k == fault.SlowNode:
			f.Rate, f.Amount = 100_000, 20*time.Millisecond
		}
		seen, outcomes := sees(t, f)
		if outcomes[0] != fault.Fired || seen == undisturbed {
			t.Errorf("%s is %s, and the programs notice: %v", k, outcomes[0], seen != undisturbed)
		}
	}
}

// A program that a fault crashes at a point does not go on behind it.
func TestProgramCrashesAtPoint(t *testing.T) {
	if testing.Short() {
		t.Skip("builds a test binary with the simulated runtime")
	}
	ContinueSimulated(t)
	before, behind := 0, 0
	out, err := Once(Options{Duration: time.Second}, 1, func(w *World) {
		w.GoServer("n1", func(n *Node) {
			before++
			n.Point("here")
			behind++
			select {}
		})
		w.Script(fault.Fault{Kind: fault.Kill, When: fault.Trigger{Point: "here"}, For: 100 * time.Millisecond})
	})
	if err != nil || out.Failure != nil || before != 2 || behind != 1 {
		t.Errorf("%v, %v: the program has come to the point %d times and gone on %d times, want 2 and 1", err, out.Failure, before, behind)
	}
}
