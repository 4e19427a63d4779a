package search

import (
	"slices"
	"time"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/internal/runner/failover"
	"github.com/hmdsefi/faultline/internal/runner/report"
	"github.com/hmdsefi/faultline/internal/runner/run"
)

// casesPerProbe is how many cases a round makes for each run that has prepared it. More cases would waste less on
// probes, and fewer would try more seeds.
const casesPerProbe = 8

// failovers takes each server of a cluster away, in the situations that package failover lists.
//
// A round makes a run without faults, then one probe for each server, and then the next cases of the table. Each round has
// its own seed, so other servers lead, and a setup draws other settings.
type failovers struct {
	settings *Settings
	shownBy  []*seeds // show whether the system is a cluster
	coverage report.FailoverCoverage

	seed        int             // counts from the first seed that has a cluster
	passedOver  int             // how many seeds in a row have failed without faults
	table       *failover.Table // nil until the round's run without faults has passed
	isProbing   bool
	hasPrograms bool
	queue       []failover.Case
	made        int // runs; the count is the next run's order

	queued        []failover.Situation // in this pass through the table
	isInLaterPass bool
}

// firstPass proposes the runs of a search of failovers until it has been through its table once.
type firstPass struct{ *failovers }

func (f firstPass) Next(left time.Duration) *Run {
	if r := f.failovers.Next(left); !f.isInLaterPass {
		return r
	}
	return nil
}

// applies reports whether this process has failovers to search.
func (f *failovers) applies() bool {
	return f.settings.Enumerates && !f.settings.onlySites() && f.cluster() != nil && f.passedOver < mostSurveySeeds
}

// cluster returns the first seeds that have shown a cluster, or may have one. It returns nil if none have.
func (f *failovers) cluster() *seeds {
	if i := slices.IndexFunc(f.shownBy, func(s *seeds) bool { return s.hasFailovers }); i >= 0 {
		return f.shownBy[i]
	}
	return nil
}

func (f *failovers) Next(time.Duration) *Run {
	if !f.applies() {
		return nil
	}
	if f.table != nil && len(f.queue) == 0 && f.isProbing {
		f.queueCases()
	}
	if f.table != nil && len(f.queue) == 0 {
		f.seed, f.table = f.seed+1, nil
	}
	if f.table == nil {
		return f.runOf(failover.Run{})
	}
	return f.ahead(0)
}

// queueCases follows the probes of a round. With ordinary programs, every second run tries another order of goroutines.
func (f *failovers) queueCases() {
	all := f.table.Cases()
	f.coverage.List(all)
	cases := slices.DeleteFunc(slices.Clone(all), func(c failover.Case) bool { return slices.Contains(f.queued, c.Situation) })
	if len(cases) == 0 {
		cases, f.queued, f.isInLaterPass = all, nil, true
	}
	cases = cases[:min(len(cases), casesPerProbe*(1+len(f.table.Probes())))]
	var repeats []failover.Case
	reorderings := f.table.Reorderings()
	for i, c := range cases {
		f.queued = append(f.queued, c.Situation)
		if f.hasPrograms && len(reorderings) > 0 {
			repeats = append(repeats, reorderings[i%len(reorderings)])
		}
	}
	f.queue, f.isProbing = failover.Interleave(cases, repeats), false
}

func (f *failovers) runOf(r failover.Run) *Run {
	name := artifact.Run{Seed: f.settings.Seed(f.cluster().withFailovers + f.seed).Seed, Sites: r.Name()}
	return &Run{Kind: Failover, Name: name, Sites: &run.AtSites{Phase: run.Phase(name.Sites)}}
}

func (f *failovers) waiting() int { return len(f.queue) }

func (f *failovers) ahead(n int) *Run {
	r := f.queue[n].Run
	r.Order = uint64(f.made + n)
	return f.runOf(r)
}

func (f *failovers) Learn(o *Outcome) {
	f.made++
	if f.table == nil {
		f.learnBase(o)
		return
	}
	c := f.queue[0]
	f.queue = f.queue[1:]
	f.coverage.Add(c, o.Failover, o.Failed)
	switch {
	case o.Failover == nil: // go test has left the run out, or the run has hung
	case f.isProbing:
		f.table.LearnProbe(c, o.Failover)
	case c.Situation.Moment == failover.AtSync && !o.Failover.Fired && !o.Failed:
		// This server may keep nothing on a disk. The next round tries again.
		f.queue = slices.DeleteFunc(f.queue, func(later failover.Case) bool {
			return later.Victim == c.Victim && later.Situation.Moment == failover.AtSync
		})
	}
}

// learnBase takes a run without faults. If it has failed, the round begins again with the next seed.
func (f *failovers) learnBase(o *Outcome) {
	f.coverage.AddBase(o.Failover, o.Failed)
	if o.Failed || o.Failover == nil || len(o.Failover.System.Takedowns) == 0 {
		f.seed, f.passedOver = f.seed+1, f.passedOver+1
		return
	}
	f.table, f.isProbing, f.passedOver = failover.NewTable(o.Failover), true, 0
	f.queue, f.hasPrograms = f.table.Probes(), o.HasPrograms
}

func (f *failovers) Claim(c *Claim) {
	if f.made > 0 {
		c.Failovers = &f.coverage
	}
}
