package findings

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/human"
	"github.com/hmdsefi/faultline/internal/finding"
	"github.com/hmdsefi/faultline/internal/mask"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/internal/runner/source"
	"github.com/hmdsefi/faultline/simgo"
)

// explainOutage adds the program's own error to an outage. To a client, all crash loops look alike.
func (f *inquiry) explainOutage(full *run.Result, all accesses) {
	if !f.Cause.NeedsError() {
		return
	}
	f.Cause.Error = finding.NoError
	if exit, ok := finalExit(full, all); ok {
		f.blameExit(exit, full.System.Evidence.Logs, all)
	} else if failed, ok := fatalStatement(all); ok && f.Cause.Trigger != finding.Race && !all.goOnAfter(failed) {
		f.Cause.Error, f.Error = stableError(failed.err), failed.err
		f.Location = all.locationOf(failed.lines, finding.FailedStatement)
	} else if failed, ok := all.last(func(a access) bool { return len(a.unprepared) > 0 }); ok && f.Cause.Trigger == finding.NoFault {
		f.Location = all.locationOf(failed.unprepared, finding.FailedStatement)
	}
}

// noteOrigin says where an outage has begun, if only its response identifies it. A run with several faults does not show that.
func (f *inquiry) noteOrigin(full *run.Result) {
	c := &f.Cause
	if !c.IsBareOutage() || firedFaults(full) > 1 {
		return
	}
	if c.During = c.Requests(); len(c.During) == 0 {
		c.During = disturbedIn(full)
	}
	for _, line := range []finding.Line{f.Location.At, f.Location.Other} {
		if line.Place != "" && len(c.Places) > 0 { // Otherwise the location is only a guess.
			c.Lines = append(c.Lines, line.Place)
		}
	}
}

// withoutRequest is the [finding.Cause.During] of a fault in a job, in background work or in a start. Entries store it.
const withoutRequest = "work without a request"

// disturbedIn names what the race or the only fault of a run has disturbed. It returns nil for a fault that aims at no call.
func disturbedIn(x *run.Result) []string {
	struck, isAimed := lastStrike(x)
	if len(x.Scenario.Racers) > 0 || !isAimed {
		return x.Scenario.Racers
	}
	if op, ok := operationBefore(struck.at, x); ok && isOpenAt(struck.at, op) {
		return []string{op.Function}
	}
	return []string{withoutRequest}
}

// goOnAfter reports whether the lines of a failed statement have succeeded later.
func (all accesses) goOnAfter(failed access) bool {
	last, _ := all.last(func(a access) bool { return slices.Equal(a.lines, failed.lines) && len(a.Objects) > 0 })
	return last.at > failed.at && last.err == ""
}

// finalExit returns the last exit with an error, unless its node has served a request since.
// If the failure is itself the exit of a replica, finalExit returns that exit.
func finalExit(x *run.Result, all accesses) (last simgo.Exit, ok bool) {
	for _, e := range x.System.Evidence.Exits {
		if f := x.Failure; f != nil && f.Check == finding.StartTogether && f.Node == e.Node {
			return e, true
		}
		serves := func(a access) bool { return a.isGoodAnswer && a.by.node == e.Node && a.at > e.Last }
		if e.Code != 0 && e.Last >= last.Last && !slices.ContainsFunc(all, serves) {
			last, ok = e, true
		}
	}
	return last, ok
}

// blameExit identifies a crash loop by its last words, its line, and the file that it has just read.
// Each of them alone is often the same for two bugs, as with one log.Fatal for all errors.
func (f *inquiry) blameExit(exit simgo.Exit, logs []artifact.LogLine, all accesses) {
	c := &f.Cause
	isUpgrade := c.Damage == finding.FailedStart && c.Promise != ""
	f.Error = lastWords(logs, exit)
	c.Damage, c.Error = finding.FailedStart, cmp.Or(stableError(f.Error), fmt.Sprint("exit status ", exit.Code))
	c.Exit = stableOutage(exit.At, source.FileOf)
	f.Location.At = finding.Line{Place: exit.At, Role: finding.Exits}
	last, ok := all.last(func(a access) bool {
		isOwn := a.by.node == exit.Node && exit.Started <= a.at && a.at <= exit.Last && len(a.lines) > 0
		return isOwn && (!a.isFile || len(a.Objects) > 0 && !a.Changes) // it may write a log
	})
	if ok {
		f.Location.Other = all.locationOf(last.lines, finding.LastCall).At
	}
	if ok && last.isFile {
		c.Exit += ", after reading " + withoutValues(strings.TrimPrefix(last.Objects[0].Name, exit.Node+":"))
	}
	c.Places = []string{c.Exit + ": " + c.Error}
	if last.err != "" || isUpgrade && c.Trigger > finding.NoFault {
		// The error of an interrupted migration depends on the place of the fault, and the fix does not.
		c.Places = append(c.Places, "a migration before "+exit.At)
	}
}

// lastWords returns the last line that a process has printed before its exit, apart from a stack trace.
func lastWords(logs []artifact.LogLine, exit simgo.Exit) string {
	isFunction := false // a stack trace names a function above each file
	for _, l := range slices.Backward(logs) {
		if l.Node != exit.Node || l.Time < exit.Started || l.Time > exit.Last {
			continue
		}
		isFile := strings.HasPrefix(l.Text, "\t") && anyPlace.MatchString(l.Text)
		if text := strings.TrimSpace(l.Shown()); text != "" && !isFile && !isFunction {
			return timestamp.ReplaceAllString(text, "")
		}
		isFunction = isFile
	}
	return ""
}

var (
	// timestamp matches the date and the time at the beginning of a log line.
	timestamp = regexp.MustCompile(`^(time=)?[\[" ]*\d{4}[-/]\d\d[-/]\d\d[ T][-+\d:.Z]+[\]" ]*`)
	// values matches masked values in a row. How many parts a time has can vary.
	values = regexp.MustCompile(mask.Value + `([-+:./ ]*` + mask.Value + `)+`)
)

// stableError returns an error without what varies between runs.
func stableError(text string) string {
	const longest = 300
	text = values.ReplaceAllString(withoutValues(text), mask.Value)
	return human.Shorten(strings.Join(strings.Fields(text), " "), longest)
}
