package liveness

import (
	"cmp"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"time"

	"github.com/hmdsefi/faultline/history"
	"github.com/hmdsefi/faultline/workload/internal/anomaly"
	"github.com/hmdsefi/faultline/workload/internal/client"
	"github.com/hmdsefi/faultline/workload/internal/cluster"
	"github.com/hmdsefi/faultline/workload/internal/ops"
)

// recovery is the second step, in which every server is healthy.
type recovery struct {
	*Stage
	*Patient
	began time.Duration
}

// NewPatient returns the patient client for a cluster in which every server is healthy.
func (s *Stage) NewPatient(me *client.Client) *Patient { return s.newRecovery(me).Patient }

func (s *Stage) newRecovery(me *client.Client) *recovery {
	r := &recovery{Stage: s, began: me.Now()}
	r.Patient = &Patient{Client: me, Deadline: me.Spec.Deadline(), LeastTimeout: me.Pace.Timeout, Verdict: s.Verdict}
	r.Complain = func(_ string, g Goal, _ time.Duration, err error) *anomaly.Anomaly {
		return r.late(anomaly.Recovery, cmp.Or(g.Harm, ofWrites.byNone), err)
	}
	return r
}

// late returns the anomaly of a system that has not recovered by now.
func (r *recovery) late(check, harm string, err error) *anomaly.Anomaly {
	waited := (r.Now() - r.began).Round(time.Second)
	err = fmt.Errorf("%s %v after the faults, so %s\n%w", harm, waited, anomaly.NoLevel, err)
	return &anomaly.Anomaly{Check: check, Harm: harm, Err: err, Outlook: anomaly.Open}
}

// Recover reads every server until the servers agree and have all confirmed writes. It then writes once more. The writes come
// last, because they can repair a replica.
func (s *Stage) Recover(me *client.Client) *anomaly.Anomaly {
	s.awaitTimed(me)
	me.Simulator(func() { s.Note(nil) })
	r := s.newRecovery(me)
	found := r.converge()
	if found == nil && r.repeatOldWrites() {
		found = r.converge()
	}
	if found == nil && s.Converged != nil && s.isWhole() {
		found = s.Converged(r.Patient)
	}
	if found == nil {
		found = r.writeAgain()
	}
	s.slowest = slices.Max(append(r.Waits, s.slowest))
	return found
}

// awaitTimed waits until time alone changes no workload any more.
func (s *Stage) awaitTimed(me *client.Client) {
	for _, w := range s.Workloads {
		if timed, ok := w.(Timed); ok {
			var at time.Duration
			me.Simulator(func() { at = timed.SettlesAt() })
			me.Sleep(max(at-me.Now(), 0))
		}
	}
}

// isWhole reports whether each server must serve again.
func (s *Stage) isWhole() (is bool) {
	s.clients.Simulator(func() { is = len(s.lost()) == 0 })
	return is
}

// finishChanges ends the changes of the members that have begun. Nobody can tell what a quorum is before that.
func (s *Stage) finishChanges(me *client.Client) *anomaly.Anomaly {
	var undos []ops.Operation
	var change *cluster.Change
	me.Simulator(func() { undos, change = slices.Clone(me.Members.Undos), me.Members.Unfinished() })
	if len(undos) == 0 && change == nil || !s.mustServe("") {
		return nil
	}
	s.awaitSilence(me)
	r := s.newRecovery(me)
	goalOf := func(op ops.Operation, harm string) Goal {
		return Goal{Next: func(string) ops.Operation { return op }, Harm: harm}
	}
	for _, undo := range undos {
		if found := r.Reach("", goalOf(undo, "a membership change cannot be undone")); found != nil {
			return found
		}
	}
	for {
		if me.Simulator(func() { change = me.Members.Unfinished() }); change == nil {
			return nil
		}
		if found := r.Reach("", goalOf(me.Members.OperationOf(change), "a membership change does not end")); found != nil {
			return found
		}
		me.Simulator(func() { me.Confirm(change, 0) })
	}
}

