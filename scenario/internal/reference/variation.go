package reference

import (
	"time"

	"github.com/hmdsefi/faultline/internal/previous"
	"github.com/hmdsefi/faultline/internal/runner/choice"
	"github.com/hmdsefi/faultline/internal/runner/world"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/scenario/internal/system"
)

// Variation tells one reference run from another.
type Variation struct {
	From       *previous.Release // nil for the working tree
	Number     int
	IsShifted  bool      // it starts at another time, from empty disks, and with other IDs and ports
	Start      time.Time // replaces that time, unless it is zero
	IsCold     bool      // it starts from empty disks
	IsRecorded bool
	Surveys    bool
	Stalls     []kernel.Choice
	Arrange    func(*system.System) // ends the setup; may be nil
}

// UsualSeed is the seed of the first variation. The runs of trials have it too, so they meet the calls that a survey has seen.
const UsualSeed = 1

func (v Variation) seed() uint64 { return UsualSeed + uint64(v.Number) }

// ModelRuns is how many seeds learn the model.
const ModelRuns = 4

// ColdStart is the entry of a schedule that asks for empty disks.
var ColdStart = kernel.Choice{Point: choice.ColdStart, Value: 1}

// shift changes each part of a time, from the second to the day.
const shift = 49*time.Hour + 7*time.Minute + 13*time.Second

// ShiftWithinDay is longer than nearly all runs.
const ShiftWithinDay = 3*time.Hour + 7*time.Minute + 13*time.Second

// Lingering is how much later some reference runs read the state. It changes an age in seconds.
const Lingering = time.Second + 3*system.Moment

// Apply adapts a world that the setup has filled.
func (v *Variation) Apply(parts *world.World) {
	if !v.Start.IsZero() {
		parts.Sim.SetStart(v.Start)
	} else if v.IsShifted {
		parts.Sim.SetStart(parts.Sim.Start().Add(shift))
	}
	if v.Surveys {
		parts.Machines.Injector.WatchCalls()
	}
}
