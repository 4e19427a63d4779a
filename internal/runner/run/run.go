// Package run describes how a run ended, without the World in which it took place. Reports,
// replays and shrinking need no more.
package run

import (
	"cmp"
	"errors"
	"fmt"
	"runtime"
	"time"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/history"
	"github.com/hmdsefi/faultline/internal/local"
	"github.com/hmdsefi/faultline/internal/runner/choice"
	"github.com/hmdsefi/faultline/internal/runner/failure"
	"github.com/hmdsefi/faultline/internal/runner/wording"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/simdisk"
	"github.com/hmdsefi/faultline/simgo"
)

// Result is how one run of one seed ended.
type Result struct {
	Failure       *kernel.Failure // nil if the run passed
	SetupErr      error           // what is wrong with the setup; nothing ran
	End           kernel.Result   // virtual time, events and trace hash
	TimeoutReason string          // why the run was abandoned; empty if it ended
	Interrupted   bool            // the watchdog has stopped a program, which is the failure
	Begun         uint64          // events that have begun
	InFinalCheck  bool            // the run was abandoned in a final check, after its events
	Next          Next            // event before which a run with a limit has stopped
	System        *System         // what the run has left; nil if it was abandoned
	IsFinal       bool            // every later run would fail too, by its setup or in its start
	Replaced      Experiment      // was made in place of Config.Experiment; nil if that run stands
	WorkBefore    time.Duration   // of the runs that have led to Replaced, if a pilot has begun them
	ErrorCallHint string          // ends the message if a call of t.Error has failed the run
	References    References      // zero if the executor makes no reference runs
	Scenario      Scenario        // zero for other tests
	Violations    []Violation     // all that a workload has found wrong, beginning with the failure
	Fates         []Fate          // of those violations; nil until a replay has followed their values
	FollowWork    time.Duration   // of that replay
	IsOverlong    bool            // it has had more events than Options.MaxEvents, as a soak run may
	WasOverdue    bool            // the system was slow to recover, so [Config.Patience] could have ended the run

	IsBaseline      bool            // the run is the first run of a workload, see [Config.OfBaseline]
	BaselineFailure *kernel.Failure // of the baseline that the run has needed; nil if that has passed

	// These fields are set if the run has failed, and has a check that waits for the system to recover.
	Patience     time.Duration // the least [Config.Patience] with which the run fails in the same way
	EventsInVain uint64        // of the wait after End, which has not changed the verdict
	HasGivenUp   bool          // Config.Patience has ended the run, so it might have passed later
}

// Sim returns the simulator of the run; nil if the run was abandoned.
func (r *Result) Sim() *kernel.Sim {
	if r.System == nil {
		return nil
	}
	return r.System.Sim
}

// IsRepeatable reports whether the run has failed in a way that replays can tell more about.
func (r *Result) IsRepeatable() bool {
	return r.Failure != nil && r.System != nil && r.SetupErr == nil && failure.IsRepeatable(r.Failure)
}

// Outline returns the result without its simulator, trace and disks. Keep an outline while later runs are made, because
// those parts can take gigabytes, and each search for leaks marks them.
func (r *Result) Outline() *Result {
	outline := *r
	if s := r.System; s != nil {
		outline.System = &System{Statements: s.Statements, ProgramWork: s.ProgramWork, KeyWork: s.KeyWork, Tally: s.Tally}
	}
	return &outline
}

// EventWork is the typical CPU time of an event.
const EventWork = 2 * time.Microsecond

// knownPrimesSpeedup is how many times faster an RSA key is generated from the primes of an earlier run.
const knownPrimesSpeedup = 32

// Work estimates the CPU time of the run. It counts what the run did, so it is the same on every
// machine.
func (r *Result) Work() time.Duration {
	work := time.Duration(r.End.Events+r.EventsInVain)*EventWork + r.FollowWork + r.WorkBefore
	if r.System != nil {
		work += r.System.ProgramWork + r.System.KeyWork/knownPrimesSpeedup
	}
	return work
}

// SkipError is a setup error that skips the test, because the machine lacks something that it needs.
type SkipError struct{ Why string }

func (e *SkipError) Error() string { return "faultline: " + e.Why }

// Unwrap makes the error match [errors.ErrUnsupported].
func (*SkipError) Unwrap() error { return errors.ErrUnsupported }

// Next describes an event that has not run yet.
type Next struct {
	At    kernel.Time // virtual time
	Node  string      // name of the node; empty for the world
	Proc  string      // name of the proc; empty for a handler
	Known bool        // there is such an event
}

// RestartsCheck is a check of World.Restarts, and how often it has run.
type RestartsCheck struct {
	Name  string
	Calls int
}

// System is what a run has left behind. Replays and shrinking need its direct fields. Each of the
// three parts has one reader.
type System struct {
	Statements *local.Order           // nil unless it is an ordinary test with local servers
	Sim        *kernel.Sim            // simulator, with the trace
	History    *history.History       // what the clients did
	Injector   *fault.Injector        // faults and what became of them
	Schedule   func() *fault.Schedule // returns everything random that happened
	Scripted   []string               // IDs of the faults that the run has taken from the test's script, and not from a schedule
	Rules      fault.Rules            // rules from which faults are drawn
	Workload   *Workload              // nil unless the setup has declared one
	Reliable   []string               // services whose calls must succeed, unless a script says otherwise

	Survey        *fault.Survey  // nil unless an experiment has made one
	Pilot         Pilot          // likewise
	Cluster       func() Cluster // nil in an outline
	HasColdStarts bool           // faults may strike in a start-up phase

	HasPrograms bool              // nodes run ordinary Go
	Stalled     bool              // a goroutine of a program was held up
	Overtakers  []simgo.Overtaker // the timers that have fired meanwhile; only of a run with a full trace
	ProgramWork time.Duration     // estimated CPU time of those programs, the same on every machine
	KeyWork     time.Duration     // what they add for RSA keys in the first run of a seed

	Tally    Tally    // for the summary of a sweep
	Evidence Evidence // for the report of one run
	Words    Words    // for the Describe methods

	http map[sent]string // see httpIn
}

