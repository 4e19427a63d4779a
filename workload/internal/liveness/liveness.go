// Package liveness is the stage that follows the faults. It has one rule, which TigerBeetle's simulator has too:
//
//  1. The simulator heals a core, which is just the declared quorum, and keeps the other servers faulty. One patient client
//     must read, and make each kind of write, at every key and object.
//  2. Everything heals. The replicas must converge, and the client must make each kind of write again. The servers that
//     confirm, redirect or refuse writes take turns at those.
//
// The client gives up when it has got no further for the declared deadline. Only some runs have the first step, because its
// writes can repair a replica.
package liveness

import (
	"errors"
	"slices"
	"time"

	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/internal/runner/world/machines"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/workload/internal/anomaly"
	"github.com/hmdsefi/faultline/workload/internal/client"
	"github.com/hmdsefi/faultline/workload/internal/ops"
)

// ClientName is the name of the patient client.
const ClientName = "reader-final"

// Workload says what the patient client demands of one workload. Its methods run within the simulator.
type Workload interface {
	Name() string
	// Parts returns what the servers must agree on.
	Parts() []Part
	// Goals returns each kind of write, at every key. isHealed says that no server is outside of the core.
	Goals(isHealed bool) []Goal
	// Touch returns a write that any healthy server confirms, unless it turns all writes away.
	Touch(id string) ops.Operation
}

// Timed is a workload whose state changes with time alone.
type Timed interface {
	// SettlesAt returns when the writes so far have had their last effect.
	SettlesAt() time.Duration
}

// Part is a piece of the state that one server can show, such as a key. A system with shards may have no server that shows all parts.
type Part struct {
	Read func(id string) ops.Operation
	// State returns what the last call of a read has shown. If it is nil, that is the output of the call.
	State func(last client.Result) (any, error)
	// IsConsumed says that reading it changes it, so the servers cannot be compared.
	IsConsumed bool
}

// PartOf returns the part that one operation shows.
func PartOf(read ops.Operation) Part { return Part{Read: func(string) ops.Operation { return read }} }

// Config is what the stage gets.
type Config struct {
	Workloads []Workload
	// Digest returns the state of one server. It may be nil.
	Digest *ops.Operation
	// Judge returns the weakest promise that the history breaks, or nil. It gets the final reads, or else what is wrong with them.
	Judge func(readings []ops.Reading, unsettled *anomaly.Anomaly) *anomaly.Anomaly
	// Converged makes further demands once all servers agree, before anything is written again. It may be nil.
	Converged func(*Patient) *anomaly.Anomaly
	// Finally goes on with a run that has passed. It may be nil.
	Finally func(*Patient) *anomaly.Anomaly

	// Usual adds a demand: a server may turn a call away only as a server of the baseline has. It may be nil.
	Usual *Usual
	// Suspect is a stall that the baseline has seen. Some runs try the same core. It may be nil.
	Suspect *Stall
}

// Stage is the liveness stage of one run.
type Stage struct {
	Config
	*Verdict
	clients *client.Set
	me      *client.Client // nil until it has started

	isDone         bool
	slowest        time.Duration // of the waits
	hasComparedAll bool          // every server has shown every part
}

// New returns a stage without a client. [Stage.Recover] takes one.
func New(clients *client.Set, cfg Config) *Stage {
	return &Stage{Config: cfg, Verdict: &Verdict{clients: clients}, clients: clients}
}

// Add adds the patient client to a run.
func Add(clients *client.Set, cfg Config) *Stage {
	s := New(clients, cfg)
	clients.Add(ClientName, func(me *client.Client) {
		me.Simulator(func() { s.me = me })
		found := s.run(me)
		me.Simulator(func() {
			s.isDone = true
			s.Note(found)
		})
	})
	return s
}

func (s *Stage) run(me *client.Client) *anomaly.Anomaly {
	me.Process.SleepUntil(kernel.Time(me.Quiet() + time.Microsecond))
	me.Simulator(func() { s.Note(nil) })
	if found := s.finishChanges(me); found != nil {
		return found
	}
	if found := s.serveFromCore(me); found != nil {
		return found
	}
	s.awaitSilence(me)
	if found := s.Recover(me); found != nil || s.Finally == nil || !s.isWhole() {
		return found
	}
	return s.Finally(s.NewPatient(me))
}

