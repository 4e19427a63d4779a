package existing

import (
	"strings"
	"testing"
)

// The systematic search alone tells flaky tests from tests that only look flaky to a simulation.
func TestEnumerationAgreesWithTheRuntime(t *testing.T) {
	needs(t, "END_TO_END")
	t.Setenv("FAULTLINE_SHRINK", "off")
	t.Setenv("FAULTLINE_ARTIFACTS", "off")
	t.Setenv("FAULTLINE_SEED", "0") // no random schedules
	result, out := run(t, copyOf(t, "runtime"), "--budget=100ms")
	got := verdicts(result)
	for test, verdict := range got {
		want := "passed"
		if strings.HasPrefix(test, "TestWrong") {
			want = "failed"
		}
		if verdict != want {
			t.Errorf("%s is %s", test, verdict)
		}
	}
	if t.Failed() || len(got) != 14 {
		t.Fatal(out)
	}
}

// Without the race detector, an eighth of the seeds switch after operations. No other seed can show anything new here.
func TestCoveredTestRunsFewSeeds(t *testing.T) {
	needs(t, "END_TO_END")
	result, out := run(t, copyOf(t, "runtime"), "-run=TestRightHandOver")
	if len(result.Outcomes) != 1 || result.Failed {
		t.Fatal(out)
	}
	const mostSeeds = 400 // 200 for each of its two schedules
	if s := result.Outcomes[0].Schedules; s.Random < 10 || s.Random > mostSeeds/5 {
		t.Error(s)
	}
}
