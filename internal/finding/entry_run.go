package finding

import (
	"cmp"
	"slices"
	"strings"
)

// RunEntry is the accepted form of a failure of faultline.Run. A written check fails in the same words for many bugs, so
// the entry also has the faults that the failure needs.
type RunEntry struct {
	Failure string // the test, the check, and the message without its values
	Faults  []Need

	// Harm is enough for the failure, and takes the place of the faults in a new entry. It may be nil.
	Harm *Harm
	// Variants has all harms of the smallest failing run, and of each run in which a fault is as short as it can be.
	Variants [][]Harm
	// NeedsPowerLoss says that the run passes with a kill in place of its power loss.
	NeedsPowerLoss bool
}

// Need is a fault without which a failure does not occur.
type Need struct {
	Kind   string
	Nodes  string // with # for the number of a replica; may be empty
	Place  string // its call site, or else the activity that it must hit; may be empty
	IsSite bool
}

// AndFault separates the faults of an entry, so no name in a [Need] may contain it.
const AndFault = " and "

const (
	needsField = separator + "needs "
	inPlace    = " in "
)

func (n Need) strike() string {
	if n.Nodes == "" {
		return n.Kind
	}
	return n.Kind + " on " + n.Nodes
}

func (n Need) label() string {
	if n.Place == "" {
		return n.strike()
	}
	return n.strike() + inPlace + n.Place
}

// fits reports whether a recorded label stands for the fault. People may cut the place or the nodes off a label. A
// call site names only the callers that tell it apart, whereas an activity names all of them.
func (n Need) fits(label string) bool {
	recorded, ok := strings.CutPrefix(label, n.strike()+inPlace)
	if !ok {
		return label == n.strike() || label == n.Kind
	}
	return n.Place == recorded || !n.IsSite && strings.HasPrefix(n.Place, recorded+" < ")
}

// named returns the faults that a signature names. Two faults with one label stand for any larger number.
func (e RunEntry) named() (faults []Need) {
	byLabel := func(a, b Need) int { return cmp.Compare(a.label(), b.label()) }
	all := slices.SortedFunc(slices.Values(e.Faults), byLabel)
	for i, n := range all {
		if i < 2 || n.label() != all[i-2].label() {
			faults = append(faults, n)
		}
	}
	return faults
}

// Needs names the faults.
func (e RunEntry) Needs() string {
	var labels []string
	for _, n := range e.named() {
		labels = append(labels, n.label())
	}
	return cmp.Or(strings.Join(labels, AndFault), "no fault")
}

// Signature returns the text of an entry that names the faults.
func (e RunEntry) Signature() string { return e.Failure + needsField + e.Needs() }

// MayFit reports whether a recorded signature is for the same failure, whatever faults it names.
func (e RunEntry) MayFit(signature string) bool {
	return strings.HasPrefix(signature, e.Failure+needsField)
}

// Fits reports whether a recorded signature stands for the failure and its faults.
func (e RunEntry) Fits(signature string) bool {
	needs, ok := strings.CutPrefix(signature, e.Failure+needsField)
	return ok && (needs == e.Needs() || slices.EqualFunc(e.named(), strings.Split(needs, AndFault), Need.fits))
}
