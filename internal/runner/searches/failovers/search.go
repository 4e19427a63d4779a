package failovers

import (
	"slices"
	"time"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/internal/runner/search"
)

// Search is the search of failovers.
var Search = &search.Search{
	Name:      name,
	Parse:     parse,
	Example:   "failover.7200.14_cut.0.3100000.2200",
	Fits:      fits,
	New:       newStrategy,
	IsEndless: true,
}

const name = "failovers"

// fits reports whether a system has two or more servers, and rules that take one away. That takes time to find out, so
// only the first seeds are asked.
func fits(index int, s *run.System) bool {
	return index < search.LeastSeeds && len(takedownsIn(s.Cluster().Allowed, ways)) > 0
}

const (
	// casesPerProbe is how many cases a batch has for each run that has prepared it. More cases would waste less on
	// probes, and fewer would try more seeds.
	casesPerProbe = 8
	// ordersPerBatch keeps batches that run by themselves from drawing the same timeouts and latencies.
	ordersPerBatch = 1000
	// mostUselessSeeds ends the search if that many seeds in a row fail without faults, or have no cluster.
	mostUselessSeeds = 5
)

// strategy proposes the runs of one test, batch by batch.
//
// A batch has a run without faults, then one probe for each server, and then the next cases of the table. Each batch has
// its own seed, so other servers lead, and a setup draws other settings. The first pass through the table is the
// search's first round.
type strategy struct {
	seeds    func(i int) artifact.Run
	only     *int // the number of the only batch to make; nil for all
	coverage coverage

	seed        int    // the index of the batch's seed
	useless     int    // how many seeds in a row were of no use
	table       *Table // nil until the batch's run without faults has passed
	isProbing   bool
	hasPrograms bool
	queue       []Case
	order       uint64 // of the next run

	round  search.Round
	queued []Situation // in this pass through the table
}

func newStrategy(settings search.Settings, first int) search.Foreseeing {
	if settings.OnlySites() {
		return nil
	}
	s := &strategy{seeds: settings.Seed, only: settings.Batch, seed: first, round: search.FirstRound}
	if s.only != nil {
		s.seed, s.order = *s.only, uint64(*s.only)*ordersPerBatch
	}
	return s
}

func (s *strategy) Next(time.Duration) *search.Run {
	if s.useless == mostUselessSeeds {
		return nil
	}
	if s.table != nil && len(s.queue) == 0 && s.isProbing {
		s.queueCases()
	}
	if s.table != nil && len(s.queue) == 0 {
		if s.only != nil {
			return nil
		}
		s.seed, s.table = s.seed+1, nil
	}
	if s.table == nil {
		return s.runOf(Run{})
	}
	return s.Ahead(0)
}

// queueCases follows the probes of a batch. With ordinary programs, every second run tries another order of goroutines.
func (s *strategy) queueCases() {
	cases := s.nextCases()
	var repeats []Case
	reorderings := s.table.Reorderings()
	for i, c := range cases {
		s.queued = append(s.queued, c.Situation)
		if s.hasPrograms && len(reorderings) > 0 {
			repeats = append(repeats, reorderings[i%len(reorderings)])
		}
	}
	s.queue, s.isProbing = Interleave(cases, repeats), false
}

// nextCases returns the part of the table that belongs to the current batch.
func (s *strategy) nextCases() []Case {
	all, size := s.table.Cases(), casesPerProbe*(1+len(s.table.Probes()))
	s.coverage.list(all)
	cases := slices.DeleteFunc(slices.Clone(all), func(c Case) bool { return slices.Contains(s.queued, c.Situation) })
	switch {
	case len(cases) == 0:
		cases, s.queued, s.round = all, nil, search.LaterRound
	case s.only != nil: // other processes make the batches before it
		first := int(int64(*s.only) * int64(size) % int64(len(all)))
		cases = slices.Concat(all[first:], all[:first])
	}
	return cases[:min(len(cases), size)]
}

func (s *strategy) runOf(r Run) *search.Run {
	proposed := search.RunOf(s.seeds(s.seed).Seed, &r)
	proposed.Round = s.round
	return proposed
}

func (s *strategy) Waiting() int { return len(s.queue) }

func (s *strategy) Ahead(n int) *search.Run {
	r := s.queue[n].Run
	r.Order = s.order + uint64(n)
	return s.runOf(r)
}

func (s *strategy) Learn(o *search.Outcome) {
	s.order++
	seen := search.Observed[Observation](o)
	if s.table == nil {
		s.learnBase(seen, o.Failed)
		return
	}
	c := s.queue[0]
	s.queue = s.queue[1:]
	s.coverage.add(c, seen, o.Failed)
	switch {
	case seen == nil: // the run has hung
	case s.isProbing:
		s.table.LearnProbe(c, seen)
	case c.Situation.Moment == AtSync && !seen.Fired && !o.Failed:
		// This server may keep nothing on a disk. The next batch tries again.
		s.queue = slices.DeleteFunc(s.queue, func(later Case) bool {
			return later.Victim == c.Victim && later.Situation.Moment == AtSync
		})
	}
}

// learnBase takes a run without faults. If it has failed, the batch begins again with the next seed.
func (s *strategy) learnBase(seen *Observation, hasFailed bool) {
	s.coverage.addBase(seen, hasFailed)
	if hasFailed || seen == nil || len(seen.Takedowns) == 0 {
		s.seed, s.useless = s.seed+1, s.useless+1
		return
	}
	s.table, s.isProbing, s.useless = NewTable(seen), true, 0
	s.queue, s.hasPrograms = s.table.Probes(), seen.HasPrograms
}

func (s *strategy) Claim(c *search.Claim) {
	if s.coverage.made > 0 {
		c.Accounts = append(c.Accounts, s.coverage.account())
	}
}
