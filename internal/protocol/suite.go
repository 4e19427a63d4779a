package protocol

import (
	"encoding/json"
	"fmt"
	"os"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/hmdsefi/faultline/internal/finding"
	"github.com/hmdsefi/faultline/internal/local"
)

// The command faultline test gives each test binary a Suite. The binary then coordinates: it starts itself
// again, and gives each Search to such a process, which answers with a SearchResult. The coordinator appends a Report for each test
// to a file, which the command reads.

// Variable is the environment variable that holds the Suite. It also begins the names of the related variables.
const Variable = "SIMGO_SUITE"

// reportsVariable holds Suite.Reports. A launcher translates a path that has a variable to itself.
const reportsVariable = Variable + "_REPORTS"

// fenceVariable lists the ports that no code outside of a simulation may dial, or is "all". The patched package net
// reads it.
const fenceVariable = Variable + "_FENCE"

// SearchVariable names the file with the Search of a process, as JSON.
const SearchVariable = Variable + "_SEARCH"

// ReplayedVariable names the artifact directory whose seed is replayed, for the test to compare.
const ReplayedVariable = Variable + "_REPLAYED"

// These files lie beside the reports. A star stands for a unique number.
const (
	SearchFile  = "search-*.json" // a Search
	InputsFile  = "inputs-*"      // what a process has read
	ProfileFile = "cpu-*.prof"    // the CPU profile of a process
	AnswerFile  = "answer-*.json" // an Answer
	WantedFile  = "wanted.json"   // the Failure that the tests of an earlier revision are searched for
)

// Suite says how to run the existing tests of a binary.
type Suite struct {
	Reports string `json:"-"` // file to which the binary appends each Report

	Run, Skip string        // the patterns of go test
	Count     int           // of go test; 0 if it is not given
	Parallel  int           // of go test; 0 if it is not given
	Timeout   time.Duration // of go test; 0 if it is not given, and negative for none

	Focus         string // the only test or subtest that is searched; empty for all
	WarnOnLeaks   bool   // a leak does not fail a test
	WarnOnTiming  bool   // nor does a timing failure
	Accept        bool   // new failures are recorded, and do not fail a test
	Findings      []int  `json:",omitempty"` // only the findings with these numbers in a test's last report are recorded; nil for all
	SimulatedOnly bool   // no test runs on the real machine
	Since         string // a failure that also occurs at this revision does not fail a test; may be empty
	Earlier       bool   // the binary is of that revision, and looks only for the failure in WantedFile
	Quiet         bool   // nobody watches the progress

	With   []local.Server // that each test gets
	Schema string         // of PostgreSQL: the absolute path of a script or of migrations; may be empty
	// FixedStart says that all runs start at the time of the schema, because its rows can expire.
	FixedStart bool

	Command []string // what replays a test, up to its -run and -skip flags
	Build   []string // the flags of go test that change which code is built
	Args    []string // -args and what follows it
	Work    string   // GOWORK as the user had set it

	// Native makes the binary run as under go test, without the test functions that have the indexes in LeaveOut.
	Native   bool
	LeaveOut []int
}

// Environment returns the entries of the environment that pass the suite on.
func (s *Suite) Environment() []string {
	text, _ := json.Marshal(s) // it has only plain values
	ports := ""
	for _, server := range s.With {
		ports += fmt.Sprint(server.Port, ",")
	}
	if ports != "" && s.SimulatedOnly {
		ports = "all"
	}
	return []string{Variable + "=" + string(text), reportsVariable + "=" + s.Reports, fenceVariable + "=" + ports}
}

// CurrentSuite returns the suite of this process, or nil if faultline test has not started it.
var CurrentSuite = sync.OnceValue(func() *Suite {
	s := Suite{Reports: os.Getenv(reportsVariable)}
	if json.Unmarshal([]byte(os.Getenv(Variable)), &s) != nil {
		return nil
	}
	return &s
})

// ServersOf returns the servers of one kind. The suite may be nil.
func (s *Suite) ServersOf(kind local.Kind) []local.Server {
	if s == nil {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(s.With), func(server local.Server) bool { return server.Kind != kind })
}

// IsSuiteVariable reports whether an entry of the environment belongs to this protocol.
func IsSuiteVariable(entry string) bool { return strings.HasPrefix(entry, Variable) }

