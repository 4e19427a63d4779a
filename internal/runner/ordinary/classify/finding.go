package classify

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/hmdsefi/faultline/human"
	"github.com/hmdsefi/faultline/internal/finding"
	"github.com/hmdsefi/faultline/internal/runner/failure"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/simgo"
)

// FindingOf describes a failure for the summary and for the file of accepted failures.
func FindingOf(f *kernel.Failure, v Verdict) finding.Finding {
	s := signatureOf(f)
	s.Frequency, s.IsFragile = v.frequency, v.Class == finding.Timing
	_, cause, _ := strings.Cut(s.Brief, failure.Separator)
	if strings.HasPrefix(f.Message, finding.NoMessage) || f.Kind == failure.KindLimit {
		_, cause, _ = strings.Cut(s.Whole, failure.Separator)
	}
	found := finding.Finding{
		Class:      v.Class,
		Signature:  s.String(),
		Cause:      f.Kind + failure.Separator + cause + failure.Separator + failure.Reason(f),
		Headline:   headline(f),
		Always:     v.Always(),
		IsTestFlaw: failure.LogsLate(f) || v.countsEnding,
		Switches:   v.switches,
		Pacer:      v.pacer,
		Delay:      v.Delay,
		Timer:      v.Timer,
		Indistinct: whyIndistinct(f),
	}
	found.File, found.Line = blamedLine(f)
	if f.Kind == failure.KindUser { // two checks can have the same source text
		found.Cause += fmt.Sprintf("%s%s:%d", failure.Separator, filepath.Base(found.File), found.Line)
	}
	if f.Kind == failure.KindUser && v.Class == finding.Order { // different races can end in one helper's check
		for _, call := range failure.Calls(f) {
			found.Cause += fmt.Sprintf(" %s:%d", filepath.Base(call.File), call.Line)
		}
	}
	if v.countsEnding && found.File != "" {
		found.Headline = fmt.Sprintf("%s:%d: %s", filepath.Base(found.File), found.Line, v.Why)
		found.Cause = found.Headline
	}
	if v.stuck.File != "" {
		found.File, found.Line = sourcePath(v.stuck), v.stuck.Line
		found.Headline = fmt.Sprintf("a goroutine waits forever at %s:%d; %s", filepath.Base(found.File), found.Line, found.Headline)
	}
	if v.Delay > 0 {
		found.Headline += fmt.Sprintf(" (held up for %v)", rounded(v.Delay))
	}
	return found
}

// whyIndistinct says why a failure cannot be told from other failures of its test. It returns "" if it can.
func whyIndistinct(f *kernel.Failure) string {
	switch {
	case f.Kind == failure.KindTimeout:
		return "it was stopped in real time, so the place where it hangs is not known; fix it, or leave it out with -skip"
	case f.Kind == simgo.KindRace && f.Stack == "":
		return "GORACE sends the report of the race elsewhere; remove log_path and halt_on_error from it"
	case f.Facts != nil && f.Facts.Indistinct:
		return "nothing says which check has failed; let the check call t.Error with a message, or leave the test out with -skip"
	}
	return ""
}

// blamedLine returns the first line of the user's code that a failure is about. The path is empty if there is none.
func blamedLine(f *kernel.Failure) (path string, line int) {
	for _, place := range slices.Concat(failure.Places(f), failure.Calls(f)) {
		if info, err := os.Stat(sourcePath(place)); err == nil && !info.IsDir() && !failure.InDependency(place) {
			return sourcePath(place), place.Line
		}
	}
	return "", 0
}

// headline says in one line what has failed, and where.
func headline(f *kernel.Failure) string {
	var places []string
	for _, p := range failure.Places(f) {
		if p.File == "" { // in the standard library
			places = append(places, p.Function)
			continue
		}
		places = append(places, fmt.Sprintf("%s:%d", filepath.Base(p.File), p.Line))
	}
	first, _, _ := strings.Cut(failure.WithoutColors(f.Message), "\n")
	if first == finding.NoMessage {
		first = cmp.Or(failure.Unlogged(f.Facts), first)
	}
	if f.Facts != nil && strings.HasSuffix(first, "unexpected error:") { // testify quotes it in the next line
		quoted, _, _ := strings.Cut(f.Facts.Reason, "\n")
		first = strings.TrimSpace(first + " " + quoted)
	}
	first = human.Shorten(first, 2*mostQuoted)
	switch {
	case len(places) == 0:
		return first
	case f.Kind == simgo.KindLeak:
		return "a goroutine waits forever at " + places[0]
	case f.Kind == simgo.KindDeadlock:
		return "goroutines wait forever at " + human.List(places, 3)
	case f.Kind == kernel.KindPanic:
		return places[0] + ": panic: " + strings.TrimPrefix(first, "panic: ")
	}
	return first
}
