package draws

import (
	"math/bits"
	"time"

	"github.com/hmdsefi/faultline/internal/runner/choice"
	"github.com/hmdsefi/faultline/kernel"
)

const day = 24 * time.Hour

// Start sets what wall clocks show when a run begins.
type Start struct {
	sim     *kernel.Sim
	isGiven bool          // by Options.Start
	offset  time.Duration // from the midnight before the start; 0 leaves the start as it is
}

// NewStart sets the wall clocks as Options.Start and Options.VaryStart say. A replayed schedule decides by itself,
// so a pin without this choice starts at Options.Start.
func NewStart(sim *kernel.Sim, given time.Time, vary, isReplay bool) Start {
	s := Start{sim: sim, isGiven: !given.IsZero()}
	if vary || isReplay {
		s.drawOffset(vary)
	}
	if !s.isGiven {
		given = sim.Start()
	}
	s.set(given)
	return s
}

func (s *Start) drawOffset(vary bool) {
	p := s.sim.ChoicePoint(choice.Start)
	var offset time.Duration
	if vary {
		r := p.Stream().Rand()
		unit := []time.Duration{time.Second, time.Minute, time.Hour, day}[r.IntN(4)]
		boundary := (2*day + time.Duration(r.Int64N(int64(30*day)))).Truncate(unit)
		scale := min(unit, 1<<r.IntN(bits.Len64(uint64(unit))+1)) // each order of magnitude is as likely
		offset = boundary - 1 - time.Duration(r.Int64N(int64(scale)))
	}
	s.offset = time.Duration(p.SettleWithin(0, int64(offset), int64(32*day)))
}

func (s *Start) set(start time.Time) {
	if s.offset != 0 {
		start = start.Truncate(day).Add(s.offset)
	}
	s.sim.SetStart(start)
}

// DefaultTo2026 makes January 1, 2026 the default of Options.Start.
func (s *Start) DefaultTo2026() {
	if !s.isGiven {
		s.set(time.Date(2026, time.January, 1, 0, 0, 0, 0, time.UTC))
	}
}
