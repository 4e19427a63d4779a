package mutate

import (
	"fmt"
	"slices"
	"strconv"
	"testing"

	"github.com/hmdsefi/faultline/internal/protocol"
)

// fake is a mutant that matters in each run of a fake test.
type fake struct {
	name        string
	isNoisy     bool   // it changes a random order of goroutines
	changesFrom int    // the first run in which it changes a message, from 1; 0 for none
	endsProcess bool   // in place of that change
	maskedBy    string // no run gets to it while that mutant is on
	want        effect
}

const fakeRuns = 50

func observe(fakes []fake, run int, q protocol.Repeat) *protocol.Observation {
	seen := &protocol.Observation{Hash: "trace"}
	for n, f := range fakes {
		if mask := slices.IndexFunc(fakes, func(other fake) bool { return other.name == f.maskedBy }); mask >= 0 && q.On.Has(mask) {
			continue
		}
		seen.Mattered.Add(n)
		changes := f.changesFrom > 0 && run >= f.changesFrom
		switch {
		case !q.On.Has(n):
		case changes && f.endsProcess:
			return nil
		case changes, f.isNoisy && !q.InOrder:
			seen.Hash, seen.Behavior = "other", 1
		case f.isNoisy:
			seen.Hash = "other"
		}
	}
	return seen
}

func TestComparerFindsEffectsInSharedRuns(t *testing.T) {
	fakes := []fake{
		{name: "a message changes at once", changesFrom: 1, want: otherBehavior},
		{name: "a message changes late", changesFrom: 40, want: otherBehavior},
		{name: "a noisy call changes a message late", isNoisy: true, changesFrom: 30, want: otherBehavior},
		{name: "a late run spins", changesFrom: 20, endsProcess: true, want: otherBehavior},
		{name: "its caller is left out", changesFrom: 10, maskedBy: "counter 0", want: otherBehavior},
	}
	for i := range 40 {
		fakes = append(fakes, fake{name: fmt.Sprint("counter ", i), want: sameTrace}, fake{name: fmt.Sprint("logger ", i), isNoisy: true, want: otherOrder})
	}
	made := 0
	c := &comparer{repeat: func(r *comparedRun, q protocol.Repeat) (*protocol.Observation, error) {
		made++
		run, err := strconv.Atoi(string(r.Details))
		return observe(fakes, run, q), err
	}}
	for run := 1; run <= fakeRuns; run++ {
		c.add(nil, protocol.RecordedRun{Observation: *observe(fakes, run, protocol.Repeat{}), Details: []byte(strconv.Itoa(run))})
	}
	var suspects []*suspect
	for n := range fakes {
		suspects = append(suspects, &suspect{Mutant: &Mutant{number: n}})
		if err := c.screen(suspects[n]); err != nil {
			t.Fatal(err)
		}
	}
	if err := c.sift(suspects); err != nil {
		t.Fatal(err)
	}
	for n, f := range fakes {
		if suspects[n].effect != f.want {
			t.Errorf("%s: the effect is %d, want %d", f.name, suspects[n].effect, f.want)
		}
	}
	if alone := len(fakes) * fakeRuns; made > alone/10 {
		t.Errorf("it takes %d runs, and %d without groups", made, alone)
	}
}
