package diagnose

import (
	"slices"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/internal/finding"
)

// mayHaveResent reports whether a lost answer can have doubled a statement.
func (f *Failed) mayHaveResent() bool {
	losesAnswer := func(at fault.Fault) bool { return at.Kind == fault.LoseAnswer || at.Kind == fault.CutAnswer }
	return f.hasWrongEffect() && slices.ContainsFunc(f.Result.System.Injector.Faults(), losesAnswer)
}

func (f *Failed) hasWrongEffect() bool {
	return f.Cause.Trigger == finding.FailedCall && f.Cause.IsOfFields() && !f.Cause.IsLost
}

// blameResending joins the failures in which a node has sent a statement twice. A driver that does so
// doubles every change. The trace cannot tell it from a loop of the program, so it is no root, and an entry
// still covers only its steps and fields.
func (f *Failed) blameResending(all []access) {
	if first, ok := resentStatement(all); ok {
		f.Cause.Code = append(f.Cause.Code, finding.ResentBy+withoutNumbers(first.by.node))
		f.Advice = "the statement at " + first.lines[0] + " has run twice, because its connection broke\n" +
			"unless your code repeats it, the driver has returned ErrBadConn too late, and database/sql has done so"
	}
}

// resentStatement returns a change that is a transaction of its own and the last use of its connection, and
// that its request sends again with the same values.
func resentStatement(all []access) (_ access, ok bool) {
	for i, first := range all {
		if !first.Changes || first.text == "" || first.err != "" || first.by.task == 0 || len(first.lines) == 0 {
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
