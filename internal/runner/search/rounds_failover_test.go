package search

import (
	"strings"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/internal/runner/failover"
)

func TestRoundsLeaveAShareToFailovers(t *testing.T) {
	system := &failover.System{Quiet: time.Minute}
	for _, victim := range []string{"a", "b"} {
		system.Takedowns = append(system.Takedowns, fault.Takedown{Name: "kill", Victim: victim, Fault: fault.Fault{Kind: fault.Kill}})
	}
	for _, c := range []struct {
		hasReplicas       bool
		trials, failovers int
	}{{false, 89, 0}, {true, 69, 20}} {
		settings := Settings{Seed: numbered, Seeds: DefaultSeeds, Enumerates: true}
		p := InRounds(settings, 100*time.Second, &letters{strings.Repeat("T", 200), new(strings.Builder)})
		runs := map[Kind]int{}
		for r := p.Next(); r != nil; r = p.Next() {
			runs[r.Kind]++
			p.Learn(&Outcome{Work: time.Second, HasFailovers: c.hasReplicas, Failover: &failover.Observation{System: system, Fired: true}})
		}
		if runs[Trial] != c.trials || runs[Failover] != c.failovers {
			t.Errorf("replicas %v: got %d trials and %d failovers, want %d and %d", c.hasReplicas, runs[Trial], runs[Failover], c.trials, c.failovers)
		}
	}
}

func (l *letters) Waiting() int { return len(l.left) }

func (l *letters) Ahead(n int) *Run { return (&letters{left: l.left[n:]}).Next(0) }
