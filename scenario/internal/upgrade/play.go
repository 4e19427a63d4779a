package upgrade

import (
	"cmp"
	"slices"
	"time"

	"github.com/hmdsefi/faultline/internal/runner/choice"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/scenario/internal/client"
	"github.com/hmdsefi/faultline/scenario/internal/judge"
	"github.com/hmdsefi/faultline/scenario/internal/play"
	"github.com/hmdsefi/faultline/scenario/internal/script"
	"github.com/hmdsefi/faultline/scenario/internal/system"
	"github.com/hmdsefi/faultline/scenario/internal/trial"
)

// Prepare sets the phases of an upgrade's run, and returns what its client does.
func (u *Upgrade) Prepare(p *play.Player) (act func()) {
	m, plan := p.Model, p.System.Plan
	for _, made := range plan.Replay.Choices {
		if choice.OfUpgrade(made) {
			p.System.Sim.ChoicePoint(made.Point).SettleOf(0, made.Of, 1)
		}
	}
	length := m.Election.Wait + m.LengthOf(judge.FirstSteps(len(m.Steps))) + downtime + m.Settle
	if u.rolls {
		length += downtime + m.Settle
	}
	plan.SetLengths(length, m.Settle)
	p.System.Sim.OnCall(func(kernel.Site) {}) // only a run that watches calls learns of failed statements
	return func() { sendUpgrade(p, u) }
}

// upgrader sends the requests around an upgrade, and records what it sees.
type upgrader struct {
	*client.Client
	*Upgrade
	limitOf func(time.Duration) system.Limit // of a wait that ends in a failure
	record  judge.Upgrade
	order   *trial.StartOrder // is nil unless the run is a control run
}

func newUpgrader(c *client.Client, u *Upgrade) *upgrader {
	return &upgrader{Client: c, Upgrade: u, limitOf: c.Model.LimitOf, record: judge.Upgrade{
		From:     u.From.Name,
		Steps:    u.before,
		IsRead:   u.isRead,
		Answers:  map[int]*judge.Answer{},
		Troubles: map[int]*judge.Trouble{},
	}}
}

// sendUpgrade sends some steps to the old release and the other steps to the working tree, and has that judged.
func sendUpgrade(p *play.Player, plan *Upgrade) {
	p.ListedAt = p.OldRevision.Place
	u := newUpgrader(p.Client, plan)
	u.limitOf, u.order = p.LimitOf, p.Start.Controls.Current
	var quick, thorough *judge.Releases
	system.InSimulator(func() { quick, thorough = plan.From.quickReferences(p.Model, plan), plan.From.thorough[plan.key()] })
	decide := func(s *judge.Spec) judge.Verdict { return judge.Upgraded(s, &u.record, quick, thorough) }
	if got := u.sendFirstSteps(); got != nil { // a schedule can leave out a step that a later step needs
		p.Remark(judge.Warning, "an upgrade was not tried, because %s gets %s from %s", got.Request, got.Problem, plan.From.Name)
		return
	}
	u.stop(u.spared())
	began := p.System.Now()
	u.start(true)
	took := p.System.Now() - began
	if !u.rolls && !u.record.WasInterrupted && !p.System.HasFired(trial.IsLongHold) {
		p.Start.Exits = p.System.ExitsOf(u.startedReplicas())
	}
	if u.order != nil {
		return
	}
	if u.record.Outage == nil {
		u.readAfterStart()
		u.awaitMigration(p, decide)
	}
	passes := func() bool { return p.Consult(decide).Passes() }
	if !passes() {
		return
	}
	u.sendRest(true, passes)
	p.AddRemarks(p.Consult(decide))

	// These checks come last, so that an accepted failure of theirs hides nothing else.
	if len(u.before) == 0 && !u.rolls && !p.System.HasFired(system.AnyFault) {
		p.Report(judge.VersionConflicts(u.From.Name, p.System.Upgrade.Conflicts))
	}
	p.JudgeExits(took)
}

