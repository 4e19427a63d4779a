package run

import (
	"slices"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/internal/runner/choice"
	"github.com/hmdsefi/faultline/kernel"
)

// BaselineName follows a seed in the name of the baseline that this seed needs. The baseline is the first run of a workload.
const BaselineName = "baseline"

// IsBaselineSchedule reports whether a schedule stands for the baseline of its seed. s may be nil.
func IsBaselineSchedule(s *fault.Schedule) bool {
	return s != nil && slices.ContainsFunc(s.Choices, func(c kernel.Choice) bool { return c.Point == choice.Baseline })
}
