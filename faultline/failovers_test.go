package faultline

import (
	"errors"
	"regexp"
	"runtime"
	"strings"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/kernel"
)

// standby is one of two servers that hand out tickets. The second takes over after a silence that is longer than any
// fault of fault.Default.
type standby struct {
	kernel.Idle
	n         *Node
	peer      string
	patience  time.Duration
	stepsDown bool // a primary gives way when it hears from its successor; without this, both stay primary

	isPrimary bool
	heard     kernel.Time
}

func (s *standby) Start() {
	s.isPrimary = s.n.Name() == "n1"
	s.n.NewTimer().Reset(100 * time.Millisecond)
}

func (s *standby) Timer(t *kernel.Timer) {
	t.Reset(100 * time.Millisecond)
	if s.n.Name() == "n2" && s.n.Sim().Now().Sub(s.heard) > s.patience {
		s.isPrimary = true
	}
	if s.isPrimary {
		s.n.Send(s.peer, "heartbeat")
	}
}

func (s *standby) Receive(from string, msg any) {
	switch {
	case msg == "heartbeat":
		s.heard = s.n.Sim().Now()
		if s.stepsDown && s.n.Name() == "n1" {
			s.isPrimary = false
		}
	case s.isPrimary:
		s.n.Send(from, msg)
	}
}

// standbyPair has two such servers and a client, under pauses.
func standbyPair(patience time.Duration, stepsDown bool, more func(w *World)) scenario {
	return scenario{opt: Options{Seeds: 20, Duration: 30 * time.Second, QuietFor: 5 * time.Second}, setup: func(_ *testing.T, w *World) {
		var servers []*standby
		peers := map[string]string{"n1": "n2", "n2": "n1"}
		w.Servers(2, func(n *Node) kernel.Handler {
			servers = append(servers, &standby{n: n, peer: peers[n.Name()], patience: patience, stepsDown: stepsDown})
			return servers[len(servers)-1]
		})
		w.Client("client", func(c *Client) {
			for i := range c.Operations() {
				op := c.Invoke("ticket", i)
				c.Send("n1", i)
				c.Send("n2", i)
				if c.Await(100*time.Millisecond, func(_ string, reply any) bool { return reply == i }) {
					op.OK(nil)
				} else {
					op.Unknown("timeout")
				}
				c.Sleep(200 * time.Millisecond)
			}
		})
		w.Final("one primary", func() error {
			if servers[0].isPrimary && servers[1].isPrimary {
				return errors.New("both servers are primary")
			}
			return nil
		})
		more(w)
	}}
}

func failoverScenarios() map[string]scenario {
	const patience = 8 * time.Second
	pauses := func(w *World) { w.Faults(fault.Default().Only(fault.Pause).Rarer(3)) }
	shortPauses := func(w *World) {
		w.Faults(fault.Rules{{Kind: fault.Pause, Every: 20 * time.Second, For: fault.Span{Min: time.Second, Max: 2 * time.Second}, Target: fault.Target{Group: "servers"}}})
	}
	longOutages := func(w *World) { w.Faults(fault.LongOutages().Only(fault.Pause)) }
	expected := standbyPair(patience, false, pauses)
	expected.expect = "one primary"
	return map[string]scenario{
		"failover-expected": expected,
		"failover-split":    standbyPair(patience, false, pauses),
		"failover-correct":  standbyPair(patience, true, pauses),
		"failover-limited":  standbyPair(patience, false, shortPauses),
		"failover-long":     standbyPair(time.Minute-time.Second, false, longOutages),
		"failover-asks": standbyPair(patience, true, func(w *World) {
			w.QuietAt()
			longOutages(w)
		}),
		"failover-stopped": standbyPair(patience, true, func(w *World) {
			w.Faults(fault.Default().Only(fault.PowerLoss))
			w.Script(fault.Fault{Kind: fault.Kill, At: time.Millisecond, Target: fault.Target{Nodes: []string{"n2"}}})
			w.Invariant("n2 stays down", func(*Node) error {
				quiet, _ := w.QuietAt()
				if now := w.Sim().Now().Sub(0); now > time.Millisecond && now < quiet && w.Sim().Node("n2").Alive() {
					return errors.New("n2 has started")
				}
				return nil
			})
		}),
		"failover-cut-short": standbyPair(patience, false, func(w *World) {
			w.Script(fault.Fault{Kind: fault.Pause, At: 10 * time.Second, For: time.Minute, Target: fault.Target{Nodes: []string{"n1"}}})
		}),
		"failover-setup": standbyPair(patience, true, func(w *World) {
			pauses(w)
			if quiet, _ := w.QuietAt(); quiet < 25*time.Second {
				panic("the setup needs the whole fault phase")
			}
		}),
		"failover-fatal": standbyPair(patience, true, func(w *World) {
			pauses(w)
			w.Final("the run is long enough", func() error {
				if w.Sim().Now().Sub(0) < 30*time.Second {
					runtime.Goexit() // as t.Fatal does
				}
				return nil
			})
		}),
		"failover-counts": standbyPair(patience, true, func(w *World) {
			pauses(w)
			w.Final("the run is long enough", func() error {
				if w.Sim().Now().Sub(0) < 30*time.Second {
					return errors.New("the run has ended early")
				}
				return nil
			})
		}),
	}
}

