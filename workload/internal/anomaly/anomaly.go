// Package anomaly has the types in which the stages of a workload say that a promise is broken.
package anomaly

import (
	"errors"
	"fmt"
	"slices"

	"github.com/hmdsefi/faultline/check/linear"
	"github.com/hmdsefi/faultline/history"
)

// The names of the checks. Pins and accepted entries store them.
const (
	Progress     = "a connected majority makes progress"
	Errors       = "servers respond only with expected errors"
	StaysUp      = "the servers stay up"
	Written      = "reads return only what was written"
	Recovery     = "the servers recover"
	Convergence  = "the replicas converge"
	Durability   = "confirmed writes last"
	Ordered      = "writes take effect in one order"
	Linearizable = "operations are linearizable"
	Isolated     = "transactions are isolated"
	InOrder      = "subscribers get each change in order"
	CatchUp      = "subscribers catch up"
	Expires      = "keys expire on time"
	Cleanup      = "nothing grows with the faults"
	Restores     = "backups can be restored"
)

// Anomaly is a promise that a run breaks. A nil anomaly is a pass.
type Anomaly struct {
	Workload string // empty if the promise is about the whole system
	Check    string
	Harm     string // such as "a read is stale"
	Err      error  // the whole message; it wraps the checker's error
	Outlook  Outlook

	// Differing has an anomaly for each part on which the servers differ, if they have not converged.
	Differing []*Anomaly
}

// Outlook says whether later reads can change a verdict.
type Outlook int

// The outlooks.
const (
	Decided     Outlook = iota // they cannot
	FailsAnyway                // the run fails, but a write that shows late would make a stronger level hold
	Open                       // the run can still pass
)

// NoLevel ends the first line of an anomaly that every level forbids.
const NoLevel = "no level holds"

// New returns an anomaly whose message begins with the harm, and with the level that still holds.
func New(check, harm, level string, err error) *Anomaly {
	return &Anomaly{Check: check, Harm: harm, Err: fmt.Errorf("%s, so %s\n%w", harm, level, err)}
}

// IsDecided reports whether waiting is of no use. That is so for a pass too.
func (a *Anomaly) IsDecided() bool { return a == nil || a.Outlook == Decided }

// IsLike reports whether two anomalies have the same harm in the same workload. Both may be nil.
func (a *Anomaly) IsLike(other *Anomaly) bool {
	if a == nil || other == nil {
		return a == other
	}
	return a.Check == other.Check && a.Harm == other.Harm && a.Workload == other.Workload
}

// Advised is the error of a broken promise, with the line that would declare this behavior.
type Advised struct {
	Err error
	// Advice is like "pass this to workload.Add: workload.Needs{Quorum: 3}".
	Advice string
}

// Declarable returns an [Advised] for an argument of workload.Add.
func Declarable(err error, argument string) Advised {
	return Advised{err, "pass this to workload.Add: " + argument}
}

// Line returns the last line of the message.
func (a Advised) Line() string { return "if that is by design, " + a.Advice }

func (a Advised) Error() string { return a.Err.Error() + "\n" + a.Line() }

func (a Advised) Unwrap() error { return a.Err }

// Contradiction is the error of a check that two operations fail together.
type Contradiction struct {
	Claim   string
	Value   string             // that it is about; may be empty
	Earlier *history.Operation // may be nil
	Later   *history.Operation
}

func (c Contradiction) Error() string {
	if c.Earlier == nil {
		return fmt.Sprintf("%s\n  %v", c.Claim, c.Later)
	}
	return fmt.Sprintf("%s\n  %v\n  %v", c.Claim, c.Earlier, c.Later)
}

// Contradicts returns a [Contradiction].
func Contradicts(claim, value string, earlier, later *history.Operation) Contradiction {
	return Contradiction{Claim: claim, Value: value, Earlier: earlier, Later: later}
}

// Blame returns an error with the same text that also names some operations.
func Blame(err error, ops ...*history.Operation) error { return blamed{err, ops} }

type blamed struct {
	error
	ops []*history.Operation
}

func (b blamed) Unwrap() error { return b.error }

func (b blamed) Blamed() []*history.Operation { return b.ops }

// Failed returns an error that quotes a call and names it.
func Failed(op *history.Operation) error { return Blame(errors.New(op.String()), op) }

// Blamed returns the operations that the error of an anomaly and its causes name.
func (a *Anomaly) Blamed() []*history.Operation { return blamedBy(a.Err) }

func blamedBy(err error) (ops []*history.Operation) {
	switch e := err.(type) { //nolint:errorlint // it visits each error of the tree
	case interface{ Blamed() []*history.Operation }:
		ops = slices.Clone(e.Blamed())
	case Contradiction:
		ops = append(ops, e.Earlier, e.Later)
	case *linear.Violation:
		ops = append(ops, e.Op)
	case interface{ Unwrap() []error }:
		for _, joined := range e.Unwrap() {
			ops = append(ops, blamedBy(joined)...)
		}
	}
	if cause := errors.Unwrap(err); cause != nil {
		ops = append(ops, blamedBy(cause)...)
	}
	return slices.DeleteFunc(ops, func(op *history.Operation) bool { return op == nil })
}
