package failovers

import (
	"cmp"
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
	// casesPerReordering is how many cases come between two runs of [Table.Reorderings].
	casesPerReordering = 2
	// ordersPerBatch keeps batches that run by themselves from drawing the same timeouts and latencies.
	ordersPerBatch = 1000
	// mostUselessSeeds ends the search if that many seeds in a row fail without faults, or have no cluster.
	mostUselessSeeds = 5
)

// strategy proposes the runs of one test, batch by batch.
//
// A batch has a run without faults, then its probes, and then the next cases of the table. Each batch has its own seed,
// so other servers lead, and a setup draws other settings. The first batch has the whole first round, and does not wait for
// its last probe to begin it.
type strategy struct {
	seeds    func(i int) artifact.Run
	only     *int // the number of the only batch to make; nil for all
	coverage coverage
	costs    costs

	seed        int    // the index of the batch's seed
	useless     int    // how many seeds in a row were of no use
	table       *Table // of the batch, or of the batch before it while needsBase is true; may then be nil
	probed      *Table // the latest table whose probes have all run; may be nil
	needsBase   bool   // the run without faults comes next
	isProbing   bool
	hasPrograms bool
	queue       []Case
	order       uint64 // of the next run

	round  search.Round       // of the batch's probes; the cases of the first batch have their own
	queued map[Situation]bool // in this pass through the table

	// These fields are for the cases that run between the probes. See [strategy.learnProbe].
	hasOpened        bool
	hasFollowedStall bool
	early            []Case // of the batch, apart from those that have not fired
}

func newStrategy(settings search.Settings, first int) search.Foreseeing {
	if settings.OnlySites() {
		return nil
	}
	s := &strategy{seeds: settings.Seed, only: settings.Batch, seed: first, needsBase: true}
	s.round, s.queued = search.FirstRound, map[Situation]bool{}
	s.coverage.isTimed = settings.For > 0
	if s.only != nil {
		s.seed, s.order = *s.only, uint64(*s.only)*ordersPerBatch
	}
	return s
}

func (s *strategy) Next(time.Duration) *search.Run {
	if s.useless == mostUselessSeeds {
		return nil
	}
	if !s.needsBase && len(s.queue) == 0 && s.isProbing {
		s.queueCases()
	}
	if !s.needsBase && len(s.queue) == 0 {
		if s.only != nil {
			return nil
		}
		s.seed, s.needsBase, s.round = s.seed+1, true, max(s.round, search.LaterRound)
	}
	if s.needsBase {
		return s.runOf(Run{}, s.preparingRound())
	}
	return s.Ahead(0)
}

// queueCases follows the probes of a batch.
func (s *strategy) queueCases() {
	all := s.table.Cases()
	s.coverage.list(all)
	for _, c := range all {
		if slices.ContainsFunc(s.early, c.isLike) {
			s.queued[c.Situation], s.coverage.tried[c.Situation] = true, true
		}
	}
	s.early = nil

	cases := s.partOf(all)
	for _, c := range cases {
		s.queued[c.Situation] = true
	}
	s.queue, s.isProbing, s.probed = s.withReorderings(s.table, cases), false, s.table
}

// withReorderings adds runs that try other orders of goroutines, if the system has ordinary programs.
func (s *strategy) withReorderings(t *Table, cases []Case) (all []Case) {
	reorderings := t.Reorderings()
	for i, c := range cases {
		all = append(all, c)
		if s.hasPrograms && len(reorderings) > 0 && s.roundOf(c) != search.FirstRound && i%casesPerReordering == 0 {
			all = append(all, reorderings[i/casesPerReordering%len(reorderings)])
		}
	}
	return all
}

// unqueued returns those of some cases that this pass through the table has yet to queue.
func (s *strategy) unqueued(all []Case) []Case {
	return slices.DeleteFunc(slices.Clone(all), func(c Case) bool { return s.queued[c.Situation] || slices.ContainsFunc(s.early, c.isLike) })
}

// partOf returns the part of the table that belongs to the current batch.
func (s *strategy) partOf(all []Case) []Case {
	// Each run repeats the beginning of its seed, which may write a large value. A costly seed gets the usual work, and so fewer cases.
	size := max(s.batchSize()/s.costs.excess(), 1)
	cases := s.unqueued(all)
	switch {
	case len(cases) == 0:
		cases, s.round = all, search.Repetition
		clear(s.queued)
	case s.only != nil: // other processes make the batches before it
		first := int(int64(*s.only) * int64(size) % int64(len(all)))
		cases = slices.Concat(all[first:], all[:first])
	case s.round == search.FirstRound:
		size = max(size, slices.IndexFunc(cases, func(c Case) bool { return !c.IsFirst }))
	}
	return cases[:min(len(cases), size)]
}

func (s *strategy) batchSize() int { return casesPerProbe * (1 + len(s.table.Probes())) }

