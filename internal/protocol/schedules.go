package protocol

import (
	"fmt"

	"github.com/hmdsefi/faultline/human"
)

// Schedules says which schedules of a test have passed.
type Schedules struct {
	// Enumerated counts all schedules with at most Preemptions preemptions. 0 means that there is no such claim.
	Enumerated  int `json:"enumerated"`
	Preemptions int `json:"preemptions"`
	// Exhaustive says that no schedule has more preemptions.
	Exhaustive bool `json:"exhaustive"`
	Random     int  `json:"random"`
	// Timers says that the test has a timer or waits for virtual time. Enumerated schedules never let a timer overtake a goroutine.
	Timers bool `json:"timers,omitempty"`
	// Stopped says that the watchdog has ended the random schedules early, so their number depends on the machine.
	Stopped bool `json:"stopped,omitempty"`
	// Why says why no schedules are enumerated. It is empty if nobody has asked for them.
	Why string `json:"why,omitempty"`
}

// TimersNote qualifies a claim about a test with timers.
const TimersNote = "only random schedules let timers overtake goroutines"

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
	which := " with up to " + human.Plural(s.Preemptions, "preemption")
	switch {
	case s.Exhaustive:
		which = " with any number of preemptions"
	case s.Preemptions == 0:
		which = " without a preemption"
	}
	text := fmt.Sprintf("all %s schedules%s pass", human.Grouped(s.Enumerated), which)
	switch {
	case s.Enumerated == 1 && s.Exhaustive:
		text = "its only schedule passes"
	case s.Enumerated == 1:
		text = "its only schedule" + which + " passes"
	}
	switch s.Random {
	case 0:
		return text
	case 1:
		return text + ", and 1 random one"
	}
	return fmt.Sprintf("%s, and %s random ones", text, human.Grouped(s.Random))
}
