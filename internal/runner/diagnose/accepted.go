package diagnose

import (
	"cmp"
	"slices"
	"strconv"

	"github.com/hmdsefi/faultline/internal/accepted"
	"github.com/hmdsefi/faultline/internal/finding"
	"github.com/hmdsefi/faultline/internal/protocol"
	"github.com/hmdsefi/faultline/internal/runner/failure"
	"github.com/hmdsefi/faultline/internal/runner/gotest"
	"github.com/hmdsefi/faultline/internal/runner/report"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/internal/runner/triage"
	"github.com/hmdsefi/faultline/kernel"
)

// Accepted has the accepted failures of a test that is no ordinary test. Only the test's own process needs them, because
// it repeats each run that has failed in a worker. The zero value accepts nothing.
type Accepted struct {
	test       string
	isScenario bool
	accepting  bool // new causes are recorded, and do not fail the test

	entries  []*entry
	newRuns  []finding.RunEntry // of the failures of written checks that are to be added
	examples []Example          // has the other such failures
}

// entry is a line of the file.
type entry struct {
	signature string
	line      int
	cause     *finding.Cause // nil for a finding.RunEntry; it learns the code of the failures that it covers
	isMet     bool
	isBroad   bool // it has covered a failure, and would cover another kind of harm too
}

// ReadAccepted reads the entries of a test.
func ReadAccepted(test gotest.Test, isScenario bool) (Accepted, error) {
	a := Accepted{test: test.Name, isScenario: isScenario, accepting: protocol.SweepsAccept()}
	module, _ := gotest.Directories()
	file, err := accepted.Read(module)
	for i, e := range file.Entries {
		if e.Class != finding.OfRun || e.Package != test.Package || finding.FailedTest(e.Signature) != test.Name {
			continue
		}
		own := &entry{signature: e.Signature, line: file.Lines[i]}
		if finding.IsCause(e.Signature) {
			cause, _ := finding.ParseCause(e.Signature) // accepted.Read has checked it
			own.cause = &cause
		}
		a.entries = append(a.entries, own)
	}
	return a, err
}

// IsEmpty reports whether no failure can be accepted.
func (a *Accepted) IsEmpty() bool { return len(a.entries) == 0 && !a.accepting }

// Met returns the signatures of the entries that have covered a failure.
func (a *Accepted) Met() (signatures []string) {
	for _, e := range a.entries {
		if e.isMet {
			signatures = append(signatures, e.signature)
		}
	}
	return signatures
}

// Example is a failure that --accept has met.
type Example struct {
	Diagnosis
	Failure *kernel.Failure
}

func (a *Accepted) noteNew(f *Failed) {
	example := Example{f.Diagnosis, f.Result.Failure}
	example.Schedule = nil // it can be large
	a.examples = append(a.examples, example)
}

// New returns the signatures that --accept must add. It also returns a failure for each signature
// of a scenario's finding. The other signatures quote their failures.
func (a *Accepted) New() (signatures []string, examples map[string]Example) {
	signatures, examples = finding.RunEntries(a.newRuns, a.Met()), map[string]Example{}
	var causes []finding.Cause
	for _, e := range a.examples {
		causes = append(causes, e.Cause)
	}
	for _, c := range finding.Entries(causes) {
		signatures = append(signatures, c.Signature(a.test))
		fits := func(e Example) bool { return e.Cause.Trigger == c.Trigger && c.Covers(e.Cause) }
		if i := slices.IndexFunc(a.examples, fits); i >= 0 {
			examples[c.Signature(a.test)] = a.examples[i]
		}
	}
	return signatures, examples
}

// BroadLines returns the line numbers of the entries that have covered a failure, and that do not say
// which harm they accept.
func (a *Accepted) BroadLines() (lines []string) {
	for _, e := range a.entries {
		if e.isBroad {
			lines = append(lines, strconv.Itoa(e.line))
		}
	}
	return lines
}

// Including returns entries that also cover some causes, and that accept nothing new.
func (a *Accepted) Including(causes []finding.Cause) *Accepted {
	wider := &Accepted{test: a.test, isScenario: a.isScenario, entries: slices.Clone(a.entries)}
	for _, c := range causes {
		wider.entries = append(wider.entries, &entry{signature: c.Signature(a.test), cause: &c})
	}
	return wider
}

// Verdict says what is left of a failed run behind its accepted causes.
type Verdict struct {
	// New is the run itself or a replay of it, with a failure that is not accepted. It is nil if there is none.
	New *Failed
	// Needs names the faults of that failure, if an entry has it with other faults.
	Needs string
	// Passed is the run as the search should see it, if all its failures are accepted findings of a scenario.
	Passed *run.Result
	// IsCutShort says that no replay has got past the accepted failures.
	IsCutShort bool
}

