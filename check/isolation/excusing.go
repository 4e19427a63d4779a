package isolation

import (
	"iter"

	"github.com/hmdsefi/faultline/history"
)

// CheckExcusing is like [Checker.Check], but also calls excused with the
// reason for each excused transaction.
func (c Checker) CheckExcusing(ops iter.Seq[*history.Operation], excused func(reason string)) error {
	report := c.Report
	c.Report = func(r *Result) {
		for _, e := range r.Excused {
			excused(e.Reason)
		}
		if report != nil {
			report(r)
		}
	}
	return c.Check(ops)
}
