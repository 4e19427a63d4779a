package enumerate

import (
	"errors"
	"testing"

	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/simgo"
)

// alternatives returns those of a run with five places at which a goroutine can be preempted.
func alternatives(choices []kernel.Choice) *simgo.Alternatives {
	found := &simgo.Alternatives{}
	if len(choices) > 0 {
		found.Path = choices[len(choices)-1].Of
	}
	for place := found.Path + 1; place <= 5; place++ {
		found.List = append(found.List, simgo.Alternative{Choice: kernel.Choice{Of: place}, Preempts: true, Path: place})
	}
	return found
}

func TestCountsEachBound(t *testing.T) {
	s := New(100, 0)
	for bound, want := range []int{1, 6, 16, 26, 31, 32} { // sums of binomial coefficients
		for s.Bound < bound {
			if len(s.Next()) != bound {
				t.Fatalf("a schedule of bound %d is %v", bound, s.Next())
			}
			if err := s.Record(alternatives(s.Next())); err != nil {
				t.Fatal(err)
			}
		}
		if s.Schedules != want || s.Done() != (bound == 5) {
			t.Errorf("bound %d: got %d schedules, want %d; done: %v", bound, s.Schedules, want, s.Done())
		}
	}
}

func TestNeverCompletesABoundThatLacksSchedules(t *testing.T) {
	s := New(7, 0) // bound 2 has ten
	var err error
	for err == nil && !s.Done() {
		err = s.Record(alternatives(s.Next()))
	}
	if !errors.Is(err, ErrTooLarge) || s.Bound != 1 || s.Done() {
		t.Errorf("got %v at bound %d", err, s.Bound)
	}
}

func TestNoticesAnotherPath(t *testing.T) {
	s := New(100, 0)
	if err := errors.Join(s.Record(alternatives(nil)), s.Record(&simgo.Alternatives{Path: 9})); !errors.Is(err, ErrNotRepeated) {
		t.Errorf("got %v", err)
	}
}
