package engine

import (
	"bytes"
	"math"
	"slices"
	"time"

	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/scenario/internal/judge"
)

// longestWait outlasts a lease, a job or a cache of an hour, and the timer that then looks at it.
const longestWait = time.Hour + 6*time.Minute

// Idle time costs nothing, except for a service that polls. So each long wait also has a limit on its events.
const (
	// eventsToSuspect is for a wait that ends in a failure.
	eventsToSuspect = 2000
	// eventsToConfirm is for the run that then confirms the failure. It affords an hour of a timer that fires every 10 ms.
	eventsToConfirm = 500_000
	// eventsToWatch is for the reference run that waits for slow jobs after the last step. The other steps share as many.
	eventsToWatch = 20_000
	// eventsToRecheck is for a run that is right so far, and waits whether an interrupted job runs again.
	eventsToRecheck = 1000
)

// limit says when a wait ends. Its events count only after [judge.Covered].
type limit struct {
	length time.Duration
	events uint64
}

// forAsLongAs returns a limit on time alone.
func forAsLongAs(length time.Duration) limit { return limit{length, math.MaxUint64} }

// poll calls try with growing pauses, until try succeeds or the limit is reached. It returns how long it has waited.
func (s *system) poll(within limit, try func() bool) time.Duration {
	began, firstEvent := s.now(), s.Sim.Event()
	s.expectStartBy(began + within.length)
	pause := min(within.length, judge.Covered) / 100
	for {
		tried := s.now() - began
		isDone := try()
		waited := s.now() - began
		if isTooBusy := waited >= judge.Covered && s.Sim.Event()-firstEvent > within.events; isTooBusy {
			s.hasCutWait = true
			const lastStart = 2 * time.Second
			within = forAsLongAs(min(within.length, waited+lastStart))
			s.expectStartBy(began + within.length)
		}
		left := within.length + s.backoffLag() - waited
		if isDone || left <= 0 {
			return tried.Round(time.Second)
		}
		time.Sleep(min(pause, left))
		pause = min(3*pause, max(30*time.Second, (waited+pause)/2))
	}
}

// pollState is [system.poll] for a try that only reads. Once two readings are equal, it reads again
// only if a timer has woken up some program, and at the end of the wait. A cache can expire without
// a timer, so a long wait also has a few readings on the way.
func (s *system) pollState(within limit, try func() (_ *judge.Reading, isDone bool)) time.Duration {
	const growth = 8
	var last *judge.Reading
	var isSteady, hasSkipped, isDone bool
	began, due, wakeUps := s.now(), time.Duration(0), 0
	waited := s.poll(within, func() bool {
		if hasSkipped = isSteady && s.wakeUps() == wakeUps && s.now() < due; hasSkipped {
			return false
		}
		previous := last
		last, isDone = try()
		isSteady, wakeUps = previous != nil && areSteady(previous, last), s.wakeUps()
		due = began + max(judge.Covered/3, growth*(s.now()-began))
		return isDone
	})
	if hasSkipped {
		try()
	}
	return waited
}

// areSteady reports whether two readings are equal, and have no failure that a further try may cure.
func areSteady(a, b *judge.Reading) bool {
	return areEqual(a, b) && !slices.ContainsFunc(a.Answers, func(got *judge.Answer) bool { return !got.IsServed() })
}

func areEqual(a, b *judge.Reading) bool {
	return slices.EqualFunc(a.Answers, b.Answers, func(x, y *judge.Answer) bool { return x.EndsLike(y) && bytes.Equal(x.Body, y.Body) })
}

func (s *system) wakeUps() (count int) {
	inSimulator(func() { count = s.Programs.Runtime.WakeUps(customerNode) })
	return count
}

// expectStartBy gives a program in a crash loop one more start before a deadline.
func (s *system) expectStartBy(deadline time.Duration) {
	inSimulator(func() { s.Backoff.Until(kernel.Time(deadline)) })
}

// backoffLag returns how long the backoff has delayed the programs that are now running.
func (s *system) backoffLag() (lag time.Duration) {
	inSimulator(func() { lag = s.Backoff.Lag() })
	return lag
}

// idle lets time pass.
func (s *system) idle(within limit) { s.poll(within, func() bool { return false }) }
