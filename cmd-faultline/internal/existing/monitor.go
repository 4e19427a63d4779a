package existing

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/human"
	"github.com/hmdsefi/faultline/internal/finding"
	"github.com/hmdsefi/faultline/internal/protocol"
)

const (
	pollInterval     = 100 * time.Millisecond
	progressInterval = 10 * time.Second
	// failureDelay is how long a failure waits for go test, which prints it when its package has ended.
	failureDelay = 2 * time.Second
)

// monitor reads the reports of the test binaries while they run. It prints their progress and their failures, and
// answers their questions.
type monitor struct {
	request *Request
	binary  *Binary
	options Options
	out     *output

	reports  []protocol.Report
	offset   int64 // of the next report in the file
	failures []*earlyFailure
	listed   map[string]int // how many test functions each package has selected
	searched map[string]int // how many of them are done
	running  []runningTest  // the oldest first

	answers sync.WaitGroup
}

// runningTest is a test that is being searched, or that runs on the real machine.
type runningTest struct {
	pkg, name string
	began     time.Time
}

// earlyFailure is a failure that go test may not have printed yet.
type earlyFailure struct {
	protocol.Failure
	pkg   string
	found time.Time
	shown bool
}

// watch follows the reports until run returns. run must end when its context does.
func (m *monitor) watch(ctx context.Context, run func(context.Context) error) error {
	m.listed, m.searched = map[string]int{}, map[string]int{}
	defer m.answers.Wait()
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	ended := make(chan error)
	go func() { ended <- run(ctx) }()
	began, poll, progress := time.Now(), time.Tick(pollInterval), time.Tick(progressInterval)
	for {
		select {
		case <-poll:
			m.read(ctx, cancel)
			m.showFailures()
		case <-progress:
			m.showProgress(time.Since(began))
		case err := <-ended:
			m.read(ctx, cancel)
			if m.showLostReports(); ctx.Err() != nil {
				return fmt.Errorf("the tests were stopped after %s: %w", human.Plural(len(m.failures), "failure"), context.Cause(ctx))
			}
			return err
		}
	}
}

// read takes the new reports. It calls fail if the tests cannot go on.
func (m *monitor) read(ctx context.Context, fail context.CancelCauseFunc) {
	reports, next, err := protocol.ReadLines[protocol.Report](m.binary.suite.Reports, m.offset)
	if err != nil {
		fail(err)
	}
	m.reports, m.offset = append(m.reports, reports...), next
	for _, r := range reports {
		i := slices.IndexFunc(m.binary.packages, func(p testPackage) bool { return p.ImportPath == r.Package })
		switch {
		case i < 0:
		case r.Listing != nil:
			m.listed[r.Package] = len(r.Listing.Selected)
		case r.Began != "":
			m.running = append(m.running, runningTest{r.Package, r.Began, time.Now()})
		case r.Ended != "":
			m.running = slices.DeleteFunc(m.running, func(t runningTest) bool { return t.pkg == r.Package && t.name == r.Ended })
		case r.Searched != "":
			m.searched[r.Package]++
		case r.Failure != nil:
			m.forgetUnshrunk(r.Package, r.Failure.Test)
			m.failures = append(m.failures, &earlyFailure{Failure: *r.Failure, pkg: r.Package, found: time.Now()})
		case len(r.Findings) > 0:
			m.replaceFindings(r.Package, r.Findings)
		case r.Question != nil:
			m.showQuestion(r.Package, r.Question.Failure)
			m.answers.Go(func() {
				answer := m.request.answer(ctx, m.binary.packages[i].Dir, r.Question.Failure, m.options.Version)
				if err := protocol.AppendLine(m.binary.file(r.Question.AnswerFile), answer); err != nil {
					fail(err)
				}
			})
		case r.Excused != "":
			m.forgetUnshrunk(r.Package, r.Excused)
		}
	}
}

// replaceFindings takes the findings of a scenario in place of its earlier findings, which they can join.
func (m *monitor) replaceFindings(pkg string, findings []protocol.Failure) {
	isReplaced := func(f *earlyFailure) bool { return f.pkg == pkg && f.Test == findings[0].Test }
	kept := slices.DeleteFunc(slices.Clone(m.failures), isReplaced)
	for _, f := range findings {
		next := &earlyFailure{Failure: f, pkg: pkg, found: time.Now()}
		for _, old := range m.failures {
			if isReplaced(old) && finding.SameCause(old.Finding, f.Finding) {
				next.found, next.shown = old.found, old.shown
			}
		}
		kept = append(kept, next)
	}
	m.failures = kept
}

// forgetUnshrunk removes the first notice of a failure, which has no class yet.
func (m *monitor) forgetUnshrunk(pkg, test string) {
	m.failures = slices.DeleteFunc(m.failures, func(f *earlyFailure) bool { return f.pkg == pkg && f.Test == test && f.Class == "" })
}

