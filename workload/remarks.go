package workload

import (
	"slices"
	"time"

	"github.com/hmdsefi/faultline/internal/runner/run"
)

// remark tells the summary of the test what a passing run has shown, and what it has not.
func (a *audit) remark() {
	add := a.parts.Programs.AddRemark
	if missed := a.outages.mostMissed; missed > 0 {
		add(run.Remark{IsNote: true, Most: true, Times: missed, Text: "a server had to catch up; " +
			"if the system has a snapshot threshold, lower it in the test to well below the number of writes that the server had missed"})
	}
	if took := int((a.settledAt - a.quiet()) / time.Second); a.hasDiffered && took > 0 {
		add(run.Remark{IsNote: true, Most: true, Times: took, Text: "the replicas needed some seconds to converge after the faults"})
	}
	if !a.hasComparedAll && a.opt.State == nil && a.opt.promises(Convergence) {
		add(run.Remark{IsNote: true, Text: "some servers refuse reads, so their state was not compared; set workload.Options.State"})
	}
	if slices.ContainsFunc(a.roster.current, a.outages.isGone) {
		add(run.Remark{IsNote: true, Text: "a server was not compared, because a fault had removed it or had destroyed its data"})
	}
	if a.members.isUnsure && a.opt.promises(Progress) {
		add(run.Remark{IsNote: true, Text: "progress was not checked after a membership change with an unknown outcome"})
	}
	a.remarkOnOperations()
	if a.isUndecided {
		add(run.Remark{Text: "the search for an order was undecided, so only the direct checks have judged the order"})
	}
	tried, confirmed := 0, 0
	for _, r := range a.records {
		if r.Invoke.Time < a.quiet() {
			tried++
			if a.showsProgress(r.Operation) {
				confirmed++
			}
		}
	}
	if confirmed == 0 && tried > 0 && a.parts.Plan.Replay == nil { // a shrunk pin may need no write
		add(run.Remark{Text: "no write succeeded before the faults ended, so the run shows little"})
	}
}

// remarkOnOperations says which operations the test lacks, and when it has not demanded progress.
func (a *audit) remarkOnOperations() {
	notes := []string{a.untried()}
	if a.progress != nil {
		notes = append(notes, a.describeExcuses())
	}
	if a.progress != nil && a.progress.hasStalledOnHungDisk {
		notes = append(notes, "writes stopped for as long as the disk of one server hung; Survives: HungDisk makes that a failure")
	}
	for _, text := range notes {
		if text != "" {
			a.parts.Programs.AddRemark(run.Remark{IsNote: true, Text: text})
		}
	}
}
