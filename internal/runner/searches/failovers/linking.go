package failovers

import (
	"slices"
	"time"

	"github.com/hmdsefi/faultline/fault"
)

// This file joins the cases of a table to chains.

// longestChain is how many cases a chain has at most. More would save little, and a failure would have more suspects.
const longestChain = 8

// isLinkable reports whether a chain can play the cases of a takedown. The test must let a pilot choose their lengths.
func (t *Table) isLinkable(d Takedown) bool {
	victim := slices.Index(t.servers, d.Victim)
	return t.cluster.HasOwnLengths && t.cluster.CanResize && !t.cluster.MayStall &&
		d.isPlain() && d.For.Max == 0 && t.takeovers[victim] > 0 && len(t.kindOf(victim)) > 1
}

// pilotedFollowUps returns the follow-ups of a takedown that only a pilot can play. Those with random choices come more than once.
func (t *Table) pilotedFollowUps(d Takedown) (list []FollowUp) {
	victim := slices.Index(t.servers, d.Victim)
	if !t.isLinkable(d) || t.roleOf(victim) == Follower || d.Way == "bridge" || len(t.kindOf(victim)) < 3 {
		return nil
	}
	list = []FollowUp{InElection, InElection, InElection}
	_, mayPause := firstAllowed(t.takedowns, d.Victim, []fault.Kind{fault.Pause})
	switch isCrash := d.kind() == fault.Kill || d.kind() == fault.PowerLoss; {
	case !mayStopQuorum(t.takedowns):
	case d.kind() == fault.Pause:
		list = slices.Insert(list, 0, Comeback, Sleeper)
	case !isCrash: // it may still believe that it leads
		list = slices.Insert(list, 0, Comeback)
	case mayPause:
		list = interleave([]FollowUp{Rivals, Winner, Revote, Rivals, Winner, Rivals, Winner}, list)
	}
	return list
}

// returnsOf returns the follow-ups of a pause that are worth repeating. In each, the order of the old leader's goroutines decides
// whether it acts once more before it steps down.
func (t *Table) returnsOf(d Takedown) []FollowUp {
	piloted := slices.Compact(t.pilotedFollowUps(d))
	return interleave(slices.Repeat([]FollowUp{Heal}, max(len(piloted), 1)), piloted)
}

// roleOf returns the role of a server in the run without faults. Only a kind with one leader has roles.
func (t *Table) roleOf(victim int) Role {
	kind := t.kindOf(victim)
	switch {
	case t.hasShards() || len(kind) < 3 || !t.areEqual(kind[1], kind[len(kind)-1]) || t.areEqual(kind[0], kind[1]):
		return Itself
	case victim == kind[0]:
		return Leader
	}
	return Follower
}

// linkOf returns a case as a link. ok is false if it needs a run of its own.
func (t *Table) linkOf(c Case) (l Link, ok bool) {
	s, first := c.Situation, c.Run.Outages[0]
	l = Link{Takedown: first.Takedown, Victim: first.Victim, Role: t.roleOf(first.Victim), Moment: s.Moment, FollowUp: s.FollowUp}
	if s.Length == UntilMovedOn {
		l.For = first.For
	}
	if l.Role == Itself && s.FollowUp.needsLeader() && !t.hasShards() { // the probes may have missed a leader
		l.Role = Busiest
	}
	d := t.takedowns[indexOf(t.takedowns, first.Takedown, c.Victim)]
	return l, t.isLinkable(d) && followUpWords[s.FollowUp] != "" && (s.Length == UntilTakeover || s.Length == UntilMovedOn)
}

// chainOf returns the chain that plays some cases.
func (t *Table) chainOf(cases []Case) *Chain {
	c := &Chain{AimsAtHeal: cases[0].Run.AimsAtHeal}
	c.From = t.moments[0].Call.Truncate(time.Microsecond) + time.Microsecond
	c.Takeover = max(t.slowestTakeover(), t.phase()/warmUpDivisor).Truncate(time.Millisecond) + time.Millisecond
	for _, one := range cases {
		l, _ := t.linkOf(one)
		c.Links = append(c.Links, l)
	}
	c.Phase = (c.From + c.length() - t.cluster.Ready).Truncate(time.Millisecond)
	return c
}

// longestRun returns the longest fault phase that the test's own rules can ask for. Its limit of events may rely on that.
func (t *Table) longestRun() time.Duration {
	longest := t.phase()
	for _, d := range t.takedowns {
		if d.IsLong {
			longest = max(longest, d.For.Max)
		}
	}
	return longest
}

// job is what one run plays.
type job struct {
	cases []Case
	chain *Chain // nil if the only case has its own run
}

// jobsOf keeps the order of some cases, but lets each chain take in up to most of them. A case of the first round runs alone.
func (t *Table) jobsOf(cases []Case, most int) (jobs []job) {
	open := map[bool]int{} // the job that has room, with and without stalls
	for _, c := range cases {
		if _, isLink := t.linkOf(c); !isLink || c.IsFirst || c.IsAlone {
			jobs = append(jobs, job{cases: []Case{c}})
			continue
		}
		i, hasRoom := open[c.Run.AimsAtHeal]
		if !hasRoom || len(jobs[i].cases) >= most || t.chainOf(append(slices.Clip(jobs[i].cases), c)).Phase > t.longestRun() {
			i, open[c.Run.AimsAtHeal], jobs = len(jobs), len(jobs), append(jobs, job{})
		}
		jobs[i].cases = append(jobs[i].cases, c)
	}
	for i, j := range jobs {
		if len(j.cases) > 1 || j.cases[0].Situation.FollowUp.needsPilot() {
			jobs[i].chain = t.chainOf(j.cases)
		}
	}
	return jobs
}