// showFailures prints the failures that go test is holding back, in short.
func (m *monitor) showFailures() {
	for _, f := range m.failures {
		if f.shown || f.Class == "" || m.request.Accept || time.Since(f.found) < failureDelay || m.out.of(f.pkg).ended {
			continue
		}
		f.shown = true
		if m.isWarning(f) || m.firstWithCause(f) != f {
			continue
		}
		text := artifact.Visible(fmt.Sprintf("faultline: found in %s %s: %s: %s", f.pkg, f.Test, f.Class, f.Headline)) + "\n"
		if f.Class == finding.Alone && !m.request.SimulatedOnly {
			text += "    it will be set aside if it passes alone on the real machine\n"
		}
		if f.Replay != "" {
			text += "    to repeat it: " + artifact.Visible(f.Replay) + "\n"
		}
		m.out.say(f.pkg, text)
	}
}

// showQuestion explains the wait for --since, which can take minutes.
func (m *monitor) showQuestion(pkg string, f protocol.Failure) {
	const format = "faultline: %s %s: searching %s for the same failure, with up to %d times the budget"
	m.out.say(pkg, artifact.Visible(fmt.Sprintf(format, pkg, f.Test, m.request.Since, earlierRounds))+"\n")
}

// showProgress prints a line for each package that is running. On a terminal the searches show their own progress.
func (m *monitor) showProgress(elapsed time.Duration) {
	if m.options.Progress {
		return
	}
	isBuilding := true
	for _, p := range m.binary.packages {
		listed, hasBegun := m.listed[p.ImportPath]
		if !hasBegun || m.out.of(p.ImportPath).ended {
			continue
		}
		isBuilding = false
		m.out.say(p.ImportPath, fmt.Sprintf("faultline: after %v: %s: searched %d of %s%s\n",
			elapsed.Round(time.Second), p.ImportPath, m.searched[p.ImportPath], human.Plural(listed, "test function"), m.slowest(p.ImportPath)))
	}
	const buildInterval = 3 * progressInterval // such a line says little
	if isBuilding && !m.request.JSON && elapsed%buildInterval < progressInterval {
		m.out.say("", fmt.Sprintf("faultline: after %v: building\n", elapsed.Round(time.Second)))
	}
}

// slowest returns the words that name the test of a package which has been running longest, or "".
func (m *monitor) slowest(pkg string) string {
	for _, t := range m.running {
		if t.pkg == pkg {
			return fmt.Sprintf("; %s has run for %v", artifact.Visible(t.name), time.Since(t.began).Round(time.Second))
		}
	}
	return ""
}

// hasOutcome reports whether the test of a failure has got its outcome, or never gets one because of -failfast.
func (m *monitor) hasOutcome(f *earlyFailure) bool {
	isOutcome := func(r protocol.Report) bool {
		return r.Package == f.pkg && r.Outcome != nil && r.Outcome.Test == f.Test
	}
	return m.out.of(f.pkg).ended && m.request.flagIsOn("failfast") || slices.ContainsFunc(m.reports, isOutcome)
}

func (m *monitor) isWarning(f *earlyFailure) bool {
	return m.request.WarnOnTiming && f.Class == finding.Timing
}

// firstWithCause returns the first failure that has the cause of a failure, which may be that failure itself.
func (m *monitor) firstWithCause(f *earlyFailure) *earlyFailure {
	return m.failures[slices.IndexFunc(m.failures, func(e *earlyFailure) bool { return e.pkg == f.pkg && finding.SameCause(e.Finding, f.Finding) })]
}

// lostOutcomes returns outcomes for the tests of a package that have failed, and that go test has not got to.
func (m *monitor) lostOutcomes(pkg string) (outcomes []protocol.Outcome) {
	for _, f := range m.failures {
		if f.pkg != pkg || m.isWarning(f) || m.hasOutcome(f) {
			continue
		}
		i := slices.IndexFunc(outcomes, func(o protocol.Outcome) bool { return o.Test == f.Test })
		if i < 0 {
			i, outcomes = len(outcomes), append(outcomes, protocol.Outcome{Package: pkg, Test: f.Test, Status: protocol.Failed})
		}
		found := f.Finding
		found.Class = cmp.Or(found.Class, finding.Unclassified)
		outcomes[i].Findings = append(outcomes[i].Findings, found)
	}
	return outcomes
}

// showLostReports prints the failures that go test has not got to, such as after a signal or a timeout.
func (m *monitor) showLostReports() {
	for _, f := range m.failures {
		if m.out.of(f.pkg).ended && m.hasOutcome(f) || m.isWarning(f) || m.firstWithCause(f) != f {
			continue
		}
		text := artifact.Visible(fmt.Sprintf("--- FAIL: %s (%s)", f.Test, f.pkg)) + "\n"
		for line := range strings.Lines(strings.TrimSpace(cmp.Or(f.Text, f.Headline)) + "\n") {
			text += "    " + line
		}
		m.out.say(f.pkg, text)
	}
}