// Tally is what a run adds to the summary of its sweep.
type Tally struct {
	ServiceRules fault.Rules       // the rules that services have added
	Intensities  []fault.Intensity // strength of each rule in this seed
	FaultPhase   fault.Span        // from the end of the start-up phase to the quiet phase; zero without faults
	Coverage     artifact.Coverage // properties that held
	GivenUp      bool              // the run of an ordinary test has ended early, without a verdict
	EndedEarly   bool              // a known failure has kept that test from reaching its end
	FailedCheck  bool              // a check of that test has failed, even if the failure is known
	Stuck        runtime.Frame     // where a stalled goroutine has waited forever since before that check; may be zero
	Touched      string            // what that test has used that is not simulated; may be empty
	UsedServer   bool              // that test has dialed a local server
	Hint         string            // says how to get a server that it has dialed in vain; may be empty
	Refusal      string            // why the simulation could not go on with that test; may be empty
	Checked      bool              // there are checks that can fail
	Checks       []string          // the names of the declared checks, sorted
	LastingCalls []string          // the functions of the history whose calls go on while all is well, such as a subscription
	Unused       []string          // warnings of what the setup has and no fault uses
	Restarts     []RestartsCheck   // checks that run only at certain moments
	Exceptions   []Exception       // results that checks have tolerated
	Remarks      []Remark          // what is to be said about the programs
	Timers       []simgo.Timer     // of servers, which are longer than the run
	ReadBacks    []ReadBack

	// These fields are set if the binary of an ordinary test exits with an error after the test.
	CountedGoroutines bool  // the program has counted or listed its goroutines; valid only for a replay
	LeftAtExit        []int // the numbers of the goroutines that the test has left
}

// ReadBack says when a check of World.ReadBack last began. Its times count from when the system was ready.
type ReadBack struct {
	Name      string
	Last, End time.Duration
}

// Evidence is what the report and the artifact of a run show beside its trace.
type Evidence struct {
	Descriptions []string                 // texts of World.Describe
	Groups       []artifact.Group         // groups of nodes
	Versions     []artifact.Setting       // of the real servers that took part
	Files        func() map[string][]byte // returns the files of the final check that failed
	Logs         []artifact.LogLine       // what programs printed; only of a run with a full trace or a follower
	Stacks       []simgo.StackGroup       // of the programs' goroutines at a failure; only of a run for a report
	Exits        []simgo.Exit             // how programs have ended by themselves
	BrokenReads  []simgo.BrokenRead       // only a run with a full trace has them
	Disks        *simdisk.Disks           // as the run has left them

	// Exchanges returns the requests and responses of a scenario's client, if the run has a full
	// trace. It is nil for other tests.
	Exchanges func() []artifact.Exchange
	// Stalls returns a stall for each line at which the leading side of a scenario's race
	// synchronizes. It may make runs, and is nil for other tests.
	Stalls func() []kernel.Choice
}

// Words are what it takes to describe the entries of a run's schedule.
type Words struct {
	Operations    map[choice.Operation]string      // what the operations were about
	Rounds        map[int]choice.Operation         // the operations in which clients have made their calls, by the IDs of those calls
	ProgramChoice func(kernel.Choice) string       // describes the choices of programs' schedulers; "" for others
	ProgramOrigin func(kernel.Choice) simgo.Origin // says where such a choice was made; zero for others
	PacerOf       func(function string) string     // see simgo.Runtime.PacerOf; nil without programs
	NodeNames     NodeNames
}

// NodeNames has the nodes that reports call by other names than files do. It may be nil.
type NodeNames map[string]string

// Shown returns what a report calls a node.
func (n NodeNames) Shown(node string) string { return cmp.Or(n[node], node) }

// DescribeChoice describes a choice of the run, such as "message 19 from c2 to n2 is lost".
func (s *System) DescribeChoice(c kernel.Choice) string {
	if s == nil {
		return wording.Choice(c, "")
	}
	switch held := s.Statements.Held(c); {
	case c.Point == local.HoldPoint && c.Of == local.Gather().Of:
		return "statements that overlap get their results at the same moment"
	case held != nil && held.IsAnswer:
		return fmt.Sprintf("session %d is held up before it %s", held.Session, held.Text[1:len(held.Text)-1])
	case held != nil:
		return fmt.Sprintf("session %d is held up before %s", held.Session, held.Text)
	}
	if s.Words.ProgramChoice != nil {
		if text := s.Words.ProgramChoice(c); text != "" {
			return text
		}
	}
	if s.Evidence.Disks != nil {
		c = wording.AsApplied(c, s.Evidence.Disks.Overruled(c))
	}
	return wording.Choice(c, s.httpIn(c))
}

// DescribeOperation describes an operation of a client.
func (s *System) DescribeOperation(client string, c kernel.Choice) string {
	if s == nil {
		return wording.Operation(client, c, nil)
	}
	return wording.Operation(client, c, s.Words.Operations)
}
