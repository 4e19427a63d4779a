package workload

import (
	"errors"
	"fmt"
	"reflect"
	"slices"
	"time"

	"github.com/hmdsefi/faultline/history"
	"github.com/hmdsefi/faultline/kernel"
)

// audit is the client that works after the faults, when the other clients are silent. It reads every server until they agree
// and have all confirmed writes. Then it writes once more. The run ends as soon as that is decided.
type audit struct {
	*caller
	deadline  time.Duration
	undos     []operation // that have not succeeded yet
	isDone    bool
	verdict   verdict   // so far
	differing []verdict // of the latest verdict
	readings  []reading // the latest final reads; nil unless the servers have settled, and the run fails

	overdue         verdict       // the first verdict with the present harm that has come after times.within
	overdueSince    time.Duration // when it has come; 0 if there is none
	overdueReadings []reading     // as readings, at that time

	hasDiffered    bool          // the servers have returned different values, or have lacked a write
	settledAt      time.Duration // when they have last been read
	hasComparedAll bool          // every server has shown every part
}

// finalReader is the name of the audit's client.
const finalReader = "reader-final"

func (c *cluster) addAudit() {
	a := &audit{caller: &caller{cluster: c}}
	c.addClient(finalReader, func(me *caller) {
		c.simulator(func() { a.caller = me })
		a.run()
	})
	c.parts.IsBusy, c.parts.Unsettled = a.isAtWork, func() error { return a.verdict.err }
	c.parts.OverdueSince = a.whenOverdue
	c.parts.Violations = a.violations
	for _, name := range c.checks() {
		c.parts.Checks.FinalAtAnyLength(name, func() error {
			if a.whenOverdue() > 0 {
				a.verdict = a.overdue
			} else if !a.isDone {
				a.isDone, a.verdict = true, verdict{check: checkResponds, harm: "the final reads do not end", err: a.whyUnfinished()}
			}
			if name == a.verdict.check {
				return a.verdict.err
			}
			return nil
		})
	}
	c.parts.Checks.FinalAtAnyLength("the summary of the workload", func() error {
		a.remark()
		return nil
	})
}

// isAtWork reports whether the audit will still come to a verdict.
func (a *audit) isAtWork() bool {
	return !a.isDone && !a.isHung(4*a.timeout) && a.client != nil && a.client.Node().Alive()
}

// note takes the latest verdict. Call it within the simulator.
func (a *audit) note(found verdict) {
	a.verdict, a.differing = found, found.differing
	isNew := found.check != a.overdue.check || found.harm != a.overdue.harm || found.object != a.overdue.object
	switch {
	case found.err == nil:
		a.overdue, a.overdueSince = verdict{}, 0
	case isNew && a.now() >= a.quiet()+a.times.within:
		a.overdue, a.overdueSince, a.overdueReadings = found, a.now(), a.readings
	}
}

// whenOverdue is [world.World.OverdueSince].
func (a *audit) whenOverdue() time.Duration {
	if !a.isDone && !a.isAtWork() {
		return 0
	}
	return a.overdueSince
}

// bound returns how long the system may take to recover.
func (a *audit) bound() time.Duration { return a.times.patience + a.outages.backoff(a.quiet()) }

func (a *audit) run() {
	a.process.SleepUntil(kernel.Time(a.quiet()))
	a.awaitSilence()
	if !a.lessons.isComplete {
		a.simulator(func() { a.isDone = true })
		return
	}
	a.deadline = a.now() + a.bound()
	found := a.settle()
	if found.err == nil && a.repeatOldWrites() {
		a.deadline = a.now() + a.bound()
		found = a.settle()
	}
	if found.err == nil && a.mustServe() {
		a.deadline = a.now() + a.bound()
		found = a.writeAgain()
	}
	a.simulator(func() {
		a.isDone = true
		a.note(found)
	})
}

// awaitSilence waits until the calls of the other clients have returned.
func (a *audit) awaitSilence() {
	for isSilent := false; !isSilent && a.now() <= a.quiet()+2*a.timeout; {
		a.client.Sleep(a.times.tick)
		a.simulator(func() { isSilent = a.running == 0 })
	}
}

// repeat calls try with growing pauses, until it returns true or the deadline has passed.
func (a *audit) repeat(try func() bool) {
	for began := a.now(); !try() && a.now() < a.deadline; {
		if a.now()-began > a.times.stallsWithin() {
			a.simulator(func() { a.suspendStalls(true) })
		}
		a.client.Sleep(min(max(a.times.tick, (a.now()-began)/2), a.deadline-a.now()))
	}
}

