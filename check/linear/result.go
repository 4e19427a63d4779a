package linear

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/hmdsefi/faultline/history"
	"github.com/hmdsefi/faultline/human"
)

// Verdict is the outcome of a check.
type Verdict string

// The verdicts.
const (
	OK       Verdict = "ok"       // linearizable
	Violated Verdict = "violated" // not linearizable
	Unknown  Verdict = "unknown"  // the limits ended the search
)

// Excused is an operation whose result is not held against the system.
type Excused struct {
	Op     *history.Operation // the operation
	Reason string             // why, in words
}

// Result describes the outcome of a check.
type Result struct {
	Verdict    Verdict   // the outcome
	Model      string    // name of the model
	Operations int       // number of operations checked, including failed operations
	Keys       int       // number of keys, each checked separately
	Steps      int       // number of model steps taken
	Excused    []Excused // operations whose result or retry is excused; set only if the verdict is OK

	// Order says why [Checker.Order] does not explain the history; empty if it
	// does, or there is none.
	Order string

	// The rest is for verdicts that are not ok.

	Key    string             // the key that the verdict is about
	Op     *history.Operation // the operation that cannot be placed, or could not up to then
	Prefix int                // how many operations of the key have returned before that
	Why    string             // what is wrong with it

	model *Model
	items []item // of the key
	until int32  // the return of Op
	alone bool   // Op is at or after a violation, and the operations before it may have no order either
}

// begin judges operations of one key that need no search, and returns the search
// for others.
func (r *Result) begin(m *Model, p *part, items []item, l *limits) *searcher {
	if m.values {
		if z, ok := newZones(items); ok {
			l.steps += len(items)
			if at, why := z.first(); at >= 0 {
				r.stuck(Violated, items, at)
				r.Why = why + r.failedValue(p)
			}
			return nil
		}
	}
	if m.propose != nil && explains(m, items, m.propose(items), l) {
		return nil
	}
	return newSearcher(m, items, l)
}

// resume goes on with a search, and returns it if it is not over.
func (r *Result) resume(p *part, s *searcher) *searcher {
	*r = Result{Verdict: OK, Key: r.Key, Order: r.Order}
	steps, depth := s.limits.steps, len(s.frames)
	switch s.run() {
	case impossible:
		if s.demand != nil {
			r.alone = !r.locate(s.m, s.items, max(conflictSteps, 2*s.limits.steps))
			if r.Why = "the operations up to it have no valid order"; !r.alone {
				r.Why += r.conflict(s.m)
			}
			r.Why += r.failedValue(p)
			return nil
		}
		r.stuck(Violated, s.items, s.frontier)
		r.Why = s.why() + r.conflict(s.m) + r.failedValue(p)
	case gaveUp:
		if s.m.refute != nil && !s.asked {
			s.asked = true
			if wrong := s.m.refute(s.items); wrong.why != "" {
				r.stuck(Violated, s.items, wrong.at)
				r.Why, r.alone = wrong.why+r.failedValue(p), true
				return nil
			}
		}
		r.stuck(Unknown, s.items, s.frontier)
		r.Why = s.why()
		isStalled := s.limits.steps-steps > stepsPerItem*(len(s.frames)-depth)
		if isStalled && s.demand == nil && canPrune(s.m, s.items) {
			return newPrunedSearcher(s.m, s.items, s.limits)
		}
		return s
	case found:
	}
	return nil
}

// stuck notes how far a check came.
func (r *Result) stuck(v Verdict, items []item, until int32) {
	r.Verdict, r.items, r.until = v, items, until
	for _, it := range items {
		if it.optional {
			continue
		}
		if it.ret == until {
			r.Op = it.op
		}
		if it.ret < until {
			r.Prefix++
		}
	}
}

