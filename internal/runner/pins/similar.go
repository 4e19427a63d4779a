package pins

import (
	"fmt"
	"iter"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/internal/runner/choice"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/internal/runner/shrinker"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/simgo"
)

// Nearby is a run that a pin may mean after an edit.
type Nearby struct {
	Schedule   *fault.Schedule
	Experiment run.Experiment // names the run if the search makes it too; may be nil
	FaultsOnly bool           // see [run.Config]
	How        string         // says how the run differs from the pin
}

// Neighbors are the runs that a kind of test knows near a schedule.
type Neighbors struct {
	Runs []Nearby
	// Optional runs are made for as long as their budget lasts.
	Optional []Nearby
	// IsFragile says that an edit can hide the failure although the whole schedule applies, so [Similar] is always needed.
	IsFragile bool
	// AreExact says that the runs have all other timings of the failure, so [Similar] would add nothing.
	AreExact bool
}

// maxPinSearch is how many schedules similar to a pin are tried.
const maxPinSearch = 48

// Similar returns schedules with the faults of a pin, and how each differs from the pin. duration
// and quiet are the length of a full run and the start of its quiet phase. The first has full length and
// clients that run whatever they like; the others move the fates of messages and writes to
// neighboring ones, or draw everything else from new seeds.
func Similar(pin *fault.Schedule, duration, quiet time.Duration) iter.Seq2[*fault.Schedule, string] {
	return func(yield func(*fault.Schedule, string) bool) {
		whole := FullLength(pin, duration, quiet)
		if !yield(whole, "in a run of full length in which clients go on") {
			return
		}
		for n := range maxPinSearch - 1 {
			s, how := *whole, ""
			by, kind := int64(n/4), n%4
			if !slices.ContainsFunc(whole.Choices, isFate) && (n > 0 || !slices.ContainsFunc(whole.Choices, hasPlace)) {
				kind |= 2 // nothing can move
			}
			switch kind {
			case 0:
				s.Choices, how = moveToOccurrence(whole.Choices, by), fmt.Sprintf("with fates %d later", by)
				if by == 0 {
					how = "with fates found by their numbers"
				}
			case 1:
				s.Choices, how = moveToOccurrence(whole.Choices, -by-1), fmt.Sprintf("with fates %d earlier", by+1)
			case 2:
				s.Seed, how = kernel.NewStream(pin.Seed, "near").At(uint64(n)), "with other draws"
			default:
				s.Seed = kernel.NewStream(pin.Seed, "near").At(uint64(n))
				s.Faults, how = shrinker.Retarget(s.Faults), "with other draws and targets"
			}
			if !yield(&s, how) {
				return
			}
		}
	}
}

// NearbyCalls is how many calls are tried for a fault whose line may have moved within its function.
const NearbyCalls = 8

var lineOffset = regexp.MustCompile(`\+\d+`)

func isAtSite(f fault.Fault) bool { return f.When.Site != "" }

// AtNearbyCalls returns the pin with its faults at other calls of the same functions, and how each schedule differs
// from the pin. An edit can move a line, and can put another call in its place.
func AtNearbyCalls(pin *fault.Schedule) iter.Seq2[*fault.Schedule, string] {
	return func(yield func(*fault.Schedule, string) bool) {
		for nth := 1; nth <= NearbyCalls && slices.ContainsFunc(pin.Faults, isAtSite); nth++ {
			if !yield(atNearbyCall(pin, nth), "at another call of the same function") {
				return
			}
		}
	}
}

// atNearbyCall lets the faults at call sites strike the nth call of their functions, at whichever lines.
func atNearbyCall(pin *fault.Schedule, nth int) *fault.Schedule {
	s := *pin
	s.Expect, s.Faults = nil, slices.Clone(pin.Faults)
	for i, f := range s.Faults {
		if isAtSite(f) && f.When.Chance == 0 {
			s.Faults[i].When.Site, s.Faults[i].When.Nth = lineOffset.ReplaceAllString(f.When.Site, ""), nth
		}
	}
	return &s
}

// FullLength undoes what shrinking does to a whole run: its length, its load, and the missing
// jitter.
func FullLength(pin *fault.Schedule, duration, quiet time.Duration) *fault.Schedule {
	s := *pin
	s.Expect, s.Shrunk = nil, false
	if duration+s.Ready > s.Duration {
		if s.Duration, s.Quiet = duration+s.Ready, quiet; quiet > 0 {
			s.Quiet += s.Ready
		}
	}
	s.Choices = []kernel.Choice{}
	for _, c := range pin.Choices {
		isFromShrinking := c.Point == choice.Clients || c.Point == choice.Jitter
		if !isFromShrinking && !strings.HasPrefix(c.Point, choice.OperationPrefix) {
			s.Choices = append(s.Choices, c)
		}
	}
	return &s
}

// isFate reports whether a choice is about one message or one write of many.
func isFate(c kernel.Choice) bool {
	return !choice.OfSetup(c) && !choice.IsShared(c) && !choice.OfScheduler(c) && c.Point != choice.Start
}

// hasPlace reports whether a choice of the scheduler can also be found by its line. The others have only their keys.
func hasPlace(c kernel.Choice) bool { return simgo.IsStall(c) || simgo.IsSwitch(c) }

// moveToOccurrence moves the fates of messages and writes to later or earlier ones on the same link
// or file. If by is 0, it also finds the stalls by their lines. It leaves all other choices.
func moveToOccurrence(choices []kernel.Choice, by int64) []kernel.Choice {
	out := []kernel.Choice{}
	for _, c := range choices {
		if isFate(c) || by == 0 && hasPlace(c) {
			if by < 0 && c.N < uint64(-by) {
				continue
			}
			c.N, c.Of = c.N+uint64(by), 0
		}
		out = append(out, c)
	}
	return out
}
