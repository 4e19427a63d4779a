package faultline

import (
	"errors"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/kernel"
)

// The standby of a lease waits longer than the lease lasts, and longer than any random cut.
const (
	leaseLength   = 6 * time.Second
	leasePatience = 8 * time.Second
)

// leaseServer is the holder of a lease, n1, or its standby. The standby renews the lease until it has taken over.
type leaseServer struct {
	kernel.Idle
	n   *Node
	now func() time.Duration // the clock by which the holder measures its lease

	expires      time.Duration // of the holder's lease
	renewed      time.Duration // when the standby has last renewed it
	hasTakenOver bool
}

func (s *leaseServer) Start() { s.n.NewTimer().Reset(200 * time.Millisecond) }

func (s *leaseServer) Timer(t *kernel.Timer) {
	t.Reset(200 * time.Millisecond)
	if s.n.Name() == "n1" {
		s.n.Send("n2", s.now())
	} else if s.n.Monotonic()-s.renewed > leasePatience {
		s.hasTakenOver = true
	}
}

func (s *leaseServer) Receive(from string, askedAt any) {
	if s.n.Name() == "n1" {
		s.expires = askedAt.(time.Duration) + leaseLength
	} else if !s.hasTakenOver {
		s.renewed = s.n.Monotonic()
		s.n.Send(from, askedAt)
	}
}

// leasePair has both servers. A holder that reads the wall clock keeps its lease for too long if that clock jumps back.
func leasePair(readsWallClock bool, rules fault.Rules) scenario {
	return scenario{opt: Options{Seeds: 60, Duration: 30 * time.Second, QuietFor: 5 * time.Second}, setup: func(_ *testing.T, w *World) {
		var servers []*leaseServer
		w.Servers(2, func(n *Node) kernel.Handler {
			s := &leaseServer{n: n, now: n.Monotonic}
			if readsWallClock {
				s.now = func() time.Duration { return time.Duration(n.Now().UnixNano()) }
			}
			servers = append(servers, s)
			return s
		})
		w.Invariant("one holder", func(*Node) error {
			if len(servers) == 2 && servers[1].hasTakenOver && servers[0].now() < servers[0].expires {
				return errors.New("both servers hold the lease")
			}
			return nil
		})
		w.Faults(rules.Rarer(10))
	}}
}

func leaseScenarios() map[string]scenario {
	rules := func(clock fault.Span) fault.Rules {
		list := fault.Default().Only(fault.Isolate, fault.ClockStep)
		for i := range list {
			if list[i].Kind == fault.ClockStep {
				list[i].Amount = clock
			}
		}
		return list
	}
	defaults := fault.Default().Only(fault.Isolate, fault.ClockStep)
	return map[string]scenario{
		"lease-wall-clock":   leasePair(true, defaults),
		"lease-monotonic":    leasePair(false, defaults),
		"lease-small-jumps":  leasePair(true, rules(fault.Span{Min: -time.Second, Max: time.Second})),
		"lease-only-forward": leasePair(true, rules(fault.Span{Min: time.Second, Max: 5 * time.Second})),
		"lease-no-jumps":     leasePair(true, defaults.Without(fault.ClockStep)),
		"lease-no-cuts":      leasePair(true, fault.Default().Only(fault.Pause, fault.ClockStep)),
	}
}

// TestFailoverMovesTheClockBack: the bug needs a cut until the takeover, and a jump of the clock within that cut.
func TestFailoverMovesTheClockBack(t *testing.T) {
	if o := runScenario(t, "lease-wall-clock", "FAULTLINE_SITES=off"); o.failed {
		t.Fatalf("the seeds alone find the bug:\n%s", o.text)
	}
	o := runScenario(t, "lease-wall-clock")
	o.wants(t, "both servers hold the lease", "the shrunk run fails in the same way")
	if !regexp.MustCompile(`FAULTLINE_SEED=\S+_cut-clock-back\.0\.`).MatchString(o.text) {
		t.Errorf("no jump of the holder's clock has failed:\n%s", o.text)
	}
}

func TestClockOfAFailoverKeepsToTheRules(t *testing.T) {
	for name, wantsJumps := range map[string]bool{
		"lease-monotonic":    true,
		"lease-small-jumps":  true,
		"lease-only-forward": false,
		"lease-no-jumps":     false,
		"lease-no-cuts":      false,
	} {
		o := runScenario(t, name)
		hasJumps := regexp.MustCompile(`cut-clock-back [1-9]`).MatchString(o.text)
		if o.failed || hasJumps != wantsJumps || !strings.Contains(o.text, "failovers in 60 runs") {
			t.Errorf("%s must pass its failovers, with jumps of the clock: %v\n%s", name, wantsJumps, o.text)
		}
	}
}
