package engine

import (
	"slices"
	"time"

	"github.com/hmdsefi/faultline/scenario/internal/judge"
)

// upgrader sends the requests around an upgrade, and records what it sees.
type upgrader struct {
	*client
	*upgrade
	limitOf func(time.Duration) limit // of a wait that ends in a failure
	record  judge.Upgrade
}

func newUpgrader(c *client, u *upgrade) *upgrader {
	return &upgrader{c, u, c.model.limitOf, judge.Upgrade{
		From:     u.from.Name,
		Steps:    u.before,
		IsRead:   u.isRead,
		Answers:  map[int]*judge.Answer{},
		Troubles: map[int]*judge.Trouble{},
	}}
}

// sendUpgrade sends some steps to the old release and the other steps to the working tree, and has that judged.
func sendUpgrade(p *player, plan *upgrade) {
	u := newUpgrader(p.client, plan)
	u.limitOf = p.limitOf
	var quick, thorough *judge.Releases
	inSimulator(func() { quick, thorough = plan.from.quickReferences(p.model, plan), plan.from.thorough[plan.key()] })
	decide := func(s *judge.Spec) judge.Verdict { return judge.Upgraded(s, &u.record, quick, thorough) }
	if got := u.sendFirstSteps(); got != nil { // a schedule can leave out a step that a later step needs
		p.remark(judge.Warning, "an upgrade was not tried, because %s gets %s from %s", got.Request, got.Problem, plan.from.Name)
		return
	}
	u.stop()
	if u.start(true); u.record.Outage == nil {
		u.readAfterStart()
	}
	if u.record.Outage == nil {
		u.awaitMigration(p, decide)
	}
	if !p.consult(decide).Passes() {
		return
	}
	for _, step := range u.otherSteps() {
		if !u.sendOther(step) && !p.consult(decide).Passes() {
			return
		}
	}
	u.readAtEnd()
	p.addRemarks(p.consult(decide))
}

// playReference sends the same requests to one release, which only restarts.
func (u *upgrader) playReference() {
	if u.sendFirstSteps() != nil {
		return
	}
	u.stop()
	if u.start(false); u.record.Outage != nil {
		return
	}
	u.readAfterStart()
	for _, step := range u.otherSteps() {
		if u.system.Upgrade.From == nil || !slices.Contains(u.from.lacking, step) {
			u.sendOther(step)
		}
	}
	u.readAtEnd()
}

// sendFirstSteps returns the answer of the first step that fails, or nil.
func (u *upgrader) sendFirstSteps() *answer {
	u.readEarly()
	for _, step := range u.before {
		if got := u.sendAll([]int{step}); got != nil {
			return got
		}
		u.readEarly()
	}
	return nil
}

// readEarly sends the reads that the old release has, if the plan has reads.
func (u *upgrader) readEarly() {
	if !u.isRead {
		return
	}
	all := slices.Clone(u.reads)
	defer copy(u.reads, all)
	for i, read := range all {
		if slices.Contains(u.from.lackingReads, read.name) && u.system.Upgrade.From != nil {
			u.reads[i] = &action{name: read.name, do: awaitsUpgrade}
		}
	}
	u.record.Earlier = append(u.record.Earlier, u.read())
}

// awaitsUpgrade stands in for a read that the old release lacks.
func awaitsUpgrade(c *Call) *answer {
	c.needs.lacks = "the new release"
	return failed("not sent", "")
}

// downtime lets the services notice that their clients are gone. It also tells the times of the steps from the time
// of the upgrade.
const downtime = 3 * time.Second

func (u *upgrader) stop() {
	u.system.inEvent(func(done func()) { u.system.Upgrade.Stop(u.from.replaced, done) })
	time.Sleep(downtime)
}

