package classify

import (
	"slices"

	"github.com/hmdsefi/faultline/internal/finding"
	"github.com/hmdsefi/faultline/internal/runner/failure"
	"github.com/hmdsefi/faultline/kernel"
)

func signatureOf(f *kernel.Failure) finding.Signature {
	var s finding.Signature
	fields := []string{f.Check, failure.StableSite(f)}
	var places []quote
	for _, place := range failure.Places(f) {
		if q := quoteOf(place); q.code != "" {
			fields, s.Marks, places = append(fields, q.code), append(s.Marks, q.mark), append(places, q)
		}
	}
	s.Brief = failure.JoinFields(fields...)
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
	s.Whole = failure.JoinFields(fields...)
	return s
}