// TestFailoverOutlastsTheTimeout: the seeds never pause the primary for long enough. The search observes the takeover.
func TestFailoverOutlastsTheTimeout(t *testing.T) {
	if o := runScenario(t, "failover-split", "FAULTLINE_SITES=off"); o.failed {
		t.Fatalf("the seeds alone find the bug:\n%s", o.text)
	}
	o := runScenario(t, "failover-split")
	o.wants(t, "both servers are primary", "the shrunk run fails in the same way")
	name := regexp.MustCompile(`FAULTLINE_SEED=(\S+:failover\.\S+)`).FindStringSubmatch(o.text)
	if !o.failed || name == nil {
		t.Fatalf("no run of the search has failed:\n%s", o.text)
	}
	again := runScenario(t, "failover-split", "FAULTLINE_SEED="+name[1], "FAULTLINE_CHECK_DETERMINISM=1")
	failure := regexp.MustCompile(`"one primary" failed at .*`)
	if got, want := failure.FindString(again.text), failure.FindString(o.text); got == "" || !strings.HasPrefix(want, got) && !strings.HasPrefix(got, want) {
		t.Errorf("the replay says %q, want %q", got, want)
	}
}

func TestExpectFailureSearchesFailovers(t *testing.T) {
	o := runScenario(t, "failover-expected")
	if o.wants(t, `"one primary" fails in the search of failovers`, ":failover."); o.failed {
		t.Errorf("the planted bug is not found:\n%s", o.text)
	}
}

// TestMistypedFailoverIsRefused: a run with other faults than its name says could pass.
func TestMistypedFailoverIsRefused(t *testing.T) {
	o := runScenario(t, "failover-split", "FAULTLINE_SEED=0x1:failover.7200.14_cut.0.3100000")
	if o.wants(t, `FAULTLINE_SEED: "failover.7200.14_cut.0.3100000" names no run of this test`, "(failovers)"); !o.failed {
		t.Errorf("the test passes:\n%s", o.text)
	}
}

func TestFailoversPass(t *testing.T) {
	o := runScenario(t, "failover-correct")
	o.wants(t, "failovers in 20 runs, with outages of up to 2", "clients waited up to 8.")
	if o.failed || strings.Contains(o.text, "no takeover") {
		t.Errorf("the correct servers fail, or get a warning:\n%s", o.text)
	}
}

// TestFailoversKeepAWrittenLimit: the search does not reach the bug then, and says what to raise.
func TestFailoversKeepAWrittenLimit(t *testing.T) {
	o := runScenario(t, "failover-limited")
	o.wants(t, "with outages of up to 2s", "WARNING: no takeover happened", "while n1 was away", "raise Rule.For")
	if o.failed {
		t.Errorf("a pause has outlasted its rule:\n%s", o.text)
	}
}

// TestShortenedRunIsNoFalseAlarm: a check may rely on Options.Duration, although the search ends most runs early.
func TestShortenedRunIsNoFalseAlarm(t *testing.T) {
	for _, name := range []string{"failover-counts", "failover-setup"} {
		if o := runScenario(t, name); o.failed || !strings.Contains(o.text, "failed in a run that the search had shortened") {
			t.Errorf("%s fails, or has no note:\n%s", name, o.text)
		}
	}
	runScenario(t, "failover-fatal").wants(t, "the search has shortened this run", "return an error")
}

func TestFailoversLeaveAStoppedServerDown(t *testing.T) {
	if o := runScenario(t, "failover-stopped"); o.failed || !strings.Contains(o.text, "failovers in 20 runs") {
		t.Errorf("the test fails, or has no failovers:\n%s", o.text)
	}
}

// TestFailoversOfALaterLapRunAgain: editors rerun a subtest that has failed by its exact name.
func TestFailoversOfALaterLapRunAgain(t *testing.T) {
	for _, subtest := range []string{"failovers", "more_failovers", "more_failovers#01"} {
		runScenarioArgs(t, "failover-split", []string{"-test.run=^TestScenario$//^" + subtest + "$"}).wants(t, "both servers are primary")
	}
}

// TestStorySaysHowLongAnOutageLasted: the quiet phase ends the pause long before its time.
func TestStorySaysHowLongAnOutageLasted(t *testing.T) {
	runScenario(t, "failover-cut-short", "FAULTLINE_SHRINK=off").wants(t, "10.000s  pause on n1 for 15s")
}

// TestLongOutageGrowsTheRun: the takeover needs twice Options.Duration.
func TestLongOutageGrowsTheRun(t *testing.T) {
	runScenario(t, "failover-long", "FAULTLINE_SITES=off", "FAULTLINE_SEEDS=100").wants(t, "both servers are primary")
}

func TestLongOutagesMoveTheQuietPhase(t *testing.T) {
	runScenario(t, "failover-asks").wants(t, "the setup calls World.QuietAt, but fault.LongOutages or a workload moves that time")
}
