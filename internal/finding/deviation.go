package finding

import (
	"slices"

	"github.com/hmdsefi/faultline/kernel"
)

// The ways in which a field can be wrong, for [kernel.Deviation]. Accepted entries store them.
const (
	Repeated = "repeated" // a list has further copies of expected items
	Extra    = "extra"    // a list has other unexpected items
	Missing  = "missing"  // a list lacks items
	TooHigh  = "too-high"
	TooLow   = "too-low"
	Changed  = "changed" // any other difference
)

// directions has those ways in the order in which an entry lists them.
var directions = []string{Repeated, Extra, Missing, TooHigh, TooLow, Changed}

// directionsOf returns the ways in which a field is wrong. An entry without any allows all ways.
func (c Cause) directionsOf(field string) (hows []string) {
	for _, d := range c.Deviations {
		if d.Field == field {
			hows = append(hows, d.How)
		}
	}
	return hows
}

// allows reports whether the cause has a field, with each way in which it is wrong in another failure.
func (c Cause) allows(field string, other Cause) bool {
	own := c.directionsOf(field)
	return slices.Contains(c.Fields, field) && (len(own) == 0 || includes(own, other.directionsOf(field)))
}

// Allowed returns the fields of a recorded cause, except those that a failure has wrong in a new way.
func (c Cause) Allowed(failure Cause) []string {
	return slices.DeleteFunc(slices.Clone(c.Fields), func(field string) bool { return !c.allows(field, failure) })
}

// Accepted returns the fields of an entry that it hides in a failure. It lacks those that the failure has wrong in a way
// that the entry does not name.
func (c Cause) Accepted(failure Cause) []string {
	return slices.DeleteFunc(c.Allowed(failure), func(field string) bool {
		return len(c.directionsOf(field)) == 0 && !includes([]string{Changed}, failure.directionsOf(field))
	})
}

// sharesField reports whether some field is wrong in the same way in both causes.
func (c Cause) sharesField(other Cause) bool {
	return slices.ContainsFunc(other.Fields, func(field string) bool {
		return c.allows(field, other) || overlap(c.directionsOf(field), other.directionsOf(field))
	})
}

// agreesInFields reports whether two causes share a field, or have no fields.
func (c Cause) agreesInFields(other Cause) bool {
	return len(c.Fields)+len(other.Fields) == 0 || c.sharesField(other)
}

// deviationsWith returns the deviations of both causes. A field that may be wrong in all ways stays so.
func (c Cause) deviationsWith(other Cause) []kernel.Deviation {
	return union(c.Deviations, slices.DeleteFunc(slices.Clone(other.Deviations), c.leavesOpen))
}

// leavesOpen reports whether the cause has the field of a deviation, without saying how it is wrong.
func (c Cause) leavesOpen(d kernel.Deviation) bool {
	return slices.Contains(c.Fields, d.Field) && len(c.directionsOf(d.Field)) == 0
}
