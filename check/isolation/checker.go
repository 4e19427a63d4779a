package isolation

import (
	"fmt"
	"iter"
	"maps"
	"slices"
	"strings"

	"github.com/hmdsefi/faultline/history"
)

// Checker checks histories of transactions for what an isolation level forbids.
type Checker struct {
	// Level is what the store promises; required for Check.
	Level Level
	// Versions, if not nil, returns the values that the store installed for a register key, oldest
	// first, or nil if it does not know. A simulation can take them from the log. A written value that
	// is missing counts as later than all listed values, which exposes lost writes. Without Versions,
	// only reads reveal the order.
	Versions func(key string) []any
	// Excuse, if not nil, returns a reason why what a transaction read is not
	// held against the store, such as an injected corruption, or the empty
	// string. It matters only if the level does not hold otherwise.
	Excuse func(op *history.Operation) (reason string)
	// Resent says that the client library retries transactions without deduplication. A value that was
	// appended in several attempts may then appear more than once.
	Resent bool
	// Steps is how many steps the search for an order of the versions of registers
	// may take, over all levels. 0 means [DefaultSteps].
	Steps int
	// Report, if not nil, receives the result of each Check, which shows the
	// excused transactions and the levels that hold.
	Report func(r *Result)
}

// Excused is a transaction that is not held against the store.
type Excused struct {
	Op     *history.Operation // the operation
	Reason string             // why, in words
}

// Result says what a history shows.
type Result struct {
	Transactions int     // number of transactions with accesses, whatever their outcome
	Found        []Found // anomalies, worse ones first
	// Incomplete says that a search ended early, because of too many cycles or an Undecided level. A
	// level may then be violated although no anomaly was found.
	Incomplete bool
	// Undecided lists the levels for which neither an anomaly nor a valid version order was found.
	Undecided []Level
	// Excused are transactions that were ignored, because the level does not hold otherwise.
	Excused []Excused

	spent bool // there are too many cycles
}

// Check returns nil if a history shows no anomaly that the level forbids.
// Otherwise it returns a [*Violation], or an error about the workload.
func (c Checker) Check(ops iter.Seq[*history.Operation]) error {
	if !c.Level.known() {
		return fmt.Errorf("isolation: Checker.Level is %q; use one of %q", c.Level, Levels())
	}
	r, err := c.Run(ops)
	if err != nil {
		return err
	}
	if c.Report != nil {
		c.Report(r)
	}
	if r.Holds(c.Level) {
		if slices.Contains(r.Undecided, c.Level) {
			return fmt.Errorf("isolation: undecided: no order of the versions that were written was found that is %s, nor a proof that there is none; give Checker.Versions, raise Checker.Steps, or use fewer transactions", c.Level)
		}
		if r.spent {
			return fmt.Errorf("isolation: undecided: so many transactions are in cycles that not every one was looked at; use fewer, or more keys")
		}
		return nil
	}
	return &Violation{Level: c.Level, Result: r}
}

// Run looks for all anomalies. An error means that the workload cannot be checked, as when it
// writes a value twice.
func (c Checker) Run(ops iter.Seq[*history.Operation]) (*Result, error) {
	strict := c
	strict.Excuse, strict.Resent = nil, false
	r, err := strict.run(ops)
	if err != nil || c.Excuse == nil && !c.Resent || r.Holds(c.Level) {
		return r, err
	}
	lenient, err := c.run(ops)
	if err != nil || !lenient.Holds(c.Level) {
		return r, err
	}
	return lenient, nil
}

func (c Checker) run(ops iter.Seq[*history.Operation]) (*Result, error) {
	presumed := map[int32]bool{}
	var p *parsed
	for more := true; more; {
		var err error
		if p, err = parse(ops, c, presumed); err != nil {
			return nil, err
		}
		if err := p.orderVersions(c.Versions); err != nil {
			return nil, err
		}
		more = len(p.presume) > 0
		maps.Copy(presumed, p.presume)
	}
	if c.Steps <= 0 {
		c.Steps = DefaultSteps
	}
	a := p.analyze(c.Steps)
	return &Result{Transactions: len(p.txns), Found: a.list(), Incomplete: a.spent || len(a.undecided) > 0, Undecided: a.undecided, Excused: p.excused, spent: a.spent}, nil
}

// Holds reports whether nothing was found that a level forbids.
func (r *Result) Holds(l Level) bool { return len(r.against(l)) == 0 }

// satisfied returns the levels that are neither violated nor undecided, with
// weaker levels first.
func (r *Result) satisfied() []Level {
	var out []Level
	for _, l := range Levels() {
		if r.Holds(l) && !slices.Contains(r.Undecided, l) {
			out = append(out, l)
		}
	}
	return out
}

func (r *Result) against(l Level) []Found {
	return slices.DeleteFunc(slices.Clone(r.Found), func(f Found) bool { return !l.forbids(f.Kind) })
}

// Violation is the error for a history that shows what its level forbids.
type Violation struct {
	Level   Level // what was promised
	*Result       // what was found
}

// Error lists the anomalies that the level forbids, and the levels that are left.
func (v *Violation) Error() string {
	var b strings.Builder
	against := v.against(v.Level)
	fmt.Fprintf(&b, "not %s: %s", v.Level, &against[0])
	for i := range against[1:] {
		fmt.Fprintf(&b, "\nand %s", &against[i+1])
	}
	if left := v.satisfied(); len(left) > 0 {
		names := make([]string, len(left))
		for i, l := range left {
			names[i] = string(l)
		}
		fmt.Fprintf(&b, "\nnothing was found against: %s", strings.Join(names, ", "))
	}
	return b.String()
}
