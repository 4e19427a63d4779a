package shrinker

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"iter"
	"slices"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/shrink"
)

const (
	perturbations    = 4  // ways to choose the targets of faults
	fewFaults        = 8  // up to this number each fault is tried, else one or two of each sort
	sameFaultRounds  = 60 // candidates with all faults that are left
	maxHalvings      = 10 // how often the duration of a fault can be halved
	exhaustiveRounds = 4  // factor for all of these when nothing else is left to try
)

// restart tries what a person would try: fewer faults than best has, with everything else drawn
// from new seeds, and then the same faults in a run that is no longer. The first candidates that
// fail in the same way are reduced further. Removing items one by one does not get there,
// because it keeps the random draws of the recorded run.
func (s *Shrinker) restart(best outcome, deep bool) outcome {
	if runShapeOf(best.before).instantFiles {
		return outcome{complete: true} // with a new seed, latencies would take the place of the switches that explain the failure
	}
	if best.cost() == 0 || s.Enumerated && best.smallEnough() {
		return outcome{complete: true} // random schedules have more choices
	}
	more := uint64(1)
	if deep {
		more = exhaustiveRounds
	}
	for _, candidates := range s.candidateSets(best, more) {
		f, ok := s.tryCandidates(candidates, maxHits)
		if !ok || f.flaky {
			return f
		}
		if f.entries != nil {
			s.budget.reserve = 0 // what fails with fewer faults is worth finishing
			return s.minimize(f.before, f.failure, f.entries, strategy{})
		}
	}
	return outcome{complete: true}
}

const maxHits = 4 // failing candidates, of which the smallest is reduced further

// tryCandidates runs candidates until one fails in the same way, and then about as many again,
// because one failing run may need ten operations and the next one hundreds. It returns the
// smallest. ok is false if the budget is used up and none has failed.
func (s *Shrinker) tryCandidates(schedules iter.Seq[*fault.Schedule], mostHits int) (best outcome, ok bool) {
	candidates := func(yield func(Candidate) bool) {
		for schedule := range schedules {
			if !yield(Candidate{schedule, RunOptions{FaultsOnly: true, Until: s.lastChance(schedule)}}) {
				return
			}
		}
	}
	tries, enough, hits := 0, 0, 0
	for c, trial := range s.ahead(candidates, s.isCached) {
		if !s.mayRun() {
			return best, hits > 0
		}
		if tries++; hits == mostHits || hits > 0 && tries > enough {
			break
		}
		if s.testCandidate(c, trial) != shrink.Same {
			continue
		}
		f := s.record(c.Schedule, true)
		if f.flaky {
			return f, true
		}
		if !s.keepsCause(f.before, f.failure) {
			continue
		}
		if hits++; hits == 1 {
			best, enough = f, 2*tries+8
		} else if f.cost() < best.cost() {
			best = f
		}
	}
	return best, true
}

// cacheKey identifies the candidate of a restart in the cache.
func cacheKey(c Candidate) string {
	sum := sha256.Sum256(c.Schedule.Encode())
	return "guess-" + hex.EncodeToString(sum[:])
}

// isCached reports whether the cache has the verdict on the candidate of a restart.
func (s *Shrinker) isCached(c Candidate) (known bool) {
	if s.Cache != nil {
		_, known = s.Cache.verdicts[cacheKey(c)]
	}
	return known
}

// testCandidate returns the verdict on a candidate, from the cache if it has one.
func (s *Shrinker) testCandidate(c Candidate, trial func() Trial) shrink.Verdict {
	key := cacheKey(c)
	if s.isCached(c) {
		return s.Cache.verdicts[key]
	}
	v := s.verdictOn(trial())
	if s.Cache != nil && s.Abandoned == "" {
		s.Cache.verdicts[key] = v
		s.Cache.learn(key, v)
	}
	return v
}

