package cli

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/cmd-faultline/internal/existing"
	"github.com/hmdsefi/faultline/human"
	"github.com/hmdsefi/faultline/internal/accepted"
	"github.com/hmdsefi/faultline/internal/finding"
	"github.com/hmdsefi/faultline/internal/protocol"
)

// writeTestSummary writes what faultline test prints after the output of go test. What needs attention comes last.
func writeTestSummary(w io.Writer, request *existing.Request, result *existing.Result) {
	if request.Verbose {
		writeSchedules(w, result.Outcomes)
	}
	writeWarnings(w, result.Outcomes)
	writeSetAside(w, result.Outcomes, request.Verbose)
	writeTouched(w, result.Outcomes, request.Verbose)
	writeServers(w, request, result)
	writeOld(w, result.Outcomes, request.Since)
	writeAccepted(w, result.Outcomes)
	writeStale(w, result.Stale, request.Accept)
	writeUnmet(w, result.Unmet)
	causes := causesOf(result.Outcomes)
	writeCauses(w, slices.DeleteFunc(slices.Clone(causes), func(c *cause) bool { return c.review != nil }))
	for _, o := range result.Outcomes {
		if o.Review != nil && o.Status == protocol.Failed {
			fmt.Fprint(w, o.Review.Screen) // the test has escaped the user's text
		}
	}
	writeFragile(w, result.Outcomes)
	for _, text := range result.Missing {
		writeLine(w, "faultline: %s", text)
	}
	writeAdded(w, result.Added)
	for _, file := range result.Written {
		writeLine(w, "faultline: wrote %s; review and commit it", file)
	}
	writeAdviceOnAccepting(w, causes, request.Accept)
	for _, o := range result.Outcomes {
		if o.Covered != "" {
			lines := strings.Split(o.Covered, "\n")
			writeLine(w, "faultline: %s %s: %s", o.Package, o.Test, lines[0])
			for _, line := range lines[1:] {
				writeLine(w, "    %s", line)
			}
		}
	}
	fmt.Fprint(w, coverageLine(result.Outcomes))
	if result.Stopped {
		writeLine(w, "faultline: the run was stopped, so this summary has only the tests with a result so far")
	}
	writeCounts(w, result.Outcomes, request.Accept && len(request.Findings) == 0)
}

// writeLine writes a line that can hold the user's text.
func writeLine(w io.Writer, format string, args ...any) {
	fmt.Fprintln(w, artifact.Visible(fmt.Sprintf(format, args...)))
}

func writeWarnings(w io.Writer, outcomes []protocol.Outcome) {
	warned := map[string]bool{}
	for _, o := range outcomes {
		for _, text := range o.Warnings {
			if !warned[text] {
				warned[text] = true
				for line := range strings.SplitSeq(fmt.Sprintf("warning, first in %s %s: %s", o.Package, o.Test, text), "\n\t") {
					writeLine(w, "%s", line)
				}
			}
		}
	}
}

// writeSetAside lists the tests that are not simulated, with their failures in the simulation. Only -v lists the
// examples and fuzz tests, which are never simulated.
func writeSetAside(w io.Writer, outcomes []protocol.Outcome, verbose bool) {
	var ran, failed, skipped, examples int
	for _, o := range outcomes {
		switch {
		case o.NotSimulated == "", o.HasSimulatedItself():
			continue
		case !o.RanNatively:
			skipped++
		case o.Status == protocol.Failed || len(o.Accepted)+len(o.Findings)+len(o.Old) > 0:
			ran, failed = ran+1, failed+1
		default:
			ran++
		}
		if !strings.HasPrefix(o.Test, "Test") && !verbose {
			examples++
			continue
		}
		if o.NotSimulated == protocol.WithItsParent {
			continue
		}
		writeLine(w, "not simulated: %s %s: %s", o.Package, o.Test, o.NotSimulated)
		if first, _, _ := strings.Cut(o.Failure, "\n"); first != "" && !strings.Contains(first, o.NotSimulated) {
			writeLine(w, "    in the simulation: %s", strings.Join(strings.Fields(first), " "))
		}
	}
	if examples > 0 {
		writeLine(w, "not simulated: examples, fuzz tests and their inputs (%d)", examples)
	}
	if ran > 0 {
		writeLine(w, "faultline: %s ran once as under go test, on the real machine, and %s failed", setAside(ran), cmp.Or(nonzero(failed), "none"))
	}
	if skipped > 0 {
		writeLine(w, "faultline: %s got no verdict; use go test for that", setAside(skipped))
	}
}