// settle reads the servers until the verdict cannot change any more.
func (a *audit) settle() (found verdict) {
	a.simulator(func() { a.undos = slices.Clone(a.members.undos) })
	s := a.newSurvey(a.objects...)
	s.addDigest()
	var judged []any // the states that the latest verdict is about
	a.repeat(func() bool {
		unsettled := a.readServers(s)
		if unsettled.err != nil && len(a.undos) == 0 {
			a.undoLateChanges()
		}
		a.simulator(func() {
			// A search for an order is slow, and the same states have the same result.
			if states := s.states(); found.check != checkOrdered || unsettled.err != nil || !reflect.DeepEqual(states, judged) {
				found, judged = a.judgeSurvey(s, unsettled), states
			}
			a.note(found)
		})
		if unsettled.err == nil && found.ahead != decided { // a confirmed write may still show
			a.hasDiffered = true
			for _, r := range s.rows {
				r.forget()
			}
		}
		hasWaited := a.now() > a.quiet()+2*a.timeout+2*a.times.takeover
		return found.ahead == decided || found.ahead == failsAnyway && hasWaited
	})
	a.settledAt = a.now()
	a.hasComparedAll = len(s.failures()) == 0
	return found
}

// judgeSurvey returns the verdict for the latest round of a survey, and keeps the reads of a failure. Call it within the simulator.
func (a *audit) judgeSurvey(s *survey, unsettled verdict) verdict {
	found := weakest(a.judge(s.readings(), unsettled))
	if a.readings = nil; unsettled.err == nil && found.err != nil {
		a.readings = s.readings()
	}
	return found
}

// undoLateChanges undoes the changes of the membership again if one of them may have taken effect late. An undo can be a
// write, so the audit does not repeat it without that reason.
func (a *audit) undoLateChanges() {
	var undos []operation
	a.simulator(func() {
		if a.members.isUnsure {
			undos = slices.Clone(a.members.undos)
		}
	})
	for _, undo := range undos {
		a.callAny(0, undo) // if it fails, so does the next comparison
	}
}

// survivors returns the names of the servers that must recover, beginning with the server that has last confirmed a write.
func (a *audit) survivors() (names []string) {
	a.simulator(func() {
		first := max(slices.Index(a.names, a.confirmer), 0)
		for _, server := range slices.Concat(a.servers[first:], a.servers[:first]) {
			if !a.outages.isGone(server) {
				names = append(names, server.Name())
			}
		}
	})
	return names
}

// mustServe reports whether enough servers are left to serve every part. Only the promise of progress says that a quorum is enough.
func (a *audit) mustServe() bool {
	var left, members, tolerated int
	survivors := a.survivors()
	a.simulator(func() {
		left, members, tolerated = len(except(survivors, a.damaged())), len(a.roster.current), a.toleratedOf(a.roster.current)
	})
	return left == members || a.opt.promises(Progress) && !a.lessons.topology.hasSoleOwners && members-left <= tolerated
}

// damaged returns the names of the servers that may refuse every call, see [DamagedFiles].
func (a *audit) damaged() (names []string) {
	for _, server := range a.servers {
		if a.isDamaged(server) {
			names = append(names, server.Name())
		}
	}
	return names
}

// late returns the verdict for a system that has not recovered by now.
func (a *audit) late(check, problem string, err error) verdict {
	waited := (a.now() - a.quiet()).Round(time.Second)
	return verdict{check: check, harm: problem, err: fmt.Errorf("%s %v after the faults, so %s\n%w", problem, waited, noLevel, err), ahead: open}
}

// readServers undoes or finishes the changes of the membership, and then makes one round of the survey.
func (a *audit) readServers(s *survey) verdict {
	mustServe := a.mustServe()
	for ; len(a.undos) > 0 && mustServe; a.undos = a.undos[1:] {
		if got := a.callAny(0, a.undos[0]); got.err != nil {
			return a.late(checkResponds, "a membership change cannot be undone", blame(errors.New(got.String()), got.Operation))
		}
	}
	if err := a.finishChanges(); err != nil && mustServe {
		return a.late(checkResponds, "a membership change does not end", err)
	}
	return a.askAll(s, a.mustServe())
}

