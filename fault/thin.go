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
// leaves out faults prefers crashes and cuts. Most of them wait until their node is in the middle of
// something: for a [NewRequest], a [BackgroundRequest], or a point of a service, such as a commit. Half of
// them follow right after another fault. What follows a crash is another crash, at a [RecoveryRequest].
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
	points := servicePoints(rules)
	for i := range min(n, len(spare)) {
		var earlier *Fault // that this fault follows
		if i > 0 && q.Below(2) == 0 {
			earlier = &kept[len(kept)-1]
		}
		var f Fault
		var at int
		if earlier != nil && isCrash(*earlier) && slices.ContainsFunc(spare, canHitRecovery) {
			at, f = aimAtRecovery(&q, spare, earlier)
		} else {
			at = drawPreferred(&q, spare)
			if f = aimAtWork(&q, spare[at], points); earlier != nil {
				f = follow(&q, f, earlier)
			}
		}
		kept, spare = append(kept, f), slices.Delete(spare, at, at+1)
	}
	sortByTime(kept)
	if n > few && len(points) > 0 {
		kept = addDeadSession(&q, kept, spare)
	}
	return kept
}

// addDeadSession adds a power loss to the recovery from the first crash. A database then keeps the sessions of
// that process, and the locks that it has taken for its migrations.
func addDeadSession(q *kernel.Seq, kept, spare []Fault) []Fault {
	first := slices.IndexFunc(kept, isCrash)
	second := slices.IndexFunc(spare, func(f Fault) bool { return f.Kind == PowerLoss && canHitRecovery(f) })
	if first < 0 || second < 0 {
		return kept
	}
	nth := resumingRequests + int(q.Between(1, sessionRequests))
	kept = append(kept, inRecovery(spare[second], &kept[first], nth))
	sortByTime(kept)
	return kept
}

// isServicePoint reports whether a trigger waits for a point of one node, as those of a database do for a commit.
func (w Trigger) isServicePoint() bool { return w.Point != "" && w.Node != "" }

// servicePoints returns the points at which the rules of services fire.
func servicePoints(rules Rules) (points []Trigger) {
	for _, r := range rules {
		for _, w := range r.Whens {
			point := Trigger{Point: w.Point, Node: w.Node}
			if w.isServicePoint() && !slices.Contains(points, point) {
				points = append(points, point)
			}
		}
	}
	return points
}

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

// aimAtWork makes most faults that take one node out wait until the node is in the middle of something. The
// others keep their time, because work on a disk or in a timer sends nothing.
//
// A quarter of the aimed faults on servers wait for background work, and a quarter for the points of
// services, if there are any. Both are rare among all requests, and no client retries for them.
func aimAtWork(q *kernel.Seq, f Fault, points []Trigger) Fault {
	if !f.canWait() || q.Below(5) == 0 {
		return f
	}
	f.At = Span{0, f.At}.draw(q).Truncate(time.Microsecond) // it fires later than that
	// Work comes in bursts of unknown length, so each doubling of Nth is about equally likely.
	nth := func(doublings uint64) int { return int(q.Between(1, 2<<q.Below(doublings))) }
	switch quarter := q.Below(4); {
	case len(f.Target.Nodes) == 1: // a dependency only answers
		f.When = Trigger{Op: opReceive, Message: NewRequest, Node: f.Target.Nodes[0], Nth: nth(7)}
	case quarter == 0 && len(points) > 0:
		f.When = points[q.Below(uint64(len(points)))]
		f.When.Nth = nth(4)
	case quarter == 1:
		f.When = Trigger{Op: opSend, After: q.Below(2) == 0, Message: BackgroundRequest, Nth: nth(7)}
		f.Target.Pick = Self
	default:
		moments := [...]Trigger{{Op: opSend}, {Op: opSend, After: true}, {Op: opReceive}}
		f.When = moments[q.Below(uint64(len(moments)))]
		f.When.Message, f.When.Nth = NewRequest, nth(7)
		f.Target.Pick = Self
	}
	return f
}

// The first requests of a new process, see aimAtRecovery.
const (
	resumingRequests = 3
	sessionRequests  = 6 // that follow those
)

// canHitRecovery reports whether a fault is a plain crash that can wait for a recovery.
func canHitRecovery(f Fault) bool {
	return (f.Kind == Kill || f.Kind == PowerLoss) && isCrash(f) && f.canWait()
}

// aimAtRecovery makes one of the faults hit the process that starts after an earlier crash, because recovery
// code is tested least. It returns the fault and its index.
//
// Half of these crashes come at one of the first three requests, with which a process resumes its work. They
// prefer a kill, which keeps what the process has just changed on its disk. The others come at one of the next
// six, when it has sessions and locks. They prefer a power loss, which leaves those behind.
//
// The crash comes between two requests. Code takes no virtual time, so a crash at a random time nearly always
// finds a request on its way, and the answer to that tells the peer that the process is gone.
func aimAtRecovery(q *kernel.Seq, faults []Fault, earlier *Fault) (int, Fault) {
	nth, preferred := int(q.Between(1, 2*sessionRequests)), PowerLoss
	if nth <= resumingRequests || nth > resumingRequests+sessionRequests {
		nth, preferred = 1+(nth-1)%resumingRequests, Kill
	}
	at := slices.IndexFunc(faults, func(f Fault) bool { return f.Kind == preferred && canHitRecovery(f) })
	if at < 0 {
		at = slices.IndexFunc(faults, canHitRecovery)
	}
	earlier.hurry()
	return at, inRecovery(faults[at], earlier, nth)
}

// inRecovery makes a crash wait for the nth request of the process that starts after an earlier crash.
func inRecovery(f Fault, earlier *Fault, nth int) Fault {
	f.At, f.Target.Pick, f.Target.Role = earlier.At, Self, ""
	f.When = Trigger{Op: opSend, Message: RecoveryRequest, Nth: nth}
	return f
}

// canWait reports whether a fault takes out a single node, and may do so later than planned. SIGTERM may
// not, because a program needs the time to shut down before the quiet phase.
func (f *Fault) canWait() bool {
	single := len(f.Target.Nodes) == 1 || f.Target.Group != "" && slices.Contains([]Pick{"", One, Minority}, f.Target.Pick)
	kinds := []Kind{Kill, PowerLoss, Pause, CrashLoop, CrashRecovery, Isolate, OneWay, Clog, StreamReset, StreamHalfOpen}
	return single && f.When == (Trigger{}) && slices.Contains(kinds, f.Kind)
}

// follow makes a fault come soon after another, so that it hits the retry: a few requests later, or when
// the other has just ended.
func follow(q *kernel.Seq, f Fault, earlier *Fault) Fault {
	if f.When.Message == NewRequest && earlier.When.Message == NewRequest {
		earlier.hurry()
		f.At, f.When.Nth = earlier.At, earlier.When.Nth+int(q.Between(1, 3))
		return f
	}
	f.At = min(f.At, earlier.At+earlier.For+Span{0, 200 * ms}.draw(q))
	return f
}

// hurry makes the first fault of a pair wait for an early request, because the pair does nothing unless
// both faults fire.
func (f *Fault) hurry() {
	const early = 8
	if f.When.Message == NewRequest {
		f.When.Nth = 1 + (f.When.Nth-1)%early
	}
}
