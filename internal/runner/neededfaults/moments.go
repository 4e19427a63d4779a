package neededfaults

import (
	"cmp"
	"slices"
	"time"

	"github.com/hmdsefi/faultline/fault"
)

// moments is a result of [fault.Injector.Moments].
type moments []fault.Activity

// findEdge bisects between a time that gives the failure and a time that does not. It returns a failing time that is close
// enough to the edge to have its place.
func (m moments) findEdge(failing, passing time.Duration, fails func(time.Duration) bool) time.Duration {
	for {
		gap := (passing - failing).Abs()
		if gap <= 1 || gap <= briefTime && m.nearest(failing) == m.nearest(passing) {
			return failing
		}
		if middle := (failing + passing) / 2; fails(middle) {
			failing = middle
		} else {
			passing = middle
		}
	}
}

// nearest returns the index of the moment that is closest to a time, or -1 if there are no moments.
func (m moments) nearest(at time.Duration) int {
	next, _ := slices.BinarySearchFunc(m, at, func(a fault.Activity, at time.Duration) int { return cmp.Compare(a.Since, at) })
	if next == len(m) || next > 0 && at-m[next-1].Since < m[next].Since-at {
		return next - 1
	}
	return next
}

func (m moments) activityAt(at time.Duration) fault.Activity {
	if len(m) == 0 {
		return fault.Activity{}
	}
	return m[m.nearest(at)]
}

func (m moments) between(start, end time.Duration) moments {
	return slices.DeleteFunc(slices.Clone(m), func(a fault.Activity) bool { return a.Since < start || a.Since >= end })
}

// callerOf tells calls apart, whether or not they have got an answer.
func callerOf(a fault.Activity) string {
	return a.Functions + " " + valueWord.ReplaceAllString(a.Operation, "#")
}

// find returns the first time at which the code of a call runs.
func (m moments) find(call fault.Activity) (at time.Duration, found bool) {
	i := slices.IndexFunc(m, func(a fault.Activity) bool { return callerOf(a) == callerOf(call) })
	if i < 0 {
		return 0, false
	}
	return m[i].Since, true
}

// gapsAfter returns a time just after each repeat of a call that is followed by code which has not run before.
func (m moments) gapsAfter(call fault.Activity) (starts []time.Duration) {
	var afterCall time.Duration
	seen := map[string]bool{}
	for _, a := range m {
		code := callerOf(a)
		if code == callerOf(call) {
			afterCall = a.Since + 1
		} else if !seen[code] && afterCall > 0 {
			starts = append(starts, afterCall)
		}
		seen[code] = true
	}
	return slices.Compact(starts)
}