// askAll makes one round of a survey. The verdict says if a server has not recovered, or else if the servers differ.
func (a *audit) askAll(s *survey, mustServe bool) (unsettled verdict) {
	survivors := a.survivors()
	s.ask(survivors, func(r result) bool { return r.isAnswered && !a.isUsual(s.manners, r) }) // as for a rate limit
	var differing []verdict
	for _, r := range s.rows {
		if r.isSettled {
			continue
		}
		found := a.checkRecovery(s, r, survivors, mustServe)
		if found.err == nil {
			found = a.checkAgreement(r)
		}
		found.object = r.object
		r.isSettled = found.err == nil
		if found.check == checkConverges {
			differing = append(differing, found)
		}
		if unsettled.err == nil || found.check == checkResponds && unsettled.check != checkResponds {
			unsettled = found
		}
	}
	unsettled.differing = differing
	return unsettled
}

// checkRecovery demands that some server shows a part, and that each other server turns the call away as a healthy server does.
func (a *audit) checkRecovery(s *survey, r *row, survivors []string, mustServe bool) verdict {
	var standbys, damaged []string
	a.simulator(func() {
		damaged = a.damaged()
		standbys = a.mayBeSilent(s.manners, except(r.silent(survivors), damaged))
	})
	var failures, unusual []error
	for _, node := range survivors {
		v := r.visits[node]
		if v.err == nil {
			continue
		}
		failures = append(failures, v.failure())
		isUsual := slices.Contains(standbys, node) || v.last.isAnswered && a.isUsual(s.manners, v.last)
		if (r.isDigest || v.hasBegun || r.isAstray(v) || !isUsual) && !slices.Contains(damaged, node) {
			unusual = append(unusual, v.failure())
		}
	}
	switch {
	case len(r.served()) == 0 && !mustServe:
	case len(r.served()) == 0:
		return a.late(checkResponds, "no server responds to "+s.calls, errors.Join(failures...)).withHarm("no server serves " + s.calls)
	case len(unusual) > 0:
		return a.late(checkResponds, "a server does not respond to "+s.calls, errors.Join(unusual...)).withHarm("a server does not serve " + s.calls)
	}
	return verdict{}
}

// checkAgreement compares the servers that have shown a part. If they differ, the next round reads it again.
func (a *audit) checkAgreement(r *row) verdict {
	if !a.opt.promises(Convergence) || r.isConsumed || len(r.served()) < 2 {
		return verdict{}
	}
	err := r.compare()
	if err == nil {
		return verdict{}
	}
	a.hasDiffered = true
	r.forget()
	if r.isDigest {
		return a.late(checkConverges, "the servers have different states", err)
	}
	return a.late(checkConverges, "the servers return different values", err)
}

// writeAgain demands that each object can still be changed, and that each server treats writes as a healthy server does.
// It comes last, because a write can repair a replica.
func (a *audit) writeAgain() (found verdict) {
	for _, o := range a.objects {
		if found = o.finish(a); found.err != nil {
			found.object = o
			return found
		}
	}
	s := a.newWriteSurvey()
	a.deadline = a.now() + a.bound()
	a.repeat(func() bool {
		found = a.askAll(s, true)
		a.simulator(func() { a.note(found) })
		return found.err == nil
	})
	return found
}

// insist makes new writes until some server confirms one. At the deadline it gives up.
func (a *audit) insist(write func(id string) operation) verdict {
	var err error
	a.repeat(func() bool {
		err = a.tryWrite(write)
		return err == nil
	})
	if err != nil {
		return a.unwritable(err)
	}
	return verdict{}
}

// tryWrite calls the servers in turn until one of them confirms a write. Each call gets a new write, because the checks rely on
// unique values.
func (a *audit) tryWrite(write func(id string) operation) (err error) {
	var found verdict
	if got := a.callInTurn(0, func() operation { return write(a.nextID()) }); got.err != nil {
		err = failedWrite{got.Operation}
		found = a.unwritable(err)
	}
	a.simulator(func() { a.note(found) })
	return err
}

// failedWrite is the error of [audit.tryWrite].
type failedWrite struct{ last *history.Operation }

func (w failedWrite) Error() string { return w.last.String() }

func (a *audit) unwritable(err error) verdict {
	found := a.late(checkResponds, "no server confirms a write", err)
	if w, ok := errors.AsType[failedWrite](err); ok && w.last.Function == acquireFunction.name {
		return found.withHarm(noGrant)
	}
	return found
}

// whyUnfinished says why the audit has not ended.
func (a *audit) whyUnfinished() error {
	if a.waitingFor == nil || a.waitingFor.Done() {
		return errors.New("the client that makes the final reads is down; let no fault of the script hit it")
	}
	return a.describeHang()
}
