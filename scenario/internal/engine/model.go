package engine

import (
	"cmp"
	"errors"
	"slices"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/scenario/internal/judge"
	"github.com/hmdsefi/faultline/scenario/internal/state"
)

// defaultSettle is how long a step may wait for earlier background work, unless Options.QuietFor says otherwise.
const defaultSettle = 10 * time.Second

// model is what runs without faults have shown of a service. The processes of a test share it.
type model struct {
	// These fields come from the options.
	settle      time.Duration // how long short background work may take
	leastFaults time.Duration // the length of the fault phase
	mostEvents  uint64        // of one wait

	// These fields come from the setup.
	scenario     *Scenario   `shared:"-"` // of the first run
	rules        fault.Rules `shared:"-"`
	hasChecks    bool        // the test has written checks too
	hasSequences bool        // a service generates IDs, and can start them elsewhere

	failure       *judge.Failure // of a run without faults; then little else is known
	spec          judge.Spec
	referenceWork map[string]sharedWork // by the key of a reference
	weight        int                   // see system.weight
	workOfRun     time.Duration         // of a run with all steps
	keyWorkOfRun  time.Duration         // of the keys and password hashes in that run, which later runs reuse
	steps         []stepModel
	reads         []readModel
	trials        []*trial           `shared:"-"`
	attempts      map[uint64]attempt `shared:"-"` // see attemptsByKey
	old           *oldRelease        // nil without Scenario.UpgradeFrom

	secondReplicas []string // for each read that is a Go function, the other node that it can reach
	routes         []string // the routes of fakes that have a list of their own, such as "pay.example.com/charges"
	starts         startModel
	heldAtRest     judge.Held    // what the servers keep without any fault
	reusesStart    bool          // most runs begin from the disks of a first start
	servers        []server      // may get SIGTERM
	shutdownDelay  time.Duration // see delayByStreams
	skipsReads     bool          // the watches could skip readings, see watch.skipsReads
	mayRestart     bool          // the faults allow the restart of some server

	afterRestart *restartModel // nil without restarts
	jobs         []job
	unraced      []string // the timers that are too expensive to wait for
	hasTimers    bool     // that may run the user's code

	mask          *state.Mask
	states        []*state.State // before each step, and after the last step
	unreadEnd     *state.State   // long after the last step, without an earlier read; may be nil
	aging         []string       // the fields that keep changing by themselves
	statistics    []state.Field  // that steps change and a restart resets
	changeLate    []state.Field  // by a slow job, an expiry or a cache
	unknownFields []string       // of Scenario.Allow; a field such as an error may appear only after a fault
	usedByReads   []string       // the names of values
	signedOut     []reply        // how the service refuses a lost session
	backEnds      []string       // the nodes that programs call

	ready             time.Duration // when the system is ready
	busyTime          time.Duration // how long it changes data after the pause of the last step
	firstChange       time.Duration // the shortest wait after which a watch has seen a change; 0 if none has
	changesNeedTimers bool          // the watches have seen changes, and a timer has fired before each change
	cacheTime         time.Duration // until its slowest cache expires
	readableFor       time.Duration // after which it refuses a read for good; 0 if it never does
	watchedFor        time.Duration // the length of the shortest watch that has ended early; 0 if none has
	watchCut          string        // why that watch has ended
	poller            string        // see watch.poller
	worksAtRest       bool          // the user's code runs or makes calls while no request comes
}

// stepModel is what is known of one step.
type stepModel struct {
	usage
	answer      *answer       // nil until it is known
	begins      time.Duration // after the system is ready
	pause       time.Duration // after which its short background work is over
	hasShortJob bool          // the state keeps changing after its answer
	data        fault.Footprint

	restsAfter  time.Duration // when the state changes for the last time; 0 unless that is later than model.settle
	failsLate   bool          // a run fails long after it
	stream      streamModel   // zero unless it subscribes
	leavesStale bool          // a cache, at least for a while
}

// adopt takes the scenario of the first run, and checks that later runs have the same.
func (m *model) adopt(s *Scenario) error {
	s.addReplicasOfFunctions(m.secondReplicas)
	if m.scenario != nil {
		if !s.isLike(m.scenario) {
			return errors.New("scenario: the steps or the reads differ between runs; list the same in every run, without random values")
		}
		return nil
	}
	m.scenario, m.steps = s, slices.Repeat([]stepModel{{pause: 2 * moment}}, len(s.steps))
	m.spec.Ignored = s.ignored
	m.spec.References = map[string]*judge.Reference{}
	for _, step := range s.steps {
		m.spec.Steps = append(m.spec.Steps, judge.Step{
			Name:         step.name,
			Request:      step.id,
			IsIdempotent: step.isIdempotent,
			IsOnce:       step.isOnce,
			IsRefused:    step.isRefused,
			Prepares:     step.prepares,
			Subscribes:   step.stream != nil,
			HasReplicas:  step.api == nil || len(step.api.replicas) > 1,
			Saves:        step.saves,
		})
	}
	for _, read := range s.repeatable {
		m.spec.AtLeastOnce = append(m.spec.AtLeastOnce, read.name)
	}
	for _, a := range s.allowed {
		m.spec.Allowed = append(m.spec.Allowed, state.AllowedValue{Field: a.name, Value: a.value})
	}
	return s.checkRevision()
}

