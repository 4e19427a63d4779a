package ordinary

import (
	"fmt"
	"slices"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/internal/accepted"
	"github.com/hmdsefi/faultline/internal/finding"
	"github.com/hmdsefi/faultline/internal/protocol"
	"github.com/hmdsefi/faultline/internal/runner/env"
	"github.com/hmdsefi/faultline/internal/runner/gotest"
	"github.com/hmdsefi/faultline/internal/testpattern"
)

// A test that calls faultline.Test has no coordinator that could hand it its accepted failures. It reads them itself, as
// a test of faultline.Run does.

// readAccepted makes the accepted failures of the test known.
func (o *Search) readAccepted(test gotest.Test) {
	o.T.Helper()
	module, _ := gotest.Directories()
	file, err := accepted.Read(module)
	if err != nil {
		o.T.Fatal("faultline:", err)
	}
	for _, e := range file.Entries {
		isOwn := e.Test == testpattern.Top(test.Name) || e.Test == accepted.AllTests
		if e.Package == test.Package && isOwn && e.Class.IsAcceptedByTest() {
			o.Kind.Known.Add(e.Excuse())
		}
	}
	o.Kind.Accepting = protocol.SweepsAccept()
	o.Kind.OnlyRecords = o.Kind.Accepting
	o.Kind.Known.ChecksStalls = o.Kind.Accepting || !o.Kind.Known.Empty()
}

// reportAccepted says which accepted failures have come up, and passes the new failures on to --accept.
func (o *Search) reportAccepted(test gotest.Test, outcome protocol.Outcome) {
	o.T.Helper()
	if o.Kind.Known.Empty() || env.WorkerOf != "" {
		return
	}
	failures := &protocol.SweepFailures{Test: test.Name, Ordinary: true, Complete: !outcome.Cut && !o.T.Failed()}
	for _, met := range o.metEntries() {
		_, _ = fmt.Fprintf(o.T.Output(), "faultline: accepted: %s: %s\n", met.Class, artifact.Visible(met.Headline))
		for _, e := range met.By {
			failures.Met = append(failures.Met, e.Signature)
		}
	}
	for _, f := range outcome.Findings {
		if o.Kind.records(f) {
			failures.Found = append(failures.Found, f.Excuse())
		}
	}
	if err := protocol.ReportToCommand(protocol.Report{Package: test.Package, Sweep: failures}); err != nil {
		o.T.Error("faultline:", err)
	}
}

// nameEntriesOfOtherClass says why the entries for a new failure do not cover it.
func (o *Search) nameEntriesOfOtherClass(f finding.Finding) {
	if o.Kind.Accepting {
		return
	}
	for _, entry := range o.Kind.Known.OfOtherClass(f) {
		_, _ = fmt.Fprintf(o.T.Output(), "faultline: %s has this failure only in another class; faultline test --accept rewrites the entry\n\t%s\n",
			accepted.FileName, artifact.Visible(entry))
	}
}

// metEntries returns the failures that have come up and that entries cover.
func (o *Search) metEntries() (all []protocol.Excused) {
	isOfThisRun := func(excuse finding.Excuse) bool { return excuse.Entry == "" }
	for _, met := range o.Kind.Known.Met() {
		met.By = slices.DeleteFunc(met.By, isOfThisRun)
		if len(met.By) > 0 {
			all = append(all, met)
		}
	}
	return all
}
