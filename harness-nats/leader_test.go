package nats

import (
	"os"
	"strings"
	"testing"
	"testing/cryptotest"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/faultline"
)

// TestLeaderIsNoMember replays the finding that the README describes. The harness must
// recognize it as the known bug. The schedule fits only v2.14.4.
func TestLeaderIsNoMember(t *testing.T) {
	if testing.Short() {
		t.Skip("builds a test binary with the simulated runtime")
	}
	faultline.ContinueSimulated(t)
	const file = "testdata/leader-is-no-member.json"
	data, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	schedule, err := fault.ParseSchedule(data, file)
	if err != nil {
		t.Fatal(err)
	}
	cryptotest.SetGlobalRandom(t, schedule.Seed) // as Run does
	var known *knownBug
	out, err := faultline.Replay(options(), schedule, func(w *faultline.World) {
		_, known = setup(w, bugs{})
		w.Faults(Faults())
	})
	if err != nil {
		t.Fatal(err)
	}
	if out.Failure != nil || known.Check(nil) == nil {
		t.Fatalf("%s ends with the failure %v, want the known bug; try the same faults with other seeds, and with other values of nth", file, out.Failure)
	}
	story, err := out.Story()
	if err != nil {
		t.Fatal(err)
	}
	t.Log(strings.Join(story, "\n"))
}
