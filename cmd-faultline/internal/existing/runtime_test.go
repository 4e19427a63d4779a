package existing

import (
	"strings"
	"testing"
)

// The systematic search alone tells flaky tests from tests that only look flaky to a simulation.
func TestEnumerationAgreesWithTheRuntime(t *testing.T) {
	needs(t, "EXISTING_TESTS")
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
	if t.Failed() || len(got) != 13 {
		t.Fatal(out)
	}
}
