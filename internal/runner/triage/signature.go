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
//	CHECK | SITE | source of the places... | reason | source of the calls... | in every schedule | @marks
//
// A brief signature ends after the places. Version 1 of the file of accepted failures has only brief signatures.
type signature struct {
	brief  string
	whole  string // without the last two fields
	always bool   // a deadlock, a hang or a leak occurs in every schedule
	marks  []string
}

const (
	separator   = " | "
	alwaysField = separator + "in every schedule"
	marksField  = separator + "@"
)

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
	text := s.whole
	if s.always {
		text += alwaysField
	}
	return text + marksField + strings.Join(s.marks, " ")
}

// parseSignature reads a recorded signature. The result has either its brief form or its whole form.
func parseSignature(text string) signature {
	at := strings.LastIndex(text, marksField)
	if at < 0 {
		return signature{brief: text}
	}
	s := signature{marks: strings.Fields(text[at+len(marksField):])}
	s.whole, s.always = strings.CutSuffix(text[:at], alwaysField)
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
	if strings.HasPrefix(now.whole+separator, e.Signature+separator) {
		now.brief = e.Signature
	}
	return found.Class == e.Class && now.fits(e) && (coversEverySchedule(e) || !now.always)
}

// Renamed returns a signature as it is after a test or a subtest has been renamed.
func Renamed(signature, from, to string) string {
	if rest, ok := strings.CutPrefix(signature, from); ok && (strings.HasPrefix(rest, "/") || strings.HasPrefix(rest, separator)) {
		signature = to + rest
	}
	function := regexp.MustCompile(`\.` + regexp.QuoteMeta(from) + `( |$)`)
	signature = function.ReplaceAllStringFunc(signature, func(name string) string { return strings.Replace(name, from, to, 1) })
	return strings.ReplaceAll(signature, "func "+from+"(", "func "+to+"(")
}

// FailedTest returns the test or subtest whose check a signature stands for. For other failures it returns their kind.
func FailedTest(signature string) string {
	check, _, _ := strings.Cut(signature, separator)
	return check
}
