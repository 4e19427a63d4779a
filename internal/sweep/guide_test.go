package sweep

import (
	"testing"
	"time"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/internal/run"
	"github.com/hmdsefi/faultline/kernel"
)

// The guide returns to the moment at which new code ran, unless that was in one of the first runs.
func TestGuideReturnsToNewCode(t *testing.T) {
	const grows = kernel.Time(3 * time.Second)
	observed := []run.Observation{{State: "coverage 0.5", At: grows, NewCode: true}}

	g := newGuide(Options{Duration: 10 * time.Second}, kernel.Stream{})
	seen, own := seedJob(artifact.Run{Seed: 1}), seedJob(artifact.Run{Seed: 2})
	for range plainStart {
		g.note(seen, observed)
	}
	if len(g.order) > 0 {
		t.Fatal("new code of the first runs counts as a state")
	}
	g.note(seen, observed)
	next := g.direct(plainStart+2, own).run
	if len(g.order) != 1 || next.Seed != 1 || len(next.Branches) != 1 {
		t.Fatalf("%d states lead to the run %v, want one state and a branch of seed 1", len(g.order), next)
	}
	if late := next.Branches[0].At.Sub(grows); late < 0 || late > 250*time.Millisecond {
		t.Errorf("the run branches at %v, want soon after %v", next.Branches[0].At, grows)
	}
}
