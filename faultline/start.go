package faultline

import (
	"math/bits"
	"time"

	"github.com/hmdsefi/faultline/internal/runner/choice"
)

const day = 24 * time.Hour

// drawStart chooses the moment at which wall clocks start, see Options.VaryStart. A replayed schedule
// decides by itself, so a pin without this choice starts at Options.Start.
func (w *World) drawStart() {
	if !w.opt.VaryStart && w.replay == nil {
		return
	}
	p := w.sim.ChoicePoint(choice.Start)
	var offset time.Duration
	if w.opt.VaryStart {
		r := p.Stream().Rand()
		unit := []time.Duration{time.Second, time.Minute, time.Hour, day}[r.IntN(4)]
		boundary := (2*day + time.Duration(r.Int64N(int64(30*day)))).Truncate(unit)
		scale := min(unit, 1<<r.IntN(bits.Len64(uint64(unit))+1)) // each order of magnitude is as likely
		offset = boundary - 1 - time.Duration(r.Int64N(int64(scale)))
	}
	w.startOffset = time.Duration(p.SettleWithin(0, int64(offset), int64(32*day)))
}

// setStart sets the wall clocks to start, or to the moment that drawStart has chosen after it.
func (w *World) setStart(start time.Time) {
	if w.startOffset != 0 {
		start = start.Truncate(day).Add(w.startOffset)
	}
	w.sim.SetStart(start)
}

// startIn2026 makes January 1, 2026 the default of Options.Start.
func (w *World) startIn2026() {
	if w.opt.Start.IsZero() {
		w.setStart(time.Date(2026, time.January, 1, 0, 0, 0, 0, time.UTC))
	}
}
