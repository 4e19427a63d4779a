package timeline

import (
	"cmp"
	"slices"
	"time"

	"github.com/hmdsefi/faultline/fault"
)

// harm is the worst that a fault is seen to have done.
type harm int

const (
	noHarm       harm = iota // it met nothing
	lateMessages             // messages came late, twice or in pieces
	lostMessages             // messages or connections were lost
	movedClock
	slowed  // a node, its disk or its links took longer
	crashed // a process lost its memory
	refused // a disk refused to write, sync or read
	lostData
)

// weight says how likely a fault that has done such harm matters. TestNamed in
// docs/examples/bugs measures what it is good for.
func (h harm) weight() int {
	return [...]int{noHarm: -10, lateMessages: -2, lostMessages: -1, movedClock: 0, slowed: 6, crashed: 6, refused: 13, lostData: 10}[h]
}

// sort is what two faults have in common that tell a reader the same.
func (h harm) sort() harm {
	if h == lostData {
		return crashed
	}
	return h
}

const (
	refusesData = fault.FailsSyncs | fault.FailsWrites | fault.FailsReads
	harmsData   = fault.CutsPower | fault.CutsPowerAgain | fault.DamagesFiles | fault.EmptiesDisk | fault.ExchangesDisks
	onlyDelays  = fault.DelaysMessages | fault.RepeatsMessages | fault.ShortensStreams
)

// harm looks at what the fault did, not at what its kind could do: a power loss that lost no
// data is a crash.
func (f *deed) harm() harm {
	did := len(f.done) > 0
	switch {
	case did && f.kind.Effects&fault.MovesClock != 0 && len(f.crashed) == 0:
		return movedClock
	case did && f.kind.Effects&harmsData != 0:
		return lostData
	case did && f.kind.Effects&refusesData != 0:
		return refused
	case len(f.crashed) > 0:
		return crashed
	case did && f.kind.Effects&^onlyDelays == 0:
		return lateMessages
	case did:
		return lostMessages
	case f.slows():
		return slowed
	}
	return noHarm
}

// slows reports whether the fault only takes time, which a trace does not show as an effect.
func (f *deed) slows() bool {
	switch f.kind.Kind {
	case fault.Kill, fault.CrashLoop, fault.Leave, fault.Join, fault.Upgrade, fault.Terminate, fault.NewAddress, fault.Signal, fault.DNSFail, fault.DNSStale, fault.FileLimit:
		return false
	}
	return f.kind.Effects == 0 && f.kind.Area != fault.AreaClock
}

// weight says how likely the fault has to do with the failure: what it did, whether that was in the
// time that matters and to nodes that matter, and whether it lasted.
func (d *deeds) weight(f *deed, matter map[string]bool, w span) int {
	n := f.harm().weight()
	if f.until >= w.since && f.event <= w.until {
		n += 12
	}
	matters := func(node string) bool { return matter[node] }
	hit := slices.ContainsFunc(f.nodes, matters) || slices.ContainsFunc(f.crashed, matters)
	for node := range f.done {
		hit = hit || matter[node]
	}
	if hit {
		n += 2
	}
	end := d.now
	if f.ended > 0 {
		end = f.ended
	}
	if end.Sub(f.time) >= time.Second {
		n += 3
	}
	return n
}

// lastCrash returns what is added to the weight of the last crash of a node: of an earlier one less
// is left. It is called for the faults from the last to the first, and notes in restarted which nodes
// it has seen.
func (f *deed) lastCrash(restarted map[string]bool) int {
	n := 0
	if f.harm().sort() == crashed {
		for _, node := range f.nodes {
			if !restarted[node] {
				n = 4
			}
			restarted[node] = true
		}
	}
	return n
}

// repeated is what a fault loses for each fault of the same sort that is named already.
const repeated = 4

// most returns the n faults that weigh most, the later ones of equals, in order. Those that are
// also in the shrunk run come before all others, and can be more than n.
func (d *deeds) most(n int, matter map[string]bool, w span) []*deed {
	type candidate struct {
		*deed
		weight int
	}
	var out []*deed
	var rest []candidate
	restarted := map[string]bool{} // later than the fault that is looked at
	for _, f := range slices.Backward(d.all) {
		if f.kept && len(out) < maxKept {
			out = append(out, f)
		} else {
			rest = append(rest, candidate{f, d.weight(f, matter, w) + f.lastCrash(restarted)})
		}
	}
	for len(out) < n && len(rest) > 0 {
		best := 0
		for i := range rest {
			if rest[i].weight > rest[best].weight {
				best = i
			}
		}
		chosen := rest[best]
		out, rest = append(out, chosen.deed), slices.Delete(rest, best, best+1)
		for i := range rest {
			if rest[i].harm().sort() == chosen.harm().sort() {
				rest[i].weight -= repeated
			}
		}
	}
	slices.SortStableFunc(out, func(a, b *deed) int { return cmp.Compare(a.event, b.event) })
	return out
}
