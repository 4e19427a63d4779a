package failovers

import (
	"cmp"
	"slices"
	"time"

	"github.com/hmdsefi/faultline/fault"
)

// This file has the steps of a link. They know no protocol. They rely only on what any replicated system does: a write needs
// a quorum, a server syncs before it promises something, and a server with the latest writes is fit to lead.

// These fractions of a takeover set the pace of a link.
const (
	briefly  = 16 // a server is down for a quick restart
	ticks    = 8  // clients make a few calls, or a server that has restarted begins to listen
	watching = 4  // the leader sends a few heartbeats
)

// patience is how many takeovers a pilot waits for something that the system has not promised.
const patience = 3

// length returns how long a link is expected to take. [Chain.Takeover] has a margin, so most takeovers are shorter.
func (l Link) length(takeover time.Duration) time.Duration {
	first := max(l.For, takeover*7/8)
	if l.Role == Follower {
		first = max(l.For, takeover/watching)
	}
	switch l.FollowUp {
	case Heal:
		return first
	case VictimInCatchUp:
		return first + takeover/watching
	case OtherInCatchUp:
		return first + takeover*3/4
	case Winner:
		return first + takeover*5/2
	}
	return first + takeover*7/4
}

// play is one link in progress.
type play struct {
	*pilot
	Link
	victim string
	since  time.Duration // when it has left

	hasMissed bool // the event has not come that its follow-up is about
}

// addLink adds the steps of a link. The first link of a chain repeats its seed so far, so its victim still has its role.
func (p *pilot) addLink(l Link, isFirst bool) {
	s := &play{pilot: p, Link: l, victim: p.servers[l.Victim]}
	if !isFirst {
		s.awaitTakeover()
	}
	if !isFirst || l.Role == Busiest {
		s.findVictim()
	}
	hasCome := false
	p.await(func() cue { return s.moment(&hasCome) })
	p.then(func() {
		p.began = append(p.began, p.now())
		i := indexOf(p.takedowns, l.Takedown, s.victim)
		if i < 0 || !hasCome {
			p.played = append(p.played, false)
			return
		}
		later := p.steps
		p.steps, s.since = nil, p.now()
		p.takeAway(p.takedowns[i])
		s.addFollowUp()
		p.then(func() {
			p.bringBack(p.servers...)
			p.played = append(p.played, !s.hasMissed)
		})
		p.steps = append(p.steps, later...)
	})
}

// findVictim gives the link the server that has its role now. A leader or a follower exists only if one server clearly leads.
func (s *play) findVictim() {
	if s.Role == Itself {
		return
	}
	kind, sent := s.kind(), map[string]int{}
	s.await(func() cue { // a server that has been away may still be out of touch
		silent := slices.Clone(kind)
		return cue{limit: s.Takeover, is: func(e event) bool {
			silent = slices.DeleteFunc(silent, func(server string) bool { return e.kind == messageSent && e.peer == server })
			return len(silent) == 0
		}}
	})
	isClear := func() bool {
		slices.SortStableFunc(kind, func(a, b string) int { return cmp.Compare(sent[b], sent[a]) })
		return 4*sent[kind[0]] > 5*sent[kind[1]]
	}
	s.await(func() cue {
		since := s.now()
		return cue{limit: s.Takeover, is: func(e event) bool {
			if e.kind == messageSent {
				sent[e.server]++
			}
			return s.now()-since >= s.Takeover/watching && isClear()
		}}
	})
	s.then(func() {
		switch {
		case !isClear() && s.Role == Busiest:
		case !isClear():
			s.victim = ""
		case s.Role != Follower:
			s.victim = kind[0]
		case s.victim == kind[0]:
			s.victim = kind[1]
		}
	})
}

// kind returns the servers that do the same job as the victim, beginning with it.
func (s *play) kind() []string {
	kinds := kindsOf(s.servers, s.cluster.Kinds)
	var names []string
	for _, server := range kinds[slices.IndexFunc(kinds, func(kind []int) bool { return slices.Contains(kind, s.Victim) })] {
		names = append(names, s.servers[server])
	}
	return beginningWith(s.victim, names)
}

// moment returns the cue for the first fault, and notes whether it comes.
func (s *play) moment(hasCome *bool) cue {
	if s.victim == "" || s.Moment == WhileIdle {
		*hasCome = true
		return cue{limit: time.Duration(s.draws.Between(1, int64(s.Takeover/ticks)))}
	}
	hasBegun := false // an operation
	return cue{limit: s.Takeover, is: func(e event) bool {
		switch hasBegun = hasBegun || e.kind == requestReceived; s.Moment {
		case AtMessage:
			*hasCome = hasBegun && e.kind == messageSent && e.server == s.victim
		case AtSync:
			*hasCome = hasBegun && e.kind == syncBegun && e.server == s.victim
		default:
			*hasCome = e.kind == writeConfirmed
		}
		return *hasCome
	}}
}