// called returns the items that were called before Op returned. Those that were still running then
// are optional.
func (r *Result) called() []item {
	var out []item
	for _, it := range r.items {
		if it.inv <= r.until {
			it.optional = it.optional || it.ret > r.until
			out = append(out, it)
		}
	}
	return out
}

// why says in which states an operation was tried.
func (s *searcher) why() string {
	var states []string
	for _, state := range s.tried {
		if text := s.m.describe(state); !slices.Contains(states, text) {
			states = append(states, text)
		}
	}
	slices.Sort(states)
	const most = 5
	more := ""
	if len(s.tried) == maxTried {
		more = ", …"
	}
	if len(states) > most {
		states, more = states[:most], ", …"
	}
	return "before it, the state can only have been " + strings.Join(states, ", ") + more
}

// failedValue mentions a write of what was seen that is known to have failed.
func (r *Result) failedValue(p *part) string {
	if r.Op == nil {
		return ""
	}
	for _, op := range p.failed {
		if op.Output == nil && r.Op.Output != nil && mentions(op, r.Op.Output) {
			return fmt.Sprintf("; %v, which took no effect, has that value", op)
		}
	}
	return ""
}

// mentions reports whether the input of an operation has a value in it.
func mentions(op *history.Operation, value any) bool {
	text := history.Text(value)
	return text != "" && strings.Contains(history.Text(op.Input), text)
}

func retried(op *history.Operation) string {
	targets := make([]string, len(op.Attempts))
	for i, a := range op.Attempts {
		targets[i] = a.Target
	}
	return fmt.Sprintf("the client library sent it %d times (to %s), and each copy may have taken effect", len(targets), strings.Join(targets, ", "))
}

// String describes the result in a few lines.
func (r *Result) String() string {
	var b strings.Builder
	switch r.Verdict {
	case OK:
		fmt.Fprintf(&b, "%s on %s %s linearizable (%s)", human.Plural(r.Operations, "operation"), human.Plural(r.Keys, "key"), isOrAre(r.Operations), r.Model)
		for _, e := range r.Excused {
			fmt.Fprintf(&b, "\nexcused: %v: %s", e.Op, e.Reason)
		}
	case Violated:
		fmt.Fprintf(&b, "%snot linearizable: %v\n%s", r.key(), r.Op, r.Why)
		if !r.alone {
			b.WriteString("\n" + r.before())
		}
		switch {
		case r.alone, r.Prefix == 0:
		case r.Prefix == 1:
			b.WriteString("; no order of the two is valid")
		default:
			b.WriteString("; with this one added, there is none")
		}
	case Unknown:
		fmt.Fprintf(&b, "%sundecided after %s: %v\nis the first operation that no order was found for; %s", r.key(), human.Plural(r.Steps, "step"), r.Op, r.Why)
		fmt.Fprintf(&b, "\n%s; give Checker.Order, raise Checker.Steps, or use fewer concurrent operations", r.before())
	}
	if r.Order != "" {
		fmt.Fprintf(&b, "\nthe given order does not explain it: %s", r.Order)
	}
	return b.String()
}

func (r *Result) key() string {
	if r.Key == "" {
		return ""
	}
	return "key " + r.Key + ": "
}

// Violation is the error for a history that is not linearizable, or is undecided.
type Violation struct{ *Result }

// Time returns when the operation that cannot be placed has returned. Later operations cannot make the history linearizable.
func (v *Violation) Time() time.Duration {
	if v.Op == nil {
		return 0
	}
	return v.Op.Return.Time
}

// Error returns the same text as [Result.String].
func (v *Violation) Error() string { return v.String() }

// before says what is known of the operations before the one that does not fit.
func (r *Result) before() string {
	switch r.Prefix {
	case 0:
		return "no operation had returned before it"
	case 1:
		return "one operation had returned before it"
	}
	return fmt.Sprintf("the %d operations that had returned before have a valid order", r.Prefix)
}

func isOrAre(n int) string {
	if n == 1 {
		return "is"
	}
	return "are"
}
