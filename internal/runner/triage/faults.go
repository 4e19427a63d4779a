package triage

import (
	"regexp"
	"slices"
	"strings"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/internal/runner/failure"
	"github.com/hmdsefi/faultline/kernel"
)

// A check of a system fails in the same words for many bugs. So a failure of faultline.Run is accepted together with the
// faults that it needs, and replays find out which those are.

// RunCause is a failure of a system, with the faults that it needs.
type RunCause struct {
	failure string   // the test, the check, and the message without its values
	faults  []string // sorted labels, see labelOf
}

const (
	needsField = separator + "needs "
	noFault    = "no fault"
	atSite     = " in "
	andFault   = " and "
)

// FindRunCause removes one label of faults after another from a failing schedule, as long as its failure remains.
func FindRunCause(try Try, test string, s *fault.Schedule, f *kernel.Failure) RunCause {
	c := RunCause{failure: RunFailure(test, f)}
	for _, label := range labelsOf(s) {
		fewer := withoutLabels(s, label)
		if x := replay(try, fewer); x.Failure != nil && RunFailure(test, x.Failure) == c.failure {
			s = fewer
		} else {
			c.faults = append(c.faults, label)
		}
	}
	return c
}

// RunFailure returns the start of the signatures that the causes of a failure have.
func RunFailure(test string, f *kernel.Failure) string {
	fields := []string{test, f.Check, stableSite(f)}
	if reason := failure.Reason(f); reason != "" {
		fields = append(fields, reason)
	}
	return strings.Join(strings.Fields(join(fields)), " ") + needsField
}

// Needs names the faults.
func (c RunCause) Needs() string {
	if len(c.faults) == 0 {
		return noFault
	}
	return strings.Join(c.faults, andFault)
}

// Signature returns the signature of the cause in a file of accepted failures.
func (c RunCause) Signature() string { return c.failure + c.Needs() }

// Fits reports whether a signature stands for the cause. A random fault has no call site, so any site fits it.
func (c RunCause) Fits(signature string) bool {
	needs, ok := strings.CutPrefix(signature, c.failure)
	return ok && (needs == c.Needs() || slices.EqualFunc(c.faults, strings.Split(needs, andFault), func(own, recorded string) bool {
		return own == recorded || strings.HasPrefix(recorded, own+atSite)
	}))
}

// RemovedFrom returns a schedule without the faults of the cause, or nil if the cause has none.
func (c RunCause) RemovedFrom(s *fault.Schedule) *fault.Schedule {
	if len(c.faults) == 0 {
		return nil
	}
	return withoutLabels(s, c.faults...)
}

// lineOfSite matches what an unrelated edit changes in a call site.
var lineOfSite = regexp.MustCompile(`[+:]\d+`)

// labelOf names a fault by its kind, and by the functions of its call site if it has one.
func labelOf(f fault.Fault) string {
	if f.When.Site == "" || f.When.Site == "*" {
		return string(f.Kind)
	}
	return string(f.Kind) + atSite + unstable.ReplaceAllString(lineOfSite.ReplaceAllString(f.When.Site, ""), "")
}

func labelsOf(s *fault.Schedule) (labels []string) {
	for _, f := range s.Faults {
		if f.Outcome == fault.Fired {
			labels = append(labels, labelOf(f))
		}
	}
	slices.Sort(labels)
	return slices.Compact(labels)
}

// withoutLabels also removes the faults that have not fired, because they could fire in place of the others.
func withoutLabels(s *fault.Schedule, labels ...string) *fault.Schedule {
	fewer := *s
	fewer.Expect, fewer.Shrunk = nil, false
	fewer.Faults = slices.DeleteFunc(slices.Clone(s.Faults), func(f fault.Fault) bool {
		return f.Outcome != fault.Fired || slices.Contains(labels, labelOf(f))
	})
	return &fewer
}
