// Package draws makes the random decisions of a run that are neither faults nor the order of events: the numbers of
// the setup, the start of the wall clocks, rare paths in the code, and the bytes of crypto/rand.
package draws

import (
	"fmt"
	"math/rand/v2"

	"github.com/hmdsefi/faultline/kernel"
)

// Setup holds what the setup of a run draws.
type Setup struct {
	sim      *kernel.Sim
	numbers  map[string]int
	usesSeed bool

	form  string // see [Setup.Form]
	forms int64  // how many there are
}

// NewSetup returns the draws of a setup that has drawn nothing yet.
func NewSetup(sim *kernel.Sim) *Setup { return &Setup{sim: sim, numbers: map[string]int{}, forms: 1} }

// UsesSeed reports whether the system may differ between seeds.
func (s *Setup) UsesSeed() bool { return s.usesSeed }

// Seed returns the seed of the run.
func (s *Setup) Seed() uint64 {
	s.usesSeed = true
	return s.sim.Seed()
}

// Rand returns the generator of that name.
func (s *Setup) Rand(name string) *rand.Rand {
	s.usesSeed = true
	return s.sim.Stream("setup/" + name).Rand()
}

// Number returns the number of that name, which is part of the schedule. After the setup it draws no new number.
func (s *Setup) Number(name string, least, most int, inSetup bool) int {
	s.usesSeed = true
	if name == "" || most < least {
		s.sim.Misuse(fmt.Errorf("faultline: Draw(%q, %d, %d): it needs a name, and bounds of which the second is not smaller", name, least, most))
		return least
	}
	if v, drawn := s.numbers[name]; drawn {
		return v
	}
	if !inSetup {
		return least
	}
	p := s.sim.ChoicePoint("setup/" + name)
	width := int64(most) - int64(least)
	v := least + int(p.SettleWithin(0, p.Stream().Between(0, 0, width), width))
	s.numbers[name] = v
	if 0 <= width && width < mostForms && s.forms*(width+1) <= mostForms {
		s.form, s.forms = fmt.Sprintf("%s%s=%d ", s.form, name, v), s.forms*(width+1)
	}
	return v
}

// mostForms limits the work that is done once for each form.
const mostForms = 6

// Form returns the first numbers that were drawn from only a few values. Such a number often selects a mode of the system.
func (s *Setup) Form() string { return s.form }
