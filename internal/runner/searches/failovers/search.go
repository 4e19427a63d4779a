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
	queue       []job
	chainLength int    // the most cases of a chain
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
	s.coverage.isTimed, s.chainLength = settings.For > 0, longestChain
	if settings.FixedSeeds && settings.For == 0 && s.only == nil { // the test has asked for a number of runs, and not for longer ones
		s.chainLength = 1
	}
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
		return s.runOf(&Run{}, s.preparingRound())
	}
	return s.Ahead(0)
}

// queueCases follows the probes of a batch.
func (s *strategy) queueCases() {
	all := s.table.Cases()
	s.coverage.list(all)
	for _, c := range s.early {
		c.Situation.Rank = s.table.rankOf(c.Victim)
		if _, isListed := s.coverage.tried[c.Situation]; isListed {
			s.queued[c.Situation], s.coverage.tried[c.Situation] = true, true
		}
	}
	s.early = nil

	cases := s.partOf(all)
	for _, c := range cases {
		s.queued[c.Situation] = true
	}
	s.queue, s.isProbing, s.probed = s.jobsOf(s.table, cases), false, s.table
}

// jobsOf returns the runs for some cases. It adds cases that try other orders of goroutines, if the system has ordinary programs.
func (s *strategy) jobsOf(t *Table, cases []Case) []job {
	var all []Case
	reorderings := t.Reorderings()
	for i, c := range cases {
		c.IsFirst = c.IsFirst && s.round == search.FirstRound
		all = append(all, c)
		if s.hasPrograms && len(reorderings) > 0 && !c.IsFirst && i%casesPerReordering == 0 {
			all = append(all, reorderings[i/casesPerReordering%len(reorderings)])
		}
	}
	return t.jobsOf(all, s.chainLength)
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

// batchSize returns how many cases a batch has. A case in a chain costs half as much.
func (s *strategy) batchSize() int {
	size := casesPerProbe * (1 + len(s.table.Probes()))
	if s.chainLength > 1 && slices.ContainsFunc(s.table.takedowns, s.table.isLinkable) {
		return 2 * size
	}
	return size
}

func (s *strategy) roundOf(j job) search.Round {
	switch c := j.cases[0]; {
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

func (s *strategy) runOf(e run.Experiment, round search.Round) *search.Run {
	proposed := search.RunOf(s.seeds(s.seed).Seed, e)
	proposed.Round = round
	return proposed
}

func (s *strategy) Waiting() int { return len(s.queue) }

func (s *strategy) Ahead(n int) *search.Run {
	j, order := s.queue[n], s.order+uint64(n)
	if j.chain != nil {
		return s.runOf(j.chain.with(order, j.chain.Links...), s.roundOf(j))
	}
	r := j.cases[0].Run
	r.Order = order
	return s.runOf(&r, s.roundOf(j))
}

func (s *strategy) Learn(o *search.Outcome) {
	s.order++
	seen := search.Observed[Observation](o)
	s.coverage.hasAccepted = s.coverage.hasAccepted || o.IsAccepted
	if s.needsBase || s.queue[0].cases[0].IsProbe {
		s.costs.preparing += o.Work
	}
	if s.needsBase {
		s.learnBase(seen, o)
		return
	}
	j := s.queue[0]
	s.queue = s.queue[1:]
	s.coverage.count(o.Failed && !o.IsAccepted)
	s.costs.add(s.table, j, o.Work)
	if j.chain != nil {
		s.learnChain(j.cases, seen, o.Failed)
	} else {
		s.learnCase(j.cases[0], seen, o.Failed)
	}
}

// learnChain takes a chain. Each case that it has not played gets another run. A failure may have hidden a second one, so
// all cases of a failed chain then run alone, and later chains are shorter.
func (s *strategy) learnChain(cases []Case, seen *Observation, hasFailed bool) {
	var again []Case
	for i, c := range cases {
		isOver := seen != nil && i < len(seen.Played)
		switch {
		case isOver && seen.Played[i] && !hasFailed, len(cases) == 1 && seen != nil && (hasFailed || !isOver):
			s.coverage.add(c, seen)
		case len(cases) > 1:
			c.IsAlone = hasFailed || isOver || i == 0
			again = append(again, c)
		}
	}
	if hasFailed && len(cases) > 1 {
		s.chainLength = max(len(cases)/2, 1)
	}
	last := len(s.queue) - 1
	if last >= 0 && !s.queue[last].cases[0].IsFirst && len(s.queue[last].cases) < s.chainLength { // it has room
		s.queue, again = s.queue[:last], slices.Concat(s.queue[last].cases, again)
	}
	s.queue = append(s.queue, s.table.jobsOf(again, s.chainLength)...)
}

// learnCase takes a run with one case.
func (s *strategy) learnCase(c Case, seen *Observation, hasFailed bool) {
	if seen != nil && seen.Fired {
		s.coverage.add(c, seen)
	}
	switch {
	case c.IsEarly && (seen == nil || !seen.Fired):
		s.early = slices.DeleteFunc(s.early, c.isLike)
	case seen == nil: // the run has hung
	case c.IsProbe:
		s.learnProbe(c, seen)
	case c.Situation.Moment == AtSync && !seen.Fired && !hasFailed:
		// This server may keep nothing on a disk. The next pass tries again.
		s.queue = slices.DeleteFunc(s.queue, func(later job) bool {
			return later.chain == nil && later.cases[0].Victim == c.Victim && later.cases[0].Situation.Moment == AtSync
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
	s.queue, s.early = slices.Concat(s.table.jobsOf(cases, 1), s.queue), append(s.early, cases...)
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
	s.table.Turn, s.queue, s.hasPrograms = s.seed, s.table.jobsOf(s.table.Probes(), 1), seen.HasPrograms
	s.costs.addBase(s.table, o.Work)
}

func (s *strategy) Claim(c *search.Claim) {
	if s.coverage.isOver = s.round == search.Repetition; s.coverage.made > 0 {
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
	for _, j := range slices.Concat(s.queue, s.jobsOf(table, later)) {
		left.Leave(s.roundOf(j) <= search.FirstRound, s.costs.of(table, j))
	}
	for range len(later) / s.batchSize() {
		left.Leave(false, s.costs.preparing/time.Duration(s.costs.batches))
	}
}
