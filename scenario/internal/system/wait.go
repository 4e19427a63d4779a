package system

import (
	"bytes"
	"math"
	"slices"
	"time"

	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/scenario/internal/judge"
)

// DefaultSettle is how long a step may wait for earlier background work, unless Options.QuietFor says otherwise.
const DefaultSettle = 10 * time.Second

// LongestWait outlasts a lease, a job or a cache of an hour, and the timer that then looks at it.
const LongestWait = time.Hour + 6*time.Minute

// Idle time costs nothing, except for a service that polls. So each long wait also has a limit on its events.
const (
	// EventsToSuspect is for a wait that ends in a failure.
	EventsToSuspect = 2000
	// EventsToConfirm is for the run that then confirms the failure. It affords an hour of a timer that fires every 10 ms.
	EventsToConfirm = 500_000
	// EventsToWatch is for the reference run that waits for slow jobs after the last step. The other steps share as many.
	EventsToWatch = 20_000
	// EventsToRecheck is for a run that is right so far, and waits whether an interrupted job runs again.
	EventsToRecheck = 1000
)

// Limit says when a wait ends. Its events count only after [judge.Covered].
type Limit struct {
	Length time.Duration
	Events uint64
}

// ForAsLongAs returns a limit on time alone.
func ForAsLongAs(length time.Duration) Limit { return Limit{length, math.MaxUint64} }

// Poll calls try with growing pauses, until try succeeds or the limit is reached. It returns how long it has waited.
func (s *System) Poll(within Limit, try func() bool) time.Duration {
	began, firstEvent := s.Now(), s.Sim.Event()
	s.expectStartBy(began + within.Length)
	pause := min(within.Length, judge.Covered) / 100
	for {
		tried := s.Now() - began
		isDone := try()
		waited := s.Now() - began
		if isTooBusy := waited >= judge.Covered && s.Sim.Event()-firstEvent > within.Events; isTooBusy {
			s.HasCutWait = true
			const lastStart = 2 * time.Second
			within = ForAsLongAs(min(within.Length, waited+lastStart))
			s.expectStartBy(began + within.Length)
		}
		left := within.Length + s.backoffLag() - waited
		if isDone || left <= 0 {
			return tried.Round(time.Second)
		}
		time.Sleep(min(pause, left))
		pause = min(3*pause, max(30*time.Second, (waited+pause)/2))
	}
}

// PollState is [System.Poll] for a try that only reads. Once two readings are equal, it reads again
// only if a timer has woken up some program, and at the end of the wait. A cache can expire without
// a timer, so a long wait also has a few readings on the way.
func (s *System) PollState(within Limit, try func() (_ *judge.Reading, isDone bool)) time.Duration {
	const growth = 8
	var last *judge.Reading
	var isSteady, hasSkipped, isDone bool
	began, due, wakeUps := s.Now(), time.Duration(0), 0
	waited := s.Poll(within, func() bool {
		if hasSkipped = isSteady && s.WakeUps() == wakeUps && s.Now() < due; hasSkipped {
			return false
		}
		previous := last
		last, isDone = try()
		isSteady, wakeUps = previous != nil && areSteady(previous, last), s.WakeUps()
		due = began + max(judge.Covered/3, growth*(s.Now()-began))
		return isDone
	})
	if hasSkipped {
		try()
	}
	return waited
}

// areSteady reports whether two readings are equal, and have no failure that a further try may cure.
func areSteady(a, b *judge.Reading) bool {
	return AreEqual(a, b) && !slices.ContainsFunc(a.Answers, func(got *judge.Answer) bool { return !got.IsServed() })
}

// AreEqual reports whether all reads have ended alike in two readings, with the same bodies.
func AreEqual(a, b *judge.Reading) bool {
	return slices.EqualFunc(a.Answers, b.Answers, func(x, y *judge.Answer) bool { return x.EndsLike(y) && bytes.Equal(x.Body, y.Body) })
}

// WakeUps returns how often a timer has woken up a program, apart from the customer.
func (s *System) WakeUps() (count int) {
	InSimulator(func() { count = s.Programs.Runtime.WakeUps(CustomerNode) })
	return count
}

// expectStartBy gives a program in a crash loop one more start before a deadline.
func (s *System) expectStartBy(deadline time.Duration) {
	InSimulator(func() { s.Backoff.Until(kernel.Time(deadline)) })
}

// backoffLag returns how long the backoff has delayed the programs that are now running.
func (s *System) backoffLag() (lag time.Duration) {
	InSimulator(func() { lag = s.Backoff.Lag() })
	return lag
}

// Idle lets time pass.
func (s *System) Idle(within Limit) { s.Poll(within, func() bool { return false }) }
