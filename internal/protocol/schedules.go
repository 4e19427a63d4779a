package protocol

import (
	"fmt"
	"strings"
	"time"

	"github.com/hmdsefi/faultline/human"
)

// Schedules says which schedules of a test have passed.
type Schedules struct {
	// Enumerated counts all schedules with at most Preemptions preemptions. 0 means that there is no such claim.
	Enumerated  int `json:"enumerated"`
	Preemptions int `json:"preemptions"`
	// Exhaustive says that these stand for all schedules, with any number of preemptions.
	Exhaustive bool `json:"exhaustive"`
	// Statements says that orders of statements were enumerated, in place of schedules. Preemptions counts holds then.
	Statements bool `json:"statements,omitempty"`
	// Sequential says that no two of those statements have overlapped, so there was no second order.
	Sequential bool `json:"sequential,omitempty"`
	// Goroutines is what such a test has covered of its goroutines, while no statement was held.
	Goroutines *Schedules `json:"goroutines,omitempty"`
	// Reduced says that one schedule has run for each class of equivalent schedules. Preemptions is 0 then.
	Reduced bool `json:"reduced,omitempty"`
	Random  int  `json:"random"`
	// RaceDetector says that the runs were checked for data races. Without that the claim assumes that there is none.
	RaceDetector bool `json:"raceDetector,omitempty"`
	// OneGoroutine says that the test has no second goroutine, so there was no order to cover.
	OneGoroutine bool `json:"oneGoroutine,omitempty"`
	// Stall says that the schedules also pass with one stall of up to this length, wherever a timer or a socket can
	// overtake a goroutine. It is 0 if the test uses no time, or if no stalls were enumerated.
	Stall time.Duration `json:"stall,omitempty"`
	// Timers says that the test uses time, and that not all schedules with one stall have run. Stall then holds
	// only for the default order of the goroutines.
	Timers bool `json:"timers,omitempty"`
	// Stopped says that the watchdog has ended the random schedules early, so their number depends on the machine.
	Stopped bool `json:"stopped,omitempty"`
	// Why says why no schedules are enumerated. It is empty if nobody has asked for them.
	Why string `json:"why,omitempty"`
}

// OneStall says how long the enumerated stalls were.
func (s Schedules) OneStall() string {
	longest := s.Stall
	if longest > time.Millisecond {
		longest = longest.Truncate(time.Millisecond)
	}
	return fmt.Sprint("one stall of up to ", longest)
}

// RacesNote says what is known about data races in the tests that pass.
func (s Schedules) RacesNote() string {
	if s.RaceDetector {
		return "no data race was found in the tests that pass"
	}
	return "data races were not looked for, and a pass assumes that there is none; add -race to look"
}

// OfGoroutines returns the claim without its orders of statements.
func (s Schedules) OfGoroutines() Schedules {
	switch {
	case !s.Statements:
		return s
	case s.Goroutines == nil:
		return Schedules{}
	}
	return *s.Goroutines
}

func (s Schedules) String() string {
	if s.Stopped {
		s.Stopped = false
		return s.String() + " (stopped by the limit on CPU time)"
	}
	if s.Statements {
		goroutines := s.OfGoroutines()
		goroutines.Random = s.Random
		return fmt.Sprintf("%s; of the goroutines, %v", s.ordersOfStatements(), goroutines)
	}
	if s.Timers {
		note := "only the random schedules have stalls"
		if s.Stall > 0 {
			note = "the default order also passes with " + s.OneStall()
		}
		s.Timers, s.Stall = false, 0
		return s.String() + "; " + note
	}
	if s.Enumerated == 0 {
		random := human.Grouped(s.Random) + " random schedules pass"
		if s.Random == 1 {
			random = "1 random schedule passes"
		}
		if s.Why != "" {
			return s.Why + ": " + random
		}
		return random
	}
	text := s.enumeration()
	if s.Stall > 0 {
		text += ", and with " + s.OneStall()
	}
	switch {
	case s.Random == 0:
		return text
	case s.Stall > 0:
		return text + "; " + Schedules{Random: s.Random}.String() + " too"
	case s.Random == 1:
		return text + ", and 1 random one"
	}
	return fmt.Sprintf("%s, and %s random ones", text, human.Grouped(s.Random))
}

// enumeration says which schedules the systematic search has covered.
func (s Schedules) enumeration() string {
	which := "schedule with up to " + human.Plural(s.Preemptions, "preemption")
	switch {
	case s.Reduced:
		which = "distinct schedule"
	case s.Exhaustive:
		which = "schedule"
	case s.Preemptions == 0:
		which = "schedule without a preemption"
	}
	if s.Enumerated == 1 {
		return "its only " + which + " passes"
	}
	return fmt.Sprintf("all %s %s pass", human.Grouped(s.Enumerated), strings.Replace(which, "schedule", "schedules", 1))
}

func (s Schedules) ordersOfStatements() string {
	bound := " with up to " + human.Plural(s.Preemptions, "hold")
	switch {
	case s.Sequential:
		return "no two statements overlap, so no other order was tried"
	case s.Exhaustive && s.Enumerated == 1:
		return "only reads overlap, and their order does not matter"
	case s.Exhaustive:
		bound = ""
	case s.Preemptions == 0 || s.Enumerated == 1:
		return "the default order of statements passes"
	}
	return fmt.Sprintf("all %s orders of statements%s pass (a hold waits for no timer)", human.Grouped(s.Enumerated), bound)
}
