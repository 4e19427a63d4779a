package protocol

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"slices"
	"strconv"
	"sync"
	"time"
)

// Variable is the environment variable that holds the Suite.
const Variable = "SIMGO_SUITE"

// outcomesVariable holds Suite.Outcomes. A launcher translates a path that has a variable to itself.
const outcomesVariable = Variable + "_OUTCOMES"

// ReplayedVariable names the artifact directory whose seed is replayed, for the test to compare.
const ReplayedVariable = Variable + "_REPLAYED"

// Suite say how to run the existing tests of a binary.
type Suite struct {
	Outcomes    string        `json:"-"` // file to which each test appends its Outcome
	Run, Skip   string        // the patterns of go test, for subtests
	WarnOnLeaks bool          // a leak does not fail a test
	Timeout     time.Duration // of go test; 0 if it is not given, and negative for none
	Command     []string      // what replays a test, up to its -run flag
	Args        []string      // -args and what follows it
	Work        string        // GOWORK as the user had set it
}

// Environment returns the entries of the environment that pass the settings on.
func (s *Suite) Environment() []string {
	text, _ := json.Marshal(s) // it has only plain values
	return []string{Variable + "=" + string(text), outcomesVariable + "=" + s.Outcomes}
}

// CurrentSuite returns the settings of this process, or nil if faultline test has not started it.
var CurrentSuite = sync.OnceValue(func() *Suite {
	s := Suite{Outcomes: os.Getenv(outcomesVariable)}
	if json.Unmarshal([]byte(os.Getenv(Variable)), &s) != nil {
		return nil
	}
	return &s
})

// TestsVariable holds the number of tests that faultline test runs in this package.
const TestsVariable = Variable + "_TESTS"

// Tests returns that number, or 0 outside of faultline test.
func Tests() int {
	n, _ := strconv.Atoi(os.Getenv(TestsVariable))
	return n
}

// Outcome says how a test has ended.
type Outcome struct {
	Package, Test   string
	Failed, Skipped bool
	Unfinished      bool       // it has begun; its next outcome replaces this one, unless its process dies
	Schedules       *Schedules // what a test that passes has covered; may be nil
	Warnings        []string   // about its runs, which go test shows only with -v
	NotSimulated    string     // why the test cannot run in a simulation; empty if it can
	Failure         string     // how it has failed for that reason
}

// Record appends an outcome to the file. Several binaries can do so at once.
func (s *Suite) Record(o Outcome) error {
	f, err := os.OpenFile(s.Outcomes, os.O_WRONLY|os.O_APPEND|os.O_CREATE, 0o600)
	if err != nil {
		return err
	}
	return errors.Join(json.NewEncoder(f).Encode(o), f.Close())
}

// Recorded returns the outcomes in the file.
func (s *Suite) Recorded() (list []Outcome, err error) {
	text, err := os.ReadFile(s.Outcomes)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}
	for line := range bytes.Lines(text) {
		var o Outcome
		if err := json.Unmarshal(line, &o); err != nil {
			return nil, fmt.Errorf("%s: %w", s.Outcomes, err)
		}
		list = slices.DeleteFunc(list, func(old Outcome) bool {
			return old.Unfinished && !o.Unfinished && old.Package == o.Package && old.Test == o.Test
		})
		list = append(list, o)
	}
	return list, nil
}

// Split splits a pattern of -run or -skip at a character outside of brackets and parentheses, as go test does.
func Split(pattern string, at byte) (parts []string) {
	brackets, parentheses, start := 0, 0, 0
	for i := 0; i < len(pattern); i++ {
		switch c := pattern[i]; {
		case c == '\\':
			i++
		case c == '[':
			brackets++
		case c == ']':
			brackets = max(brackets-1, 0)
		case brackets > 0:
		case c == '(':
			parentheses++
		case c == ')':
			parentheses--
		case c == at && parentheses == 0:
			parts, start = append(parts, pattern[start:i]), i+1
		}
	}
	return append(parts, pattern[start:])
}
