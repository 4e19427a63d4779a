package triage

import (
	"fmt"
	"slices"
	"time"

	"github.com/hmdsefi/faultline/internal/accepted"
	"github.com/hmdsefi/faultline/internal/protocol"
	"github.com/hmdsefi/faultline/internal/runner/failure"
	"github.com/hmdsefi/faultline/internal/runner/gotest"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/simgo"
)

// Known is the set of failures that do not end a search: those that people have accepted, and those that
// the search has reported already. The zero value is empty.
//
// A timing failure is known only in a run in which a goroutine has stalled. Without a stall, the same check
// has failed for another reason.
type Known struct {
	findings []protocol.Finding
	met      []protocol.Finding
	// signatures has the failures that have come up, by their identity. A signature quotes source files, which
	// cannot be read during a run.
	signatures map[string]string
}

// Accepted returns the failures of a test function that the module's file accepts.
func Accepted(function string) (list []protocol.Finding, err error) {
	module, _ := gotest.Directories()
	entries, err := accepted.Read(module)
	own := gotest.Find(function)
	for _, e := range entries {
		if e.Package == own.Package && e.Test == own.Name {
			list = append(list, protocol.Finding{Class: e.Class, Signature: e.Signature})
		}
	}
	return list, err
}

// Add makes a failure known.
func (k *Known) Add(f protocol.Finding) { k.findings = append(k.findings, f) }

// Empty reports whether no failure is known.
func (k *Known) Empty() bool { return k == nil || len(k.findings) == 0 }

// Met returns the known failures that have come up.
func (k *Known) Met() []protocol.Finding { return k.met }

// CutsRuns reports whether a known failure has come up that may have ended a run early. A leak shows only at the end.
func (k *Known) CutsRuns() bool {
	return k != nil && slices.ContainsFunc(k.met, func(f protocol.Finding) bool { return f.Class != protocol.Leak })
}

// identity tells failures apart within one binary.
func identity(f *kernel.Failure) string {
	id := failure.Signature(f)
	for _, p := range failure.Places(f) {
		id += fmt.Sprint(" ", p.File, ":", p.Line)
	}
	return id
}

// Recognizes reports whether a failure is known and has come up before. A run calls it, so that it can go on.
func (k *Known) Recognizes(f *kernel.Failure, stalled bool) bool {
	if len(k.signatures) == 0 {
		return false
	}
	_, known := k.find(k.signatures[identity(f)], stalled)
	return known
}

// find returns the known failure with a signature. It prefers a timing failure if the run has stalled.
func (k *Known) find(signature string, stalled bool) (found protocol.Finding, ok bool) {
	for _, f := range k.findings {
		switch {
		case f.Signature != signature:
		case f.Class != protocol.Timing:
			found, ok = f, true
		case stalled:
			return f, true
		}
	}
	return found, ok
}

// Covers reports whether the failure of a run that has ended is known, and notes that it has come up.
func (k *Known) Covers(x *run.Result) bool {
	if k.Empty() || x.Failure == nil || x.System == nil {
		return false
	}
	id := identity(x.Failure)
	signature, seen := k.signatures[id]
	if !seen {
		signature, _ = signatureOf(x.Failure)
	}
	if _, known := k.find(signature, x.System.Stalled); !known {
		return false
	}
	if k.signatures == nil {
		k.signatures = map[string]string{}
	}
	k.signatures[id] = signature
	for _, f := range k.findings { // a run that recognizes the failure does not say in which class
		if f.Signature == signature && !slices.Contains(k.met, f) {
			k.met = append(k.met, f)
		}
	}
	return true
}

// Filter returns an executor whose runs pass if their only failures are known.
func (k *Known) Filter(execute run.Executor) run.Executor {
	return func(c run.Config, deadline time.Time) *run.Result {
		for {
			recognized := len(k.signatures)
			x := execute(c, deadline)
			if !k.Covers(x) {
				return x
			}
			if len(k.signatures) == recognized || !mayHideAnother(x.Failure) {
				x.Failure = nil
				return x
			}
			c.Silent = true // the next run recognizes the failure, and goes on
		}
	}
}

// mayHideAnother reports whether a run can go on after a failure.
func mayHideAnother(f *kernel.Failure) bool {
	return f.Kind == failure.KindUser || f.Kind == simgo.KindLeak || f.Kind == simgo.KindRace
}
