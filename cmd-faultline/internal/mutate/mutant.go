package mutate

import (
	"go/token"
	"time"
)

// Operator is a kind of mistake.
type Operator string

// The operators. operators.go says where each applies.
const (
	GuardLeftOut  Operator = "guard left out"
	BranchLeftOut Operator = "branch left out"
	CallLeftOut   Operator = "call left out"
	SyncLeftOut   Operator = "sync left out"
	StoreLeftOut  Operator = "store left out"
	ErrorIgnored  Operator = "error ignored"
	OffByOne      Operator = "off by one"
	SmallQuorum   Operator = "quorum too small"
)

// Result says what a test makes of a mutant. It is empty until the mutant is judged.
type Result string

// The results.
const (
	Caught       Result = "caught"         // a check fails
	Unnoticed    Result = "unnoticed"      // it changes what the servers do, and the test passes
	NotReached   Result = "not reached"    // no run gets there
	NoEffect     Result = "no effect"      // it changes no message, file or response
	CaughtAtOnce Result = "caught at once" // it fails without faults
)

// place is a piece of a source file that has a switch.
type place struct {
	File       *File
	Start, End token.Position // End is just after the piece

	number int // of the switch
}

// Text returns the source of the piece.
func (p place) Text() string { return string(p.File.Source[p.Start.Offset:p.End.Offset]) }

// Mutant is one mistake at one place.
type Mutant struct {
	place
	ID          string // stays the same while other functions change, and while lines move
	Function    *Function
	Operator    Operator
	Replacement string // what takes the place of the text; empty for a statement that is left out
	Verdict
}

// Verdict is the result of a mutant, with its evidence.
type Verdict struct {
	Result Result
	Runs   int           // of the test, in which the mutant matters
	CPU    time.Duration // that the verdict has taken

	// These fields are set for a mutant that is caught.
	Test      string `json:",omitempty"`
	Run       string `json:",omitempty"` // as FAULTLINE_SEED takes it; empty if it takes the whole test
	Failure   string `json:",omitempty"`
	IsOverrun bool   `json:",omitempty"` // the run has exceeded its limit

	// Bugs are failures that the mutant has led to, but that the original code has too.
	Bugs []Bug `json:",omitempty"`
}

// Bug is a failure of the code without a mutant.
type Bug struct {
	Test     string
	Failure  string
	Schedule string // path of the file that replays it
}

// Function is a declared function. Its place is its name.
type Function struct {
	place
	Name      string // such as Raft.requestVote
	IsReached bool
}

// File is a source file that has mutants.
type File struct {
	Name   string // for people: relative to the working directory, or below the path of its module
	Source []byte

	path       string
	pkg        *target
	edits      []edit // put the switches into the source
	mutants    []*Mutant
	functions  []*Function
	assertions []place // calls of the Antithesis SDK
}
