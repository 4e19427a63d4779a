package finding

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

// Frequency says in which schedules a failure occurs.
type Frequency int

// The frequencies.
const (
	Rarely    Frequency = iota // the default schedule does not have it
	ByDefault                  // the default schedule has it, and so go test is likely to fail
	Always                     // no schedule was found without it
)
