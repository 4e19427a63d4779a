package classify

import (
	"testing"
	"time"

	"github.com/hmdsefi/faultline/internal/finding"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/simgo"
)

func overtakenBy(timers ...simgo.Overtaker) fakeTest { return fakeTest{fails: ifLate, timers: timers} }

func TestClasses(t *testing.T) {
	lateTest := overtakenBy(codesTimer)
	lateTest.stallInTest = true
	passesByLuck := fakeTest{fails: func(c conditions) bool { return !c.unlucky }}
	needsAnyStall := fakeTest{fails: func(c conditions) bool { return c.stall > 0 }}
	ofKind := func(kind string) fakeTest { return fakeTest{fails: always, failure: &kernel.Failure{Kind: kind}} }

	for name, c := range map[string]struct {
		test        fakeTest
		class       finding.Class
		isLikelyBug bool
	}{
		"every schedule":           {fakeTest{fails: always}, finding.Alone, false},
		"a switch":                 {fakeTest{fails: ifSwitched}, finding.Order, true},
		"the default order":        {fakeTest{fails: unlessSwitched}, finding.Order, true},
		"a random number":          {fakeTest{fails: ifUnlucky}, finding.Chance, true},
		"the default number":       {passesByLuck, finding.Chance, true},
		"a stall of any length":    {needsAnyStall, finding.Order, true},
		"I/O overtakes":            {fakeTest{fails: ifOvertaken}, finding.Order, true},
		"the test's sleep":         {overtakenBy(testsSleep), finding.Timing, false},
		"the code's timer":         {overtakenBy(codesTimer), finding.Order, true},
		"a tick during the sleep":  {overtakenBy(testsSleep, codesTimer), finding.Timing, false},
		"a tick while it polls":    {overtakenBy(codesTimer, testsPoll), finding.Order, true},
		"the test itself is late":  {lateTest, finding.Timing, false},
		"a lost wake-up":           {fakeTest{fails: ifLate, stuck: inCode}, finding.Deadlock, true},
		"a deadlock":               {fakeTest{fails: ifSwitched, failure: deadlock}, finding.Deadlock, true},
		"a rare leak":              {fakeTest{fails: ifSwitched, failure: leak}, finding.Leak, true},
		"a leak in every schedule": {fakeTest{fails: always, failure: leak}, finding.Leak, false},
		"a queue behind a leak":    {fakeTest{fails: always, failure: behindLeak}, finding.Leak, false},
		"a data race":              {ofKind(simgo.KindRace), finding.DataRace, true},
		"an endless loop":          {ofKind(simgo.KindLoop), finding.Hang, true},
	} {
		got, _ := c.test.search(new(Known))
		if got.Class != c.class || got.IsLikelyBug() != c.isLikelyBug {
			t.Errorf("%s: got %q (likely bug: %v), want %q (%v)", name, got.Class, got.IsLikelyBug(), c.class, c.isLikelyBug)
		}
	}
}

func TestTimingNamesTheShortestStall(t *testing.T) {
	got, _ := overtakenBy(testsSleep).search(new(Known))
	if want := 128 * time.Microsecond; got.Delay != want || got.Timer != testsSleep.At {
		t.Errorf("got %v behind the timer at %q, want %v and %q", got.Delay, got.Timer, want, testsSleep.At)
	}
}

func TestOneTimerIsOneCause(t *testing.T) {
	first, _ := overtakenBy(codesTimer).search(new(Known))
	for timer, want := range map[simgo.Overtaker]bool{codesTimer: true, {At: "cache.go:1", InCode: true}: false} {
		other := overtakenBy(timer)
		other.failure = failedCheck("another check fails")
		second, _ := other.search(new(Known))
		if got := finding.SameCause(first, second); got != want {
			t.Errorf("with the timer at %s: SameCause is %v, want %v", timer.At, got, want)
		}
	}
}
