package fault

import (
	"slices"
	"strings"
	"time"

	"github.com/hmdsefi/faultline/kernel"
)

// Shares of seeds in percent. The other seeds keep all their faults.
const (
	fewPercent  = 30 // keep one to three faults
	somePercent = 35 // keep between a sixteenth and a quarter of them, and at least four
)

// few is how many faults a seed of the first share keeps at most.
const few = 3

// Thin lets the number of faults vary widely between seeds. It returns those of the planned faults that
// a seed keeps, in order of time. World.Faults uses it for ordinary Go programs, which take seconds to
// recover from a fault: under all faults of [Default] they get too little done to reach their bugs.
//
// Three seeds in ten keep one to three faults, a third keep a part, and the others keep all. A seed that
// leaves out faults prefers crashes and cuts. Most of them wait until their node sends or receives data, and half of
// them follow right after another fault. Single faults at certain calls are the job of a [Survey].
//
// Thin changes only the faults of [Default], [Streams] and [Dependency], and only if the rules have
// those of Default. It keeps the faults of rules from [Rules.Only] and [Rules.Unthinned]. Like [Plan], it is a
// pure function of its arguments. The rules are those that have planned the faults.
func Thin(from kernel.Stream, rules Rules, planned []Fault) []Fault {
	if !slices.ContainsFunc(rules, func(r Rule) bool { return r.preset && r.thinned }) {
		return planned
	}
	var kept, spare []Fault
	for _, f := range planned {
		name := f.ID[:max(strings.LastIndexByte(f.ID, '#'), 0)]
		if slices.ContainsFunc(rules, func(r Rule) bool { return r.thinned && r.name() == name }) {
			spare = append(spare, f)
		} else {
			kept = append(kept, f)
		}
	}
	q := kernel.Seq{Stream: from.Derive("thin")}
	n := howMany(&q, len(spare))
	if n >= len(spare) {
		return planned
	}
	if n > few { // a service's faults at its points are aimed already, and over at once
		kept = append(kept, slices.DeleteFunc(slices.Clone(spare), func(f Fault) bool { return !f.When.isServicePoint() })...)
		spare = slices.DeleteFunc(spare, func(f Fault) bool { return f.When.isServicePoint() })
	}
	for i := range min(n, len(spare)) {
		follows := i > 0 && q.Below(2) == 0
		at := drawPreferred(&q, spare)
		f := aimAtData(&q, spare[at])
		if follows { // so that it hits the retry or the recovery
			earlier := kept[len(kept)-1]
			f.At = min(f.At, earlier.At+earlier.For+Span{0, 200 * ms}.draw(&q))
		}
		kept, spare = append(kept, f), slices.Delete(spare, at, at+1)
	}
	sortByTime(kept)
	return kept
}

// isServicePoint reports whether a trigger waits for a point of one node, as those of a database do for a commit.
func (w Trigger) isServicePoint() bool { return w.Point != "" && w.Node != "" }

// Unthinned returns the rules with all their faults in every seed, see [Thin]. It suits a replicated
// system, which gets its work done under many faults.
func (r Rules) Unthinned() Rules {
	out := slices.Clone(r)
	for i := range out {
		out[i].thinned = false
	}
	return out
}

// thinned marks rules whose faults [Thin] may leave out.
func thinned(rules Rules) Rules {
	for i := range rules {
		rules[i].thinned = true
	}
	return rules
}

// howMany draws how many of the planned faults a seed keeps.
func howMany(q *kernel.Seq, planned int) int {
	switch share := q.Below(100); {
	case share < fewPercent:
		return int(q.Between(1, few))
	case share < fewPercent+somePercent:
		return max(planned>>q.Between(2, 4), few+1)
	}
	return planned
}

// isCrash reports whether a fault restarts a server.
func isCrash(f Fault) bool { return f.Target.Group != "" && f.Kind.restarts() }

// drawPreferred returns the index of a fault. Of eight faults, three are crashes, two cut a server off or
// pause it, two hit a dependency, and one is of any kind. Most other kinds seldom break anything alone.
func drawPreferred(q *kernel.Seq, faults []Fault) int {
	crashes := func(f *Fault) bool { return isCrash(*f) }
	silences := func(f *Fault) bool { return f.Target.Group != "" && !f.Kind.restarts() && f.canWait() }
	ofDependency := func(f *Fault) bool { return len(f.Target.Nodes) > 0 }
	isAny := func(*Fault) bool { return true }
	sorts := [...]func(*Fault) bool{ofDependency, ofDependency, crashes, crashes, crashes, silences, silences, isAny}
	first := q.Below(uint64(len(sorts)))
	var candidates []int
	for _, fits := range sorts[first:] { // the next sort stands in for one without faults
		for i := range faults {
			if fits(&faults[i]) {
				candidates = append(candidates, i)
			}
		}
		if len(candidates) > 0 {
			break
		}
	}
	return candidates[q.Below(uint64(len(candidates)))]
}

// dataPacket is the name of the packets that carry the bytes of a connection.
const dataPacket = "data"

// aimAtData makes most faults that take one node out wait until the node sends or receives data. Code takes no virtual
// time, so at a random time a node is nearly always idle. The other faults keep their time.
func aimAtData(q *kernel.Seq, f Fault) Fault {
	if !f.canWait() || q.Below(5) == 0 {
		return f
	}
	f.At = Span{0, f.At}.draw(q).Truncate(time.Microsecond) // it fires later than that
	moments := [...]Trigger{{Op: opSend}, {Op: opSend, After: true}, {Op: opReceive}}
	f.When = moments[q.Below(uint64(len(moments)))]
	// Work comes in bursts of unknown length, so each doubling of Nth is about equally likely.
	f.When.Message, f.When.Nth = dataPacket, int(q.Between(1, 2<<q.Below(7)))
	if len(f.Target.Nodes) == 1 {
		f.When.Node = f.Target.Nodes[0]
	} else {
		f.Target.Pick = Self
	}
	return f
}

// canWait reports whether a fault takes out a single node, and may do so later than planned. SIGTERM may
// not, because a program needs the time to shut down before the quiet phase.
func (f *Fault) canWait() bool {
	single := len(f.Target.Nodes) == 1 || f.Target.Group != "" && slices.Contains([]Pick{"", One, Minority}, f.Target.Pick)
	kinds := []Kind{Kill, PowerLoss, Pause, CrashLoop, CrashRecovery, Isolate, OneWay, Clog, StreamReset, StreamHalfOpen}
	return single && f.When == (Trigger{}) && slices.Contains(kinds, f.Kind)
}
