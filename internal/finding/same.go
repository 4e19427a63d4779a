package finding

import (
	"slices"

	"github.com/hmdsefi/faultline/internal/legacy"
)

// SameFailure reports whether two runs of one binary have failed in the same way.
func SameFailure(a, b Key) bool { return a.Identity() == b.Identity() }

// SameAfterEdits reports whether a failure is the one that was recorded, maybe with older code or an older faultline.
// A record without a site stands for every failure of its check.
func SameAfterEdits(recorded, now Key) bool {
	fits := func(k Key) bool {
		hasSite := recorded.Site == "" || recorded.Site == k.Site || legacy.IsSiteOf(recorded.Site, k.Site)
		return recorded.Kind == k.Kind && recorded.Check == k.Check && hasSite
	}
	return fits(now) || slices.ContainsFunc(now.Aliases, fits)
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
