package classify

import (
	"maps"
	"slices"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/internal/finding"
	"github.com/hmdsefi/faultline/internal/protocol"
	"github.com/hmdsefi/faultline/internal/runner/failure"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/internal/runner/variant"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/simgo"
)

// Known is the set of failures that do not end a search: those that people have accepted, and those that
// the search has reported already. The zero value is empty.
//
// An excuse covers a failure only in its own class. So when a failure first occurs in some kind of run, more runs
// find out which classes it can have. Later runs of that kind recognize the failure, and go on past it.
type Known struct {
	// ChecksStalls says that timing failures do not fail the test, so they must not hide a race that fails the same check.
	ChecksStalls  bool
	checkedStalls map[uint64]bool // by what they are about

	excuses []finding.Excuse
	wanted  *protocol.Failure // if set, all other failures are known
	met     []protocol.Excused
	covered map[occurrence]bool

	// These fields are about the current run.
	random   bool   // it has a seed of its own
	isolated string // the identity of the only failure that it shows; empty for a run of the search
}

// occurrence is a failure in a kind of run.
type occurrence struct {
	identity        string
	random, stalled bool
}

// Add makes a failure known.
func (k *Known) Add(e finding.Excuse) {
	k.excuses, k.checkedStalls = append(k.excuses, e), nil
	maps.DeleteFunc(k.covered, func(_ occurrence, covered bool) bool { return !covered })
}

// AllBut makes all failures known, except for those with the signature of a wanted failure. It ignores nil.
func (k *Known) AllBut(wanted *protocol.Failure) { k.wanted = wanted }

// IsWanted reports whether a finding is a wanted failure, in the same class and no rarer. wanted may be nil.
func IsWanted(wanted *protocol.Failure, found finding.Finding) bool {
	return wanted != nil && finding.Covers(found.Excuse(), wanted.Finding)
}

// Empty reports whether no failure is known.
func (k *Known) Empty() bool { return k == nil || len(k.excuses) == 0 && k.wanted == nil }

// OfOtherClass returns the entries that would cover a failure if they had its class.
func (k *Known) OfOtherClass(found finding.Finding) (entries []string) {
	for _, e := range k.excuses {
		if e.Entry != "" && finding.HasOtherClass(e, found) {
			entries = append(entries, e.Entry)
		}
	}
	return entries
}

// Met returns the known failures that have come up.
func (k *Known) Met() []protocol.Excused { return k.met }

// CutsRuns reports whether a known failure has come up that may have ended a run early. A leak shows only at the end.
func (k *Known) CutsRuns() bool {
	return k != nil && slices.ContainsFunc(k.met, func(f protocol.Excused) bool { return f.Class != finding.Leak })
}

// Recognizes reports whether a failure is known and has come up before. A run calls it, so that it can go on.
func (k *Known) Recognizes(f *kernel.Failure, stalled bool) bool {
	if k.isolated != "" {
		return failure.KeyOf(f).Identity() != k.isolated
	}
	return len(k.covered) > 0 && k.covered[k.occurrenceOf(f, stalled)]
}

func (k *Known) occurrenceOf(f *kernel.Failure, stalled bool) occurrence {
	if ClassOfKind(f) != "" {
		return occurrence{identity: failure.KeyOf(f).Identity()}
	}
	return occurrence{failure.KeyOf(f).Identity(), k.random, stalled}
}

// Covers reports whether a run has ended with a known data race, or with known nondeterminism. Those failures can come
// up outside of [Known.Filter], because they need not repeat.
func (k *Known) Covers(x *run.Result) bool {
	if k.Empty() || x.Failure == nil || x.System == nil {
		return false
	}
	class := ClassOfKind(x.Failure)
	return (class == finding.DataRace || class == finding.Nondeterminism) && k.judge(nil, run.Config{}, x)
}

// Filter returns an executor whose runs pass if their only failures are known.
func (k *Known) Filter(execute run.Executor) run.Executor {
	return func(c run.Config, deadline time.Time) *run.Result {
		if k.Empty() || k.isolated != "" {
			return execute(c, deadline)
		}
		var abandoned *run.Result // nothing can run after it
		try := func(c run.Config) *run.Result {
			if abandoned != nil {
				return abandoned
			}
			x := execute(c, deadline)
			if x.System == nil {
				abandoned = x
			}
			return x
		}
		for k.random = c.Seed != 0; ; c.Silent = true {
			x := try(c)
			if abandoned == nil && k.doubts(c, x) {
				c = recording(c)
				continue
			}
			if x.Failure == nil || abandoned != nil {
				return x
			}
			covered, isJudged := k.covered[k.occurrenceOf(x.Failure, x.System.Stalled)]
			if !isJudged {
				covered = k.judge(try, c, x)
			}
			switch {
			case abandoned != nil:
				return abandoned
			case !covered:
				return x
			case isJudged || !mayHideAnother(x.Failure): // otherwise the next run recognizes the failure, and goes on
				return passOver(x)
			}
			if c.Alternatives != nil && c.Alternatives.Reduction != nil { // it has moved on to its next schedule
				c = recording(c)
			}
		}
	}
}

// mostCheckedStalls limits the stalls of a test that are judged anew, because each takes about a dozen runs.
const mostCheckedStalls = 50