// timeout returns how long the client waits for an answer.
func (m *model) timeout() time.Duration { return 2 * max(m.settle, defaultSettle) }

// lateness returns how long a fault can delay the retry of a step.
func (m *model) lateness() time.Duration {
	return max(m.timeout(), m.faultPhase()+m.slowJobTime()) + 2*m.settle
}

// leaseTime returns how long the service may take to recover from a crash or a lost connection.
func (m *model) leaseTime() time.Duration {
	return max(cmp.Or(m.readableFor, longestWait+m.slowJobTime()), judge.Covered, 9*m.settle)
}

// knownTime returns for how long after the steps the reference runs say what the state must be.
func (m *model) knownTime() time.Duration {
	return max(cmp.Or(m.watchedFor, longestWait), judge.Covered)
}

// shortJobTime returns the longest pause after a step with background work. A reference pauses after each step of a pair.
func (m *model) shortJobTime() (longest time.Duration) {
	for _, step := range m.steps {
		if step.hasShortJob {
			longest = max(longest, step.pause)
		}
	}
	return longest
}

// mayOutlastPause reports whether the background work of some first steps may still go on when the next request is sent.
func (m *model) mayOutlastPause(s judge.Sequence) bool {
	// A pause is too short if a poller happened to fire right after its step while the model was learned.
	hasPoller := slices.ContainsFunc(m.jobs, func(j job) bool { return j.timer.Length <= m.settle })
	isLong := func(i int) bool { return hasPoller || m.steps[i].pause == m.settle || m.steps[i].restsAfter > 0 }
	return slices.Equal(s, judge.InOrder(s.Steps()...)) && slices.ContainsFunc(s.Steps(), isLong)
}

// statesBeforeExpiry returns the states to which an expiry can return after a sequence. What the first steps have made
// lasts, unless their own watch has seen a change.
func (m *model) statesBeforeExpiry(s judge.Sequence) []*state.State {
	first := max(slices.IndexFunc(m.steps, func(step stepModel) bool { return step.restsAfter > 0 }), 0)
	return m.states[first:max(first, s.Extent())]
}

// restTime returns for how long the state may change after a sequence, or 0 if it has only short background work.
// A sequence can repeat a step, whose jobs may then run one after the other.
func (m *model) restTime(s judge.Sequence) (longest time.Duration) {
	for _, step := range s.Steps() {
		longest = max(longest, m.steps[step].restsAfter)
	}
	return 2 * longest
}

// slowJobTime returns how long slow jobs go on after the last step.
func (m *model) slowJobTime() time.Duration {
	if ref := m.spec.References[judge.Need{Sequence: judge.FirstSteps(len(m.steps))}.Key()]; ref != nil && ref.HasSlowJob {
		return ref.RestsAfter
	}
	return 0
}

// busyAfterSteps returns how long after the pause of the last step a fault can interrupt some work. A worker that polls can
// be anywhere in its round, so the result has a margin.
func (m *model) busyAfterSteps() time.Duration { return 2*(m.busyTime+m.slowJobTime()) + time.Second }

// limitOf returns the limit of a wait that ends in a failure.
func (m *model) limitOf(length time.Duration) limit { return limit{length, m.mostEvents} }

// faultPhase returns how long faults strike. They go on after the steps, so that timeouts of a few seconds can fire.
func (m *model) faultPhase() time.Duration {
	return max(m.lengthOf(judge.FirstSteps(len(m.steps)))+6*time.Second, m.leastFaults)
}

// phasesOf returns the lengths of the phases in a run of a trial. Only written checks need a quiet phase.
func (m *model) phasesOf(t *trial) (faults, quiet time.Duration) {
	var steps [2]int // Each trial gets the time of two steps.
	if t.has(judge.RoleStep) {
		steps = [2]int{t.sides[0].Index, t.sides[0].Index}
	}
	if t.isPair() {
		steps[1] = t.sides[1].Index
	}
	faults = m.lengthOf(t.sequence().Then(judge.InOrder(steps[:]...)...)) + t.extraTime.Round(time.Second) + 2*time.Second
	if m.hasChecks {
		return faults, m.settle
	}
	return faults, moment
}

// lengthOf returns about how long a sequence takes.
func (m *model) lengthOf(s judge.Sequence) (length time.Duration) {
	for _, i := range s.Steps() {
		length += m.steps[i].pause
		if got := m.steps[i].answer; got != nil {
			length += got.Took
		}
	}
	return length.Round(time.Second)
}

// changesLate reports whether background work may change a field.
func (m *model) changesLate(f state.Field) bool {
	return m.shortJobTime() > 0 || slices.ContainsFunc(m.changeLate, f.Overlaps)
}