// startedReplicas returns the replicas that an upgrade starts at the same time.
func (u *upgrader) startedReplicas() []string {
	return slices.DeleteFunc(slices.Concat(u.Model.Starts.Replicas...), func(node string) bool {
		return u.System.Machine(node).Deployed == 0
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
	for _, step := range u.otherSteps(len(u.Steps)) {
		isLacking := !upgrades && u.System.Upgrade.From != nil && slices.Contains(u.From.lacking, step)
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
		u.stop(u.From.rollout.first)
		u.start(upgrades)
	}
	if u.record.Outage == nil {
		u.readAtEnd()
	}
}

// sendFirstSteps returns the answer of the first step that fails, or nil.
func (u *upgrader) sendFirstSteps() *script.Answer {
	u.readEarly()
	for _, step := range u.before {
		if got := u.SendAll([]int{step}); got != nil {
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
	all := slices.Clone(u.Reads)
	defer copy(u.Reads, all)
	for i, read := range all {
		if slices.Contains(u.From.lackingReads, read.Name) && u.System.Upgrade.From != nil {
			u.Reads[i] = script.SkippedRead(read.Name, "the new release")
		}
	}
	u.record.Earlier = append(u.record.Earlier, u.Read())
}

// downtime lets the services notice that their clients are gone. It also tells the times of the steps from the time
// of the upgrade.
const downtime = 3 * time.Second

// stop stops the commands that the upgrade replaces, except on some nodes.
func (u *upgrader) stop(spared []string) {
	u.System.InEvent(func(done func()) { u.System.Upgrade.Stop(u.From.replaced, spared, done) })
	time.Sleep(downtime)
}

// start starts the working tree or the same release again, and waits until it is ready and has had time to settle.
func (u *upgrader) start(upgrades bool) {
	s, began := u.System, u.System.Now()
	var hasStarted bool
	var endExits func()
	s.InEvent(func(done func()) {
		hasStarted, endExits = s.Upgrade.Start(upgrades), s.Upgrade.ExitOnPanics()
		s.Backoff.IsOn, s.Backoff.HasServed = true, false
		done()
	})
	if u.order != nil {
		u.startInTurn()
	}
	isReady := hasStarted && (u.awaitQuickStart() || u.awaitSlowStart())
	u.record.IsLate = u.record.IsLate || s.Now()-began > 2*u.Model.Settle
	u.record.WasInterrupted = s.Circumstances().HadFault
	system.InSimulator(func() {
		endExits()
		s.Backoff.HasServed = true
		if !isReady {
			u.record.Outage = s.Upgrade.Problem(u.record.WasInterrupted)
		}
		u.record.Exit = cmp.Or(u.record.Exit, s.Upgrade.FirstExit())
		u.record.Replicas = s.Upgrade.Servers()
		s.Upgrade.TakeFailedStatement()
	})
}

// startInTurn delays some replicas for a control run, and waits until the last of them starts.
func (u *upgrader) startInTurn() {
	s := u.System
	var last time.Duration
	s.InEvent(func(done func()) {
		for _, node := range u.order.Later {
			s.Startup.Delay(s.Machine(node), u.order.DelayOf(node))
			last = s.Now() + u.order.DelayOf(node)
		}
		done()
	})
	for pause := time.Millisecond; s.Now() < last; pause = min(2*pause, system.Moment) {
		s.Startup.Advance()
		time.Sleep(pause)
	}
}

// staysUp reports whether the new processes keep running while they settle. A program may listen before it migrates,
// or may have no probe.
func (u *upgrader) staysUp() (ok bool) {
	d := u.System.Upgrade
	var exits int
	system.InSimulator(func() { exits = d.Exits() })
	time.Sleep(u.Model.Settle)
	system.InSimulator(func() { ok = d.IsUp() && d.Exits() == exits })
	return ok
}

// awaitQuickStart reports whether the service becomes ready soon.
func (u *upgrader) awaitQuickStart() bool {
	s := u.System
	deadline := s.Now() + u.Model.Settle
	for pause := time.Millisecond; s.Now() < deadline; pause = min(2*pause, system.Moment) {
		if s.Startup.Advance() {
			return u.staysUp()
		}
		time.Sleep(pause)
	}
	return false
}

// awaitSlowStart gives it all its time. After a fault, a migration may wait for the lease of its lock.
func (u *upgrader) awaitSlowStart() (isReady bool) {
	s := u.System
	within := system.ForAsLongAs(s.Startup.Within)
	if s.HasFired(system.AnyFault) {
		s.EndDeadSessions()
		within = u.limitOf(max(u.Model.LeaseTime(), within.Length))
	}
	s.Poll(within, func() bool {
		isReady = s.Startup.Advance() && u.staysUp()
		return isReady
	})
	return isReady
}

func (u *upgrader) readAfterStart() {
	if u.rolls {
		u.record.Mixed = &judge.Mixed{OldNodes: u.From.rollout.last, ReadsOld: u.From.rollout.readsOld}
	}
	u.record.After = u.readAll()
	u.noteTrouble(judge.OfReads)
}

func (u *upgrader) readAll() *judge.Reading {
	if u.rolls {
		return u.readBothReleases(false)
	}
	return u.Read()
}

// awaitMigration reads until the state is right, because a migration may go on in the background. If that never
// happens, the record keeps its first reading. In a rolling upgrade, only the data on the new
// release gets that time.
func (u *upgrader) awaitMigration(p *play.Player, decide func(*judge.Spec) judge.Verdict) {
	failure := func() (f *judge.Failure) {
		system.InSimulator(func() { f = decide(p.Spec).Failure })
		return f
	}
	first, wrong, patience := u.record.After, failure(), judge.Covered
	if wrong == nil || u.rolls && (wrong.Outage != "" || wrong.Promise == judge.OldReleaseGoesOn) {
		return
	}
	if u.record.WasInterrupted {
		patience = u.Model.LeaseTime()
	}
	u.System.Poll(u.limitOf(patience), func() bool {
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
	got := u.Send(step)
	u.record.Answers[step] = &got.Answer
	u.noteTrouble(step)
	u.PauseAfter(step)
	return got.IsAsListed
}

// readAtEnd reads when the work of all steps is done.
func (u *upgrader) readAtEnd() {
	time.Sleep(u.Model.Settle + 2*u.Model.SlowJobTime() + u.Model.CacheTime)
	u.record.End = u.Read()
	u.noteTrouble(judge.OfReads)
}

func (u *upgrader) noteTrouble(of int) {
	system.InSimulator(func() { u.record.Troubles[of] = u.System.Upgrade.TakeFailedStatement() })
}