// undoLateChanges undoes the changes of the members again if one of them may have taken effect late. An undo can be a
// write, so the client does not repeat it without that reason.
func (r *recovery) undoLateChanges() {
	isUnsure := func(op *history.Operation) bool {
		return ops.FunctionOf(op).ChangesMembers && op.Status == history.Unknown
	}
	var undos []ops.Operation
	r.Simulator(func() {
		if slices.ContainsFunc(r.History.Admin, isUnsure) {
			undos = slices.Clone(r.Members.Undos)
		}
	})
	for _, undo := range undos {
		r.CallAny(0, undo) // if it fails, so does the next comparison
	}
}

// poll makes rounds of a survey until one of them is the last. It gives up when the survey has got no further for the deadline.
func (r *recovery) poll(s *survey, round func() (isLast bool)) {
	defer func(timeout, retries time.Duration) { r.Timeout, r.RetriesFor = timeout, retries }(r.Timeout, r.RetriesFor)
	began := r.Now()
	for furthest, since := -1, began; ; {
		isLate := r.Now() >= since+r.Deadline
		r.adaptTo(r.Now() - since)
		isLast := round()
		if s.furthest > furthest {
			furthest, since, isLate = s.furthest, r.Now(), false
		}
		if isLast || isLate {
			r.Waits = append(r.Waits, r.Now()-began)
			return
		}
		r.Sleep(min(max(r.Pace.Tick, (r.Now()-since)/2), max(since+r.Deadline-r.Now(), 0)))
	}
}

// converge reads the servers until the verdict cannot change any more.
func (r *recovery) converge() (found *anomaly.Anomaly) {
	s := readSurvey(r.Client, r.Workloads, r.Digest)
	var judged []any // the states that the latest verdict is about
	r.poll(s, func() bool {
		unsettled := r.askAll(s, r.Usual.reads())
		if unsettled != nil {
			r.undoLateChanges()
		}
		r.Simulator(func() {
			// A search for an order is slow, and the same states have the same result.
			if states := s.states(); found == nil || found.Check != anomaly.Ordered || unsettled != nil || !reflect.DeepEqual(states, judged) {
				found, judged = r.judge(s, unsettled), states
			}
			r.Note(found)
		})
		if unsettled == nil && !found.IsDecided() { // a confirmed write may still show
			s.forget()
		}
		hasWaited := r.Now() > r.began+2*r.Pace.Timeout+2*r.Pace.Takeover
		return found.IsDecided() || found.Outlook == anomaly.FailsAnyway && hasWaited
	})
	r.hasComparedAll = len(s.failures()) == 0
	return found
}

// judge returns the verdict for the latest round of a survey, and keeps the reads of a failure.
func (r *recovery) judge(s *survey, unsettled *anomaly.Anomaly) *anomaly.Anomaly {
	readings := s.readings()
	found := r.Judge(readings, unsettled)
	if r.Readings = nil; unsettled == nil && found != nil {
		r.Readings = readings
	}
	return found
}

// survivors returns the names of the servers that must recover, beginning with the server that has last confirmed a write.
func (r *recovery) survivors() (names []string) {
	r.Simulator(func() {
		names = client.BeginningWith(r.History.Confirmer, cluster.NamesOf(slices.DeleteFunc(slices.Clone(r.Servers), r.IsGone)))
	})
	return names
}

// askAll makes one round of a survey. The anomaly says if a server has not recovered, or else if the servers differ.
func (r *recovery) askAll(s *survey, usual *responses) (unsettled *anomaly.Anomaly) {
	survivors := r.survivors()
	s.ask(survivors, func(v *visit) bool { return v.IsAnswered && !usual.has(v.kind) })
	var differing []*anomaly.Anomaly
	for _, row := range s.rows {
		if row.isSettled {
			continue
		}
		found := r.checkServers(s.calls, row, survivors, usual)
		if found == nil {
			found = r.checkAgreement(row)
		}
		if row.isSettled = found == nil; row.isSettled {
			continue
		}
		if found.Workload = row.workload; found.Check == anomaly.Convergence {
			differing = append(differing, found)
		}
		if unsettled == nil || found.Check == anomaly.Recovery && unsettled.Check != anomaly.Recovery {
			unsettled = new(*found)
		}
	}
	if s.noteProgress(); unsettled != nil {
		unsettled.Differing = differing
	}
	return unsettled
}

