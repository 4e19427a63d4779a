package engine

import (
	"cmp"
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
	order   *startOrder // is nil unless the run is a control run
}

func newUpgrader(c *client, u *upgrade) *upgrader {
	return &upgrader{client: c, upgrade: u, limitOf: c.model.limitOf, record: judge.Upgrade{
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
	u.limitOf, u.order = p.limitOf, p.start.controls.current
	var quick, thorough *judge.Releases
	inSimulator(func() { quick, thorough = plan.from.quickReferences(p.model, plan), plan.from.thorough[plan.key()] })
	decide := func(s *judge.Spec) judge.Verdict { return judge.Upgraded(s, &u.record, quick, thorough) }
	if got := u.sendFirstSteps(); got != nil { // a schedule can leave out a step that a later step needs
		p.remark(judge.Warning, "an upgrade was not tried, because %s gets %s from %s", got.Request, got.Problem, plan.from.Name)
		return
	}
	u.stop(u.spared())
	began := p.system.now()
	u.start(true)
	took := p.system.now() - began
	if !u.rolls && !u.record.WasInterrupted && !p.system.hasFired(isLongHold) {
		p.start.exits = p.system.exitsOf(u.startedReplicas())
	}
	if u.order != nil {
		return
	}
	if u.record.Outage == nil {
		u.readAfterStart()
		u.awaitMigration(p, decide)
	}
	passes := func() bool { return p.consult(decide).Passes() }
	if !passes() {
		return
	}
	u.sendRest(true, passes)
	p.addRemarks(p.consult(decide))

	// These checks come last, so that an accepted failure of theirs hides nothing else.
	if len(u.before) == 0 && !u.rolls && !p.system.hasFired(anyFault) {
		p.report(judge.VersionConflicts(u.from.Name, p.system.Upgrade.Conflicts))
	}
	p.judgeExits(took)
}

// startedReplicas returns the replicas that an upgrade starts at the same time.
func (u *upgrader) startedReplicas() []string {
	return slices.DeleteFunc(slices.Concat(u.model.starts.replicas...), func(node string) bool {
		return u.system.machine(node).Deployed == 0
	})
}

// playReference sends the same requests to one release, which only restarts.
func (u *upgrader) playReference() {
	if u.sendFirstSteps() != nil {
		return
	}
	u.stop(u.spared())
	if u.start(false); u.record.Outage == nil {
		u.readAfterStart()
		u.sendRest(false, func() bool { return true })
	}
}

// sendRest sends the other steps, and reads at the end. It gives up once passes reports false.
func (u *upgrader) sendRest(upgrades bool, passes func() bool) {
	for _, step := range u.otherSteps(len(u.steps)) {
		isLacking := !upgrades && u.system.Upgrade.From != nil && slices.Contains(u.from.lacking, step)
		if u.rolls {
			if !u.takeTurn(step, isLacking, passes) {
				return
			}
		} else if !isLacking && !u.sendOther(step) && !passes() {
			return
		}
	}
	if u.rolls {
		u.record.Mixed.IsOver = true
		u.stop(u.from.rollout.first)
		u.start(upgrades)
	}
	if u.record.Outage == nil {
		u.readAtEnd()
	}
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

// stop stops the commands that the upgrade replaces, except on some nodes.
func (u *upgrader) stop(spared []string) {
	u.system.inEvent(func(done func()) { u.system.Upgrade.Stop(u.from.replaced, spared, done) })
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
	if u.order != nil {
		u.startInTurn()
	}
	isReady := hasStarted && (u.awaitQuickStart() || u.awaitSlowStart())
	u.record.IsLate = u.record.IsLate || s.now()-began > 2*u.model.settle
	u.record.WasInterrupted = s.circumstances().HadFault
	inSimulator(func() {
		endExits()
		s.Backoff.HasServed = true
		if !isReady {
			u.record.Outage = (*judge.Trouble)(s.Upgrade.Problem(u.record.WasInterrupted))
		}
		u.record.Exit = cmp.Or(u.record.Exit, (*judge.Trouble)(s.Upgrade.FirstExit()))
		u.record.Replicas = s.Upgrade.Servers()
		s.Upgrade.TakeFailedStatement()
	})
}

// startInTurn delays some replicas for a control run, and waits until the last of them starts.
func (u *upgrader) startInTurn() {
	s := u.system
	var last time.Duration
	s.inEvent(func(done func()) {
		for _, node := range u.order.later {
			s.Startup.Delay(s.machine(node), u.order.delayOf(node))
			last = s.now() + u.order.delayOf(node)
		}
		done()
	})
	for pause := time.Millisecond; s.now() < last; pause = min(2*pause, moment) {
		s.Startup.Advance()
		time.Sleep(pause)
	}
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
	if u.rolls {
		u.record.Mixed = &judge.Mixed{OldNodes: u.from.rollout.last, ReadsOld: u.from.rollout.readsOld}
	}
	u.record.After = u.readAll()
	u.noteTrouble(judge.OfReads)
}

func (u *upgrader) readAll() *judge.Reading {
	if u.rolls {
		return u.readBothReleases(false)
	}
	return u.read()
}

// awaitMigration reads until the state is right, because a migration may go on in the background. If that never
// happens, the record keeps its first reading. In a rolling upgrade, only the data on the new
// release gets that time.
func (u *upgrader) awaitMigration(p *player, decide func(*judge.Spec) judge.Verdict) {
	failure := func() (f *judge.Failure) {
		inSimulator(func() { f = decide(p.spec).Failure })
		return f
	}
	first, wrong, patience := u.record.After, failure(), judge.Covered
	if wrong == nil || u.rolls && (wrong.Outage != "" || wrong.Promise == judge.OldReleaseGoesOn) {
		return
	}
	if u.record.WasInterrupted {
		patience = u.model.leaseTime()
	}
	u.system.poll(u.limitOf(patience), func() bool {
		u.record.After = u.readAll()
		return failure() == nil
	})
	if failure() != nil {
		u.record.After = first
	} else {
		u.record.IsLate, u.record.Healed = true, wrong
	}
}

// sendOther sends a step after the upgrade, and reports whether it has ended as listed.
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
