package protocol

import (
	"encoding/json"
	"os"
	"strings"
	"time"
)

// faultline mutate builds a test with numbered switches in the code under test. It first records the runs of that test
// with all switches off. Then it starts the test with some switches on, and listens for the messages below.

// SwitchVariable names the environment variable with the numbers of the switches that are on, with spaces between them.
const SwitchVariable = "SIMGO_SWITCH"

// MostSwitches is how many switches a binary can have.
const MostSwitches = 1 << 20

const mutationVariable = "SIMGO_MUTATION"

// Mutation is what faultline mutate asks of a test process. With the zero value, the process only reports its runs and failures.
type Mutation struct {
	// RecordTo is the file that gets a [RecordedRun] for each run.
	RecordTo string
	// CompareTo is such a file. The [RunsSummary] says whether a run has differed from its record.
	CompareTo string
	// Repeats is the full name of a test that reads a [Repeat] from each line of the standard input. No test searches then.
	Repeats string
	// MaySkip lets a record stand for its run, if the mutant has not mattered there.
	MaySkip bool
	// WithoutFaults takes all faults out of the runs.
	WithoutFaults bool
	// Limit is what one run may use before the process reports an [Overrun]. The zero value sets no limit.
	Limit Usage
}

// Repeat asks for a recorded run with some switches on. The runs on whose results it builds have all switches off.
type Repeat struct {
	Details    json.RawMessage // of the [RecordedRun]
	On         Switches
	InOrder    bool   // goroutines have the default order
	MostEvents uint64 // ends the run early, unless it is 0
}

// Usage is what a run takes.
type Usage struct {
	Time   time.Duration // without the waits for a processor
	Memory uint64        // bytes of the whole process
}

// Environment returns the entry of the environment that passes the request on.
func (m Mutation) Environment() string {
	text, _ := json.Marshal(m) // it has only plain values
	return mutationVariable + "=" + string(text)
}

// Mutating is the request to this process, or nil if faultline mutate has not started it. Other processes do not inherit it.
var Mutating = func() (m *Mutation) {
	value := os.Getenv(mutationVariable)
	_ = os.Unsetenv(mutationVariable)
	if json.Unmarshal([]byte(value), &m) != nil {
		return nil
	}
	return m
}()

const mutantVariable = "SIMGO_MUTANT"

// MutantEnvironment returns the entry of the environment that passes on [MutantFlags].
func MutantEnvironment(flags []string) string { return mutantVariable + "=" + strings.Join(flags, " ") }

// MutantFlags returns the flags with which faultline mutate runs this test with its mutant again. They have no spaces.
// The result is empty except under faultline mutate --mutant.
func MutantFlags() []string { return strings.Fields(os.Getenv(mutantVariable)) }

// Switches is a set of switches, with a bit for each.
type Switches []byte

// Has reports whether a switch is in the set.
func (s Switches) Has(n int) bool { return n/8 < len(s) && s[n/8]&(1<<(n%8)) != 0 }

// Add adds a switch to the set.
func (s *Switches) Add(n int) {
	for len(*s) <= n/8 {
		*s = append(*s, 0)
	}
	(*s)[n/8] |= 1 << (n % 8)
}

// Overlaps reports whether a switch is in both sets.
func (s Switches) Overlaps(other Switches) bool {
	for i := range min(len(s), len(other)) {
		if s[i]&other[i] != 0 {
			return true
		}
	}
	return false
}

// Reach says which switches some code has come by.
type Reach struct {
	Visited Switches
	// Mattered has the switches that would have changed a value or a branch there. A comparison that is off by one, for
	// example, matters only for equal operands.
	Mattered Switches
}

// Observation is what faultline mutate knows of a run.
type Observation struct {
	Hash     string // of its trace
	Behavior uint64 // a hash of its messages, its changes to files and its responses
	Events   uint64
	Reach
	CPU time.Duration `json:",omitempty"` // that the process has used since its last answer to a [Repeat]
}

// RecordedRun is a run without a mutant.
type RecordedRun struct {
	Test string // full name
	Observation
	IsGiven bool            // it is a pin, or the user has named it; no [Repeat] can ask for it
	Details json.RawMessage // only the runner reads them
}

// The messages of a process that has a [Mutation].
const (
	// RunBegins has a [RunName] as JSON.
	RunBegins MessageKind = "run-begins"
	// RunFailed has a [RunFailure] as JSON. Accepted failures are left out. A failure may be reported twice.
	RunFailed MessageKind = "run-failed"
	// Overrun says that the current run has exceeded its limit. The body is an [Excess] as JSON.
	Overrun MessageKind = "overrun"
	// Repeated answers a [Repeat]. The body is an [Observation] as JSON.
	Repeated MessageKind = "repeated"
	// RunsEnded follows the last run of a test. The body is a [RunsSummary] as JSON.
	RunsEnded MessageKind = "runs-ended"
)

// RunName names a run of a test.
type RunName struct {
	Test string // full name
	Seed uint64
	Run  string // as FAULTLINE_SEED takes it; empty for a pinned schedule
}

// RunFailure is the failure of a run.
type RunFailure struct {
	RunName
	Kind, Check, Site string // as in a [Result]
	Headline          string
	IsRepeatable      bool            // replays can tell more about it
	IsFinal           bool            // any other run would fail too, even without faults
	Schedule          json.RawMessage `json:",omitempty"` // may be nil
}

// Excess says how a run has exceeded its limit.
type Excess struct {
	IsMemory    bool // and not time
	IsFaultless bool // the run is known to have had no faults
}

// RunsSummary says what the runs of a test have in common.
type RunsSummary struct {
	// Shared is the reach of the code on whose results all runs build, such as package initializers and the first start.
	// If the runs are not recorded, it has their reach too.
	Shared Reach
	// Differs says that a run has had another behavior than its record.
	Differs bool
	// HasPrograms says that this run had goroutines. Their order depends on each lock, even in a logger.
	HasPrograms bool
	// SharesRuns says that runs are judged by other runs, as in a scenario. So no run may be skipped.
	SharesRuns bool
	// Enumerates says that the test enumerates schedules. Such a test has no servers to compare.
	Enumerates bool
	// Most is the largest usage of a run.
	Most Usage
}
