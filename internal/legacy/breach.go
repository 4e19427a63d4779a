package legacy

import (
	"slices"
	"strings"

	"github.com/hmdsefi/faultline/kernel"
)

// A scenario puts the older wordings of a failure into its [kernel.Breach], because only it knows the names of its steps.

func breachOf(f *kernel.Failure) *kernel.Breach {
	if f.Facts == nil || f.Facts.Breach == nil {
		return new(kernel.Breach)
	}
	return f.Facts.Breach
}

// InFormerWords returns a failure as earlier releases have worded it.
func InFormerWords(f *kernel.Failure) *kernel.Failure {
	if former := breachOf(f).Former; former != nil {
		f = new(*f)
		f.Check, f.Message = former.Check, former.Message
	}
	return f
}

// Wordings returns the other checks and messages that a pin may have stored for a failure.
func Wordings(f *kernel.Failure) []*kernel.Failure {
	b := breachOf(f)
	all := append([]*kernel.Failure{b.Former, b.Plain}, b.Aliases...)
	return slices.DeleteFunc(all, func(words *kernel.Failure) bool { return words == nil })
}

// HadNoFields reports whether older entries have neither the fields nor the outage of a breach.
func HadNoFields(b *kernel.Breach) bool {
	return b.Stored != nil && len(b.Stored.Fields) == 0 && b.Stored.Outage == "" && (len(b.Fields) > 0 || b.Outage != "")
}

// IsHoldOfRace reports whether the faults that an old entry names stand for a race. Releases differ in where they hold a
// request up, so the recorded hold may be at any call in the race's window. window has the functions of each such call,
// and is empty if the race shows none.
func IsHoldOfRace(needs string, window [][]string) bool {
	if !strings.HasPrefix(needs, "hold-call") || strings.Contains(needs, " and ") {
		return needs == "no fault" // a stall has never had a place
	}
	_, place, hasPlace := strings.Cut(needs, " in ")
	isHeldIn := func(functions []string) bool {
		isMissing := func(function string) bool { return !slices.Contains(functions, function) }
		return !slices.ContainsFunc(strings.Split(place, " < "), isMissing)
	}
	return !hasPlace || len(window) == 0 || slices.ContainsFunc(window, isHeldIn)
}