// checkServers demands that some server shows a part, and that no other server fails in a way that is not usual.
func (r *recovery) checkServers(calls harms, row *row, survivors []string, usual *responses) *anomaly.Anomaly {
	var failures, unusual []error
	silent := 0
	for _, node := range survivors {
		v := row.visits[node]
		if v.err == nil {
			continue
		}
		failures = append(failures, v.failure())
		r.Simulator(func() {
			server := r.Parts.Sim.Node(node)
			if r.IsDamaged(server) {
				return
			}
			isUsual := usual.has(v.kind)
			if v.Err != nil && !v.IsAnswered && server.Boot() > 0 {
				silent++
				isUsual = usual.allowsSilent(silent, len(survivors)) && (r.IsSteady(server) || usual.wasStopped(node))
			}
			if row.isDigest || len(v.Earlier) > 0 || row.isAstray(v) || !isUsual && server.Boot() > 0 {
				unusual = append(unusual, v.failure())
			}
		})
	}
	switch isServed := len(row.served()) > 0; {
	case !isServed && r.mustServe(row.workload):
		return r.late(anomaly.Recovery, calls.byNone, errors.Join(failures...))
	case isServed && len(unusual) > 0:
		return r.late(anomaly.Recovery, calls.notByOne, errors.Join(unusual...))
	}
	return nil
}

// checkAgreement compares the servers that have shown a part. If they differ, the next round reads it again.
func (r *recovery) checkAgreement(row *row) *anomaly.Anomaly {
	if !r.Spec.Convergence || row.IsConsumed {
		return nil
	}
	err := row.compare()
	if err == nil {
		return nil
	}
	row.forget()
	if row.isDigest {
		return r.late(anomaly.Convergence, "the servers have different states", err)
	}
	return r.late(anomaly.Convergence, "the servers return different values", err)
}

// writeAgain demands each kind of write, and then a write at each server.
func (r *recovery) writeAgain() (found *anomaly.Anomaly) {
	workloads := slices.DeleteFunc(slices.Clone(r.Workloads), func(w Workload) bool { return !r.mustServe(w.Name()) })
	isUsual := func(got client.Result, _ time.Duration) bool {
		usual := r.Usual.writes()
		return usual.has(kindOf(got, r.Names)) || !got.IsAnswered && usual.silent > 0
	}
	for _, w := range workloads {
		if found := r.writeInTurn(w, r.drawTurns(w), isUsual); found != nil {
			return found
		}
	}
	s := writeSurvey(r.Client, workloads)
	r.poll(s, func() bool {
		found = r.askAll(s, r.Usual.writes())
		r.Simulator(func() { r.Note(found) })
		return found == nil
	})
	return found
}

// drawTurns returns the servers that have given writes a definite answer in the baseline, and that must still serve. Any of them may come first.
func (r *recovery) drawTurns(w Workload) (turns []string) {
	if r.Usual == nil {
		return nil
	}
	r.Simulator(func() {
		servers := slices.DeleteFunc(slices.Clone(r.Usual.writers[w.Name()]), func(name string) bool {
			server := r.Parts.Sim.Node(name)
			return r.IsGone(server) || r.IsDamaged(server)
		})
		if len(servers) > 0 {
			first := r.Parts.Sim.Stream("workload/turns").Below(0, uint64(len(servers)))
			turns = client.BeginningWith(servers[first], servers)
		}
	})
	return turns
}

// repeatOldWrites repeats a few writes from all over the run, now that each server has caught up, perhaps from a snapshot.
// It reports whether there were any.
func (r *recovery) repeatOldWrites() bool {
	const most = 8
	var chosen []*ops.Sent
	r.Simulator(func() {
		remembered := slices.DeleteFunc(slices.Clone(r.History.Sent), func(w *ops.Sent) bool { return !r.MayRepeat(w) })
		for some := range slices.Chunk(remembered, len(remembered)/most+1) {
			chosen = append(chosen, some[0])
		}
	})
	survivors := r.survivors()
	if len(survivors) == 0 {
		return false
	}
	for i, w := range chosen {
		r.Repeat(0, w, survivors[i%len(survivors)])
	}
	return len(chosen) > 0
}
