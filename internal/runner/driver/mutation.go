package driver

import (
	"cmp"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"os"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/internal/cputime"
	"github.com/hmdsefi/faultline/internal/protocol"
	"github.com/hmdsefi/faultline/internal/runner/accept"
	"github.com/hmdsefi/faultline/internal/runner/failure"
	"github.com/hmdsefi/faultline/internal/runner/mutant"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/internal/runner/search"
	"github.com/hmdsefi/faultline/kernel"
)

// Under faultline mutate a test makes its usual sweep, so only its own runs can catch a mutant. A run in which the mutant
// does not matter would repeat the run without a mutant. The record of that run then takes the place of a worker's verdict.

// mutation observes a sweep for faultline mutate. It is nil for any other sweep, and its methods then do nothing.
type mutation struct {
	protocol.Mutation
	sweep *Sweep
	out   *os.File // the code under test may replace os.Stdout

	records []*record          // in the order of their runs, while the sweep is recorded
	current *record            // of the latest run, likewise
	byKey   map[string]*record // by their keys, while the sweep is compared
	summary protocol.RunsSummary
}

// record is a run without a mutant. Its exported fields are the details of that run.
type record struct {
	run protocol.RecordedRun

	Key     string // see [keyOf]
	Request request
	Verdict json.RawMessage `json:",omitempty"` // nil unless it can stand for the run
}

// keyOf identifies a run in any sweep of the test.
func keyOf(r *search.Run, j job) string {
	if r.Kind == search.Given {
		return fmt.Sprint(j.run, j.variant(), j.faultsOnly)
	}
	q := requestOf(r)
	return q.Run + " " + string(q.Experiment)
}

// observeMutation begins to observe the sweep, if faultline mutate has asked for that.
func (s *Sweep) observeMutation() {
	s.T.Helper()
	if protocol.Mutating == nil {
		return
	}
	m := &mutation{Mutation: *protocol.Mutating, sweep: s, out: os.Stdout, byKey: map[string]*record{}}
	s.mutation, s.Options.Execute = m, m.metered(s.Options.Execute)
	mutant.Share()
	if m.CompareTo == "" {
		return
	}
	if err := m.readRecords(); err != nil {
		s.T.Fatalf("faultline: the runs without a mutant cannot be read: %v", err)
	}
}

func (m *mutation) readRecords() error {
	lines, _, err := protocol.ReadLines[protocol.RecordedRun](m.CompareTo, 0)
	for _, line := range lines {
		if line.Test != m.sweep.Test.Name {
			continue
		}
		r := &record{run: line}
		if err := json.Unmarshal(line.Details, r); err != nil {
			return err
		}
		m.byKey[r.Key] = r
	}
	return err
}

// metered returns an executor that measures and limits each run.
func (m *mutation) metered(execute run.Executor) run.Executor {
	return func(c run.Config, deadline time.Time) *run.Result {
		if m.WithoutFaults {
			c = mutant.WithoutFaults(c)
		}
		stop := mutant.Meter(m.Limit, func(e protocol.Excess) { m.send(protocol.Overrun, e) })
		x := execute(c, deadline)
		used, most := stop(), &m.summary.Most
		most.Time, most.Memory = max(most.Time, used.Time), max(most.Memory, used.Memory)
		return x
	}
}

func (m *mutation) send(kind protocol.MessageKind, body any) {
	text, _ := json.Marshal(body) // it has only plain values and valid JSON
	protocol.Send(m.out, kind, string(text))
}

func (m *mutation) nameOf(j job) protocol.RunName {
	name := protocol.RunName{Test: m.sweep.Test.Name, Seed: j.run.Seed}
	if !j.pinned && !j.nearPin {
		name.Run = j.run.String()
	}
	return name
}

// verdictOn returns the recorded verdict on a run in which the mutant does not matter. Otherwise it returns nil.
func (m *mutation) verdictOn(r *search.Run) (v *verdict) {
	if m == nil || !m.MaySkip || r.Kind == search.Given {
		return nil
	}
	was := m.byKey[keyOf(r, job{})]
	if was == nil || mutant.MattersIn(was.run.Reach) || json.Unmarshal(was.Verdict, &v) != nil {
		return nil
	}
	return v
}

// begin is called before this process makes a run.
func (m *mutation) begin(j job) {
	if m != nil {
		m.endRecord()
		m.send(protocol.RunBegins, m.nameOf(j))
	}
}