// doubts reports whether an enumerated run must be repeated, because a stall at a new place has caused a failure that is
// known only as a timing failure. It forgets the earlier judgment then.
func (k *Known) doubts(c run.Config, x *run.Result) bool {
	hasFailed := x.Failure != nil || x.System.Tally.FailedCheck
	if !k.ChecksStalls || c.Alternatives == nil || c.Replay == nil || !hasFailed || len(k.checkedStalls) == mostCheckedStalls {
		return false
	}
	choices := recording(c).Replay.Choices
	i := slices.IndexFunc(choices, simgo.IsStall)
	isForTiming := func(e finding.Excuse) bool { return e.Class == finding.Timing }
	if i < 0 || k.checkedStalls[choices[i].Of] || !slices.ContainsFunc(k.excuses, isForTiming) {
		return false
	}
	if k.checkedStalls == nil {
		k.checkedStalls = map[uint64]bool{}
	}
	k.checkedStalls[choices[i].Of] = true
	maps.DeleteFunc(k.covered, func(o occurrence, _ bool) bool { return o.stalled && !o.random })
	return true
}

// mayHideAnother reports whether a run can go on after a failure.
func mayHideAnother(f *kernel.Failure) bool {
	return f.Kind == failure.KindUser || f.Kind == simgo.KindLeak || f.Kind == simgo.KindRace
}

// passOver removes the failure that has ended a run.
func passOver(x *run.Result) *run.Result {
	x.Failure, x.System.Tally.EndedEarly = nil, true
	return x
}

// Isolate returns a function whose runs pass unless they have a certain failure.
func (k *Known) Isolate(try variant.Try, f *kernel.Failure) variant.Try {
	identity := failure.KeyOf(f).Identity()
	return func(c run.Config) *run.Result {
		k.isolated = identity
		defer func() { k.isolated = "" }()
		x := try(c)
		if x.Failure != nil && x.System != nil && failure.KeyOf(x.Failure).Identity() != identity {
			return passOver(x)
		}
		return x
	}
}

// judge decides whether the failure of a run is covered, and remembers that. c is how the run was made.
func (k *Known) judge(try variant.Try, c run.Config, x *run.Result) (covered bool) {
	f, s := x.Failure, signatureOf(x.Failure)
	covered = k.wanted != nil && !s.Fits(k.wanted.Excuse())
	fitting := slices.DeleteFunc(slices.Clone(k.excuses), func(e finding.Excuse) bool { return !s.Fits(e) })
	if len(fitting) > 0 {
		for _, v := range k.possibleVerdicts(k.Isolate(try, f), c, x, fitting) {
			for _, e := range fitting {
				if e.Allows(v.Class, v.frequency) {
					k.meet(f, v, e)
					covered = true
				}
			}
		}
	}
	if k.covered == nil {
		k.covered = map[occurrence]bool{}
	}
	k.covered[k.occurrenceOf(f, x.System.Stalled)] = covered
	return covered
}

// meet notes that an excuse has covered a failure.
func (k *Known) meet(f *kernel.Failure, v Verdict, e finding.Excuse) {
	found := FindingOf(f, v)
	i := slices.IndexFunc(k.met, func(m protocol.Excused) bool { return m.Class == found.Class && m.Signature == found.Signature })
	if i < 0 {
		i, k.met = len(k.met), append(k.met, protocol.Excused{Finding: found})
	}
	if !slices.Contains(k.met[i].By, e) {
		k.met[i].By = append(k.met[i].By, e)
	}
}

// possibleVerdicts returns the verdicts that the failure of a run can get once it is shrunk. fitting are the excuses with
// its signature.
func (k *Known) possibleVerdicts(try variant.Try, c run.Config, x *run.Result, fitting []finding.Excuse) (verdicts []Verdict) {
	f := x.Failure
	switch class := ClassOfKind(f); {
	case class != "" && slices.ContainsFunc(fitting, finding.Excuse.IsForEverySchedule): // no run could change the result
		return []Verdict{{Class: class, frequency: finding.Always}}
	case class != "":
		return []Verdict{Classify(try, x, f)}
	case variant.Replay(try, &fault.Schedule{}).Failure != nil:
		return []Verdict{{Class: finding.Alone}, classifyDefault(try, f)}
	}
	for _, e := range fitting {
		needsStall := e.Class == finding.Timing || e.Class == finding.Deadlock
		if e.Confirmed && (!needsStall || x.System.Stalled) {
			verdicts = append(verdicts, Verdict{Class: e.Class})
		}
	}
	return append(verdicts, k.rareVerdicts(try, c, x)...)
}

// rareVerdicts returns the verdicts that a failure can have which the default schedule does not have.
func (k *Known) rareVerdicts(try variant.Try, c run.Config, x *run.Result) []Verdict {
	// The systematic search has shown the failure without a stall. Stalls and seeds can then bring about the same order.
	isExplained := k.covered[occurrence{identity: failure.KeyOf(x.Failure).Identity()}]
	switch {
	case !isExplained && k.random && variant.Replay(try, &fault.Schedule{Seed: c.Seed}).Failure != nil:
		return []Verdict{{Class: finding.Chance}}
	case !isExplained: // if shrinking gives it another class, the excuse is confirmed afterward
		return []Verdict{Classify(try, try(recording(c)), x.Failure)}
	case x.System.Stalled:
		return []Verdict{{Class: finding.Order}, {Class: finding.Chance}, {Class: finding.Timing}}
	}
	return []Verdict{{Class: finding.Order}, {Class: finding.Chance}}
}

// recording returns how to repeat a run that has ended, with a full trace.
func recording(c run.Config) run.Config {
	again := run.Config{Seed: c.Seed, Replay: c.Replay, Level: kernel.LevelFull, Silent: true}
	if c.Replay != nil && c.Alternatives != nil {
		again.Replay = &fault.Schedule{Seed: c.Seed, Choices: slices.Concat(c.Replay.Choices, c.Alternatives.Implied)}
	}
	return again
}
