package sweep

import (
	"strings"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/internal/runner/env"
)

// By default a test stops after an amount of simulated work, whatever the real time, but not before
// 20 seeds. It says how to run more.
func TestDefaultWork(t *testing.T) {
	if testing.Short() {
		t.Skip("-short runs a fixed number of seeds")
	}
	for _, c := range []struct {
		vars  []string
		seeds int
		work  time.Duration
		stops bool
	}{
		{nil, 19, time.Hour, false},
		{nil, 20, defaultWork, true},
		{nil, 199, 0, false},
		{[]string{"FAULTLINE_SEEDS=200"}, 20, time.Hour, false},
	} {
		t.Run("", func(t *testing.T) {
			set, err := env.Read(c.vars)
			if err != nil {
				t.Fatal(err)
			}
			s, err := New(t, Options{Seeds: set.Seeds}, set)
			if err != nil {
				t.Fatal(err)
			}
			s.seedsStart, s.summary.Work, s.summary.Runs = time.Now().Add(-time.Hour), c.work, c.seeds
			if got := s.timeIsUp(c.seeds); got != c.stops {
				t.Errorf("%+v: the time is up: %v", c, got)
			}
			const want = "the default amount of work is done after 20 of 200 seeds; FAULTLINE_SEEDS=2000 or FAULTLINE_FOR=10m runs more"
			if got := strings.TrimSpace(s.howToRunMore()); c.stops && got != want {
				t.Errorf("the summary says %q, want %q", got, want)
			}
		})
	}
}
