package startup

import (
	"slices"
	"strings"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/kernel"
)

// CrashID ends the IDs of the faults of the phase.
const CrashID = "start-up#1"

// IsCrash reports whether a fault belongs to the phase.
func IsCrash(f fault.Fault) bool { return strings.HasSuffix(f.ID, CrashID) }

// CrashRules returns the rules that can crash a node during the phase.
func CrashRules(rules fault.Rules) fault.Rules {
	hasTrigger := func(r fault.Rule) bool { return len(r.Whens) > 0 }
	return slices.DeleteFunc(rules.Only(fault.Kill, fault.PowerLoss), hasTrigger)
}

// DrawCrash returns a crash from one of the rules. took is how long a start without faults takes.
func DrawCrash(draws kernel.Stream, rules fault.Rules, took time.Duration) fault.Fault {
	rule := rules[draws.Between(0, 0, int64(len(rules)-1))]
	crash := fault.Fault{
		ID:     CrashID,
		Kind:   rule.Kind,
		Target: rule.Target,
		At:     time.Duration(draws.Between(1, 0, int64(took))),
		For:    100 * time.Millisecond,
	}
	if n := int64(len(rule.Profiles)); n > 0 {
		crash.Profile = rule.Profiles[draws.Between(2, 0, n-1)]
	}
	return crash
}
