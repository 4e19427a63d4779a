package driver

import (
	"testing"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/internal/runner/env"
)

func TestSeedsAreTheTestsOwn(t *testing.T) {
	a, b := Seeds("TestA", 0), Seeds("TestB", 0)
	if a == b || a != Seeds("TestA", 0) {
		t.Error("the seeds of a test are not a list of its own")
	}
	if Seeds("TestA", 9) != Seeds("TestB", 9) {
		t.Error("a base seed must not depend on the test's name")
	}
	// Written down, so that the list never changes by accident.
	if got := env.FormatSeed(Seeds("TestKV", 0).At(0)); got != firstSeedOfTestKV {
		t.Errorf("the first seed of TestKV is %s, it was %s", got, firstSeedOfTestKV)
	}
}

const firstSeedOfTestKV = "0xfa7410da1c97dd1d"

func TestSmallSeedCanBeSelected(t *testing.T) {
	first := artifact.Run{Seed: 0x5a11000000000001}
	for expression, want := range map[string]int{
		`^seed=0x5a11000000000002$`:            1,
		`^seed=0x5a11000000000001$`:            0, // the list of seeds has it
		`^seed=0x1a11000000000002$`:            0, // likewise
		`seed=0x5a11000000000002:failover.0.0`: 0, // its search makes it
	} {
		if got, err := selectedRuns([]string{expression}, first); len(got) != want || err != nil {
			t.Errorf("%s selects %d runs (%v), want %d", expression, len(got), err, want)
		}
	}
}
