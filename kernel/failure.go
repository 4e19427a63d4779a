package kernel

import (
	"cmp"
	"fmt"
	"runtime"
	"strings"
)

// Kinds of failure. Users of the kernel may add their own.
const (
	KindInvariant = "invariant" // an invariant did not hold after an event
	KindPanic     = "panic"     // the code under test, or a check, panicked
	KindFatal     = "fatal"     // t.FailNow, t.Fatal or runtime.Goexit was called
	KindMisuse    = "misuse"    // the simulator was used wrongly during the run
)

// Failure is why a run failed.
type Failure struct {
	Kind    string // see the Kind constants
	Check   string // name of the check that failed, or a word for the kind
	Message string // what was seen and what was expected
	Time    Time   // virtual time
	Event   uint64 // number of the event
	Node    string // node that the event ran on, may be empty
	Stack   string // stack of the code that panicked, may be empty
	Facts   *Facts `json:"-"` // tell it from failures with a like message; may be nil

	// Violated is when the run could no longer pass, if a check at its end has found that out. Otherwise it is 0.
	Violated Time `json:",omitempty"`
}

// Facts are what is known of a failure beside its message. They are not in the trace.
type Facts struct {
	Calls      []runtime.Frame // the lines of the user's code that have led to it, the innermost first
	Reason     string          // what a check has said outside of the message's first line
	Spec       string          // the name that a test framework has for the check
	Subtest    string          // that was running, if Check does not name it
	Indistinct bool            // other failures of the test would have the same facts
	Waits      []Wait          // the goroutines of a deadlock, a leak or a hang
	BehindLeak bool            // the goroutines of a deadlock only queue for the lock of a leaked goroutine
	Breach     *Breach         // nil unless a scenario has raised the failure
}

// Breach is a promise of a scenario that a run has broken. It identifies the failure, whatever the message says.
// Package scenario fills it in, and it may change in any release.
type Breach struct {
	Promise string   // without the names of steps, such as "is kept"
	Steps   []string // the IDs of the steps that have broken it, which other steps do not change
	Fields  []string // all fields that are wrong, the most telling first
	IsLost  bool     // the state is as it was before a step that has succeeded
	IsRace  bool     // requests or jobs have overlapped, and would have kept the promise one at a time

	Headline   string      // reports show it in place of the message's first line; may be empty
	Damage     string      // the kind of harm, such as "lost write"
	Deviations []Deviation // at least one for each of Fields
	StepNames  []string    // the names that the history has for the blamed steps

	// Outage is set if the service has stopped working. It is the line at which requests wait or have taken what
	// has run out. Without such a line it is the first request that fails, with its error.
	Outage string

	// Unnamed is the failure as it is worded if the test names no step, and Plain as it is worded if also no two steps have
	// the same request. A record in those words stays valid when the test names or adds a step. Both have only a check
	// and a message.
	Unnamed, Plain *Failure
}

// Deviation says in which way a field of a [Breach] is wrong.
type Deviation struct {
	Field string
	How   string // such as "missing" or "too-high"
}

// Wait is a goroutine that a failure has found waiting.
type Wait struct {
	Heading   string          // says in words which goroutine it is, and what it waits for
	Stack     []runtime.Frame // the innermost first
	HoldsLock bool            // another goroutine waits for a lock that it holds
}

// String returns the heading and the stack, as the failure's message has them.
func (w Wait) String() string {
	var frames []string
	for _, f := range w.Stack {
		frames = append(frames, fmt.Sprintf("%s\n\t%s:%d", f.Function, f.File, f.Line))
	}
	return w.Heading + ":\n" + strings.Join(frames, "\n")
}

// Error returns the failure in one line.
func (f *Failure) Error() string {
	return fmt.Sprintf("%s %q failed at %v, event %d: %s", f.Kind, f.Check, f.Time, f.Event, f.Message)
}

// Fail ends the run with f after the current event; time, event and node are filled in. Only the
// first failure of a run counts. Failures in a dead proc's deferred calls, such as panics, are
// ignored.
func (s *Sim) Fail(f Failure) {
	if s.failure != nil || s.Unwinding() {
		return
	}
	f.Time, f.Event = s.now, s.event
	if f.Node == "" && s.node != nil {
		f.Node = s.node.name
	}
	s.failure = &f
	s.Emit(s.syms.fail).Str(s.syms.kind, f.Kind).Str(s.syms.check, f.Check).Str(s.syms.message, f.Message).Done()
}

// Failure returns why the run failed, or nil.
func (s *Sim) Failure() *Failure { return s.failure }

// FailStop says which panics of nodes are deliberate, such as those of a database whose
// disk fails. Such a panic ends the node's process as [Node.Kill] does. The record "exit"
// has its message. Every other panic fails the run.
func (s *Sim) FailStop(deliberate func(n *Node, message string) bool) {
	if !s.refuse("fail stop", nil) {
		s.failStop = deliberate
	}
}

// failPanic makes a panic of the user's code the run's failure, unless it is how a node
// means to stop. The record that was being written, if any, is thrown away.
func (s *Sim) failPanic(v any, stack []byte, n *Node) {
	message := fmt.Sprint(v)
	if s.failStop != nil && n != nil && n.Alive() && s.checking() == "" && s.failStop(n, message) {
		s.trace.abandon()
		n.Log("exit", Str("panic", message))
		n.Kill()
		return
	}
	s.failStack(KindPanic, message, stack, n)
}

// failExit does the same for code that left by runtime.Goexit.
func (s *Sim) failExit(stack []byte, n *Node) {
	s.failStack(KindFatal, "the code under test called t.FailNow, t.Fatal or runtime.Goexit", stack, n)
}

func (s *Sim) failStack(kind, message string, stack []byte, n *Node) {
	s.trace.abandon()
	f := Failure{Kind: kind, Check: cmp.Or(s.checking(), kind), Message: message, Stack: string(stack)}
	if n != nil {
		f.Node = n.name
	}
	s.Fail(f)
}

// Misuse reports a mistake of the caller. Before the run it is a setup error,
// which [Sim.Run] refuses to start with; during the run it fails the run.
func (s *Sim) Misuse(err error) {
	if s.event == 0 && s.failure == nil {
		s.setup = append(s.setup, err)
		return
	}
	s.Fail(Failure{Kind: KindMisuse, Check: KindMisuse, Message: err.Error()})
}

// Err returns the setup errors so far as one error, or nil.
func (s *Sim) Err() error {
	switch len(s.setup) {
	case 0:
		return nil
	case 1:
		return s.setup[0]
	}
	args := []any{len(s.setup)}
	for _, err := range s.setup {
		args = append(args, err)
	}
	return fmt.Errorf("%d setup errors:"+strings.Repeat("\n\t%w", len(s.setup)), args...)
}