// candidateSets returns sets of schedules to try one after another: with fewer faults than best
// has, the fewest first, and then with the same faults. more multiplies their number.
func (s *Shrinker) candidateSets(best outcome, more uint64) []iter.Seq[*fault.Schedule] {
	faults := s.restoreStrength(scheduleOf(best.before, best.entries).Faults)
	var out []iter.Seq[*fault.Schedule]
	for _, sets := range faultSubsets(faults) {
		out = append(out, s.withNewDraws(sets, more*s.rounds(sets, len(faults)), s.emptySchedule(best, 2)))
	}
	if len(faults) == 1 {
		out = append(out, s.withoutFaults(best, more))
	}
	if len(faults) <= fewFaults {
		out = append(out, s.withNewDraws([][]fault.Fault{faults}, more*sameFaultRounds, s.emptySchedule(best, 1)))
	}
	return out
}

// withNewDraws returns schedules with these sets of faults and new seeds. It takes turns, so that
// each set gets its chance when time is short.
func (s *Shrinker) withNewDraws(sets [][]fault.Fault, rounds uint64, bare *fault.Schedule) iter.Seq[*fault.Schedule] {
	draws := kernel.NewStream(s.Schedule.Seed, "guess")
	first := s.restarts // it must not matter how far workers have looked ahead
	s.restarts += rounds * uint64(len(sets))
	return func(yield func(*fault.Schedule) bool) {
		n := first
		for round := range rounds {
			for _, faults := range sets {
				n++
				c := *bare
				c.Seed = draws.At(n)
				c.Faults = s.perturb(faults, round, c.Seed, runShapeOf(bare).faultsEnd())
				if !yield(&c) {
					return
				}
			}
		}
	}
}

// withoutFaults returns longer schedules without faults: what needs no fault may need time.
func (s *Shrinker) withoutFaults(best outcome, more uint64) iter.Seq[*fault.Schedule] {
	draws := kernel.NewStream(s.Schedule.Seed, "guess-without")
	bare := s.emptySchedule(best, 4)
	return func(yield func(*fault.Schedule) bool) {
		for n := range more * s.noFaultRounds() {
			c := *bare
			if c.Seed = draws.At(n); !yield(&c) {
				return
			}
		}
	}
}

// noFaultRounds returns how many candidates have no faults.
func (s *Shrinker) noFaultRounds() uint64 {
	if s.slow {
		return 2
	}
	return 16
}

// restoreStrength gives faults back the strength that they have in the original schedule.
func (s *Shrinker) restoreStrength(faults []fault.Fault) []fault.Fault {
	out := slices.Clone(faults)
	for i := range out {
		f := &out[i]
		if n := slices.IndexFunc(s.Schedule.Faults, func(b fault.Fault) bool { return b.ID == f.ID }); n >= 0 {
			whole := s.Schedule.Faults[n]
			f.For, f.Rate, f.Amount = whole.For, whole.Rate, whole.Amount
		}
	}
	return out
}

// rounds returns how often each of these sets is tried: less often if there are many sets, or if
// many faults are left, because runs take longer then.
func (s *Shrinker) rounds(sets [][]fault.Fault, left int) uint64 {
	if len(sets) == 0 {
		return 0
	}
	if len(sets[0]) == 0 { // no faults
		return s.noFaultRounds()
	}
	tries := 240
	if left > fewFaults {
		tries = 48
	}
	return uint64(max(8, tries/len(sets)))
}

// faultSubsets returns proper subsets of the faults: none, one, two, and all but one. Of many
// faults it takes the first and the last of each sort.
func faultSubsets(whole []fault.Fault) (out [4][][]fault.Fault) {
	n := len(whole)
	if n > 0 {
		out[0] = [][]fault.Fault{nil}
	}
	first, last := firstAndLastOfSort(whole)
	if n <= fewFaults {
		first, last = whole, whole
	}
	for _, f := range first {
		if n > 1 {
			out[1] = append(out[1], []fault.Fault{f})
		}
		for j := range last {
			if n > 2 && f.ID != last[j].ID && (n > fewFaults || f.At <= last[j].At) {
				out[2] = append(out[2], []fault.Fault{f, last[j]})
			}
		}
	}
	for i := range whole {
		if n > 3 && n <= fewFaults {
			out[3] = append(out[3], slices.Delete(slices.Clone(whole), i, i+1))
		}
	}
	return out
}

