// Package failure derives the key of a failure, and says in a line what failed.
package failure

import (
	"fmt"
	"regexp"
	"strings"

	"github.com/hmdsefi/faultline/internal/finding"
	"github.com/hmdsefi/faultline/internal/mask"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/simgo"
)

// Kinds of failure beside those of the kernel. Package faultline exports and documents them.
const (
	KindFinal       = "final"       // a check after the run failed
	KindLiveness    = "liveness"    // something did not happen in time
	KindReadBack    = "read-back"   // the system's answers after the faults were wrong
	KindStartup     = "startup"     // the system did not become ready
	KindUser        = "user"        // World.Fail was called
	KindError       = "error"       // the code under test called t.Error
	KindDeterminism = "determinism" // two runs of a seed differed
	KindTimeout     = "timeout"     // an event did not end in real time
	KindLimit       = "limit"       // the run needed too many events
	KindCoverage    = "coverage"    // a property never held in the sweep
	KindAlways      = "always"      // a condition of World.Always did not hold
	KindDeadlock    = "deadlock"    // goroutines of a program can never continue
	KindUnreachable = "unreachable" // code that World.Unreachable forbids was reached
	KindWrongSetup  = "wrong setup" // the setup made mistakes, and nothing was run
)

// SetupCheck is the name of the check under which a failure of the setup is reported.
const SetupCheck = "setup"

// IsOverdue reports whether a failure is a check that has not passed by its deadline.
func IsOverdue(f *kernel.Failure) bool { return f.Kind == KindLiveness || f.Kind == KindReadBack }

// Headline says in a line what failed, where and when.
func Headline(f *kernel.Failure) string {
	what := fmt.Sprintf("%s %q failed", f.Kind, f.Check)
	if f.Check == f.Kind { // no check of the user
		what = f.Kind
	}
	switch f.Kind {
	case KindFinal, KindLiveness, KindReadBack:
		what = fmt.Sprintf("%s check %q failed", f.Kind, f.Check)
	case KindUser:
		what = fmt.Sprintf("check %q failed", f.Check)
	case KindAlways:
		what = fmt.Sprintf("condition %q failed", f.Check)
	case KindUnreachable:
		what = fmt.Sprintf("unreachable code %q was reached", f.Check)
	case kernel.KindPanic:
		what = "panic"
		if f.Check != kernel.KindPanic {
			what = fmt.Sprintf("panic in check %q", f.Check)
		}
	case kernel.KindFatal, KindError, KindTimeout, KindLimit, KindDeterminism, KindDeadlock, kernel.KindMisuse:
		what = f.Kind
	}
	what += fmt.Sprintf(" at %v, event %d", f.Time, f.Event)
	if f.Node != "" {
		what += ", node " + f.Node
	}
	return what
}

const maxOneLine = 160 // bytes of the message in OneLine

// OneLine returns the headline of a failure and the beginning of its message.
func OneLine(f *kernel.Failure) string {
	line, _, _ := strings.Cut(strings.TrimPrefix(f.Message, f.Kind+": "), "\n")
	if len(line) > maxOneLine {
		line = strings.ToValidUTF8(line[:maxOneLine], "") + "…"
	}
	return Headline(f) + ": " + line
}

// IsHang reports whether a failure is an ordinary test that was given up, although its goroutines could go on.
func IsHang(f *kernel.Failure) bool { return f.Kind == KindLimit && f.Facts != nil }

// IsTooBusy reports whether a failure is a system that has reached its limit of events. f may be nil.
func IsTooBusy(f *kernel.Failure) bool { return f != nil && f.Kind == KindLimit && !IsHang(f) }

const maxSite = 160 // bytes of a site

// Site distinguishes failures of the same check, independent of the seed: it is the function
// that failed in the user's code, or the first sentence of the message without its values.
// For a deadlock or a leak, the functions that wait follow. Pinned schedules store it.
func Site(f *kernel.Failure) string {
	if IsHang(f) {
		return finding.HangSite
	}
	if f.Kind == KindDeterminism {
		return finding.DifferenceSite
	}
	if function := culprit(f); function != "" {
		return function
	}
	line, _, _ := strings.Cut(f.Message, "\n")
	text := withoutValues(line)
	text = strings.ToValidUTF8(text[:min(len(text), maxSite)], "")
	if waits := blamedWaits(f); len(waits) > 0 {
		text += finding.WaitsIn + functionsOf(waits)
	}
	return text
}

// historyOperation is an operation as the history writes it.
var historyOperation = regexp.MustCompile(`\S+ \S+\(.*?\) (ok|fail|unknown|pending)\b.*? \[[^\[\]]*(\]|$)`)

// withoutValues returns the first sentence of a message with # in place of values: text in
// quotes or brackets, operations of the history, single letters, and words with a digit or an
// equals sign, such as names of nodes and keys. Adjacent values become one.
func withoutValues(line string) string {
	line = historyOperation.ReplaceAllString(mask.Quoted(line), mask.Value)
	line, _, _ = strings.Cut(mask.Bracketed(line), ". ")
	return mask.Sentence(line)
}

// IsDataRace reports whether a failure is a data race. The race detector forgets some accesses, so it can
// miss a race in one run of a seed and find it in the next. That is no lack of determinism.
func IsDataRace(f *kernel.Failure) bool { return f != nil && f.Kind == simgo.KindRace }

// IsRepeatable reports whether replays can tell more about a failure. Only such a failure can be accepted.
func IsRepeatable(f *kernel.Failure) bool {
	switch f.Kind {
	case simgo.KindRace, KindError: // package testing has marked the test as failed
		return false
	case KindDeterminism, KindTimeout, KindLimit, simgo.KindLoop: // replays say nothing, or take long
		return false
	case kernel.KindMisuse: // the run has tested nothing
		return false
	}
	return f.Check != SetupCheck
}
