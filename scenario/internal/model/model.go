package model

import (
	"cmp"
	"errors"
	"net/http"
	"slices"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/scenario/internal/judge"
	"github.com/hmdsefi/faultline/scenario/internal/script"
	"github.com/hmdsefi/faultline/scenario/internal/state"
	"github.com/hmdsefi/faultline/scenario/internal/system"
)

// Model is what runs without faults have shown of a service. The processes of a test share it.
type Model struct {
	// These fields come from the options.
	Settle      time.Duration // how long short background work may take
	leastFaults time.Duration // the length of the fault phase
	MostEvents  uint64        // of one wait

	// These fields come from the setup.
	Scenario     *script.Scenario `shared:"-"` // of the first run
	Rules        fault.Rules      `shared:"-"`
	HasChecks    bool             // the test has written checks too
	HasSequences bool             // a service generates IDs, and can start them elsewhere

	Failure       *judge.Failure   // of a run without faults; then little else is known
	FailedOnce    []*judge.Failure // the distinct failures of such runs that the model can do without
	FailedRestart *judge.Failure   // of the run with clean restarts; then the search makes none
	Spec          judge.Spec
	ReferenceWork map[string]SharedWork // by the key of a reference
	WorkOfRun     time.Duration         // of a run with all steps
	KeyWorkOfRun  time.Duration         // of the keys and password hashes in that run, which later runs reuse
	Steps         []Step
	Reads         []Read

	SecondReplicas []string // for each read that is a Go function, the other node that it can reach
	Routes         []string // the routes of fakes that have a list of their own, such as "pay.example.com/charges"
	Starts         Starts
	HasReplicas    bool     // see system.System.Replicas
	ReplicasTalk   bool     // to each other, without any fault
	NoReplicas     []string // the other servers that run one command with different arguments
	Election       Election
	HeldAtRest     judge.Held      // what the servers keep without any fault
	ReusesStart    bool            // most runs begin from the disks of a first start
	Servers        []system.Server // may get SIGTERM
	ShutdownDelay  time.Duration   // how much longer a shutdown takes while streams are open
	SkipsReads     bool            // the watches could skip readings in which they expected no change
	MayRestart     bool            // the faults allow the restart of some server

	AfterRestart *Restart // nil without restarts
	Jobs         []Job
	Unraced      []string // the timers that are too expensive to wait for
	HasTimers    bool     // that may run the user's code

	Mask          *state.Mask
	States        []*state.State // before each step, and after the last step
	UnreadEnd     *state.State   // long after the last step, without an earlier read; may be nil
	Aging         []string       // the fields that keep changing by themselves
	Statistics    []state.Field  // that steps change and a restart resets
	ChangeLate    []state.Field  // by a slow job, an expiry or a cache
	UnknownFields []string       // of scenario.Scenario.Allow; a field such as an error may appear only after a fault
	UsedByReads   []string       // the names of values
	SignedOut     []Reply        // how the service refuses a lost session
	BackEnds      []string       // the nodes that programs call

	Ready             time.Duration // when the system is ready
	BusyTime          time.Duration // how long it changes data after the pause of the last step
	FirstChange       time.Duration // the shortest wait after which a watch has seen a change; 0 if none has
	ChangesNeedTimers bool          // the watches have seen changes, and a timer has fired before each change
	CacheTime         time.Duration // until its slowest cache expires
	ReadableFor       time.Duration // after which it refuses a read for good; 0 if it never does
	WatchedFor        time.Duration // the length of the shortest watch that has ended early; 0 if none has
	WatchCut          string        // why that watch has ended
	Poller            string        // what keeps the service busy, if it is never idle
	WorksAtRest       bool          // the user's code runs or makes calls while no request comes
}

// Step is what is known of one step.
type Step struct {
	Usage
	Answer      *script.Answer // nil until it is known
	Marks       state.Marks    // that each successful response has
	Begins      time.Duration  // after the system is ready
	Pause       time.Duration  // after which its short background work is over
	HasShortJob bool           // the state keeps changing after its answer
	Data        fault.Footprint

	RestsAfter  time.Duration // when the state changes for the last time; 0 unless that is later than Model.Settle
	FailsLate   bool          // a run fails long after it
	Stream      Stream        // zero unless it subscribes
	LeavesStale bool          // a cache, at least for a while
}

// WorksLater reports whether the step may leave some of its work for after its response.
func (s *Step) WorksLater() bool {
	return s.HasShortJob || s.RestsAfter > 0 || s.Answer.Status == http.StatusAccepted
}

// New returns a model that knows only the options of a test. leastFaults is the least length of the fault phase.
func New(settle, leastFaults time.Duration, mostEvents uint64) *Model {
	return &Model{Settle: settle, leastFaults: leastFaults, MostEvents: mostEvents, ReferenceWork: map[string]SharedWork{}}
}

