package failovers

import (
	"cmp"
	"slices"

	"github.com/hmdsefi/faultline/fault"
)

// This file has the follow-ups that disturb an election. They recognize it by its syncs: a candidate syncs before it asks for votes,
// and a voter syncs before it responds.

// mostPromises is how many messages an election has that follow a sync: a request for votes, a vote, a first entry and its
// acknowledgment.
const mostPromises = 4

// interruptElection strikes the sender or the receiver of a message of the election. That server restarts, or it leaves while the
// old leader returns. It is needed afterward.
func (s *play) interruptElection() {
	var struck []string
	s.wait(s.Takeover / briefly) // for the writes that have begun
	s.await(func() cue {
		left, strikesSender := s.draws.Below(mostPromises), s.draws.Below(2) == 0
		return cue{limit: patience * s.Takeover, is: func(e event) bool {
			if e.kind != messageSent || !e.followsSync || s.isAway(e.server) || s.isAway(e.peer) {
				return e.kind == writeConfirmed && e.calledAt > s.since
			}
			if left > 0 {
				left--
				return false
			}
			if struck = []string{e.peer}; strikesSender {
				struck[0] = e.server
			}
			return true
		}}
	})
	s.then(func() { s.hasMissed = struck == nil })
	if mayStopQuorum(s.takedowns) && s.draws.Below(3) == 0 {
		s.then(func() { s.strike(struck, fault.PowerLoss, fault.Kill) })
		s.wait(s.Takeover / briefly)
		s.then(func() { s.bringBack(struck...) })
	} else {
		s.then(func() {
			s.bringBack(s.victim)
			s.strikeInAnyWay(struck, fault.OneWay)
		})
	}
	s.serve()
	s.then(func() {
		others := without(s.kind(), struck...)
		s.bringBack(s.servers...)
		s.strikeInAnyWay(others[s.draws.Below(uint64(len(others))):][:1])
	})
	s.serve()
}

// wakeRivals makes several candidates at once. It pauses the other servers until their timeouts have passed, and resumes them together.
// They mostly reach each other only through the old leader, so no candidate hears of its rival.
func (s *play) wakeRivals(others []string) {
	s.wait(s.Takeover / briefly) // for the messages that are on their way
	s.then(func() { s.strike(others, fault.Pause) })
	s.wait(s.Takeover)
	s.then(func() { s.bringBack(s.victim) })
	s.wait(s.Takeover / ticks)
	s.then(func() {
		s.bringBack(others...)
		if s.draws.Below(4) > 0 {
			s.bridge(func(side, other []string) bool { return !slices.Contains(slices.Concat(side, other), s.victim) })
		}
	})
	s.serve()
	s.wait(s.Takeover / watching)
}

// keepCandidateAsleep moves the pause from the leader to the first server that syncs afterward. That candidate sleeps while the old
// leader serves. It resumes in the next election, and then acts on what it knew in the first.
func (s *play) keepCandidateAsleep() {
	var sleeper string
	s.wait(s.Takeover / briefly) // for the writes that have begun
	s.await(func() cue {
		return cue{limit: s.Takeover, is: func(e event) bool {
			if e.mayPromise && !s.isAway(e.server) {
				sleeper = e.server
			}
			return sleeper != ""
		}}
	})
	s.then(func() { s.movePauseTo(sleeper) })
	s.serve()
	s.then(func() { s.strikeInAnyWay([]string{s.victim}) })
	s.wait(s.Takeover * 3 / 4)
	s.then(func() { s.bringBack(sleeper) })
	s.serve()
}

// keepWinnerAsleep restarts the leader at once, so all servers learn of the next election. It pauses the winner before that server has
// told anyone of its victory. The next candidate is then ahead of a leader that has yet to write, and sleeps in its turn.
func (s *play) keepWinnerAsleep() {
	var winner string
	s.wait(s.Takeover / briefly)
	s.then(func() { s.bringBack(s.victim) })
	s.awaitVote(&winner)
	s.then(func() {
		s.Takedown = s.gentlestPause()
		s.movePauseTo(winner)
		s.victim = cmp.Or(winner, s.victim)
	})
	s.keepCandidateAsleep()
}

// gentlestPause returns the name of the pause that a leader is most likely to survive. If its clock stops too, its timers miss nothing.
func (s *play) gentlestPause() string {
	const stopClock = "pause-stop-clock"
	if indexOf(s.takedowns, stopClock, s.victim) >= 0 {
		return stopClock
	}
	d, _ := firstAllowed(s.takedowns, s.victim, []fault.Kind{fault.Pause})
	return d.Name
}

// restartVoters pauses the winner of an election, and restarts its voters. The old leader has missed that election, and returns a
// little earlier, so it asks them for the same vote. The winner resumes without hearing of that rival.
func (s *play) restartVoters() {
	var winner string
	var voters, winnersSide []string
	s.awaitVote(&winner)
	s.then(func() {
		s.hasMissed = winner == ""
		voters = without(s.kind(), s.victim, winner)
		s.strike([]string{winner}, fault.Pause)
	})
	s.wait(s.Takeover / briefly) // for the other votes
	s.then(func() {
		s.bringBack(s.victim)
		s.strike(voters, crashesOfSeveral(s.takedowns)...)
	})
	s.wait(s.Takeover / ticks)
	s.then(func() {
		winnersSide = s.bridge(func(side, other []string) bool {
			return slices.Contains(side, winner) && slices.Contains(other, s.victim)
		})
		s.bringBack(without(voters, winnersSide...)...) // the others would hear no leader, and begin an election
	})
	s.serve()
	s.then(func() { s.bringBack(append(winnersSide, winner)...) })
	s.serve()
}

// awaitVote waits until the first vote of an election is on its way, and notes who gets it. That is the first server that has synced.
func (s *play) awaitVote(winner *string) {
	s.wait(s.Takeover / briefly) // for the writes that have begun
	s.await(func() cue {
		var synced []string
		return cue{limit: patience * s.Takeover, is: func(e event) bool {
			switch {
			case e.kind == writeConfirmed:
				return e.calledAt > s.since
			case s.isAway(e.server):
			case e.mayPromise:
				synced = append(synced, e.server)
			case e.kind == messageSent && slices.Contains(synced, e.server) && e.peer == synced[0]:
				*winner = e.peer
			}
			return *winner != ""
		}}
	})
}

// movePauseTo resumes the victim, and pauses another server in the same way. The link has missed its moment if there is no such server.
func (s *play) movePauseTo(server string) {
	s.bringBack(s.victim)
	if i := indexOf(s.takedowns, s.Takedown, server); i >= 0 && s.takedowns[i].For.Max == 0 {
		s.takeAway(s.takedowns[i])
	} else {
		s.hasMissed = true
	}
}

// bridge begins the first bridge whose sides fit, and returns the first of those sides. It lasts until the link ends.
func (s *play) bridge(fits func(side, other []string) bool) []string {
	for _, d := range s.takedowns {
		if d.Way != "bridge" || !d.isPlain() {
			continue
		}
		side, other := d.Faults[0].Target.Nodes, d.Faults[0].Peers
		if !fits(side, other) {
			side, other = other, side
		}
		if fits(side, other) {
			d.Victim = s.victim // who has already returned
			s.takeAway(d)
			return slices.Clone(side)
		}
	}
	return nil
}

// without returns a list that lacks some servers.
func without(list []string, servers ...string) []string {
	return slices.DeleteFunc(slices.Clone(list), func(server string) bool { return slices.Contains(servers, server) })
}
