package cluster

import (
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