// awaitTakeover waits for a write that begins from now on, and succeeds. It waits without a limit if the test promises that write.
func (s *play) awaitTakeover() {
	s.await(func() cue {
		since := s.soon()
		c := cue{is: func(e event) bool { return e.kind == writeConfirmed && e.calledAt >= since }}
		if _, c.needsTakeover = s.coreForms(); !c.needsTakeover {
			c.limit = patience * s.Takeover
		}
		return c
	})
}

// serve lets the servers that are present take over, and serve a few calls.
func (s *play) serve() {
	s.awaitTakeover()
	s.wait(s.Takeover / ticks)
}

// moveOn keeps the victim away for the length of the link.
func (s *play) moveOn() {
	s.serve()
	s.await(func() cue { return cue{limit: s.since + s.For - s.now()} })
}

// addFollowUp adds the steps from the first fault until all servers return.
func (s *play) addFollowUp() {
	groups := s.groupsOfOthers()
	inCatchUp := s.Takeover >> (1 + s.draws.Below(6)) // nothing shows how long a catch-up takes
	switch s.FollowUp {
	case VictimInCatchUp:
		s.moveOn()
		s.then(func() { s.bringBack(s.victim) })
		s.wait(inCatchUp)
		s.then(func() { s.strike([]string{s.victim}, fault.PowerLoss, fault.Kill, fault.Isolate, fault.Partition) })
		s.wait(s.Takeover / watching)
	case OtherInCatchUp:
		s.moveOn()
		s.then(func() { s.bringBack(s.victim) })
		s.wait(inCatchUp)
		s.then(func() { s.strike(groups[0][:1], fault.Kill, fault.Isolate, fault.Partition, fault.Pause) })
		s.serve()
	case VictimLeads:
		s.moveOn()
		s.takeTurns(groups)
	case Comeback:
		s.moveOn()
		s.comeBack(groups)
	case InElection:
		s.interruptElection()
	case Rivals:
		s.wakeRivals(slices.Concat(groups...))
	case Revote:
		s.restartVoters()
	case Sleeper:
		s.keepCandidateAsleep()
	case Winner:
		s.keepWinnerAsleep()
	default:
		s.moveOn()
	}
}

// groupsOfOthers divides the other servers of the victim's kind into minorities, in a random order. An odd number of servers has two.
func (s *play) groupsOfOthers() [][]string {
	others := s.kind()[1:]
	others = beginningWith(others[s.draws.Below(uint64(len(others)))], others)
	return slices.Collect(slices.Chunk(others, max(len(others)/2, 1)))
}

// takeTurns keeps each group away in turn, and brings back the others at that very moment. The first group's absence makes the victim
// a part of every quorum. When the next group leaves, only the victim has the latest writes, so it must lead. Clients then read what
// it has made of its catch-up.
func (s *play) takeTurns(groups [][]string) {
	for _, group := range groups {
		s.then(func() {
			s.bringBack(s.servers...)
			s.strikeInAnyWay(group)
		})
		s.serve()
	}
}

// comeBack lets an old leader return to a quorum that has just restarted. Only their disks can tell those servers of its successor.
func (s *play) comeBack(groups [][]string) {
	staying := slices.Concat(groups[1:]...)
	s.then(func() {
		s.strikeInAnyWay(groups[0])
		s.strike(staying, crashesOfSeveral(s.takedowns)...)
	})
	s.wait(s.Takeover / briefly)
	s.then(func() { s.bringBack(staying...) })
	s.wait(s.Takeover / ticks)
	s.then(func() { s.bringBack(s.victim) })
	s.serve()
	s.takeTurns(groups[1:])
}

// strike takes some servers away, each with the first of some kinds of fault that the rules allow.
func (s *play) strike(servers []string, kinds ...fault.Kind) {
	for _, server := range servers {
		if d, ok := firstAllowed(s.takedowns, server, kinds); ok && d.For.Max == 0 {
			s.takeAway(d)
		}
	}
}

// strikeInAnyWay is like [play.strike] with a random kind of fault, which may also be one of some further kinds.
func (s *play) strikeInAnyWay(servers []string, further ...fault.Kind) {
	kinds := append([]fault.Kind{fault.Isolate, fault.Pause, fault.Kill, fault.PowerLoss}, further...)
	first := s.draws.Below(uint64(len(kinds)))
	s.strike(servers, slices.Concat(kinds[first:], kinds[:first], []fault.Kind{fault.Partition})...)
}

// crashesOfSeveral returns the kinds of crash for several servers at once, with the best first. A power loss finds more than a kill.
// But a system that relies on its replicas instead of syncs need not survive it, unless the rules let all servers lose power.
func crashesOfSeveral(takedowns []Takedown) []fault.Kind {
	if slices.ContainsFunc(takedowns, func(d Takedown) bool { return d.hitsAll() && d.kind() == fault.Outage }) {
		return []fault.Kind{fault.PowerLoss, fault.Kill}
	}
	return []fault.Kind{fault.Kill}
}

// mayStopQuorum reports whether the rules let all servers be away at once. A link may then do so for a moment too.
func mayStopQuorum(takedowns []Takedown) bool {
	return slices.ContainsFunc(takedowns, Takedown.hitsAll)
}
