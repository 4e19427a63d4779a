package shrinker

import (
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/internal/runner/choice"
	"github.com/hmdsefi/faultline/internal/runner/failure"
	"github.com/hmdsefi/faultline/kernel"
)

// runShape is what all items of a schedule share: the length of the run, the load, whether
// the network has jitter, and whether files take time.
type runShape struct {
	quiet, duration time.Duration
	load            choice.LoadMode
	noJitter        bool
	instantFiles    bool
	quietMoved      bool // the quiet phase was put after the failure
}

func runShapeOf(s *fault.Schedule) *runShape {
	h := &runShape{quiet: s.Quiet, duration: s.Duration, load: choice.LoadModeOf(s)}
	for _, c := range s.Choices {
		h.noJitter = h.noJitter || c.Point == choice.Jitter
		h.instantFiles = h.instantFiles || c.Point == choice.InstantFiles
	}
	return h
}

// choices returns the shape as choices of a schedule.
func (h *runShape) choices() []kernel.Choice {
	var out []kernel.Choice
	if h.load != choice.LoadFree {
		out = append(out, kernel.Choice{Point: choice.Clients, Value: int64(h.load)})
	}
	if h.noJitter {
		out = append(out, kernel.Choice{Point: choice.Jitter, Value: 1})
	}
	if h.instantFiles {
		out = append(out, kernel.Choice{Point: choice.InstantFiles, Value: 1})
	}
	return out
}

// faultsEnd returns when the fault phase ends.
func (h *runShape) faultsEnd() time.Duration {
	if h.quiet > 0 {
		return h.quiet
	}
	return h.duration
}

// reaches reports whether a choice can apply: not after the end of the run, and operations not in
// a quiet phase in which clients run whatever they like. A check that waits lets a run go on beyond
// its end. The choices of that time hold while the run is as long as the one that has made them.
func (h *runShape) reaches(c kernel.Choice, made *fault.Schedule) bool {
	at := time.Duration(c.Time)
	if _, is := choice.IsOperation(c); is && h.load == choice.LoadListedThenQuiet && h.quiet > 0 {
		return at < h.quiet
	}
	return at <= h.duration || h.duration == made.Duration
}

// weaker returns the shapes of simpler runs that can fail like f: without unlisted operations,
// with a fault phase that ends at the failure or earlier, and without jitter. The quiet phase
// keeps its length, so that the test's options could have asked for such a run.
func (h *runShape) weaker(f *kernel.Failure) []item {
	if failure.IsHang(f) { // a test runs until it is given up, whatever the shape
		return nil
	}
	var out []item
	vary := func(change func(h *runShape)) {
		v := *h
		if change(&v); v != *h {
			out = append(out, item{shape: &v})
		}
	}
	inRun, failed := inRun(f), justAfter(f.Time)
	vary(func(h *runShape) { *h = *h.listed(f) })
	if inRun && h.quiet > 0 && failed > h.quiet && !h.quietMoved {
		vary(func(h *runShape) { h.quietMoved = true; h.resize(failed) })
	}
	if inRun && failed < h.faultsEnd() {
		vary(func(h *runShape) { h.resize(failed) })
	}
	for _, eighths := range []time.Duration{1, 2, 4, 6, 7} {
		if to := (h.faultsEnd() * eighths / 8).Truncate(10 * time.Millisecond); to >= 10*time.Millisecond && to < h.faultsEnd()-10*time.Millisecond {
			vary(func(h *runShape) { h.resize(to) })
		}
	}
	if !h.noJitter {
		vary(func(h *runShape) { h.noJitter = true })
	}
	return out
}

// listed returns the shape of a run that can fail like f, and in which clients carry out no
// unlisted operations before the quiet phase.
func (h *runShape) listed(f *kernel.Failure) *runShape {
	v := *h
	switch {
	case h.load != choice.LoadListedThenFree:
	case failure.IsOverdue(f):
		v.load = choice.LoadListedThenQuiet
	default:
		v.load = choice.LoadListed
	}
	return &v
}

// inRun reports whether a failure ends the run at once, and not at its end.
func inRun(f *kernel.Failure) bool {
	return f.Kind != failure.KindFinal && !failure.IsOverdue(f)
}

// justAfter returns how long a run must be to reach a time.
func justAfter(t kernel.Time) time.Duration {
	return time.Duration(t).Truncate(time.Millisecond) + 2*time.Millisecond
}

// resize moves the end of the fault phase.
func (h *runShape) resize(to time.Duration) {
	if h.quiet > 0 {
		h.duration += to - h.quiet
		h.quiet = to
		return
	}
	h.duration = to
}
