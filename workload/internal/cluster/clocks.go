package cluster

import (
	"cmp"
	"slices"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/workload/internal/spec"
)

// wrongClockRules returns the faults of the promise WrongClocks. A test without kills gets no restart with a wrong clock.
func (c *Cluster) wrongClockRules(phase time.Duration) fault.Rules {
	jump := lastingRule("wrong-clock", fault.ClockOffset, phase)
	jump.Amount = fault.Span{Min: -spec.LargestClockError, Max: spec.LargestClockError}
	if !c.HasFaults(fault.Kill) {
		return fault.Rules{jump}
	}
	start := lastingRule("wrong-clock-from-start", fault.ClockStepDown, phase)
	start.Amount, start.For = jump.Amount, fault.Span{Min: 20 * time.Millisecond, Max: time.Second}
	return fault.Rules{jump, start}
}

// hasWrongClocks reports whether the rules or the script move a wall clock by hours.
func (c *Cluster) hasWrongClocks() bool {
	isFar := func(kind fault.Kind, by time.Duration) bool {
		info, _ := kind.Info()
		return info.Effects&fault.MovesClock != 0 && by.Abs() >= spec.SmallestClockError
	}
	return c.hasRule(func(r fault.Rule) bool { return isFar(r.Kind, r.Amount.Min) || isFar(r.Kind, r.Amount.Max) }) ||
		slices.ContainsFunc(c.Parts.Plan.Script(), func(f fault.Fault) bool { return isFar(f.Kind, f.Amount) })
}

// ClockErrors are the faults of a run that have made clocks wrong, in the ways that the test has not promised to survive.
type ClockErrors []clockError

type clockError struct{ from, amount time.Duration }

// ClockErrors returns those of the faults so far.
func (c *Cluster) ClockErrors() (all ClockErrors) {
	for _, f := range c.Injector().Faults() {
		if f.Outcome == fault.Fired || f.Outcome == fault.Inert {
			all = append(all, clockError{f.At, c.clockErrorOf(f)})
		}
	}
	return slices.DeleteFunc(all, func(e clockError) bool { return e.amount == 0 })
}

// clockErrorOf returns how much a fault can change a time that servers measure.
func (c *Cluster) clockErrorOf(f fault.Fault) time.Duration {
	const million = 1_000_000
	info, _ := f.Kind.Info()
	switch lasts := cmp.Or(f.For, c.Quiet()); {
	case f.Kind == fault.Pause && f.Profile == "stop-clock", f.Kind == fault.ClockFreeze && (f.Profile == "all" || !c.Spec.WrongClocks):
		return lasts
	case f.Kind == fault.ClockDrift:
		return (lasts/million + 1) * time.Duration(f.Rate).Abs()
	case info.Area != fault.AreaClock, info.Effects&fault.MovesClock != 0 && c.Spec.WrongClocks:
		return 0
	}
	return f.Amount.Abs()
}

// By returns how far two clocks can have moved apart by a time.
func (all ClockErrors) By(at time.Duration) (sum time.Duration) {
	for _, e := range all {
		if e.from <= at {
			sum += e.amount
		}
	}
	return sum
}