func (s *strategy) roundOf(c Case) search.Round {
	switch {
	case c.IsProbe:
		return s.preparingRound()
	case c.IsEarly && s.round == search.FirstRound:
		return search.Opening
	case c.IsFirst:
		return s.round
	}
	return max(s.round, search.LaterRound)
}

// preparingRound returns the round of a probe, or of a run without faults.
func (s *strategy) preparingRound() search.Round {
	if s.round == search.FirstRound && !s.hasOpened && s.only == nil {
		return search.Opening
	}
	return s.round
}

func (s *strategy) runOf(r Run, round search.Round) *search.Run {
	proposed := search.RunOf(s.seeds(s.seed).Seed, &r)
	proposed.Round = round
	return proposed
}

func (s *strategy) Waiting() int { return len(s.queue) }

func (s *strategy) Ahead(n int) *search.Run {
	r := s.queue[n].Run
	r.Order = s.order + uint64(n)
	return s.runOf(r, s.roundOf(s.queue[n]))
}

func (s *strategy) Learn(o *search.Outcome) {
	s.order++
	seen := search.Observed[Observation](o)
	s.coverage.hasAccepted = s.coverage.hasAccepted || o.IsAccepted
	if s.needsBase || s.queue[0].IsProbe {
		s.costs.preparing += o.Work
	}
	if s.needsBase {
		s.learnBase(seen, o)
		return
	}
	c := s.queue[0]
	s.queue = s.queue[1:]
	s.coverage.add(c, seen, o.Failed && !o.IsAccepted)
	s.costs.add(s.table, c, o.Work)
	switch {
	case c.IsEarly && (seen == nil || !seen.Fired):
		s.early = slices.DeleteFunc(s.early, c.isLike)
	case seen == nil: // the run has hung
	case c.IsProbe:
		s.learnProbe(c, seen)
	case c.Situation.Moment == AtSync && !seen.Fired && !o.Failed:
		// This server may keep nothing on a disk. The next pass tries again.
		s.queue = slices.DeleteFunc(s.queue, func(later Case) bool {
			return later.Victim == c.Victim && later.Situation.Moment == AtSync
		})
	}
}

// learnProbe takes a probe. The opening follows the first probe of the search. A stall is a likely bug, but only an outage of
// minutes can show that. So that outage comes next, once.
func (s *strategy) learnProbe(probe Case, seen *Observation) {
	s.table.LearnProbe(probe, seen)
	if s.preparingRound() == search.Opening {
		s.hasOpened = true
		s.queueEarly(s.table.opening()...)
	}
	if !seen.IsStalled || s.hasFollowedStall {
		return
	}
	if long, ok := s.table.longFormOf(probe); ok {
		s.hasFollowedStall = true
		s.queueEarly(long)
	}
}

// queueEarly puts some cases before the probes that are left.
func (s *strategy) queueEarly(cases ...Case) {
	for i := range cases {
		cases[i].IsFirst, cases[i].IsEarly = true, true
	}
	s.queue, s.early = slices.Concat(cases, s.queue), append(s.early, cases...)
}

// learnBase takes a run without faults. If it has failed, the batch begins again with the next seed. So it does if a workload has
// had no confirmed write, because the faults would then come before any server leads.
func (s *strategy) learnBase(seen *Observation, o *search.Outcome) {
	s.coverage.addBase(seen, o.Failed && !o.IsAccepted)
	if o.Failed || seen == nil || len(seen.Takedowns) == 0 || len(seen.Cluster.Writes) > 0 && len(seen.Moments) == 0 {
		s.seed, s.useless = s.seed+1, s.useless+1
		return
	}
	s.table, s.needsBase, s.isProbing, s.useless = NewTable(seen), false, true, 0
	s.queue, s.hasPrograms = s.table.Probes(), seen.HasPrograms
	s.costs.addBase(s.table, o.Work)
}

func (s *strategy) Claim(c *search.Claim) {
	if s.coverage.made > 0 {
		c.Accounts = append(c.Accounts, s.coverage.account())
	}
	if c.Lead != nil && s.round != search.Repetition {
		s.leave(&c.Lead.Rounds)
	}
}

// leave notes the runs that are left until each case of the table has been tried.
func (s *strategy) leave(left *search.Rounds) {
	if s.table == nil { // no run without faults has passed
		left.Leave(true, 0)
		return
	}
	table := cmp.Or(s.probed, s.table) // without its probes, a table has many more lengths
	later := s.unqueued(table.Cases())
	for _, c := range slices.Concat(s.queue, s.withReorderings(table, later)) {
		left.Leave(s.roundOf(c) <= search.FirstRound, s.costs.of(table, c))
	}
	for range len(later) / s.batchSize() {
		left.Leave(false, s.costs.preparing/time.Duration(s.costs.batches))
	}
}
