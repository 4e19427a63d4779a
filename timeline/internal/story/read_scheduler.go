package story

import (
	"fmt"
	"slices"
	"strings"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/kernel/fact"
	"github.com/hmdsefi/faultline/timeline/internal/phrase"
)

// schedulerReader reads the decisions of the scheduler.
type schedulerReader struct {
	*cursor
}

// maxSwitches is how many decisions of the scheduler a shrunk run can have for its story to have them all.
const maxSwitches = 16

type stall struct {
	*entry
	until kernel.Time
}

// lockWaitsOf returns the waits for locks with which a run has failed.
func lockWaitsOf(a *artifact.Artifact) []fact.LockWait {
	if a.Report.Failure.Kind != "deadlock" {
		return nil
	}
	for r, err := range a.Records() {
		if err != nil {
			break
		}
		if waits, ok := fact.LockWaits.Of(&r); ok {
			return waits
		}
	}
	return nil
}

// readTurns adds what the scheduler did in an event, and which other goroutines ran during a stall.
func (rd *schedulerReader) readTurns(r *kernel.Record) {
	ran, _ := rd.ranIn(r)
	rd.assign(r, ran)
	later := ran
	for _, decision := range phrase.Switches(r) {
		rd.addSwitch(r, decision)
		later = later[slices.Index(later, decision.Goroutine)+1:]
	}
	for _, st := range rd.stalls {
		if st.Node != phrase.Shown(r.Node) || rd.isHandling(r.Node, st.flow) || rd.isHandling(r.Node, rd.now.flow) {
			continue // requests say more than the goroutines that serve them
		}
		for _, g := range later {
			told := slices.ContainsFunc(st.with, func(e *entry) bool { return e.goroutine.Started == g.Started })
			if !told && g != st.goroutine && len(st.with) < maxNames {
				st.with = append(st.with, rd.addGoroutine(r, g, "runs", ""))
			}
		}
	}
	rd.waits = slices.DeleteFunc(rd.waits, func(w fact.LockWait) bool {
		mayHaveRun := w.Goroutine.Number == 0 || slices.Contains(ran, w.Goroutine)
		begins := w.Node == r.Node && w.Since == r.Time && mayHaveRun
		if begins {
			rd.addLockWait(r, w)
		}
		return begins
	})
}

// addLockWait adds the beginning of a wait that never ends.
func (rd *schedulerReader) addLockWait(r *kernel.Record, w fact.LockWait) {
	text := fmt.Sprint("waits forever for lock ", w.Lock)
	if w.LockedAt != "" {
		text += ", which was locked at " + w.LockedAt
	}
	e := rd.addGoroutine(r, w.Goroutine, text, w.LockedAt)
	e.Kind, e.role = artifact.StepSwitch, required
}

// addSwitch adds a decision of the scheduler.
func (rd *schedulerReader) addSwitch(r *kernel.Record, d fact.Switch) {
	e := rd.addGoroutine(r, d.Goroutine, d.Text, d.At)
	e.hit, e.serves, e.holdsFor = true, rd.flowOf(r.Node, d.For), d.Stall
	rd.switches = append(rd.switches[max(len(rd.switches)-maxSwitches, 0):], e)
	if d.Stall > 0 {
		e.Kind, e.Text = artifact.StepSwitch, strings.Replace(e.Text, d.Stall.String(), rounded(d.Stall).String(), 1)
		rd.stalls = append(rd.stalls[max(len(rd.stalls)-maxSwitches, 0):], stall{e, r.Time.Add(d.Stall)})
	}
	if d.By != nil {
		e.Kind, e.To, e.ToGoroutine = artifact.StepSwitch, e.Node, goroutineName(*d.By)
	}
}
