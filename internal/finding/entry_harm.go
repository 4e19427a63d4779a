package finding

import (
	"slices"
	"strings"
)

// A fault at a call site shows that one harm is enough for a failure of faultline.Run. Its entry names that
// harm, and covers every run that suffers it, whichever faults are to blame. It has one of these forms:
//
//	FAILURE | after no-answer on shop in call < pay for POST /charges
//	FAILURE | after kill on shop in save < checkout

// Harm is what faults have done to a call.
type Harm struct {
	Kind     string // see fault.Harm
	Node     string // with # for the number of a replica
	Place    string // its functions, the innermost first
	Endpoint string // of an HTTP request, with * for each part of its path that varies; may be empty
}

const (
	harmField   = separator + "after "
	powerLoss   = "power-loss"
	forEndpoint = " for "
)

// crashes are the ways in which a process ends, the mildest first.
var crashes = []string{"terminate", "kill", powerLoss}

func (h Harm) harshness() int { return slices.Index(crashes, h.Kind) }

// IsCrash reports whether the process has ended at the call.
func (h Harm) IsCrash() bool { return h.harshness() >= 0 }

func (h Harm) String() string {
	return strings.TrimSuffix(h.Kind+" on "+h.Node+inPlace+h.Place+forEndpoint+h.Endpoint, forEndpoint)
}

// IsAt reports whether another harm strikes the same call, maybe through further callers.
func (h Harm) IsAt(other Harm) bool {
	fits := func(a, b string) bool { return a == b || a == "*" || b == "*" }
	hasEndpoint := h.Endpoint == "" || other.Endpoint == "" ||
		slices.EqualFunc(strings.Split(h.Endpoint, "/"), strings.Split(other.Endpoint, "/"), fits)
	return h.Node == other.Node && hasEndpoint && strings.HasPrefix(other.Place+" < ", h.Place+" < ")
}

// covers reports whether another harm is the same, or a harsher end of the process at the same call.
func (h Harm) covers(other Harm) bool {
	return h.IsAt(other) && (h.Kind == other.Kind || h.IsCrash() && h.harshness() < other.harshness())
}

// harmIn returns the harm of a recorded signature, if it has that form and is for the same failure.
func (e RunEntry) harmIn(signature string) (h Harm, ok bool) {
	rest, ok := strings.CutPrefix(signature, e.Failure+harmField)
	h.Kind, rest, _ = strings.Cut(rest, " on ")
	h.Node, rest, _ = strings.Cut(rest, inPlace)
	h.Place, h.Endpoint, _ = strings.Cut(rest, forEndpoint)
	return h, ok && h.Place != ""
}

// MaySuffer reports whether a recorded signature names a harm for the same failure.
func (e RunEntry) MaySuffer(signature string) bool {
	_, ok := e.harmIn(signature)
	return ok
}

// Suffers returns the recorded signatures whose harms explain the failure. It returns nil if some variant of
// the run fails without any of those harms.
func (e RunEntry) Suffers(signatures []string) (met []string) {
	for _, suffered := range e.Variants {
		explaining := slices.DeleteFunc(slices.Clone(signatures), func(signature string) bool {
			h, ok := e.harmIn(signature)
			isTooMild := e.NeedsPowerLoss && h.IsCrash() && h.Kind != powerLoss
			return !ok || isTooMild || !slices.ContainsFunc(suffered, h.covers)
		})
		if len(explaining) == 0 {
			return nil
		}
		met = union(met, explaining)
	}
	return met
}

// RunEntries returns a few signatures that cover some failures, together with the signatures that are known.
func RunEntries(failures []RunEntry, known []string) (added []string) {
	breadth := func(e RunEntry) []int { // an entry comes before those that it covers
		if e.Harm == nil {
			return []int{len(crashes)}
		}
		return []int{e.Harm.harshness(), len(e.Harm.Place)}
	}
	widestFirst := func(a, b RunEntry) int { return slices.Compare(breadth(a), breadth(b)) }
	for _, e := range slices.SortedStableFunc(slices.Values(failures), widestFirst) {
		switch all := slices.Concat(known, added); {
		case e.Suffers(all) != nil, slices.ContainsFunc(all, e.Fits):
		case e.Harm != nil:
			added = append(added, e.Failure+harmField+e.Harm.String())
		default:
			added = append(added, e.Signature())
		}
	}
	return added
}
