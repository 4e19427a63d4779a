package simgo

import (
	"time"
	_ "unsafe" // for go:linkname

	"github.com/hmdsefi/faultline/kernel"
)

//go:linkname listsVisits runtime.simListsVisits
var listsVisits bool //faultline:allow package-var there is one run with programs at a time

// AllowVisits prepares a replay for [Runtime.BeginVisits]. Call it before [Runtime.Run].
func (r *Runtime) AllowVisits() { r.allowsVisits = true }

// BeginVisits begins to list the lines of the user's code at which goroutines synchronize, or call a function of the
// standard library that does.
func (r *Runtime) BeginVisits() { listsVisits = r.allowsVisits }

// VisitedLines returns the length of that list so far.
func (*Runtime) VisitedLines() int {
	visits, _ := door.alternatives()
	return len(visits)
}

// VisitedStacks returns a hash for each line in that list, which stands for the line with its callers. Hashes
// are comparable only within one binary. With the race detector, a line counts again after each line that writes a map.
func (*Runtime) VisitedStacks() (hashes []uint64) {
	visits, _ := door.alternatives()
	for _, v := range visits {
		hashes = append(hashes, v.path)
	}
	return hashes
}

// StallsAtVisits ends that list. It returns a choice for each line, with which a replay stalls the first goroutine
// that gets there. length is at least 20 ms.
func (r *Runtime) StallsAtVisits(length time.Duration) (stalls []kernel.Choice) {
	listsVisits = false
	visits, _ := door.alternatives()
	for _, v := range visits {
		point := pointName(r.nodes[v.process], chooseStall)
		stalls = append(stalls, kernel.Choice{Point: point, Of: v.key, Value: length.Milliseconds()})
	}
	return stalls
}

// Visit is a line at which a goroutine synchronizes.
type Visit struct {
	Line  kernel.Frame  // the innermost of the user's lines
	Stall kernel.Choice // see [Runtime.StallsAtVisits]
}

// KeepVisits is like [Runtime.AllowVisits], and also calls f with the list when the run ends.
func (r *Runtime) KeepVisits(stall time.Duration, f func([]Visit)) {
	r.AllowVisits()
	r.endVisits = func() {
		var visits []Visit
		listed, _ := door.alternatives()
		for i, c := range r.StallsAtVisits(stall) {
			if lines := linesOf([]uintptr{listed[i].line}, 1, isUsersFrame); len(lines) > 0 {
				visits = append(visits, Visit{lines[0], c})
			}
		}
		f(visits)
	}
}
