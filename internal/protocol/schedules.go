package protocol

import (
	"fmt"
	"strings"

	"github.com/hmdsefi/faultline/human"
)

// Schedules says which schedules of a test have passed.
type Schedules struct {
	// Enumerated counts all schedules with at most Preemptions preemptions. 0 means that there is no such claim.
	Enumerated  int `json:"enumerated"`
	Preemptions int `json:"preemptions"`
	// Exhaustive says that these stand for all schedules, with any number of preemptions.
	Exhaustive bool `json:"exhaustive"`
	// Reduced says that one schedule has run for each class of equivalent schedules. Preemptions is 0 then.
	Reduced bool `json:"reduced,omitempty"`
	Random  int  `json:"random"`
	// RaceDetector says that the runs were checked for data races. Without that the claim assumes that there is none.
	RaceDetector bool `json:"raceDetector,omitempty"`
	// Timers says that the test has a timer or waits for virtual time. In enumerated schedules, no timer and no
	// socket overtakes a goroutine that can run.
	Timers bool `json:"timers,omitempty"`
	// Stopped says that the watchdog has ended the random schedules early, so their number depends on the machine.
	Stopped bool `json:"stopped,omitempty"`
	// Why says why no schedules are enumerated. It is empty if nobody has asked for them.
	Why string `json:"why,omitempty"`
}

// TimersNote qualifies a claim about a test with timers.
const TimersNote = "only the random schedules vary the timing of timers and sockets"

// RacesNote says what is known about data races in the tests that pass.
func (s Schedules) RacesNote() string {
	if s.RaceDetector {
		return "no data race was found in the tests that pass"
	}
	return "data races were not looked for, and a pass assumes that there is none; add -race to look"
}

func (s Schedules) String() string {
	if s.Stopped {
		s.Stopped = false
		return s.String() + " (stopped by the limit on CPU time)"
	}
	if s.Timers {
		s.Timers = false
		return s.String() + "; " + TimersNote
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
	switch s.Random {
	case 0:
		return text
	case 1:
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
