package cli

import (
	"strings"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/internal/protocol"
)

func TestCoverageSaysOnceWhatIsKnownOfDataRaces(t *testing.T) {
	for detector, want := range map[bool]string{false: "add -race to look", true: "no data race was found"} {
		passed := protocol.Outcome{Schedules: &protocol.Schedules{Enumerated: 3, Exhaustive: true, RaceDetector: detector}}
		got := coverageLine([]protocol.Outcome{passed, passed, {}})
		if !strings.Contains(got, "covered all schedules of 2 tests") || strings.Count(got, want) != 1 {
			t.Errorf("the summary does not say %q once:\n%s", want, got)
		}
	}
}

func TestCoverageCountsStallsAndSingleGoroutinesApart(t *testing.T) {
	const stall = 16384 * time.Microsecond
	got := coverageLine([]protocol.Outcome{
		{Schedules: &protocol.Schedules{Enumerated: 1, Exhaustive: true, Stall: stall, OneGoroutine: true}},
		{Schedules: &protocol.Schedules{Enumerated: 3, Exhaustive: true, Stall: stall}},
		{Schedules: &protocol.Schedules{Enumerated: 9, Exhaustive: true, Stall: stall, Timers: true}},
		{Schedules: &protocol.Schedules{Enumerated: 9, Preemptions: 1, Timers: true}},
	})
	want := "faultline: covered all schedules of 2 tests, up to 1 preemption in 1 test; 1 test had only one goroutine\n" +
		"faultline: covered one stall of up to 16ms in all schedules of 1 test, and in the default order of 1 test; " +
		"1 test had only random stalls\n"
	if !strings.HasPrefix(got, want) {
		t.Errorf("got:\n%swant:\n%s", got, want)
	}
}