// emptySchedule returns a schedule without items. Its run is that many times as long as the best
// one takes to fail, and never longer than the original one, so that candidates cost little.
func (s *Shrinker) emptySchedule(best outcome, times time.Duration) *fault.Schedule {
	h := runShapeOf(scheduleOf(best.before, best.entries))
	length := h.faultsEnd()
	if inRun(best.failure) {
		length = min(length, justAfter(best.failure.Time))
	}
	h.resize(min(times*length, runShapeOf(s.Schedule).faultsEnd()))
	c := *s.Schedule
	c.Quiet, c.Duration, c.Faults, c.Choices, c.Expect = h.quiet, h.duration, nil, []kernel.Choice{}, nil
	return &c
}

// perturb varies faults: the first rounds change their targets, later ones also move them to
// another time before end, shorten them, and pick another profile of the test's rules. key seeds
// these decisions.
func (s *Shrinker) perturb(faults []fault.Fault, round, key uint64, end time.Duration) []fault.Fault {
	var out []fault.Fault
	switch round % perturbations {
	case 0:
		out = slices.Clone(faults)
	case 1:
		out = Retarget(faults)
	case 2:
		out = s.widenTargets(faults, fault.Majority)
	default:
		out = s.widenTargets(faults, fault.All)
	}
	if round < perturbations {
		return out
	}
	for i := range out {
		out[i] = s.moveInTime(out[i], kernel.NewStream(key, out[i].ID), round/perturbations%2 == 1, end)
	}
	slices.SortStableFunc(out, func(a, b fault.Fault) int { return cmp.Compare(a.At, b.At) })
	return out
}

// moveInTime moves a fault to another time, preferably an early one, because a system does most
// things for the first time then. In odd turns the fault is also shorter, and a trigger waits for
// fewer occurrences; in even turns triggers are removed.
func (s *Shrinker) moveInTime(f fault.Fault, draws kernel.Stream, odd bool, end time.Duration) fault.Fault {
	f.At = time.Duration(draws.Between(0, 0, draws.Between(1, 0, int64(end)-1)))
	known := s.profiles(f.Kind)
	if n := draws.Between(2, 0, 2*int64(len(known))-1); n < int64(len(known)) { // every other time
		f.Profile = known[n]
	}
	if odd && f.For > time.Millisecond {
		// half of the time it ends at once
		f.For = max((f.For >> draws.Between(3, 0, 2*maxHalvings)).Truncate(time.Millisecond), time.Millisecond)
	}
	switch {
	case f.When.Site != "": // it strikes another call of its site
	case odd && f.When.Nth > 0:
		f.When.Nth = int(draws.Between(4, 1, int64(f.When.Nth)))
		f.At = 0
	default:
		f.When = fault.Trigger{}
		if f.Target.Pick == fault.Self {
			f.Target.Pick = fault.One // without a trigger there is no self
		}
	}
	return f
}

// widenTargets makes faults hit more nodes of their group, regardless of roles, up to what the
// system must tolerate.
func (s *Shrinker) widenTargets(faults []fault.Fault, pick fault.Pick) []fault.Fault {
	out := Retarget(faults)
	for i := range out {
		t := &out[i].Target
		if len(t.Nodes) > 0 || t.Group == "" {
			continue
		}
		if to := min(pickRank(pick), s.maxPick(out[i].Kind)); to > pickRank(t.Pick) {
			t.Pick, t.Role = picks[to], ""
		}
	}
	return out
}

// firstAndLastOfSort returns the first and the last fault of each kind and profile that took
// effect: few enough to try every pair.
func firstAndLastOfSort(faults []fault.Fault) (first, last []fault.Fault) {
	sorts := map[string]int{}
	for _, f := range faults {
		if f.Outcome != fault.Fired {
			continue
		}
		sort := fmt.Sprint(f.Kind, f.Profile)
		i, met := sorts[sort]
		if !met {
			i = len(first)
			sorts[sort] = i
			first, last = append(first, f), append(last, f)
		}
		last[i] = f
	}
	return first, last
}

// Retarget makes each fault draw its target nodes again.
func Retarget(faults []fault.Fault) []fault.Fault {
	var out []fault.Fault
	for _, f := range faults {
		if len(f.Target.Nodes) > 0 || f.Target.Group != "" {
			f.Nodes = nil
		}
		f.Outcome, f.Aim = "", ""
		out = append(out, f)
	}
	return out
}
