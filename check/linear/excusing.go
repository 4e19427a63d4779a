package linear

import (
	"fmt"
	"iter"

	"github.com/hmdsefi/faultline/history"
	"github.com/hmdsefi/faultline/human"
)

// CheckExcusing is like [Checker.Check], but also calls excused with the reason
// for each operation whose result or retry is excused. It calls excused too when
// a search reaches its limits and AllowUnknown lets it pass.
func (c Checker) CheckExcusing(ops iter.Seq[*history.Operation], excused func(reason string)) error {
	report := c.Report
	c.Report = func(r *Result) {
		for _, e := range r.Excused {
			excused(e.Reason)
		}
		if r.Verdict == Unknown && c.AllowUnknown {
			excused(fmt.Sprintf("undecided after %s", human.Plural(r.Steps, "step")))
		}
		if report != nil {
			report(r)
		}
	}
	return c.Check(ops)
}