// writeTouched counts the tests that are simulated, but have used something that is not. It lists them with -v,
// or if nothing has checked their verdicts.
func writeTouched(w io.Writer, outcomes []protocol.Outcome, verbose bool) {
	var ran, unchecked int
	for _, o := range outcomes {
		switch {
		case o.Touched == "" || o.NotSimulated != "":
			continue
		case o.RanNatively:
			ran++
		default:
			unchecked++
		}
		if verbose || !o.RanNatively {
			writeLine(w, "partly simulated: %s %s: %s", o.Package, o.Test, o.Touched)
		}
	}
	if ran > 0 {
		writeLine(w, "faultline: %s also ran on the real machine", human.Plural(ran, "partly simulated test"))
	}
	if unchecked > 0 {
		writeLine(w, "faultline: %s did not run on the real machine, so go test may disagree", human.Plural(unchecked, "partly simulated test"))
	}
}

func setAside(n int) string {
	if n == 1 {
		return "1 test that is not simulated"
	}
	return fmt.Sprintf("%d tests that are not simulated", n)
}

// nonzero returns a number as text, or "" for 0.
func nonzero(n int) string {
	if n == 0 {
		return ""
	}
	return fmt.Sprint(n)
}

// writeOld lists the failures that also occur at the revision of --since.
func writeOld(w io.Writer, outcomes []protocol.Outcome, revision string) {
	for _, o := range outcomes {
		for _, f := range o.Old {
			writeLine(w, "old failure, also at %s: %s %s: %s: %s", revision, o.Package, o.Test, f.Class, strings.Join(strings.Fields(f.Headline), " "))
		}
	}
}

// writeAccepted counts the accepted failures of the tests that run simulations of their own.
func writeAccepted(w io.Writer, outcomes []protocol.Outcome) {
	for _, o := range outcomes {
		if o.OwnAccepted > 0 {
			writeLine(w, "faultline: %s %s has %s", o.Package, o.Test, human.Plural(o.OwnAccepted, "accepted failure"))
		}
	}
}

// writeAdded lists what --accept has accepted for scenarios and written checks. The failures of
// ordinary tests have had their reports.
func writeAdded(w io.Writer, added []accepted.Entry) {
	for _, e := range added {
		if e.Class == finding.OfRun {
			test, entry, _ := strings.Cut(e.Signature, " | ")
			headline := strings.TrimSpace(strings.TrimPrefix(e.Comment, "#"))
			writeLine(w, "accepted for %s: %s", test, cmp.Or(headline, entry))
		}
	}
}

func writeStale(w io.Writer, stale []accepted.Entry, removed bool) {
	if len(stale) == 0 {
		return
	}
	if removed {
		writeLine(w, "faultline: these accepted failures no longer occur, and were removed:")
	} else {
		writeLine(w, "faultline: these accepted failures no longer occur; --accept removes them:")
	}
	for _, e := range stale {
		writeLine(w, "  %v", e)
	}
}

func writeUnmet(w io.Writer, unmet []accepted.Entry) {
	if len(unmet) == 0 {
		return
	}
	writeLine(w, "faultline: these entries of %s have covered nothing; if their bugs are fixed, delete their lines:", accepted.FileName)
	for _, e := range unmet {
		writeLine(w, "  %v", e)
	}
	writeLine(w, "faultline: --accept removes such entries only if you set no budget, no number of seeds and no FAULTLINE_SITES")
}

func writeAdviceOnAccepting(w io.Writer, causes []*cause, accepting bool) {
	isAcceptable := func(c *cause) bool { return c.Indistinct == "" && c.review == nil } // a review has this advice
	isSharedLeak := func(c *cause) bool { return c.Class == finding.Leak && len(c.tests) > 1 }
	switch {
	case !accepting && slices.ContainsFunc(causes, isAcceptable):
		writeLine(w, "faultline: to fail only for new failures, record these with --accept")
	case accepting && slices.ContainsFunc(causes, isSharedLeak):
		writeLine(w, "faultline: to accept a leak for all tests of its package, replace the test's name in one entry with %s", accepted.AllTests)
	}
}

// writeCounts counts tests and subtests, as go test -json does. Each is counted once.
func writeCounts(w io.Writer, outcomes []protocol.Outcome, accepting bool) {
	var passed, failed, skipped, notSimulated, known, old int
	for _, o := range outcomes {
		switch {
		case o.Status == protocol.Failed:
			failed++
		case o.NotSimulated != "" && !o.HasSimulatedItself() && (o.Status == protocol.Passed || !o.RanNatively):
			notSimulated++
		case o.Status == protocol.Skipped:
			skipped++
		case len(o.Old) > 0:
			old++
		case len(o.Accepted)+o.OwnAccepted > 0 || accepting && len(o.Findings) > 0:
			known++
		default:
			passed++
		}
	}
	fmt.Fprintf(w, "faultline: %s: %d passed, %d failed, %d skipped, %d not simulated", human.Plural(len(outcomes), "test"), passed, failed, skipped, notSimulated)
	if known > 0 {
		fmt.Fprintf(w, ", %d with accepted failures", known)
	}
	if old > 0 {
		fmt.Fprintf(w, ", %d with old failures", old)
	}
	fmt.Fprintln(w)
}
