package scenario

import (
	"fmt"
	"slices"
	"strings"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/scenario/internal/state"
)

// reference returns how a course ends without faults. If no run has shown that yet, this run stops. It is then made
// again after the reference runs, so a verdict never depends on which runs a process has made before.
func (c *customer) reference(of course, wide bool) (r *reference) {
	d := demand{of, wide}
	inSimulator(func() {
		r = c.model.references[d.key()]
		if r != nil {
			c.work[d.key()] = r.work
		}
	})
	switch {
	case r == nil:
		c.lacks = &d
		c.stop()
	case r.failure != "":
		c.fail(worksCheck, "a run without faults fails\nits steps are: "+of.describe(c.Scenario)+"\n"+r.failure)
	}
	return r
}

// worksCheck fails if a reference run fails.
const worksCheck = "the steps work one at a time"

// diff returns how a state differs from the end of a course.
func (c *customer) diff(got *state.State, from course, wide bool) (differences []state.Difference) {
	r := c.reference(from, wide)
	inSimulator(func() { differences = r.diff(got) })
	return slices.DeleteFunc(differences, func(d state.Difference) bool { return slices.Contains(c.excused, d.Field.String()) })
}

// matches reports whether a state is the end of a course.
func (c *customer) matches(got *state.State, end course, wide bool) (ok bool) {
	r := c.reference(end, wide)
	inSimulator(func() { ok = r.matches(got) })
	return ok || len(c.excused) > 0 && len(c.diff(got, end, wide)) == 0
}

// none is the index of no course.
const none = -1

// match returns the index of the first course that ends in a state, or none.
func (c *customer) match(got *state.State, courses []course, wide bool) int {
	for i, candidate := range courses {
		if c.matches(got, candidate, wide) {
			if wide {
				c.noteExcuse(got, candidate)
			}
			return i
		}
	}
	return none
}

// noteExcuse says so if only the further runs of a wide reference make a state right.
func (c *customer) noteExcuse(got *state.State, end course) {
	excused, wide := c.diff(got, end, false), c.reference(end, true)
	if len(excused) == 0 {
		return
	}
	inSimulator(func() {
		remark := run.Remark{Text: fmt.Sprint(excused[0].Field, " was not always compared, because it can vary without faults"), IsNote: true}
		if wide.needsHurry(got) {
			remark = run.Remark{Text: fmt.Sprint(artifact.Visible(excused[0].Field.String()), " differs if a step overtakes the background work of "+
				"an earlier step; that counts as right, because the steps came one at a time")}
		}
		c.parts.Programs.AddRemark(remark)
	})
}

// awaitBriefly reads until the state is the end of one of the courses, for as long as background work may take.
// It returns the index of that course or none, and the last state.
func (c *customer) awaitBriefly(doubtful []save, courses ...course) (found int, got *state.State) {
	c.poll(c.model.settle, func() bool {
		got = c.look(doubtful...)
		found = c.match(got, courses, false)
		return found != none
	})
	if found == none { // the first reference runs may have agreed by chance
		found = c.match(got, courses, true)
	}
	return found, got
}

// await is like awaitBriefly, but gives the service the time to recover from a fault.
func (c *customer) await(courses ...course) (found int, got *state.State) {
	found, got = c.awaitBriefly(nil, courses...)
	if found == none {
		c.poll(c.model.patience(), func() bool {
			got = c.look()
			found = c.match(got, courses, true)
			return found != none
		})
	}
	return found, got
}

// awaitLasting is like await, and demands that the state survives a restart. restarted says whether the result is
// from after that restart.
func (c *customer) awaitLasting(courses ...course) (found int, got *state.State, restarted bool) {
	found, got = c.await(courses...)
	if found == none || !c.restart() {
		return found, got, false
	}
	found, got = c.await(courses...)
	return found, got, true
}

// listDifferences returns a line for each of the first differences.
func listDifferences(differences []state.Difference) string {
	const most = 3
	var b strings.Builder
	for _, d := range differences[:min(len(differences), most)] {
		b.WriteString("\n  " + d.String())
	}
	if len(differences) > most {
		fmt.Fprintf(&b, "\n  and %d more", len(differences)-most)
	}
	return b.String()
}

// compareWith returns lines that say how a state differs from the end of a course.
func (c *customer) compareWith(got *state.State, with course, what string) string {
	if c.wrong == nil {
		c.wrong = c.diff(got, with, true)
	}
	return "\ncompared with " + what + ":" + listDifferences(c.diff(got, with, true))
}