// Sift looks for a failure that is not accepted. An accepted cause can hide another, so the run is replayed without it.
func (a *Accepted) Sift(try triage.Try, c run.Config, x *run.Result) (v Verdict) {
	var pending []run.Config
	seen := map[string]bool{}
	v.IsCutShort = true
	for f := (&Failed{Config: c, Result: x}); ; pending = pending[1:] {
		isSameRun := f.Config.Replay == c.Replay
		if f.Result.Failure != nil {
			behind, needs, isAccepted := a.siftByFaults(try, f, seen)
			isSameRun = isSameRun && !isAccepted
			if !isAccepted && a.isScenario {
				behind, isAccepted = a.siftByCause(try, f)
			}
			if !isAccepted {
				return Verdict{New: f, Needs: needs}
			}
			pending = append(pending, behind...)
		}
		v.IsCutShort = v.IsCutShort && f.Result.Failure != nil
		if isSameRun {
			v.Passed = new(*f.Result)
			v.Passed.Failure = nil
		}
		if len(pending) == 0 {
			return v
		}
		f = &Failed{Config: pending[0], Result: try(pending[0])}
	}
}

// siftByFaults tries the entries that name faults and their places. The runs behind such an entry lack those faults, or
// have them at other calls. seen has the signatures for which the latter were made.
func (a *Accepted) siftByFaults(try triage.Try, f *Failed, seen map[string]bool) (behind []run.Config, needs string, ok bool) {
	if !IsRepeatable(f.Result) {
		return nil, "", false
	}
	adds := a.accepting && (!a.isScenario || isWritten(f.Result.Failure))
	words := finding.RunEntry{Failure: triage.RunFailure(a.test, f.Result.Failure)}
	needsHarms := adds || a.find(words.MaySuffer) != nil
	if !needsHarms && a.find(words.MayFit) == nil {
		return nil, "", false
	}
	full := f.record(try)
	if full == nil {
		return nil, "", false
	}
	if isOfOverlap(full.Failure) && a.meetsRace(words, full) {
		return nil, "", true
	}
	cause := triage.FindRunCause(func(c run.Config) *run.Result {
		c.Excused = f.Config.Excused
		return try(c)
	}, a.test, full)
	if needsHarms {
		cause.FindHarms()
	}
	isExact := func(signature string) bool { return signature == cause.Signature() }
	switch e := cmp.Or(a.find(isExact), a.find(cause.Fits)); {
	case e != nil:
		e.isMet, e.isBroad = true, e.isBroad || failure.KeyOf(full.Failure).Breach != nil
	case a.find(words.MaySuffer) != nil && a.meetsHarms(&cause):
	case !adds:
		return nil, cause.Needs(), false
	default:
		a.newRuns = append(a.newRuns, cause.RunEntry)
	}
	if rest := cause.RemovedFrom(full.System.Schedule()); rest != nil {
		behind = append(behind, f.replaying(rest, f.Config.Level))
	}
	if !seen[cause.Signature()] {
		seen[cause.Signature()] = true
		for _, gap := range cause.Gaps {
			behind = append(behind, f.replaying(gap, f.Config.Level))
		}
	}
	return behind, "", true
}

// meetsRace reports whether entries of an earlier release cover the race in a recorded run, and marks them.
func (a *Accepted) meetsRace(words finding.RunEntry, full *run.Result) (isMet bool) {
	window := windowOf(accessesOf(full.Sim().Records()), report.FileOf)
	for _, e := range a.entries {
		if words.FitsRace(e.signature, window) {
			e.isMet, e.isBroad, isMet = true, true, true
		}
	}
	return isMet
}

// meetsHarms reports whether the entries that name harms cover a failure, and marks them.
func (a *Accepted) meetsHarms(failed *triage.RunCause) bool {
	var signatures []string
	for _, e := range a.entries {
		signatures = append(signatures, e.signature)
	}
	if failed.Suffers(signatures) == nil {
		failed.DelayCrashes()
	}
	met := failed.Suffers(signatures)
	for _, e := range a.entries {
		e.isMet = e.isMet || slices.Contains(met, e.signature)
	}
	return met != nil
}

func (a *Accepted) find(fits func(signature string) bool) *entry {
	for _, e := range a.entries {
		if e.cause == nil && fits(e.signature) {
			return e
		}
	}
	return nil
}