// start starts the working tree or the same release again, and waits until it is ready and has had time to settle.
func (u *upgrader) start(upgrades bool) {
	s, began := u.system, u.system.now()
	var hasStarted bool
	var endExits func()
	s.inEvent(func(done func()) {
		hasStarted, endExits = s.Upgrade.Start(upgrades), s.Upgrade.ExitOnPanics()
		s.Backoff.IsOn, s.Backoff.HasServed = true, false
		done()
	})
	isReady := hasStarted && (u.awaitQuickStart() || u.awaitSlowStart())
	u.record.IsLate = s.now()-began > 2*u.model.settle
	u.record.WasInterrupted = s.circumstances().HadFault
	inSimulator(func() {
		endExits()
		s.Backoff.HasServed = true
		if !isReady {
			u.record.Outage = (*judge.Trouble)(s.Upgrade.Problem(u.record.WasInterrupted))
		}
		u.record.Exit, u.record.Replicas = (*judge.Trouble)(s.Upgrade.FirstExit()), s.Upgrade.Servers()
		s.Upgrade.TakeFailedStatement()
	})
}

// staysUp reports whether the new processes keep running while they settle. A program may listen before it migrates,
// or may have no probe.
func (u *upgrader) staysUp() (ok bool) {
	d := u.system.Upgrade
	var exits int
	inSimulator(func() { exits = d.Exits() })
	time.Sleep(u.model.settle)
	inSimulator(func() { ok = d.IsUp() && d.Exits() == exits })
	return ok
}

// awaitQuickStart reports whether the service becomes ready soon.
func (u *upgrader) awaitQuickStart() bool {
	s := u.system
	deadline := s.now() + u.model.settle
	for pause := time.Millisecond; s.now() < deadline; pause = min(2*pause, moment) {
		if s.Startup.Advance() {
			return u.staysUp()
		}
		time.Sleep(pause)
	}
	return false
}

// awaitSlowStart gives it all its time. After a fault, a migration may wait for the lease of its lock.
func (u *upgrader) awaitSlowStart() (isReady bool) {
	s := u.system
	within := forAsLongAs(s.Startup.Within)
	if s.hasFired(anyFault) {
		s.endDeadSessions()
		within = u.limitOf(max(u.model.leaseTime(), within.length))
	}
	s.poll(within, func() bool {
		isReady = s.Startup.Advance() && u.staysUp()
		return isReady
	})
	return isReady
}

func (u *upgrader) readAfterStart() {
	u.record.After = u.read()
	u.noteTrouble(judge.OfReads)
}

// awaitMigration reads until the state is right, because a migration may go on in the background. If that never
// happens, the record keeps its first reading.
func (u *upgrader) awaitMigration(p *player, decide func(*judge.Spec) judge.Verdict) {
	failure := func() (f *judge.Failure) {
		inSimulator(func() { f = decide(p.spec).Failure })
		return f
	}
	first, wrong, patience := u.record.After, failure(), judge.Covered
	if wrong == nil {
		return
	}
	if u.record.WasInterrupted {
		patience = u.model.leaseTime()
	}
	u.system.poll(u.limitOf(patience), func() bool {
		u.record.After = u.read()
		return failure() == nil
	})
	if failure() != nil {
		u.record.After = first
	} else {
		u.record.IsLate, u.record.Healed = true, wrong
	}
}

// otherSteps returns the steps that follow the upgrade.
func (u *upgrader) otherSteps() []int {
	isSent := func(step int) bool { return slices.Contains(u.before, step) }
	return slices.DeleteFunc(judge.FirstSteps(len(u.steps)).Steps(), isSent)
}

// sendOther sends such a step, and reports whether it has ended as listed.
func (u *upgrader) sendOther(step int) bool {
	got := u.send(step)
	u.record.Answers[step] = &got.Answer
	u.noteTrouble(step)
	u.pauseAfter(step)
	return got.isAsListed
}

// readAtEnd reads when the work of all steps is done.
func (u *upgrader) readAtEnd() {
	time.Sleep(u.model.settle + 2*u.model.slowJobTime() + u.model.cacheTime)
	u.record.End = u.read()
	u.noteTrouble(judge.OfReads)
}

func (u *upgrader) noteTrouble(of int) {
	inSimulator(func() { u.record.Troubles[of] = (*judge.Trouble)(u.system.Upgrade.TakeFailedStatement()) })
}