// Search asks a process to search the schedules of one test or subtest.
type Search struct {
	Test        string // full name
	Index       int    // of its function among the tests of the binary, because two can have the same name
	HasNamesake bool   // another function of the binary has the same name
	Shares      int    // the budget of the package is divided by this number

	// WithSiblings says that the whole test function runs. Otherwise the search finds out whether that is necessary.
	WithSiblings bool
	// Surveyed says how a subtest has run in the survey of its parent. It is nil for a test function.
	Surveyed *Subtest
	// Suspect says what that survey needed that is not simulated. The subtest may lack what a sibling has left undone.
	Suspect string
	// Without names the tests that must not run.
	Without []string

	// Subtests is set when the subtests have had their searches, and the rest of the test is due.
	Subtests []Subtest
	// Excuses cover the failures that are accepted, and those that the searches of the subtests have reported.
	Excuses []finding.Excuse
	// Wanted, if set, is the only failure that counts.
	Wanted *Failure
	// Told has a failure of each cause that other searches of the package have shrunk and reported.
	Told []Failure
	// BinaryHash is set once a test has failed, so that the next artifacts need not read the whole binary again.
	BinaryHash string
	// Reused says that the process has carried out other searches before.
	Reused bool
}

// Subtest says how a subtest has run with the default schedule.
type Subtest struct {
	Name       string
	Status     Status
	Attrs      []Attr `json:",omitempty"`
	Goroutines int    // that were started while it ran, not counting those of tests
	Parallel   bool   // it has called Parallel, or has run beside a sibling
	Searched   bool   // it gets a search of its own
	// Apart says that it has run with no sibling, and with no goroutine that a sibling has left.
	Apart bool
}

// Attr is a call of T.Attr.
type Attr struct{ Key, Value string }

// SearchResult is the body of the message [Searched].
type SearchResult struct {
	Outcome
	Attrs    []Attr    // of the test itself
	Subtests []Subtest // at any depth, in the order in which they began; without those below a searched subtest
	// Split says that nothing was searched yet, because subtests get searches of their own first.
	Split bool
	// WithSiblings says that the test needs the rest of its function.
	WithSiblings bool
	// Suspect and Without are for the searches of the subtests.
	Suspect string
	Without []string
	// Unselected is a subtest that -run has left out, if it has left out all of them.
	Unselected string
	// SkippedItself says that the test has called Skip.
	SkippedItself bool
	// FailsLate says that the default schedule fails after the test has passed. A real binary may have exited by then.
	FailsLate bool

	TooLarge bool `json:",omitempty"` // only its size has set the test aside
}

// Report is a line of the file that Suite.Reports names. It has the package and one other field.
type Report struct {
	Package string   // import path
	Listing *Listing `json:",omitempty"`
	Outcome *Outcome `json:",omitempty"`

	// These reports come while the tests run.
	Inputs   string         `json:",omitempty"` // the name of an InputsFile
	Began    string         `json:",omitempty"` // a test whose search, or whose run on the real machine, has begun
	Ended    string         `json:",omitempty"` // the same, when it is over
	Sweep    *SweepFailures `json:",omitempty"`
	Searched string         `json:",omitempty"` // a test function whose searches are over
	Failure  *Failure       `json:",omitempty"`
	Findings []Failure      `json:",omitempty"` // all of one scenario so far, in their order
	Excused  string         `json:",omitempty"` // a test whose latest failure has turned out not to count
	Question *Question      `json:",omitempty"`
}

// Listing is the first report of a binary.
type Listing struct {
	All      []string // the tests, fuzz tests and examples of the binary
	Selected []string // those that -run and -skip select; each must get one outcome
}

// Status says how a test has ended.
type Status string

// The ways in which a test can end.
const (
	Passed  Status = "passed"
	Failed  Status = "failed"
	Skipped Status = "skipped"
)

// Outcome says how a test or a subtest has ended.
type Outcome struct {
	Package   string // the command fills it in
	Test      string
	Status    Status
	Schedules *Schedules // what its search has covered; may be nil
	Scope     string     // qualifies that claim, such as "outside its subtests"; may be empty
	Warnings  []string   // about its runs, which go test shows only with -v

	Findings  []finding.Finding // new failures
	Fragile   []finding.Finding // new timing failures, if those are only warnings
	Accepted  []Excused         // failures that are accepted already
	Old       []finding.Finding // failures that also occur at the revision of --since
	HasWanted bool              // it has the failure that Search.Wanted names
	Cut       bool              // a new failure or an error has ended its search early

	NotSimulated string // why it is set aside; empty if it is not
	Failure      string // how it has failed in the simulation for that reason
	Touched      string // what it has used that is not simulated, although it is not set aside
	UsedServer   bool   // it has dialed a server of --with, so it must not run on the real machine
	RanNatively  bool   // it has run on the real machine

	OwnFindings []string // see FindingAttr
	Covered     string   `json:",omitempty"` // see SweepFailures.Covered; the command fills it in
	Review      *Review  `json:",omitempty"` // likewise
	OwnAccepted int      // how many accepted failures its own simulation has had; the command fills it in
	Unreached   []string // the addresses and hosts that its default schedule has dialed in vain
}

// WithItsParent is Outcome.NotSimulated of a subtest whose parent is set aside.
const WithItsParent = "its parent is not simulated"