// note records a run that this process has made, or compares it with its record. isPortable says that a verdict is all
// that the plan needs of that run.
func (m *mutation) note(r *search.Run, a *attempt, cpu time.Duration, isPortable bool) {
	if m == nil {
		return
	}
	switch key := keyOf(r, a.job); {
	case a.run.IsFinal && a.run.SetupErr != nil:
		wrong := &kernel.Failure{Kind: failure.KindWrongSetup, Check: failure.KindWrongSetup, Message: a.run.SetupErr.Error()}
		m.fail(a.job, &run.Result{Failure: cmp.Or(a.run.BaselineFailure, wrong), IsFinal: true}, nil)
	case r.Kind == search.Enumerated:
		m.summary.Enumerates = true
	case m.RecordTo != "":
		recorded := protocol.RecordedRun{Test: m.sweep.Test.Name, Observation: observationOf(a.run), IsGiven: r.Kind == search.Given}
		m.current = &record{run: recorded, Key: key, Request: requestOf(r)}
		m.records = append(m.records, m.current)
		if isPortable && a.passed() {
			v := verdictAfter(a.run, a.outcome)
			v.CPU = cpu                            // the watchdog ends a search where it would without skipping
			m.current.Verdict, _ = json.Marshal(v) // workers send it so
		}
	case !m.summary.Differs:
		if was := m.byKey[key]; was != nil && was.run.Hash != hashOf(a.run) && was.run.Behavior != mutant.Behavior(a.run) {
			m.summary.Differs, m.summary.HasPrograms = true, a.run.System != nil && a.run.System.HasPrograms
		}
	}
}

// observationOf lacks the reach of a run.
func observationOf(x *run.Result) protocol.Observation {
	return protocol.Observation{Hash: hashOf(x), Behavior: mutant.Behavior(x), Events: x.End.Events}
}

func hashOf(x *run.Result) string { return hex.EncodeToString(x.End.Hash[:]) }

// endRecord completes the record of the latest run. The replays that have followed that run count as a part of it.
func (m *mutation) endRecord() {
	if m.current != nil {
		m.current.run.Reach, m.current = mutant.TakeReach(), nil
	}
}

// fail reports a run whose failure is not accepted.
func (m *mutation) fail(j job, x *run.Result, schedule []byte) {
	if m == nil || x.Failure == nil || j.isAccepted {
		return
	}
	key := failure.UnnamedKeyOf(x.Failure)
	m.send(protocol.RunFailed, protocol.RunFailure{
		RunName:      m.nameOf(j),
		Kind:         key.Kind,
		Check:        key.Check,
		Site:         key.SiteWithFields(),
		Headline:     failure.OneLine(x.Failure),
		IsRepeatable: x.IsRepeatable(),
		IsFinal:      x.IsFinal,
		Schedule:     schedule,
	})
}

// failEarly reports such a run before it is explained, because the command needs no explanation.
func (m *mutation) failEarly(t *testing.T, a *attempt) {
	t.Helper()
	if m == nil || a.run.Failure == nil {
		return
	}
	var schedule []byte
	if m.CompareTo != "" && a.run.IsRepeatable() && !a.job.isBaseline() {
		failed := accept.Failed{Config: a.recipe, Result: a.run}
		if full := failed.Record(m.sweep.runner.in(t).Execute); full != nil {
			schedule = full.System.Schedule().Encode()
		}
	}
	m.fail(a.job, a.run, schedule)
}

// end follows the last run of the sweep.
func (m *mutation) end() {
	if m == nil {
		return
	}
	m.sweep.T.Helper()
	m.endRecord()
	for _, r := range m.records {
		r.run.Details, _ = json.Marshal(r) // it has only plain values and valid JSON
		if err := protocol.AppendLine(m.RecordTo, r.run); err != nil {
			m.sweep.T.Fatalf("faultline: the runs without a mutant cannot be written: %v", err)
		}
	}
	m.summary.Shared, m.summary.SharesRuns = mutant.Share(), m.sweep.policy.References != nil
	m.send(protocol.RunsEnded, m.summary)
}

// repeatRuns answers the requests of faultline mutate, if it has started this process for that. It reports whether it has.
// These runs only look for an effect, so their failures catch nothing.
func (m *mutation) repeatRuns() bool {
	if m == nil || m.Repeats == "" {
		return false
	}
	if m.Repeats != m.sweep.Test.Name { // the process is on its way to another test
		return true
	}
	m.sweep.T.Helper()
	m.send(protocol.RunBegins, protocol.RunName{Test: m.Repeats})
	var charged time.Duration
	for requests := json.NewDecoder(os.Stdin); ; {
		var q protocol.Repeat
		if requests.Decode(&q) != nil {
			return true
		}
		seen := m.repeat(q)
		if !m.sweep.CanRepeat() { // the missing answer blames this request, and not the next
			return true
		}
		seen.CPU = cputime.Used() - charged
		charged += seen.CPU
		m.send(protocol.Repeated, seen)
	}
}

func (m *mutation) repeat(q protocol.Repeat) protocol.Observation {
	s := m.sweep
	s.T.Helper()
	var r record
	if err := json.Unmarshal(q.Details, &r); err != nil {
		s.T.Fatal(err)
	}
	asked, err := s.runOf(r.Request)
	if err != nil {
		s.T.Fatal(err)
	}
	c := keepingRecords(s.recipe(s.runner.resolve(s.T, job{run: asked.Name, experiment: asked.Experiment})))
	c.InOrder, c.Silent, c.Limit = q.InOrder, true, q.MostEvents
	mutant.SwitchForRun(q.On)
	seen := observationOf(s.runner.execute(s.T, c))
	seen.Reach = mutant.TakeReach()
	return seen
}
