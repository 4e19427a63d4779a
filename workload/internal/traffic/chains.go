package traffic

import (
	"slices"

	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/workload/internal/client"
)

// A chain plays many failovers in one run, and ends most outages right after the takeover. So its clients rest while nothing can be
// learned. They send a backlog only to an outage that goes on. After each takeover they read what earlier outages may have damaged,
// because a later snapshot can repair it.

// chained is what the clients of a chain keep.
type chained struct {
	confirmer     int // the server that has confirmed the first write of the period
	rereadsOwed   int // 1 while that server has not been asked for the latest writes that nothing replaces
	hasHadBacklog bool
}

const (
	// restingTicks is the number of ticks between two writes while the other clients rest.
	restingTicks = 4
	// mostRereads covers the writes of the last three outages, on both of their sides.
	mostRereads = 6
)

// noteTakeover takes the first confirmed write of a period.
func (t *Traffic) noteTakeover(server int) {
	if t.confirmer = server; slices.Contains(t.away, true) {
		t.rereadsOwed = 1
	}
}

// isResting reports whether the steady clients rest, because the cluster has been working since its last change.
func (t *Traffic) isResting() bool {
	return t.isChained && t.hasWritten && t.Now()-t.stirredAt > restingTicks*t.Pace.Tick
}

// sendLateBacklog sends the backlog of an outage that has outlasted its takeover. The first one of a chain is as large as any, because
// it then passes each threshold that a smaller one would.
func (t *Traffic) sendLateBacklog() {
	if !t.isResting() || !slices.Contains(t.away, true) || t.Now()-t.stirredAt <= t.Pace.Takeover/2 {
		return
	}
	if !t.hasHadBacklog {
		draws := kernel.Seq{Stream: t.Parts.Sim.Again(t.draws.Derive("backlog"))}
		t.backlog, t.hasHadBacklog = int(draws.Between(largestBacklog/2+1, largestBacklog)), true
	}
	t.bursts[t.confirmer] += take(&t.backlog)
}

// reread returns the task that reads the latest writes that nothing replaces.
func (t *Traffic) reread() Task {
	node, writes := t.Names[t.confirmer], t.writtenOnce[max(len(t.writtenOnce)-mostRereads, 0):]
	return func(me *client.Client, round int) {
		for _, write := range writes {
			if me.Now() >= me.Quiet() || me.Call(round, *write.ReadBack, node).Err != nil {
				return
			}
		}
	}
}
