package shrinker

import (
	"slices"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/shrink"
)

// weakerFault returns weaker variants of a fault, the weakest first.
func weakerFault(whole *fault.Fault) []item {
	var out []item
	vary := func(change func(f *fault.Fault)) {
		f := *whole
		f.Nodes = slices.Clone(f.Nodes)
		if change(&f); (item{fault: &f}).key() != (item{fault: whole}).key() {
			out = append(out, item{fault: &f})
		}
	}
	switch whole.Kind { // a simpler kind that has a part of the effect
	case fault.ClockStepDown, fault.CrashLoop:
		vary(func(f *fault.Fault) { f.Kind, f.Amount, f.Count = fault.Kill, 0, 0 })
	case fault.CrashRecovery:
		vary(func(f *fault.Fault) { f.Kind, f.Count = fault.PowerLoss, 0 })
	}
	if len(whole.Nodes) > 1 {
		for i := range whole.Nodes {
			vary(func(f *fault.Fault) { f.Nodes = slices.Delete(f.Nodes, i, i+1) })
		}
	}
	if whole.When.Site != "" { // the first call of the site, whenever it comes
		vary(func(f *fault.Fault) { f.At = 0 })
	}
	for _, nth := range []int{1, whole.When.Nth / 2} { // sooner, so that less is needed
		if nth > 0 && nth < whole.When.Nth {
			vary(func(f *fault.Fault) { f.When.Nth = nth })
		}
	}
	for _, part := range []time.Duration{10, 2} {
		vary(func(f *fault.Fault) {
			if f.For/part >= time.Millisecond {
				f.For = (f.For / part).Truncate(time.Millisecond)
			}
		})
		vary(func(f *fault.Fault) {
			if f.Rate/int64(part) != 0 { // 0 can mean all
				f.Rate /= int64(part)
			}
		})
		vary(func(f *fault.Fault) { f.Count = max(f.Count/int64(part), min(f.Count, 1)) })
		vary(func(f *fault.Fault) {
			if f.Amount.Abs()/part >= time.Millisecond {
				f.Amount = (f.Amount / part).Truncate(time.Millisecond)
			}
		})
	}
	return out
}

// preferKills replaces each power loss with a kill if that is enough. A story that keeps a needless power loss makes
// the reader add a sync that does not help. It comes last, because the strategies join faults of one kind.
func (s *Shrinker) preferKills(best outcome) outcome {
	const few = 4 // faults that are each worth a run, even after the search
	if best.left().Faults > few {
		return best
	}
	for i, e := range best.entries {
		cutsPower := e.fault != nil && (e.fault.Kind == fault.PowerLoss || e.fault.Kind == fault.Outage)
		if !cutsPower || !s.mayFinish(s.budget.last) {
			continue
		}
		kill, entries := *e.fault, slices.Clone(best.entries)
		kill.Kind, kill.Profile = fault.Kill, ""
		if entries[i].fault = &kill; s.test(scheduleOf(best.before, entries)) == shrink.Same {
			best.entries = entries
		}
	}
	return best
}

// join returns the faults that may replace two items, and that the system must tolerate.
func (s *Shrinker) join(a, b item) []item {
	return slices.DeleteFunc(a.join(b, s.nodesHit), func(e item) bool { return !s.allowed(e.fault.Kind, len(e.fault.Nodes)) })
}

// join returns single faults that may replace two: of the same kind, on the nodes of both or on
// all nodes that the kind has hit, at the time of either one, or lasting as long as both if they
// overlap; or of a kind that combines the two.
func (e item) join(other item, everyone func(fault.Kind) []string) []item {
	switch {
	case e.fault == nil || other.fault == nil:
		return nil
	case e.fault.Kind != other.fault.Kind:
		return append(e.mergeClockAndCrash(other), other.mergeClockAndCrash(e)...)
	}
	if e.fault.At > other.fault.At {
		e, other = other, e
	}
	end := max(e.fault.At+e.fault.For, other.fault.At+other.fault.For)
	nodes := slices.Concat(e.fault.Nodes, other.fault.Nodes)
	slices.Sort(nodes)
	nodes, all := slices.Compact(nodes), everyone(e.fault.Kind)
	meet := e.fault.When == other.fault.When && e.fault.At+e.fault.For >= other.fault.At
	var out []item
	for _, like := range []item{other, e} {
		both := *like.fault
		both.Nodes, both.For = nodes, max(e.fault.For, other.fault.For)
		out = append(out, item{fault: &both, index: like.index})
		if long := both; meet && end > both.At+both.For {
			long.For = end - both.At
			out = append(out, item{fault: &long, index: like.index})
		}
		if wide := both; len(all) > len(nodes) && len(nodes) > 0 {
			wide.Nodes = all
			out = append(out, item{fault: &wide, index: like.index})
		}
	}
	return out
}

// mergeClockAndCrash returns faults that step a clock while the process is down, if e steps a
// clock and down is a crash. A clock offset also steps back when it ends.
func (e item) mergeClockAndCrash(down item) (out []item) {
	crashes := []fault.Kind{fault.Kill, fault.PowerLoss, fault.Outage, fault.CrashRecovery}
	if e.fault.Kind != fault.ClockStep && e.fault.Kind != fault.ClockOffset || !slices.Contains(crashes, down.fault.Kind) {
		return nil
	}
	amounts := []time.Duration{e.fault.Amount}
	if e.fault.Kind == fault.ClockOffset {
		amounts = append(amounts, -e.fault.Amount)
	}
	for _, amount := range amounts {
		both := *down.fault
		both.Kind, both.Amount, both.Count, both.Profile = fault.ClockStepDown, amount, 0, ""
		out = append(out, item{fault: &both, index: down.index})
	}
	return out
}
