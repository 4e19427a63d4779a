package cli

import (
	"strings"
	"testing"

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
