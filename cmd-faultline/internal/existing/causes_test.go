package existing

import (
	"regexp"
	"strings"
	"testing"
)

func TestReportsNameTheCause(t *testing.T) {
	needs(t, "END_TO_END")
	t.Setenv("FAULTLINE_ARTIFACTS", "off")
	result, out := run(t, copyOf(t, "causes"), "--budget=200ms")
	for test, want := range map[string]string{
		"TestPollsForever":   `leak: a goroutine keeps ticking`,
		"TestWaitsForPoller": `(?s)hang: [^\n]*it ends in the default schedule.*is preempted \w+ causes_test.go:1[89]`,
		"TestMapOrder":       `only with certain orders of a loop over a map\n`,
		"TestDice":           `only with certain random numbers\n`,
		"TestWeekend":        `only with certain start times of the wall clock\n`,
		"TestWriteTakesTime": `only with certain durations of file operations\n`,
	} {
		_, report, _ := strings.Cut(out, "--- FAIL: "+test+" ")
		if report, _, _ = strings.Cut(report, "\n--- FAIL: "); !regexp.MustCompile(want).MatchString(report) {
			t.Errorf("the report of %s lacks %s", test, want)
		}
	}
	got := verdicts(result)
	if t.Failed() || got["TestPollsForAWhile"] != "passed" || got["TestStartsJanitorAtTimes"] != "passed" {
		t.Fatal(out)
	}
}
