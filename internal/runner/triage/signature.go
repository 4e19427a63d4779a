package triage

import (
	"regexp"
	"slices"
	"strings"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/internal/protocol"
	"github.com/hmdsefi/faultline/internal/runner/failure"
	"github.com/hmdsefi/faultline/kernel"
)

// signature identifies a failure among those of a test function, also after unrelated edits. Its text has these fields:
//
//	CHECK | SITE | source of the places... | reason | source of the calls... | frequency or "fragile" | @marks
//
// A brief signature ends after the places. Version 1 of the file of accepted failures has only brief signatures.
// A whole signature begins with the subtest that was running, if its check does not name that subtest.
type signature struct {
	brief     string
	whole     string // without the last two fields
	frequency frequency
	isFragile bool // its class is timing, and races were told apart from that class
	marks     []string
}

const (
	separator    = " | "
	marksField   = separator + "@"
	fragileField = separator + "fragile"
)

var frequencyFields = [...]string{byDefault: separator + "in the default order", always: separator + "in every schedule"}

// unstable matches the folders in the name of a function, and the numbers that the compiler gives closures.
var unstable = regexp.MustCompile(`([\w.~%-]+/)+|\.(func|gowrap|deferwrap)\d+(\.\d+)*|-range\d+`)

func signatureOf(f *kernel.Failure) signature {
	var s signature
	fields := []string{f.Check, stableSite(f)}
	var places []quote
	for _, place := range failure.Places(f) {
		if q := quoteOf(place); q.code != "" {
			fields, s.marks, places = append(fields, q.code), append(s.marks, q.mark), append(places, q)
		}
	}
	s.brief = join(fields)
	if reason := failure.Reason(f); reason != "" {
		fields = append(fields, reason)
	}
	for _, call := range failure.Calls(f) {
		if q := quoteOf(call); q.code != "" && !slices.Contains(places, q) {
			fields, s.marks, places = append(fields, q.code), append(s.marks, q.mark), append(places, q)
		}
	}
	if f.Facts != nil && f.Facts.Subtest != "" {
		fields = slices.Insert(fields, 0, f.Facts.Subtest)
	}
	s.whole = join(fields)
	return s
}

func join(fields []string) string {
	return strings.TrimSpace(artifact.Visible(strings.Join(fields, separator)))
}

// stableSite returns the site of a failure without what an unrelated edit can change.
func stableSite(f *kernel.Failure) string {
	site := failure.Site(f)
	switch f.Kind {
	case failure.KindUser:
		return site
	case failure.KindDeterminism: // its text depends on where two runs happen to differ
		return "two runs differ"
	}
	if _, functions, ok := strings.Cut(site, protocol.WaitsIn); ok { // the sentence before them is always the same
		site = functions
	}
	return unstable.ReplaceAllString(site, "")
}

func (s signature) String() string {
	if s.isFragile {
		return s.whole + fragileField + marksField + strings.Join(s.marks, " ")
	}
	return s.whole + frequencyFields[s.frequency] + marksField + strings.Join(s.marks, " ")
}

// parseSignature reads a recorded signature. The result has either its brief form or its whole form.
func parseSignature(text string) signature {
	text = failure.Upgraded(text)
	at := strings.LastIndex(text, marksField)
	if at < 0 {
		return signature{brief: text}
	}
	s := signature{marks: strings.Fields(text[at+len(marksField):])}
	text, s.isFragile = strings.CutSuffix(text[:at], fragileField)
	for i, field := range frequencyFields {
		if whole, ok := strings.CutSuffix(text, field); ok {
			s.whole, s.frequency = whole, frequency(i)
		}
	}
	return s
}

// matches reports whether a recorded signature stands for this failure. It does not compare how often they occur.
func (s signature) matches(recorded signature) bool {
	if recorded.whole == "" {
		return recorded.brief == s.brief
	}
	return recorded.whole == s.whole && slices.EqualFunc(recorded.marks, s.marks, sameMark)
}

// fits reports whether an excuse is for this failure, leaving its class aside.
func (s signature) fits(e protocol.Excuse) bool {
	namesNoCheck := strings.HasSuffix(e.Signature, failure.NoMessage) || strings.Contains(e.Signature, noNativeError)
	recorded := parseSignature(e.Signature)
	if namesNoCheck && recorded.whole == "" && (e.Class == protocol.Alone || e.Class == protocol.Native) {
		return false // it would switch its test off
	}
	return s.matches(recorded)
}

// Covers reports whether an excuse covers a failure whose class is known.
func Covers(e protocol.Excuse, found protocol.Finding) bool {
	now := parseSignature(found.Signature)
	if brief := failure.Upgraded(e.Signature); strings.Contains(separator+now.whole+separator, separator+brief+separator) {
		now.brief = brief
	}
	return hasClassOf(e, found.Class, found.Former) && now.fits(e) && now.frequency <= coveredFrequency(e)
}

// hasClassOf reports whether an excuse has the class of a failure. An entry may be older than a correction of that class.
func hasClassOf(e protocol.Excuse, class, former protocol.Class) bool {
	return e.Class == class || e.Class == former && e.Entry != "" && !isOnlyForTiming(e)
}

// isOnlyForTiming reports whether an excuse is for a fragile test, and so must not cover a race that fails the same check.
func isOnlyForTiming(e protocol.Excuse) bool {
	return e.Class == protocol.Timing && parseSignature(e.Signature).isFragile
}

// coveredFrequency returns how often the failure of an excuse may occur. A brief signature does not say. Most leaks occur
// in every schedule, while a test that always deadlocks or hangs would test nothing.
func coveredFrequency(e protocol.Excuse) frequency {
	switch recorded := parseSignature(e.Signature); {
	case recorded.whole != "":
		return recorded.frequency
	case e.Class == protocol.Leak:
		return always
	}
	return byDefault
}

// Renamed returns a signature as it is after a test or a subtest has been renamed.
func Renamed(signature, from, to string) string {
	if rest, ok := strings.CutPrefix(signature, from); ok && (strings.HasPrefix(rest, "/") || strings.HasPrefix(rest, separator)) {
		signature = to + rest
	}
	function := regexp.MustCompile(`\.` + regexp.QuoteMeta(from) + `([ .,]|$)`) // a closure that is inlined has a name below it
	signature = function.ReplaceAllStringFunc(signature, func(name string) string { return strings.Replace(name, from, to, 1) })
	return strings.ReplaceAll(signature, "func "+from+"(", "func "+to+"(")
}

// FailedTest returns the test or subtest whose check a signature stands for. It may return the kind of a failure instead.
func FailedTest(signature string) string {
	check, _, _ := strings.Cut(signature, separator)
	return check
}
