package sweep

import (
	"fmt"
	"slices"

	"github.com/hmdsefi/faultline/cmd-faultline/internal/findings"
)

// A workload judges a run at its end. If accepted failures end all runs before that, a pass would say nothing. No process
// sees all runs, so the file keeps that fact as a property. It then holds for a resumed sweep too.

// reachesChecks returns that property, as some processes have met it.
func reachesChecks(seen int64) findings.Property {
	return findings.Property{Kind: "workload", Name: "a run reaches its checks", Seen: seen}
}

// addChecks adds whether the runs of a process have reached their checks.
func (r *result) addChecks(p *process) {
	if slices.Contains(p.checked, r.test.Name) {
		r.addProperty(reachesChecks(1))
	} else if slices.Contains(p.cutShort, r.test.Name) {
		r.addProperty(reachesChecks(0))
	}
}

// errIfUnchecked returns an error if accepted failures have ended all runs of a test in this version of the code.
func errIfUnchecked(t findings.Test, sum findings.Totals) error {
	if !slices.Contains(sum.Unmet, reachesChecks(0)) {
		return nil
	}
	return fmt.Errorf("nothing was checked in %s of %s: accepted failures have ended all runs before their checks; "+
		"fix such a failure, or avoid it in the setup, or run more seeds if it is rare", t.Name, t.Package)
}
