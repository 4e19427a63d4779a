package report

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"
	"unicode"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/history"
	"github.com/hmdsefi/faultline/human"
	"github.com/hmdsefi/faultline/internal/runner/run"
)

// Totals adds up what runs did. Processes that share a sweep send it to each other as JSON.
type Totals struct {
	Virtual     time.Duration
	Events      uint64
	GivenUp     int           // runs without a verdict
	Touched     string        // the first thing that an ordinary test has used that is not simulated
	Work        time.Duration // estimated CPU time, the same on every machine
	Faults      faultStats
	Ops         history.Counts
	UnderFaults history.Counts // of the operations that began while faults were on
	Calls       []callStats    // by function
	Coverage    artifact.Coverage
	Excused     []run.Exception
	Remarks     []run.Remark
	Restarts    []run.RestartsCheck
	Horizon     horizon
	HasSites    bool // the system has ordinary programs and rules for faults
}

// TotalsOf returns what one run did. It is empty for a run that was abandoned.
func TotalsOf(x *run.Result) Totals {
	if x.System == nil {
		return Totals{}
	}
	did := Totals{Virtual: time.Duration(x.End.Time), Events: x.End.Events, Ops: x.System.History.Counts(), Coverage: x.System.Tally.Coverage, Remarks: x.System.Tally.Remarks}
	did.Work, did.Touched = x.Work(), x.System.Tally.Touched
	if x.System.Tally.GivenUp {
		did.GivenUp = 1
	}
	did.Restarts = x.System.Tally.Restarts
	did.Horizon = horizon{x.System.Tally.Timers, x.System.Tally.ReadBacks}
	did.HasSites = x.System.HasSites()
	did.Faults.add(x.System)
	phase := x.System.Tally.FaultPhase
	for op := range x.System.History.All() {
		if began := op.Invoke.Time; began >= phase.Min && began < phase.Max {
			count(&did.UnderFaults, op.Status)
		}
		isLasting := op.Status == history.Pending && slices.Contains(x.System.Tally.LastingCalls, op.Function)
		did.addCalls(callStats{op.Function, 1, op.Status == history.OK || isLasting, nil})
	}
	for i := range did.Calls {
		did.Calls[i].countErrors(x.System.History)
	}
	for _, e := range x.System.Tally.Exceptions {
		e.Runs = 1
		did.Excused = run.AddException(did.Excused, e)
	}
	return did
}

// merge adds what other runs did.
func (s *Totals) merge(o Totals) {
	s.Virtual += o.Virtual
	s.Events += o.Events
	s.GivenUp += o.GivenUp
	s.Touched = cmp.Or(s.Touched, o.Touched)
	s.Work += o.Work
	s.Faults.merge(o.Faults)
	addCounts(&s.Ops, o.Ops)
	addCounts(&s.UnderFaults, o.UnderFaults)
	for _, c := range o.Calls {
		s.addCalls(c)
	}
	s.Coverage.Merge(o.Coverage)
	for _, e := range o.Excused {
		s.Excused = run.AddException(s.Excused, e)
	}
	s.HasSites = s.HasSites || o.HasSites
	s.AddRemarks(o)
	for _, c := range o.Restarts {
		if i := slices.IndexFunc(s.Restarts, func(own run.RestartsCheck) bool { return own.Name == c.Name }); i >= 0 {
			s.Restarts[i].Calls += c.Calls
		} else {
			s.Restarts = append(s.Restarts, c)
		}
	}
}

// AddRemarks adds what is to be said about other runs, without their counts.
func (s *Totals) AddRemarks(o Totals) {
	for _, r := range o.Remarks {
		s.Remarks = run.AddRemark(s.Remarks, r)
	}
	s.Horizon.merge(o.Horizon)
}

// count adds an operation to the counts of its status.
func count(c *history.Counts, status history.Status) {
	switch status {
	case history.OK:
		c.OK++
	case history.Fail:
		c.Fail++
	case history.Unknown:
		c.Unknown++
	default:
		c.Pending++
	}
}

func addCounts(c *history.Counts, more history.Counts) {
	c.OK += more.OK
	c.Fail += more.Fail
	c.Unknown += more.Unknown
	c.Pending += more.Pending
}

// callStats counts the operations of one function.
type callStats struct {
	Function  string
	Calls     int
	Succeeded bool         // at least once
	Errors    []errorCount `json:",omitempty"` // of the runs in which it has never succeeded
}

// errorCount counts the operations whose errors differ only in their values.
type errorCount struct {
	Shape, Example string
	Times          int
}

// mostErrors is how many kinds of error are counted for a function.
const mostErrors = 16

// countErrors notes why the function has never succeeded in a run.
func (c *callStats) countErrors(h *history.History) {
	if c.Succeeded {
		return
	}
	for op := range h.All() {
		if op.Function == c.Function && op.Reason != "" {
			text := human.Shorten(op.Reason, 200)
			c.addError(errorCount{Shape: strings.Join(strings.FieldsFunc(text, unicode.IsDigit), ""), Example: text, Times: 1})
		}
	}
}

func (c *callStats) addError(e errorCount) {
	if i := slices.IndexFunc(c.Errors, func(own errorCount) bool { return own.Shape == e.Shape }); i >= 0 {
		c.Errors[i].Times += e.Times
	} else if len(c.Errors) < mostErrors {
		c.Errors = append(c.Errors, e)
	}
}