// awaitSilence waits until the calls of the other clients have returned.
func (s *Stage) awaitSilence(me *client.Client) {
	for isSilent := false; !isSilent && me.Now() <= me.Quiet()+2*me.Pace.Timeout; {
		me.Sleep(me.Pace.Tick)
		me.Simulator(func() { isSilent = me.Running == 0 })
	}
}

// ownChecksNeed returns how long the test's own clients and checks rely on a cluster without faults. It is 0 without any.
func (s *Stage) ownChecksNeed() time.Duration {
	parts := s.clients.Parts
	if parts.Checks.HoldAtAnyLength() && len(parts.Machines.Group(machines.Clients)) == s.clients.Len() {
		return 0
	}
	return parts.Plan.End - parts.Plan.Quiet
}

// IsAtWork reports whether the stage will still come to a verdict.
func (s *Stage) IsAtWork() bool {
	return !s.isDone && s.me != nil && s.me.Hang() == nil && s.me.Node.Node().Alive()
}

// OverdueSince is [run.Workload.OverdueSince].
func (s *Stage) OverdueSince() time.Duration {
	if !s.isDone && !s.IsAtWork() {
		return 0
	}
	return s.overdueSince
}

// End returns the verdict on a run that is over, or nil for a pass.
func (s *Stage) End() *anomaly.Anomaly {
	switch {
	case s.OverdueSince() > 0:
		s.Current = s.overdue
	case !s.isDone:
		err := errors.New("the client that makes the final reads is down; let no fault of the script hit it")
		if s.me != nil && s.me.Hang() != nil {
			err = s.me.Hang()
		}
		s.isDone, s.Current = true, &anomaly.Anomaly{Check: anomaly.Recovery, Harm: "the final reads do not end", Err: err}
	}
	return s.Current
}

// Remark tells the summary of the test what a passing run has shown, and what it has not.
func (s *Stage) Remark() {
	c := s.clients
	slowest := run.Slowest{Took: s.slowest, Run: c.Parts.Plan.RunName()}
	c.Parts.Programs.AddRemark(run.Remark{IsNote: true, Text: "the slowest recovery", Slowest: slowest})
	if !s.hasComparedAll && s.Digest == nil && c.Spec.Convergence {
		c.Note("some servers refuse reads, so their state was not compared; set workload.Options.State")
	}
	if slices.ContainsFunc(c.Members.Current, c.IsGone) {
		c.Note("a server was not compared, because a fault had removed it or had destroyed its data")
	}
	if len(c.Served(s.lost())) < len(s.Workloads) {
		c.Note("the faults left no quorum, so no server had to serve afterward")
	}
}

// lost returns the servers that may be unable to serve for good.
func (s *Stage) lost() []*kernel.Node {
	c := s.clients
	return slices.DeleteFunc(c.All(), func(n *kernel.Node) bool { return !c.IsGone(n) && !c.IsDamaged(n) })
}

// mustServe reports whether enough servers are left for a workload.
func (s *Stage) mustServe(workload string) (must bool) {
	s.clients.Simulator(func() { must = s.clients.Suffices(workload, s.lost()) })
	return must
}

// Verdict is what a run still has wrong. It changes only within the simulator.
type Verdict struct {
	// Current is nil for a pass.
	Current *anomaly.Anomaly
	// Readings are the final reads that Current is about. They are nil unless the servers have converged.
	Readings []ops.Reading

	// StillDiffering has the parts on which the servers have differed in the latest round.
	StillDiffering []*anomaly.Anomaly
	// OverdueReadings are the Readings of the moment when the verdict became overdue.
	OverdueReadings []ops.Reading

	clients      *client.Set
	waitingSince time.Duration

	// These fields are for the first anomaly with the present harm that has outlasted the usual recovery.
	overdue      *anomaly.Anomaly
	overdueSince time.Duration // 0 if there is none
}

// Note takes the latest verdict.
func (v *Verdict) Note(found *anomaly.Anomaly) {
	now := v.clients.Now()
	if found != nil {
		v.StillDiffering = found.Differing
	}
	switch v.Current = found; {
	case found == nil:
		v.waitingSince, v.overdue, v.overdueSince = now, nil, 0
	case !found.IsLike(v.overdue) && now >= v.waitingSince+v.clients.Pace.Usual:
		v.overdue, v.overdueSince, v.OverdueReadings = found, now, v.Readings
	}
}
