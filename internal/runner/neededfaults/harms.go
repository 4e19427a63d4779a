package neededfaults

import (
	"cmp"
	"regexp"
	"slices"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/internal/finding"
	"github.com/hmdsefi/faultline/internal/runner/failure"
	"github.com/hmdsefi/faultline/internal/runner/variant"
	"github.com/hmdsefi/faultline/kernel"
)

// FindHarms completes the entry of a cause with what the faults have done to the programs.
func (c *Cause) FindHarms() {
	s := c.search
	calm := s.replay(withoutHits(variant.Without(s.schedule, s.schedule.Faults...))).System
	if calm == nil {
		return
	}
	usual := harmsOf(calm.Injector.Harms())
	isUsual := func(h finding.Harm) bool { return h.Kind == "" || slices.Contains(usual, h) }
	suffered := s.injector.Harms()
	for _, harms := range append(s.narrowed, suffered) {
		c.Variants = append(c.Variants, slices.DeleteFunc(harmsOf(slices.Concat(harms, s.crashes)), isUsual))
	}
	h, ok := c.lastHarm(suffered)
	// Earlier faults do not count if they only lead to code that no run reaches without a fault.
	if ok && !isUsual(h) && (len(c.faults) == 1 || !slices.ContainsFunc(usual, h.IsAt)) {
		c.Harm = &h
	}
	if c.Harm != nil && h.IsCrash() && len(c.faults) == 1 {
		c.Variants = [][]finding.Harm{withoutBystanders(c.Variants[0], h)}
		kill := c.faults[0].Fault
		kill.Kind, kill.Profile = fault.Kill, ""
		c.NeedsPowerLoss = c.faults[0].Kind == fault.PowerLoss && !s.failsWith(kill)
	}
}

// withoutBystanders drops the other calls that a crash has interrupted, because its own call is known to matter.
func withoutBystanders(all []finding.Harm, crash finding.Harm) []finding.Harm {
	return slices.DeleteFunc(all, func(h finding.Harm) bool { return h.IsCrash() && h != crash })
}

// lastHarm returns what the last fault has done to its call, if all faults were aimed at calls. A random fault
// harms many calls, and most of them do not matter.
func (c *Cause) lastHarm(suffered []fault.Harm) (_ finding.Harm, ok bool) {
	isRandom := func(f neededFault) bool { return !hasSite(f.Fault) }
	if len(c.faults) == 0 || slices.ContainsFunc(c.faults, isRandom) {
		return finding.Harm{}, false
	}
	firedAt := c.search.injector.FiredAt
	last := slices.MaxFunc(c.faults, func(a, b neededFault) int { return cmp.Compare(firedAt(a.ID), firedAt(b.ID)) })
	for _, h := range suffered {
		isItsHarm := h.Kind == last.Kind || h.Kind == fault.NoAnswer && last.Kind == fault.LoseAnswer
		if h.StruckBy == last.ID && isItsHarm && slices.Contains(last.Nodes, h.Node) {
			return harmOf(h), !harmOf(h).IsCrash() || c.search.failsAtNextCall(last.Fault)
		}
	}
	return finding.Harm{}, false
}

// failsAtNextCall reports whether a crash also does its harm at the next call of its site, if there is one.
// Otherwise the site may be a heartbeat that has only happened to come at a bad time.
func (s *causeSearch) failsAtNextCall(crash fault.Fault) bool {
	crash.When.Nth = max(crash.When.Nth, 1) + 1
	x := s.replay(withVariant(s.schedule, crash))
	return x.System != nil && (x.Failure != nil || x.System.Injector.FiredAt(crash.ID) == 0)
}

// DelayCrashes follows FindHarms. It moves each crash to later calls, one by one, for as long as the failure
// remains. The calls that it passes belong to one window, so their harms count too.
func (c *Cause) DelayCrashes() {
	s := c.search
	for _, f := range s.schedule.Faults {
		if !harmOf(fault.Harm{Kind: f.Kind}).IsCrash() || len(f.Nodes) != 1 {
			continue
		}
		later := moved(f, s.injector.FiredAt(f.ID), f.For)
		for n := 1; n <= singleMoves; n++ {
			later.When = fault.Trigger{Node: f.Nodes[0], Site: "*", Nth: n}
			failing := s.failingRun(withVariant(s.schedule, later))
			if failing == nil {
				break
			}
			isElsewhere := func(h fault.Harm) bool { return h.StruckBy != f.ID }
			s.noteCrashes(slices.DeleteFunc(failing.Harms(), isElsewhere))
		}
	}
	for i := range c.Variants {
		c.Variants[i] = append(c.Variants[i], harmsOf(s.crashes)...)
	}
}

// noteCrashes keeps where the processes of a failing variant have ended. A crash does harm during a whole span
// of calls, and an entry names only one of them.
func (s *causeSearch) noteCrashes(harms []fault.Harm) {
	for _, h := range harms {
		if harmOf(h).IsCrash() && !slices.Contains(s.crashes, h) {
			s.crashes = append(s.crashes, h)
		}
	}
}

func withoutHits(s *fault.Schedule) *fault.Schedule {
	isNoHit := func(c kernel.Choice) bool { return FaultOfHit(c).Kind == "" }
	return variant.WithoutChoices(s, slices.DeleteFunc(slices.Clone(s.Choices), isNoHit))
}

func harmsOf(all []fault.Harm) (harms []finding.Harm) {
	for _, h := range all {
		harms = append(harms, harmOf(h))
	}
	return harms
}

func harmOf(h fault.Harm) finding.Harm {
	return finding.Harm{
		Kind:     string(h.Kind),
		Node:     plain(number.ReplaceAllString(h.Node, "#")),
		Place:    failure.StableFunctions(h.Functions),
		Endpoint: plain(valuePart.ReplaceAllString(h.Endpoint, "*")),
	}
}

// valuePart matches a part of a path that has a digit.
var valuePart = regexp.MustCompile(`[^/]*\d[^/]*`)