// usualError returns the end of a warning, which quotes the most frequent error of some functions. It may be empty.
func usualError(calls ...callStats) string {
	var all []errorCount
	for _, c := range calls {
		all = append(all, c.Errors...)
	}
	if len(all) == 0 {
		return ""
	}
	usual := slices.MaxFunc(all, func(a, b errorCount) int { return a.Times - b.Times })
	return "; the most frequent error is: " + artifact.Visible(usual.Example)
}

// mostFunctions is how many functions are counted. A test may put values into their names.
const mostFunctions = 32

func (s *Totals) addCalls(c callStats) {
	if i := slices.IndexFunc(s.Calls, func(own callStats) bool { return own.Function == c.Function }); i >= 0 {
		s.Calls[i].Calls += c.Calls
		s.Calls[i].Succeeded = s.Calls[i].Succeeded || c.Succeeded
		for _, e := range c.Errors {
			s.Calls[i].addError(e)
		}
	} else if len(s.Calls) < mostFunctions {
		s.Calls = append(s.Calls, c)
	}
}

// DropIdleRules removes the rules that planned no fault, to make the JSON smaller.
func (s *Totals) DropIdleRules() {
	s.Faults.Rules = slices.DeleteFunc(s.Faults.Rules, func(r ruleStats) bool { return r.Planned == 0 })
}

// faultStats adds up what became of the faults of a sweep.
type faultStats struct {
	Kinds []fault.Tally
	Rules []ruleStats
}

// ruleStats counts the faults of a rule.
type ruleStats struct {
	Name           string
	Planned, Fired int
}

// add adds the faults of a run.
func (s *faultStats) add(w *run.System) {
	o := faultStats{Kinds: w.Injector.Tally()}
	place := map[string]int{}
	for _, d := range w.Tally.Intensities {
		ofService := slices.ContainsFunc(w.Tally.ServiceRules, func(r fault.Rule) bool { return r.Name == d.Rule }) // the user has not chosen it
		if _, known := place[d.Rule]; !known && !ofService {
			place[d.Rule] = len(o.Rules)
			o.Rules = append(o.Rules, ruleStats{Name: d.Rule})
		}
	}
	for _, f := range w.Injector.Faults() {
		name, _, _ := strings.Cut(f.ID, "#")
		if i, ok := place[name]; ok {
			o.Rules[i].Planned++
			if f.Outcome == fault.Fired {
				o.Rules[i].Fired++
			}
		}
	}
	s.merge(o)
}

// merge adds the faults of other runs.
func (s *faultStats) merge(o faultStats) {
	for _, t := range o.Kinds {
		if i := slices.IndexFunc(s.Kinds, func(own fault.Tally) bool { return own.Kind == t.Kind }); i >= 0 {
			s.Kinds[i].Add(t)
		} else {
			s.Kinds = append(s.Kinds, t)
		}
	}
	for _, r := range o.Rules {
		if i := slices.IndexFunc(s.Rules, func(own ruleStats) bool { return own.Name == r.Name }); i >= 0 {
			s.Rules[i].Planned += r.Planned
			s.Rules[i].Fired += r.Fired
		} else {
			s.Rules = append(s.Rules, r)
		}
	}
}

// write says for each kind of fault how many took effect, had no effect, and did not start.
func (s *faultStats) write(b *strings.Builder) {
	if len(s.Kinds) == 0 {
		return
	}
	b.WriteString("\n\tfaults (took effect/had no effect/did not start):")
	for _, t := range s.Kinds {
		fmt.Fprintf(b, " %s %d/%d/%d", t.Kind, t.Fired, t.Inert, t.NoTarget+t.Skipped+t.Pending)
	}
}

// manySeeds and manyFaults are how many of them an idle rule needs to say something about the
// test. A few faults hit nothing by chance.
const manySeeds, manyFaults = 10, 10

// defaultRules returns the names of the rules of fault.Default if the test has most of them, and else nil.
// A test may have removed some with Without, and tests of ordinary programs lack those that ForPrograms removes.
func (s *faultStats) defaultRules() (names []string) {
	drawn, kept := 0, 0
	for _, d := range fault.Default() {
		name := cmp.Or(d.Name, string(d.Kind))
		if names = append(names, name); d.Every == 0 {
			continue
		}
		if drawn++; slices.ContainsFunc(s.Rules, func(r ruleStats) bool { return r.Name == name }) {
			kept++
		}
	}
	if 2*kept <= drawn {
		return nil
	}
	return names
}

// warnings says which faults changed nothing in that many seeds.
func (s *faultStats) warnings(seeds int) []string {
	fired, inert := 0, 0
	for _, t := range s.Kinds {
		fired, inert = fired+t.Fired, inert+t.Inert
	}
	if fired == 0 && inert > 0 {
		return []string{"no fault had an effect, so nothing was tested"}
	}
	if seeds < manySeeds || len(s.Rules) == 0 {
		return nil
	}
	var idle []string
	defaults := s.defaultRules() // they are for every system, so some of them find nothing to hit
	for _, r := range s.Rules {
		if r.Planned >= manyFaults && r.Fired == 0 && !slices.Contains(defaults, r.Name) {
			idle = append(idle, fmt.Sprintf("%s (%s)", r.Name, human.Plural(r.Planned, "fault")))
		}
	}
	if len(idle) == 0 {
		return nil
	}
	return []string{fmt.Sprintf("rules without effect in %d seeds: %s; check their targets and triggers, or remove them", seeds, strings.Join(idle, ", "))}
}
