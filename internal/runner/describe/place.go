package describe

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/hmdsefi/faultline/fault"
)

// AtPlace describes a fault at a call site, such as "app is killed before the write at store.go:139".
func AtPlace(f *fault.Fault, place fault.Place) string {
	victim := cmp.Or(strings.Join(f.Nodes, ", "), strings.Join(f.Target.Nodes, ", "))
	what := "has the fault " + f.Kind.Text()
	switch f.Kind {
	case fault.Kill:
		what = "is killed"
	case fault.Terminate:
		what = "gets SIGTERM"
	case fault.PowerLoss:
		what = "loses power"
	case fault.Pause:
		what = fmt.Sprint("pauses for ", f.For)
	case fault.HoldCall:
		what = fmt.Sprint("is held up for ", f.For)
	case fault.HangUp:
		what = "sees its callers hang up"
	case fault.LoseAnswer:
		what = "loses the answer"
	case fault.CutAnswer:
		what = "loses the end of the answer"
	case fault.CutRequest:
		what = "is cut off"
	case fault.TryLater:
		what = "is told to try later"
	case fault.NoAnswer:
		what = "gets no answer"
	case fault.FileError:
		what = "gets " + cmp.Or(f.Profile, "EIO")
	}
	return victim + " " + what + " " + place.Moment(f.Kind)
}
