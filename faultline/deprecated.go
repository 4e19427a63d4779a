package faultline

// Judge adds a check of the client history.
//
// Deprecated: use [World.CheckHistory].
func (w *World) Judge(name string, by HistoryCheck) { w.CheckHistory(name, by) }

// Observe does nothing.
//
// Deprecated: it named states for Options.Guide. Remove the call.
func (w *World) Observe(string) {}

// Verdicts of a [Ledger] under their old names.
const (
	// Kept is the old name of VerdictKept.
	//
	// Deprecated: use [VerdictKept].
	Kept = VerdictKept
	// Unavoidable is the old name of VerdictUnavoidable.
	//
	// Deprecated: use [VerdictUnavoidable].
	Unavoidable = VerdictUnavoidable
	// Refused is the old name of VerdictRefused.
	//
	// Deprecated: use [VerdictRefused].
	Refused = VerdictRefused
	// Lost is the old name of VerdictLost.
	//
	// Deprecated: use [VerdictLost].
	Lost = VerdictLost
)

// Answers to a [Ledger] under their old names.
const (
	// There is the old name of AnswerPresent.
	//
	// Deprecated: use [AnswerPresent].
	There = AnswerPresent
	// Missing is the old name of AnswerMissing.
	//
	// Deprecated: use [AnswerMissing].
	Missing = AnswerMissing
	// Nothing is the old name of AnswerNone.
	//
	// Deprecated: use [AnswerNone].
	Nothing = AnswerNone
)
