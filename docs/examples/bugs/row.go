package bugs

import (
	"fmt"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/faultline"
	"github.com/hmdsefi/faultline/faultline/shrinktable"
)

// Shrinks is the case for the table of what shrinking comes to.
func (c Case) Shrinks() shrinktable.Case {
	row := shrinktable.Case{Name: c.Name, Options: c.Options, Check: c.Check, Scripted: c.Script}
	row.Setup = func(w *faultline.World, random bool) {
		c.Setup(w, false)
		if random {
			w.Faults(fault.Default())
		}
	}
	if c.Restarts != nil {
		row.Restarts = func(w *faultline.World) { c.Restarts(w, false) }
	}
	return row
}

// About returns the row of the case in README.md.
func (c Case) About() string {
	return fmt.Sprintf("| [%s](%s) | %s | %s | %s |", c.Name, c.Name, c.Report, c.Needs, c.Check)
}
