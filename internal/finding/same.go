package finding

import (
	"slices"
	"strings"

	"github.com/hmdsefi/faultline/internal/mask"
)

// SameFailure reports whether two runs of one binary have failed in the same way.
func SameFailure(a, b Key) bool { return a.Identity() == b.Identity() }

// SameAfterEdits reports whether a failure is the one that was recorded, maybe with older code.
func SameAfterEdits(recorded, now Key) bool {
	fits := func(k Key) bool {
		return recorded.Kind == k.Kind && recorded.Check == k.Check && standsFor(recorded.Site, k.Site)
	}
	return fits(now) || slices.ContainsFunc(now.Aliases, fits)
}

// standsFor reports whether a site has all that a recorded site says. A record may lack the details, or the whole site.
// Our own words before the waiting functions do not count, and neither does a value at the end of a message.
func standsFor(recorded, site string) bool {
	if _, functions, ok := strings.Cut(recorded, WaitsIn); ok {
		return strings.HasSuffix(site, WaitsIn+functions)
	}
	const value = " " + mask.Value
	hasSameWords := strings.TrimSuffix(recorded, value) == strings.TrimSuffix(WithoutDetails(site), value)
	return recorded == "" || recorded == site || hasSameWords
}

// SameCause reports whether two findings of a package have one cause. One sleep that is too short can fail many checks,
// and so can one race. A race with a mock clock can also end in failures of several classes.
func SameCause(a, b Finding) bool {
	hasOneRoot := a.Cause == b.Cause || shared(a.Timer, b.Timer) || shared(a.Switches, b.Switches)
	return shared(a.Pacer, b.Pacer) || a.Class == b.Class && hasOneRoot
}

// SameEffect reports whether two findings of one cause show alike: in one class, and at one line.
func SameEffect(a, b Finding) bool { return a.Class == b.Class && a.File == b.File && a.Line == b.Line }

// shared reports whether two facts are known and equal.
func shared(a, b string) bool { return a != "" && a == b }

// Echoes reports whether a failure is only the leak of a goroutine that another failure of its test has as a deadlock.
func (f Finding) Echoes(other Finding) bool {
	return f.Class == Leak && other.Class == Deadlock && f.File != "" && f.File == other.File && f.Line == other.Line
}
