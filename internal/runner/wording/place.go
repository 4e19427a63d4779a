package wording

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/kernel"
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
		what = "loses the response"
	case fault.CutAnswer:
		what = "loses the end of the response"
	case fault.CutRequest:
		what = "is cut off"
	case fault.TryLater:
		what = "is told to try later"
	case fault.NoAnswer:
		what = "gets no response"
	case fault.FileError:
		what = "gets " + cmp.Or(f.Profile, "EIO")
	}
	return victim + " " + what + " " + place.Moment(f.Kind)
}

// IsPartition reports whether reports call a kind of fault a partition.
func IsPartition(kind fault.Kind) bool {
	info, _ := kind.Info()
	return info.Effects&fault.CutsLinks != 0
}

// FailedCall describes a fault in a few words, such as "when the response from db is lost". The
// place is zero if the fault has struck no call.
func FailedCall(kind fault.Kind, place fault.Place) string {
	peer := place.Peer
	if peer == "" || place.Op == kernel.OpAnswer { // the peer of a response is the caller
		peer = "a server"
	}
	switch kind {
	case fault.HoldCall, fault.Pause:
		return "when a call is slow"
	case fault.HangUp:
		return "when the caller hangs up"
	case fault.LoseAnswer:
		return "when the response from " + peer + " is lost"
	case fault.CutAnswer:
		return "when the response from " + peer + " is cut off"
	case fault.CutRequest:
		return "when the request to " + peer + " is cut off"
	case fault.TryLater:
		return "when " + peer + " is unavailable"
	case fault.NoAnswer:
		return "when " + peer + " does not respond"
	case fault.FileError:
		return "when a file operation fails"
	}
	return "with the fault " + kind.Text()
}
