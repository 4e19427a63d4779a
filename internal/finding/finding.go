package finding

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

	Text   string `json:",omitempty"` // the report
	Replay string `json:",omitempty"` // the command that replays it
	SameAs string `json:",omitempty"` // a test that has the same cause; this failure was not shrunk then

	// Indistinct says why it cannot be told from other failures of its test. Such a failure cannot be accepted.
	Indistinct string `json:",omitempty"`
}

// Excuse returns an excuse that covers the failure.
func (f Finding) Excuse() Excuse { return Excuse{Class: f.Class, Signature: f.Signature} }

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
