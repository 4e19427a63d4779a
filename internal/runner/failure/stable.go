package failure

import (
	"regexp"
	"strings"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/internal/finding"
	"github.com/hmdsefi/faultline/kernel"
)

// The file of accepted failures names a failure in words that unrelated edits do not change.

// Separator stands between the fields of a signature.
const Separator = " | "

// JoinFields returns the text of a signature.
func JoinFields(fields ...string) string {
	return strings.TrimSpace(artifact.Visible(strings.Join(fields, Separator)))
}

// unstable matches the folders in the name of a function, and the numbers that the compiler gives closures.
var unstable = regexp.MustCompile(`([\w.~%-]+/)+|\.(func|gowrap|deferwrap)\d+(\.\d+)*|-range\d+`)

// StableFunctions returns the names of functions without their folders and the numbers of their closures.
func StableFunctions(names string) string { return unstable.ReplaceAllString(names, "") }

// StableSite returns the site of a failure without what an unrelated edit can change.
func StableSite(f *kernel.Failure) string {
	site := Site(f)
	if f.Kind == KindUser {
		return site
	}
	if _, functions, ok := strings.Cut(site, finding.WaitsIn); ok { // the sentence before them is always the same
		site = functions
	}
	return StableFunctions(site)
}

// EntryText returns [finding.RunEntry.Failure] for a failure of a test.
func EntryText(test string, f *kernel.Failure) string { return stableText(f, test) }

// StableText names a failure in one line that unrelated edits do not change.
func StableText(f *kernel.Failure) string { return strings.ReplaceAll(stableText(f), Separator, ": ") }

func stableText(f *kernel.Failure, fields ...string) string {
	fields = append(fields, f.Check, StableSite(f))
	if reason := Reason(f); reason != "" {
		fields = append(fields, reason)
	}
	return strings.Join(strings.Fields(JoinFields(fields...)), " ")
}
