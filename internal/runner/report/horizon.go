package report

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/human"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/simgo"
)

// horizon says what lies beyond the runs and their checks.
type horizon struct {
	Timers    []simgo.Timer  // the shortest of each place
	ReadBacks []run.ReadBack // of each check, from the run in which it has stopped first
}

func (h *horizon) merge(o horizon) {
	const never = 10 * 365 * 24 * time.Hour // gRPC turns a timer off with such a length
	for _, t := range o.Timers {
		if t.Length > never {
			continue
		}
		if i := slices.IndexFunc(h.Timers, func(own simgo.Timer) bool { return own.At == t.At }); i >= 0 {
			h.Timers[i].Length = min(h.Timers[i].Length, t.Length)
		} else {
			h.Timers = append(h.Timers, t)
		}
	}
	for _, r := range o.ReadBacks {
		if i := slices.IndexFunc(h.ReadBacks, func(own run.ReadBack) bool { return own.Name == r.Name }); i < 0 {
			h.ReadBacks = append(h.ReadBacks, r)
		} else if r.Last < h.ReadBacks[i].Last {
			h.ReadBacks[i] = r
		}
	}
}

// write names the timers that no run has reached, the user's own first, and says when the checks last ran.
func (h *horizon) write(b *strings.Builder) {
	const mostTimers = 8
	var own, ofLibraries []string
	for _, t := range h.Timers {
		if text := fmt.Sprintf("%v at %s", t.Length, artifact.Visible(t.At)); t.Library {
			ofLibraries = append(ofLibraries, text)
		} else {
			own = append(own, text)
		}
	}
	if len(h.Timers) > 0 {
		fmt.Fprintf(b, "\n\ttimers that never fired: %s; a longer Options.Duration reaches them",
			human.List(append(own, ofLibraries...), mostTimers))
	}
	for _, r := range h.ReadBacks {
		fmt.Fprintf(b, "\n\t%q was last read back as early as %v of %v",
			r.Name, r.Last.Round(100*time.Millisecond), r.End)
	}
}
