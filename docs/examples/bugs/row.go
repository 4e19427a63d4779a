package bugs

import (
	"fmt"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/faultline"
	"github.com/hmdsefi/faultline/faultline/shrinktable"
)

// Shrinks is the case for the table of what shrinking comes to.
func (c Case) Shrinks() shrinktable.Case {
	return shrinktable.Case{Name: c.Name, Options: c.Options, Check: c.Check, ByHand: c.Script,
		Restarts: c.buggyRestarts(),
		Setup: func(w *faultline.World, random bool) {
			c.Setup(w, false)
			if random {
				w.Faults(fault.Default())
			}
		}}
}

// buggyRestarts is Restarts for the system with the mistake.
func (c Case) buggyRestarts() func(w *faultline.World) {
	if c.Restarts == nil {
		return nil
	}
	return func(w *faultline.World) { c.Restarts(w, false) }
}

// About returns the row of the case in README.md.
func (c Case) About() string {
	return fmt.Sprintf("| [%s](%s) | %s | %s | %s |", c.Name, c.Name, c.Report, c.Needs, c.Check)
}
