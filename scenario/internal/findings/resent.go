package findings

import (
	"slices"

	"github.com/hmdsefi/faultline/internal/finding"
	"github.com/hmdsefi/faultline/kernel/fact"
)

func (f *inquiry) hasWrongEffect() bool {
	return f.Cause.Trigger == finding.FailedCall && f.Cause.IsOfFields() && !f.Cause.IsLost
}

// blameResending joins the failures in which a node has sent a statement twice. A driver that does so
// doubles every change. The trace cannot tell it from a loop of the program, so it is no root, and an entry
// still covers only its steps and fields.
func (f *inquiry) blameResending(all accesses) {
	if first, ok := resentStatement(all); ok {
		f.Location = all.locationOf(first.lines, finding.Write)
		f.Cause.Damage, f.Cause.Places = finding.Duplicate, []string{"the driver of " + withoutNumbers(first.by.node)}
		f.Advice = "the statement at " + first.lines[0] + " has run twice, because its connection broke\n" +
			"unless your code repeats it, the driver has returned ErrBadConn too late, and database/sql has done so"
	}
}

// resentStatement returns a change that is a transaction of its own and the last use of its connection, and
// that its request sends again with the same values.
func resentStatement(all []access) (_ access, ok bool) {
	for i, first := range all {
		if !first.Changes || first.connection == (fact.Connection{}) || first.err != "" || first.by.task == 0 || len(first.lines) == 0 {
			continue
		}
		repeats := func(a access) bool {
			return a.by == first.by && a.text == first.text && a.err == "" && slices.Equal(a.lines, first.lines)
		}
		sharesConnection := func(a access) bool { return a.connection == first.connection }
		sharesTransaction := func(a access) bool { return a.transaction == first.transaction }
		if slices.ContainsFunc(all[i+1:], repeats) &&
			!slices.ContainsFunc(all[i+1:], sharesConnection) && !slices.ContainsFunc(all[:i], sharesTransaction) {
			return first, true
		}
	}
	return access{}, false
}
