package workload

import (
	"errors"
	"fmt"
	"reflect"
	"slices"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/history"
	"github.com/hmdsefi/faultline/internal/runner/world/machines"
	"github.com/hmdsefi/faultline/workload/internal/layout"
)

// The first run makes these experiments once its functions are known to work.

// look returns the state of each part of an object, from the first server that shows it. It returns nil if some part stays hidden.
func (r *rehearsal) look(o object) (states []any) {
	for _, row := range r.newSurvey(o).rows {
		var v *visit
		r.retry(func() bool {
			for i, node := 0, r.accepting(); i < len(r.names) && (v == nil || v.err != nil); i, node = i+1, r.after(node) {
				v = r.visit(row.part, node)
			}
			return v.err == nil
		})
		if v.err != nil {
			return nil
		}
		states = append(states, v.state)
	}
	return states
}

// tryErrors writes at each server, and finds out whether its errors have an effect. The leader gets many writes, because it
// may shed a small share of them.
func (r *rehearsal) tryErrors(o object) error {
	const triesAtLeader = 100
	if _, isLock := o.(*lock); isLock { // a release in vain has no effect anyway
		return nil
	}
	for _, node := range r.names {
		if _, err := r.tryError(o, node); err != nil {
			return err
		}
	}
	isSheddingLoad := false
	for i := 0; i < triesAtLeader && !isSheddingLoad; i++ {
		got := r.call(0, r.nextWrite(o), r.accepting())
		isSheddingLoad = got.Status == history.Unknown && got.isIdle
	}
	for i := 0; i < 2*triesAtLeader && isSheddingLoad; i++ {
		isKnown, err := r.tryError(o, r.accepting())
		if isKnown || err != nil {
			return err
		}
	}
	return nil
}

// tryError makes one write, and reports whether it has ended with an idle error. The write comes right after some reads, so that it meets
// a rate limit.
func (r *rehearsal) tryError(o object, node string) (isIdle bool, err error) {
	const effectDelay = 2 * time.Minute // a server may pass its requests on in batches
	before, isLeader := r.look(o), node == r.confirmer
	op := r.nextWrite(o)
	got := r.call(0, op, node)
	if got.err != nil && r.lessons.conflicts[functionSays{casFunction.name, layout.Mask(got.err.Error())}] {
		return false, fmt.Errorf("%s gets the response of a swap that has lost, so that response does not show a loss; write %s yourself:\n%s",
			op.function.field, casFunction.field, r.describe(got))
	}
	if got.Status != history.Unknown || !got.isIdle {
		return false, nil
	}
	seen, isKnown := r.lessons.idleErrors[kindOf(got.err)]
	if !isKnown || isLeader && seen.ofLeader == "" {
		r.client.Sleep(effectDelay)
		seen.hasEffect = seen.hasEffect || isAccepted(got.err) || before == nil || !reflect.DeepEqual(before, r.look(o))
	}
	if seen.took = max(seen.took, got.Return.Time-got.Invoke.Time); isLeader {
		seen.ofLeader = layout.Mask(got.err.Error())
	}
	r.lessons.idleErrors[kindOf(got.err)] = seen
	return true, nil
}

// learnHabits notes how the servers turn the calls of a survey away. It asks again for a while, because a server may be busy or may still be starting.
func (r *rehearsal) learnHabits(s *survey) error {
	const forBusy, forSilent = 5 * time.Second, time.Minute
	var turnedAway []*visit
	refusals := map[place]result{}
	for gainedAt := r.now(); ; r.client.Sleep(max(time.Second, (r.now()-gainedAt)/2)) {
		if s.ask(r.names, neverBusy) {
			gainedAt = r.now()
		}
		turnedAway = s.failures()
		s.noteRefusals(refusals)
		wait := forBusy
		if slices.ContainsFunc(turnedAway, func(v *visit) bool { return !v.last.isAnswered }) {
			wait = forSilent
		}
		if len(turnedAway) == 0 || r.now()-gainedAt >= wait {
			break
		}
	}
	for _, v := range turnedAway {
		if response, ok := errors.AsType[unreadable](v.err); ok {
			return fmt.Errorf("a success cannot be read: %v\n%w\nif such a response is right, write that function yourself", v.last.Operation, response.why)
		}
	}
	for _, refusal := range refusals {
		s.manners.usual[habitOf(refusal)] = true
	}
	for _, row := range s.rows {
		for _, v := range row.served() {
			r.lessons.slowest = max(r.lessons.slowest, v.last.Return.Time-v.last.Invoke.Time)
		}
	}
	r.simulator(func() { r.noteSilences(s) })
	return nil
}

// place is one part at one server.
type place struct {
	row  *row
	node string
}

// noteRefusals keeps the latest response for each part that a server does not show. A later timeout does not undo that response.
func (s *survey) noteRefusals(refusals map[place]result) {
	for _, row := range s.rows {
		for node, v := range row.visits {
			if v.err == nil {
				delete(refusals, place{row, node})
			} else if v.last.isAnswered {
				refusals[place{row, node}] = v.last
			}
		}
	}
}

func (r *rehearsal) noteSilences(s *survey) {
	seen := &s.manners.silences
	var running []string
	for _, server := range r.servers {
		if server.Alive() {
			running = append(running, server.Name())
		} else {
			seen.stopped = append(seen.stopped, server.Name())
		}
	}
	for _, row := range s.rows {
		seen.silent = max(seen.silent, len(row.silent(running)))
	}
	seen.responding = len(running) - seen.silent
}

// tryPowerLoss finds callback servers that keep their data outside the simulation, where no fault can reach it.
func (r *rehearsal) tryPowerLoss() error {
	var holders []*machines.Machine
	r.simulator(func() { holders = r.disklessMachines() })
	if len(holders) == 0 {
		return nil
	}
	for _, o := range r.objects {
		r.succeed(r.nextWrite(o))
	}
	r.first.HasLeftTheTest = true
	for _, m := range holders {
		r.strike(m.PowerLoss)
	}
	for _, m := range holders {
		r.strike(m.Start)
	}
	known := len(r.records)
	for _, o := range r.objects {
		r.look(o)
	}
	for _, read := range r.records[known:] {
		if values := valuesOf(read.Output); len(values) > 0 && values[0] != "0" && !wasWrittenIn(r.records[known:], values[0]) {
			return fmt.Errorf("data has survived a power loss of all servers, although no simulated disk was written: %v\n"+
				"no fault reaches real files or the test's variables; store the data with Node.Disk, and run faultline vet to find real files", read.Operation)
		}
	}
	return nil
}

func wasWrittenIn(records []record, value string) bool {
	return slices.ContainsFunc(records, func(r record) bool { return slices.Contains(valuesIn(r.Operation), value) })
}

// disklessMachines returns the machines other than clients, if the test's faults let them crash, and none has written to its disk.
func (c *cluster) disklessMachines() (all []*machines.Machine) {
	mayCrash := !c.parts.Plan.HasRules() || slices.ContainsFunc([]fault.Kind{fault.Kill, fault.PowerLoss, fault.Outage}, c.hasFaults)
	if !mayCrash || !c.hasCallbacks || !c.opt.promises(Persistence) {
		return nil
	}
	for _, m := range c.parts.Machines.All() {
		switch {
		case m == nil || slices.Contains(c.parts.Machines.Group(machines.Clients), m) || !m.Alive():
		case m.Kind != machines.Callback || m.IsKeptUp || m.HasWritten():
			return nil
		default:
			all = append(all, m)
		}
	}
	return all
}
