package triage

import (
	"regexp"
	"slices"
	"strings"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/internal/finding"
	"github.com/hmdsefi/faultline/internal/runner/failure"
	"github.com/hmdsefi/faultline/kernel"
)

const separator = " | "

// unstable matches the folders in the name of a function, and the numbers that the compiler gives closures.
var unstable = regexp.MustCompile(`([\w.~%-]+/)+|\.(func|gowrap|deferwrap)\d+(\.\d+)*|-range\d+`)

func signatureOf(f *kernel.Failure) finding.Signature {
	var s finding.Signature
	fields := []string{f.Check, stableSite(f)}
	var places []quote
	for _, place := range failure.Places(f) {
		if q := quoteOf(place); q.code != "" {
			fields, s.Marks, places = append(fields, q.code), append(s.Marks, q.mark), append(places, q)
		}
	}
	s.Brief = join(fields)
	if reason := failure.Reason(f); reason != "" {
		fields = append(fields, reason)
	}
	for _, call := range failure.Calls(f) {
		if q := quoteOf(call); q.code != "" && !slices.Contains(places, q) {
			fields, s.Marks, places = append(fields, q.code), append(s.Marks, q.mark), append(places, q)
		}
	}
	if f.Facts != nil && f.Facts.Subtest != "" {
		fields = slices.Insert(fields, 0, f.Facts.Subtest)
	}
	s.Whole = join(fields)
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
	if _, functions, ok := strings.Cut(site, finding.WaitsIn); ok { // the sentence before them is always the same
		site = functions
	}
	return unstable.ReplaceAllString(site, "")
}
