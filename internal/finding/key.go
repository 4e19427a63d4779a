// Package finding decides when two failures are the same, and which failures have one cause. The runner and the
// command share it. It compares data, and makes no run.
//
// Each failure has one [Key]. There are three strengths of equality:
//
//	[SameFailure]     two runs of one binary: for the shrinker, and for replays that test a cause
//	[SameAfterEdits]  a run and an older record: for pins, artifacts and findings files
//	[SameCause]       one change would fix both: for summaries, which [Group] by it
//
// An accepted entry records a cause. The files entry_*.go have its forms, and say what each form covers.
package finding

import (
	"fmt"
	"slices"
	"strings"

	"github.com/hmdsefi/faultline/kernel"
)

// Key identifies a failure. Whoever raises the failure supplies the facts, and only the user's own words are masked.
type Key struct {
	Kind, Check string
	// Site is the function that has failed, or the first sentence of the message without its values.
	Site string

	// Pins and artifacts lack these fields.
	Reason  string         // what a check has said beyond its site, without values
	Lines   string         // the lines that have led to the failure, and its subtest
	Breach  *kernel.Breach // nil unless a scenario has raised the failure
	Aliases []Key          // that the failure has had before the test named or added steps
}

const separator = " | "

// These are parts of a site.
const (
	WaitsIn  = " @ "              // precedes the waiting functions of a deadlock or a leak
	wrongIn  = "; wrong fields: " // precedes the wrong fields, in a findings file
	HangSite = "hang"             // is the whole site of a hang

	// DifferenceSite is the whole site of nondeterminism. Its message depends on where two runs happen to differ.
	DifferenceSite = "two runs differ"
)

// WithoutDetails returns a site without its waiting functions and its wrong fields.
func WithoutDetails(site string) string {
	site, _, _ = strings.Cut(site, wrongIn)
	site, _, _ = strings.Cut(site, WaitsIn)
	return site
}

// Signature returns the part of the key that artifacts store.
func (k Key) Signature() string { return k.Kind + separator + k.Check + separator + k.Site }

// Identity returns a text that two keys share if they are the [SameFailure].
func (k Key) Identity() string {
	if b := k.Breach; b != nil {
		fields := slices.Sorted(slices.Values(b.Fields))
		for i, field := range fields {
			fields[i] += fmt.Sprint(slices.Sorted(slices.Values(Cause{Deviations: b.Deviations}.directionsOf(field))))
		}
		return fmt.Sprintf("%s %q %q %t", k.Signature(), b.Steps, fields, b.IsLost)
	}
	return k.Signature() + separator + k.Reason + k.Lines
}

// SiteWithFields returns the site as a findings file stores it.
func (k Key) SiteWithFields() string {
	if k.Breach == nil || len(k.Breach.Fields) == 0 {
		return k.Site
	}
	return k.Site + wrongIn + strings.Join(slices.Sorted(slices.Values(k.Breach.Fields)), ", ")
}
