package check

import (
	"iter"

	"github.com/hmdsefi/faultline/history"
)

// CheckExcusing is like [Durability.Check], but also calls excused with the reason for
// each excused lost item. Report is still called.
func (c Durability) CheckExcusing(ops iter.Seq[*history.Operation], excused func(reason string)) error {
	c.Report = also(c.Report, excused)
	return c.Check(ops)
}

// CheckExcusing is like [Queue.Check], but also calls excused with the
// reason for each excused element. Report is still called.
func (c Queue) CheckExcusing(ops iter.Seq[*history.Operation], excused func(reason string)) error {
	c.Report = also(c.Report, excused)
	return c.Check(ops)
}

// CheckExcusing is like [Set.Check], but also calls excused with the reason
// for each excused element. Report is still called.
func (c Set) CheckExcusing(ops iter.Seq[*history.Operation], excused func(reason string)) error {
	c.Report = also(c.Report, excused)
	return c.Check(ops)
}

// also tells two what is excused.
func also(report func(any, string), excused func(string)) func(any, string) {
	return func(what any, reason string) {
		excused(reason)
		if report != nil {
			report(what, reason)
		}
	}
}
