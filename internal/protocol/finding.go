package protocol

import "time"

// Finding is a failure that a search has found.
type Finding struct {
	Class     Class
	Signature string // identifies it among the failures of a test function, also after unrelated edits
	Cause     string // is equal for all tests that fail for the same reason
	Headline  string // says in one line what has failed, and where
	File      string // absolute path of the source file that it is about; may be empty
	Line      int    // in that file
	Always    bool   // no schedule was found without it

	IsTestFlaw bool `json:",omitempty"` // such as a goroutine that logs after the end of the test

	Delay    time.Duration `json:",omitempty"` // for how long it needs goroutines to be held up
	Timer    string        `json:",omitempty"` // where the timer was set that overtakes them
	Switches string        `json:",omitempty"` // the few lines outside of tests at which a race needs goroutines to switch
	Pacer    string        `json:",omitempty"` // the dependency that paces the test, such as a mock clock, if the race is in it
	Former   Class         `json:",omitempty"` // the other class that earlier versions have recorded it with

	Text   string `json:",omitempty"` // the report
	Replay string `json:",omitempty"` // the command that replays it
	SameAs string `json:",omitempty"` // a test that has the same cause; this failure was not shrunk then

	// Indistinct says why it cannot be told from other failures of its test. Such a failure cannot be accepted.
	Indistinct string `json:",omitempty"`
}

// Excuse returns an excuse that covers the failure.
func (f Finding) Excuse() Excuse { return Excuse{Class: f.Class, Signature: f.Signature} }

// HasCauseOf reports whether two failures of a package have one cause. One sleep that is too short can fail many checks,
// and so can one race. A race with a mock clock can also end in failures of several classes.
func (f Finding) HasCauseOf(other Finding) bool {
	sameTimer := f.Timer != "" && f.Timer == other.Timer
	sameSwitches := f.Switches != "" && f.Switches == other.Switches
	samePacer := f.Pacer != "" && f.Pacer == other.Pacer
	return samePacer || f.Class == other.Class && (f.Cause == other.Cause || sameTimer || sameSwitches)
}

// Echoes reports whether a failure is only the leak of a goroutine that another failure of its test has as a deadlock.
func (f Finding) Echoes(other Finding) bool {
	return f.Class == Leak && other.Class == Deadlock && f.File != "" && f.File == other.File && f.Line == other.Line
}

// IsLikelyBug reports whether a failure more likely comes from the code than from a flaw of its test.
func (f Finding) IsLikelyBug() bool {
	switch f.Class {
	case DataRace, Deadlock, Order, Hang, Chance, OfRun:
		return !f.IsTestFlaw
	default:
		return f.Class == Leak && !f.Always
	}
}

// Brief returns what stands in place of the report, if another test's report tells the cause.
func (f Finding) Brief(other string) string {
	text := "faultline: " + string(f.Class) + ": " + f.Headline + ", as in " + other + "\n"
	if f.Replay != "" {
		text += "replay:   " + f.Replay + "\n"
	}
	return text
}

// Failure tells of a failure as soon as it is found: first without a class, and again after shrinking.
type Failure struct {
	Finding
	Test         string
	WithSiblings bool   // its whole test function has run
	Schedule     []byte `json:",omitempty"` // that has it, at best a shrunk schedule
}

// Question asks the command whether a failure also occurs at the revision of --since.
type Question struct {
	Failure
	AnswerFile string // the name of the file to which the command appends the Answer
}

// Answer answers a [Question].
type Answer struct {
	Old bool
	Why string // the failure counts, if it is not old
}

// Excuse keeps a failure from failing a test.
type Excuse struct {
	Class     Class
	Signature string

	// Entry is its line in the file of accepted failures. It is empty for a failure that was found in this run.
	Entry string `json:",omitempty"`
	// ForAllTests says that the entry names no test.
	ForAllTests bool `json:",omitempty"`
	// Heir is the test or subtest that it is lent to, because the test of the entry no longer exists.
	Heir string `json:",omitempty"`
	// Confirmed says that a shrunk failure has had this class, although the run before shrinking seemed not to.
	Confirmed bool `json:",omitempty"`
}

// Excused is a failure that has come up, with the excuses that cover it.
type Excused struct {
	Finding
	By []Excuse
}

// Class says what it takes for a failure to happen.
type Class string

// The classes of failures.
const (
	DataRace       Class = "data race"
	Deadlock       Class = "deadlock"
	Order          Class = "order of goroutines"
	Hang           Class = "hang"                // the test does not end, but no deadlock is proved
	Chance         Class = "chance"              // it needs certain random numbers, a map order, a start time or I/O latencies
	Leak           Class = "leak"                // a goroutine can never continue after the test
	Timing         Class = "timing"              // it needs a goroutine to be held up beyond a time that the test relies on
	Alone          Class = "fails alone"         // it fails whatever the schedule
	Native         Class = "fails under go test" // it is set aside, and fails on the real machine
	Nondeterminism Class = "nondeterminism"      // two runs of one schedule differ
	OfRun          Class = "run"                 // a run of faultline.Run or of a scenario has it
	Unclassified   Class = "unclassified"        // an internal error has ended the search for its class
)

// Classes lists all classes, bugs first.
func Classes() []Class {
	return []Class{Native, DataRace, Deadlock, Order, Hang, Chance, Leak, Timing, Alone, Nondeterminism, OfRun, Unclassified}
}

// EndsSearch reports whether a search stops at a failure of this class. Leaks and timing failures often
// hide bugs, so the search goes on after them.
func (c Class) EndsSearch() bool { return c != Leak && c != Timing }

// IsAcceptedByTest reports whether faultline.Test passes over an accepted failure of this class. After a data race,
// package testing fails the test anyway.
func (c Class) IsAcceptedByTest() bool { return c != DataRace && c != Native && c != OfRun }