// Adopt takes the scenario of the first run, and checks that later runs have the same.
func (m *Model) Adopt(s *script.Scenario) error {
	s.AddReplicasOfFunctions(m.SecondReplicas)
	if m.Scenario != nil {
		if !s.IsLike(m.Scenario) {
			return errors.New("scenario: the steps or the reads differ between runs; list the same in every run, without random values")
		}
		return nil
	}
	m.Scenario, m.Steps = s, slices.Repeat([]Step{{Pause: 2 * system.Moment}}, len(s.Steps))
	m.Spec.Ignored = s.Ignored
	m.Spec.References = map[string]*judge.Reference{}
	for _, step := range s.Steps {
		m.Spec.Steps = append(m.Spec.Steps, judge.Step{
			Name:         step.Name,
			Request:      step.ID,
			IsIdempotent: step.IsIdempotent,
			IsOnce:       step.IsOnce,
			IsRefused:    step.IsRefused,
			Prepares:     step.Prepares,
			Subscribes:   step.Stream != nil,
			HasReplicas:  step.API == nil || len(step.API.Replicas) > 1,
			Saves:        step.Saves,
		})
	}
	for _, read := range s.Repeatable {
		m.Spec.AtLeastOnce = append(m.Spec.AtLeastOnce, read.Name)
	}
	for _, a := range s.Allowed {
		m.Spec.Allowed = append(m.Spec.Allowed, state.AllowedValue{Field: a.Name, Value: a.Value})
	}
	return s.CheckRevision()
}

// Timeout returns how long the client waits for an answer.
func (m *Model) Timeout() time.Duration { return 2 * max(m.Settle, system.DefaultSettle) }

// Lateness returns how long a fault can delay the retry of a step.
func (m *Model) Lateness() time.Duration {
	return max(m.Timeout(), m.FaultPhase()+m.SlowJobTime()) + 2*m.Settle
}

// LeaseTime returns how long the service may take to recover from a crash or a lost connection.
func (m *Model) LeaseTime() time.Duration {
	return max(cmp.Or(m.ReadableFor, system.LongestWait+m.SlowJobTime()), judge.Covered, 9*m.Settle)
}

// KnownTime returns for how long after the steps the reference runs say what the state must be.
func (m *Model) KnownTime() time.Duration {
	return max(cmp.Or(m.WatchedFor, system.LongestWait), judge.Covered)
}

// ShortJobTime returns the longest pause after a step with background work. A reference pauses after each step of a pair.
func (m *Model) ShortJobTime() (longest time.Duration) {
	for _, step := range m.Steps {
		if step.HasShortJob {
			longest = max(longest, step.Pause)
		}
	}
	return longest
}

// MayOutlastPause reports whether the background work of some first steps may still go on when the next request is sent.
func (m *Model) MayOutlastPause(s judge.Sequence) bool {
	// A pause is too short if a poller happened to fire right after its step while the model was learned.
	hasPoller := slices.ContainsFunc(m.Jobs, func(j Job) bool { return j.Timer.Length <= m.Settle })
	isLong := func(i int) bool { return hasPoller || m.Steps[i].Pause == m.Settle || m.Steps[i].RestsAfter > 0 }
	return slices.Equal(s, judge.InOrder(s.Steps()...)) && slices.ContainsFunc(s.Steps(), isLong)
}

// StatesBeforeExpiry returns the states to which an expiry can return after a sequence. What the first steps have made
// lasts, unless their own watch has seen a change.
func (m *Model) StatesBeforeExpiry(s judge.Sequence) []*state.State {
	first := max(slices.IndexFunc(m.Steps, func(step Step) bool { return step.RestsAfter > 0 }), 0)
	return m.States[first:max(first, s.Extent())]
}

// RestTime returns for how long the state may change after a sequence, or 0 if it has only short background work.
// A sequence can repeat a step, whose jobs may then run one after the other.
func (m *Model) RestTime(s judge.Sequence) (longest time.Duration) {
	for _, step := range s.Steps() {
		longest = max(longest, m.Steps[step].RestsAfter)
	}
	return 2 * longest
}

// SlowJobTime returns how long slow jobs go on after the last step.
func (m *Model) SlowJobTime() time.Duration {
	if ref := m.Spec.References[judge.Need{Sequence: judge.FirstSteps(len(m.Steps))}.Key()]; ref != nil && ref.HasSlowJob {
		return ref.RestsAfter
	}
	return 0
}

// BusyAfterSteps returns how long after the pause of the last step a fault can interrupt some work. A worker that polls can
// be anywhere in its round, so the result has a margin.
func (m *Model) BusyAfterSteps() time.Duration { return 2*(m.BusyTime+m.SlowJobTime()) + time.Second }

// LimitOf returns the limit of a wait that ends in a failure.
func (m *Model) LimitOf(length time.Duration) system.Limit {
	return system.Limit{Length: length, Events: m.MostEvents}
}

// FaultPhase returns how long faults strike. They go on after the steps, so that timeouts of a few seconds can fire.
func (m *Model) FaultPhase() time.Duration {
	return max(m.Election.Wait+m.LengthOf(judge.FirstSteps(len(m.Steps)))+6*time.Second, m.leastFaults)
}

// LengthOf returns about how long a sequence takes.
func (m *Model) LengthOf(s judge.Sequence) (length time.Duration) {
	for _, i := range s.Steps() {
		length += m.Steps[i].Pause
		if got := m.Steps[i].Answer; got != nil {
			length += got.Took
		}
	}
	return length.Round(time.Second)
}

// ChangesLate reports whether background work may change a field.
func (m *Model) ChangesLate(f state.Field) bool {
	return m.ShortJobTime() > 0 || slices.ContainsFunc(m.ChangeLate, f.Overlaps)
}

// SharedWork is the work of some reference runs, see run.References.SharedWork.
type SharedWork map[string]time.Duration

// LearningKey names the work of the runs that learn the model.
const LearningKey = "model"
