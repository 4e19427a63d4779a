package shrinker

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/internal/runner/choice"
	"github.com/hmdsefi/faultline/kernel"
)

// item is what shrinking removes or weakens: a fault, a choice, which is the fate of a message or
// a disk operation or an operation of a client, or the shape of the run. One field is set.
type item struct {
	fault   *fault.Fault
	choice  *kernel.Choice
	minimal bool // the operation draws minimal random values
	shape   *runShape
	index   int // position in the schedule
}

// itemsOf splits a schedule into faults, choices, operations, and the shape of the run.
func itemsOf(s *fault.Schedule) []item {
	var faults, choices, operations []item
	for i := range s.Faults {
		faults = append(faults, item{fault: &s.Faults[i]})
	}
	plain := map[choice.Operation]bool{}
	for _, c := range s.Choices {
		if client, is := choice.IsMinimal(c); is {
			plain[choice.Operation{Client: client, N: c.N}] = true
		}
	}
	for i := range s.Choices {
		c := &s.Choices[i]
		client, is := choice.IsOperation(*c)
		_, isMark := choice.IsMinimal(*c)
		switch {
		case is:
			operations = append(operations, item{choice: c, minimal: plain[choice.Operation{Client: client, N: c.N}]})
		case !choice.IsShared(*c) && !isMark:
			choices = append(choices, item{choice: c})
		}
	}
	all := slices.Concat(faults, choices, operations, []item{{shape: runShapeOf(s)}})
	for i := range all {
		all[i].index = i
	}
	return all
}

// scheduleOf is the inverse of itemsOf; it takes everything else from the schedule whole.
func scheduleOf(whole *fault.Schedule, entries []item) *fault.Schedule {
	entries = slices.SortedFunc(slices.Values(entries), func(a, b item) int { return cmp.Compare(a.index, b.index) })
	s := *whole
	s.Faults, s.Choices, s.Expect, s.Shrunk = nil, []kernel.Choice{}, nil, false
	h := runShapeOf(whole)
	for _, e := range entries {
		if e.shape != nil {
			h = e.shape
		}
	}
	s.Quiet, s.Duration = h.quiet, h.duration
	s.Choices = append(s.Choices, h.choices()...)
	for _, e := range entries {
		switch {
		case e.fault != nil && e.fault.At < h.faultsEnd():
			s.Faults = append(s.Faults, *e.fault)
		case e.choice != nil && h.reaches(*e.choice, whole):
			s.Choices = append(s.Choices, *e.choice)
			if e.minimal {
				client, _ := choice.IsOperation(*e.choice)
				s.Choices = append(s.Choices, kernel.Choice{Point: choice.OperationPrefix + client + choice.MinimalSuffix, N: e.choice.N, Value: 1, Time: e.choice.Time})
			}
		}
	}
	return &s
}

// key identifies an item by what it does.
func (e item) key() string {
	switch {
	case e.fault != nil:
		f := e.fault
		return fmt.Sprint("fault ", f.ID, " ", f.Kind, " ", f.At, f.For, f.File, " ", f.Rate, " ", f.Amount, f.Grace, " ", f.Count, f.Profile, f.Nodes, f.Outcome, f.When.Nth)
	case e.choice != nil:
		return fmt.Sprint("choice ", e.choice.Point, " ", e.choice.N, " ", e.choice.Of, " ", e.choice.Value, e.minimal)
	}
	return "shape " + fmt.Sprint(*e.shape)
}

// kind groups items that are removed together: faults of a kind, faults without effect, choices
// of a sort, such as all lost messages, and all operations.
func (e item) kind() string {
	switch {
	case e.shape != nil:
		return ""
	case e.fault != nil && e.fault.Outcome != fault.Fired:
		return "idle"
	case e.fault != nil:
		return "fault " + string(e.fault.Kind)
	case e.isOperation():
		return "operations"
	}
	parts := strings.Split(e.choice.Point, "/")
	if len(parts) > 3 { // what a crash does to a file
		return "choice " + parts[0] + " " + strings.Join(parts[2:4], " ")
	}
	return "choice " + parts[0] + " " + parts[len(parts)-1]
}

// owner groups the items of a rule, link, node or client.
func (e item) owner() string {
	switch {
	case e.shape != nil:
		return ""
	case e.fault != nil:
		rule, _, _ := strings.Cut(e.fault.ID, "#")
		return "rule " + rule
	}
	parts := strings.SplitN(e.choice.Point, "/", 3)
	return strings.Join(parts[:min(len(parts), 2)], "/")
}

// weaker returns weaker variants of an item, the weakest first: shorter, rarer, on fewer nodes. f
// is the failure that shrinking keeps.
func (e item) weaker(f *kernel.Failure) []item {
	var out []item
	switch {
	case e.fault != nil:
		out = weakerFault(e.fault)
	case e.choice != nil:
		out = e.weakerChoice()
	default:
		out = e.shape.weaker(f)
	}
	for i := range out {
		out[i].index = e.index
	}
	return out
}

func (e item) weakerChoice() []item {
	var out []item
	c := e.choice
	vary := func(v, least int64) {
		if v >= least && v < c.Value {
			weaker := *c
			weaker.Value = v
			out = append(out, item{choice: &weaker})
		}
	}
	switch _, is := choice.IsOperation(*c); {
	case is && !e.minimal:
		out = append(out, item{choice: c, minimal: true})
	case choice.OfSetup(*c): // before others: names are the user's
		vary(c.Value/2, 1)
		vary(c.Value-1, 1)
	case strings.HasSuffix(c.Point, "/delay"):
		vary(c.Value/10, int64(time.Millisecond))
		vary(c.Value/2, int64(time.Millisecond))
	}
	return out
}

// SameItems reports whether two schedules have the same seed and items.
func SameItems(a, b *fault.Schedule) bool {
	return a.Seed == b.Seed && slices.EqualFunc(itemsOf(a), itemsOf(b), func(x, y item) bool { return x.key() == y.key() })
}
