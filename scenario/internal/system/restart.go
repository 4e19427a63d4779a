package system

import (
	"slices"
	"time"

	"github.com/hmdsefi/faultline/kernel"
)

// RestartsInTurn reports whether [System.Restart] takes one replica at a time.
func (s *System) RestartsInTurn() bool { return len(s.Replicas) > 0 }

// Restart stops and starts the servers that the test's faults may restart. It reports whether there are any.
//
// Replicas may keep their data only in each other's memory, so they restart one at a time. The first replica gets most
// requests. It restarts last, with the servers that have no replicas, so that the next request meets a new process.
func (s *System) Restart() bool {
	if s.SkipsRestart {
		return false
	}
	s.hasRestarted, s.LongestStop = false, 0
	for turn := s.turns() - 1; turn >= 0; turn-- {
		began, hasRestarted := s.Now(), false
		hasTurn := func(n *kernel.Node) bool { return s.turnOf(n.Name()) == turn }
		s.InEvent(func(done func()) {
			hasRestarted = s.Machines.Injector.RestartSomeCleanly(s.Plan.Rules(), hasTurn, done)
		})
		s.hasRestarted, s.LongestStop = s.hasRestarted || hasRestarted, max(s.LongestStop, s.Now()-began)
		if hasRestarted && turn > 0 {
			time.Sleep(s.timeToRejoin())
		}
	}
	time.Sleep(Moment)
	return s.hasRestarted
}

// turns returns how many turns a restart has.
func (s *System) turns() int {
	most := 1
	for _, set := range s.Replicas {
		most = max(most, len(set))
	}
	return most
}

// turnOf returns the turn in which a server restarts. The turns count down to 0.
func (s *System) turnOf(server string) int {
	for _, set := range s.Replicas {
		if i := slices.Index(set, server); i >= 0 {
			return i
		}
	}
	return 0
}

// timeToRejoin returns how long a replica needs to start, and to catch up if it talks to other replicas.
func (s *System) timeToRejoin() time.Duration {
	length := s.Startup.First.Took() + Moment
	if s.ReplicasTalk() {
		length += s.Settle
	}
	return length
}

// ReplicasTalk reports whether a replica has sent a message to another replica.
func (s *System) ReplicasTalk() (talk bool) {
	InSimulator(func() {
		for _, link := range s.Machines.Net.Links() {
			hasBothEnds := func(set []string) bool { return slices.Contains(set, link.From) && slices.Contains(set, link.To) }
			talk = talk || link.From != link.To && slices.ContainsFunc(s.Replicas, hasBothEnds)
		}
	})
	return talk
}

// DiskWrites counts the writes to all disks so far.
func (s *System) DiskWrites() (writes uint64) {
	InSimulator(func() {
		for _, volume := range s.Machines.Disks.Volumes() {
			writes += volume.Stats().Writes
		}
	})
	return writes
}

// IsAway reports whether a host is a node that is down or paused.
func (s *System) IsAway(host string) (isAway bool) {
	InSimulator(func() {
		n := s.Sim.Node(host)
		isAway = n != nil && (n.State() == kernel.Down || n.State() == kernel.Paused)
	})
	return isAway
}
