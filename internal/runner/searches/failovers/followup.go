package failovers

import (
	"slices"
	"time"

	"github.com/hmdsefi/faultline/fault"
)

// followUp returns the faults that follow the first fault of a run and begin before limit. variant selects among the
// servers, the takedowns and the delays that would do.
func (t *Table) followUp(followUp FollowUp, first Outage, variant int, limit time.Duration) (later []Outage) {
	heal := first.At + first.For
	takeover := t.slowestTakeover()
	other := (first.Victim + 1 + variant%max(len(t.servers)-1, 1)) % len(t.servers)
	// Nothing shows how long a catch-up takes. The delays double, up to half of a takeover.
	inCatchUp := heal + takeover>>(1+variant%6)
	add := func(victim int, at, lasts time.Duration, kinds ...fault.Kind) bool {
		d, ok := firstAllowed(t.takedowns, t.servers[victim], kinds)
		if ok = ok && at+lasts < limit; ok {
			later = append(later, Outage{Takedown: d.Name, Victim: victim, At: at.Truncate(time.Microsecond), For: fit(d, lasts)})
		}
		return ok
	}
	switch {
	case followUp == VictimInCatchUp:
		add(first.Victim, inCatchUp, takeover/4, fault.PowerLoss, fault.Kill, fault.Isolate, fault.Partition)
	case other == first.Victim: // no other server may have a fault
	case followUp == NeededInCore: // the server before the victim is the last that an upgrade reaches
		other = (first.Victim + len(t.servers) - 1) % len(t.servers)
		ways := slices.DeleteFunc(t.takedownsOf(other), func(d Takedown) bool { return !d.IsCore })
		if len(ways) > 0 {
			later = append(later, Outage{Takedown: ways[variant%len(ways)].Name, Victim: other, At: first.At})
		}
	case followUp == OtherInCatchUp:
		add(other, inCatchUp, takeover, fault.Kill, fault.Isolate, fault.Partition, fault.Pause)
	case followUp == OtherInTakeover && t.mayOverlap():
		add(other, first.At+min(takeover, first.For)/2, takeover, fault.Isolate, fault.Partition, fault.Kill, fault.Pause)
	case followUp == FurtherFailovers:
		// Each of the others is away in turn, until the victim has probably served again. A follower that forwards its
		// reads hides its own damage until then.
		for at := heal + takeover/2; len(later) < 2*len(t.servers); other = (other + 1) % len(t.servers) {
			if other == first.Victim {
				continue
			}
			if !add(other, at, takeover, fault.Pause, fault.Kill, fault.Isolate, fault.Partition) {
				break
			}
			at += later[len(later)-1].For + takeover/2
		}
	}
	return later
}

// mayOverlap reports whether the test's budget of faults lets two servers be away at once.
func (t *Table) mayOverlap() bool {
	const leastServers = 5 // of which a majority must stay
	return t.cluster.Unrestricted || len(t.servers) >= leastServers
}

// slowestTakeover returns the takeover of the first victim. Without one it returns an eighth of the fault phase.
func (t *Table) slowestTakeover() time.Duration {
	if slowest := t.takeoverOf(t.victims()[0]); slowest > 0 {
		return slowest
	}
	return t.phase() / 8
}

// firstAllowed returns a takedown of the first of these kinds that the rules allow for a server. A bridge is a partition
// too, but its victim stays in touch with a quorum.
func firstAllowed(allowed []Takedown, victim string, kinds []fault.Kind) (d Takedown, ok bool) {
	for _, kind := range kinds {
		fits := func(d Takedown) bool {
			return d.Victim == victim && d.kind() == kind && d.isPlain() && d.Way != "bridge"
		}
		if i := slices.IndexFunc(allowed, fits); i >= 0 {
			return allowed[i], true
		}
	}
	return Takedown{}, false
}
