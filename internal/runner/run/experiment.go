package run

import (
	"path"
	"strings"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/internal/runner/takeover"
	"github.com/hmdsefi/faultline/kernel"
)

// Experiment is a run of a systematic search. It takes the place of the faults that a seed would draw.
// Each search has its own type, which is a pointer to a struct. Workers get it as JSON.
type Experiment interface {
	// Name returns what follows the seed in the name of the run. Users store names, so their meaning never changes.
	Name() string
	// Conditions returns what the experiment changes in a run, apart from its faults.
	Conditions() Conditions
	// Arm returns the faults of a phase that begins now.
	Arm(Stage) (Armed, error)
	// Observe returns a pointer to what the search learns from the run. The run has ended, and has had a valid setup.
	Observe(*Result) any
	// Aim says what the experiment strikes.
	Aim() Aim
}

// Phase is a part of a run that has its own faults.
type Phase uint8

// The phases.
const (
	WorkPhase    Phase = iota // from when the system is ready until the quiet phase
	StartUpPhase              // from empty disks until the system is ready
)

// startUpID ends the IDs of the faults of the start-up phase.
const startUpID = "start-up#1"

// InStartUp returns a fault as a part of the start-up phase. The quiet phase waits for that phase, so a node that
// would be down until then starts again soon.
func InStartUp(f fault.Fault) fault.Fault {
	f.ID = path.Join(f.ID, startUpID)
	if info, _ := f.Kind.Info(); info.Area == fault.AreaProcess && !info.Instant && f.For == 0 {
		f.For = 100 * time.Millisecond
	}
	return f
}

// IsOfStartUp reports whether a fault belongs to the start-up phase.
func IsOfStartUp(f fault.Fault) bool { return strings.HasSuffix(f.ID, startUpID) }

// chainID begins the IDs of the faults of a chain of failovers.
const chainID = "chain/"

// InChain returns the ID of a fault that is a part of a chain of failovers.
func InChain(id string) string { return chainID + id }

// IsOfChain reports whether a fault belongs to a chain. Its For may not be known while it goes on, see [Pilot].
func IsOfChain(f fault.Fault) bool { return strings.HasPrefix(f.ID, chainID) }

// Pilot chooses the faults of a run while it watches that run. No schedule replays the trace of such a run.
type Pilot interface {
	// Substitutes returns the experiments that may stand for the run, which has failed. The simplest comes first.
	// The last has the same faults, and no pilot.
	Substitutes(*Result) []Experiment
}

// Conditions are what an experiment changes in a run, apart from its faults.
type Conditions struct {
	IsCold        bool // the run begins with empty disks
	WatchesCalls  bool // programs announce their calls
	OnlySurveys   bool // the run has no fault, and lists the calls for other runs
	EndsHalfway   bool // the run has no fault, so a workload ends halfway between its first write and the quiet phase
	SparesStopped bool // no fault starts a server that the test has stopped
	HasNoFaults   bool // the run leaves out the test's script too
	HasOwnBudget  bool // the experiment itself limits how many servers are away
	DrawsCore     bool // a workload may keep servers outside of the core, as it does in a seed

	// Soak, unless it is 0, is the value of the choice of that name.
	Soak int

	// Branches says from when on the run draws from other seeds.
	Branches []kernel.Branch
	// StallsFrom, unless it is 0, is the moment from which on goroutines stall often.
	StallsFrom kernel.Time

	// FaultPhase, unless it is 0, replaces the length of the fault phase. The quiet phase keeps its length.
	FaultPhase time.Duration
	// AtFullLength is the same experiment without FaultPhase. It confirms a failure that a shorter run may have caused.
	AtFullLength Experiment
	// FaultsEnd, unless it is 0, is when the last fault is over. The fault phase of a workload ends one takeover later.
	FaultsEnd time.Duration
}

// Stage is what a world shows an experiment at the start of a phase.
type Stage struct {
	Phase    Phase
	Injector *fault.Injector
	Rules    fault.Rules    // that hold in this phase
	Reliable []string       // services whose calls must succeed
	Workload *Workload      // may be nil
	Cluster  func() Cluster // its times are valid only in the work phase
}

// Armed is what an experiment adds to a phase.
type Armed struct {
	Faults []fault.Fault
	Survey *fault.Survey // lists the calls of the phase; may be nil
	Pilot  Pilot         // adds further faults; may be nil
}

// Aim says what an experiment strikes. It helps to tell the failures of experiments apart.
type Aim struct {
	// Fault is the kind of the fault that strikes a call. Equal failures with other kinds are listed apart. It may be empty.
	Fault fault.Kind
	// Complexity ranks the experiments that show one finding. The lowest tells that finding.
	Complexity int
	// Step and Suspect name the request and the code that the only fault strikes. They may be empty.
	Step, Suspect string
}

// Cluster is what a run shows of its servers, for a search that takes them away.
type Cluster struct {
	Allowed      []fault.Allowance // empty unless there are two or more servers
	Ready        time.Duration     // when the fault phase begins
	Quiet        time.Duration     // when it ends
	LeftOut      time.Duration     // how much sooner it has ended in this run, see [Conditions.EndsHalfway]
	CanResize    bool              // the test has a quiet phase, and no script that relies on its time
	Unrestricted bool              // faults have no budget
	Writes       takeover.Writes   `json:",omitempty"`
	// Kinds has the servers that do the same job, such as the replicas and their coordinators. Within a kind, the server
	// that has sent the most messages so far comes first.
	Kinds [][]string `json:",omitempty"`

	// HasOwnLengths says that a workload has chosen the length of the run, so nothing in the test relies on it.
	HasOwnLengths bool `json:",omitempty"`
	// HasListedOperations says that one client sends a short list of operations, each once.
	HasListedOperations bool
	// MayStall says that the test expects no takeover.
	MayStall bool `json:",omitempty"`
	// Needed has the servers that nothing has to replace, by what the test declares.
	Needed []string `json:",omitempty"`
	// ShardTakeover is how long the slowest shard needs to replace a server. It is 0 unless shards fail over separately.
	ShardTakeover time.Duration `json:",omitempty"`
	// ClientPause is the mean time between two operations of a client at full speed. It is 0 if that is not known.
	ClientPause time.Duration `json:",omitempty"`
}

// HasSites reports whether the system has ordinary programs, and rules for faults at their calls.
func (s *System) HasSites() bool { return s.HasPrograms && len(s.Rules) > 0 }
