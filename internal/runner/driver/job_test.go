package driver

import (
	"testing"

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
