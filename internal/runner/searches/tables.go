// Package searches says how the budget of a system is divided. Each systematic search is a package below this one,
// with its runs, their names, their faults and its part of the summary. A new search gets its turns here.
package searches

import (
	"slices"
	"time"

	"github.com/hmdsefi/faultline/internal/runner/search"
	"github.com/hmdsefi/faultline/internal/runner/searches/failovers"
	"github.com/hmdsefi/faultline/internal/runner/searches/sites"
	"github.com/hmdsefi/faultline/internal/runner/searches/soaks"
)

// The default budgets.
const (
	runBudget      = 20 * time.Second
	scenarioBudget = 2 * time.Minute
)

// OfRun has the searches of faultline.Run.
var OfRun = search.List{sites.Search, failovers.Search, soaks.Search}

// ForRun returns the tables of faultline.Run.
func ForRun() search.System {
	cluster := search.Table{
		When: failovers.Search,
		Lead: failovers.Search,
		InLaps: []search.Turn{
			{Of: search.Seeds, Percent: 34, Runs: search.AsManyAsSeeds},
			{Of: failovers.Search, Percent: 55, Runs: search.AsManyAsSeeds},
			{Of: sites.Search, Percent: 10, Runs: search.AtLeastSeeds},
		},
		Then: []search.Turn{
			{Of: search.Seeds, Percent: 1},
			{Of: failovers.Search, Runs: search.AsManyAsSeeds},
			{Of: failovers.Search, Through: search.LaterRound, Runs: search.UnlessFixed},
			{Of: sites.Search, Runs: search.AtLeastSeeds, IsLate: true},
		},
	}
	// The setup may give only some seeds call sites, or a cluster.
	late := []search.Turn{
		{Of: sites.Search, Percent: 50, Runs: search.AtLeastSeeds, IsLate: true},
		{Of: failovers.Search, Percent: 33, Runs: search.AsManyAsSeeds},
		{Of: failovers.Search, Through: search.LaterRound, Runs: search.UnlessFixed},
	}
	// A store has thousands of call sites, and a workload finds most bugs in its first seeds.
	singleServer := search.Table{
		HasWorkload: true,
		InLaps: []search.Turn{
			{Of: search.Seeds, Percent: 50, Runs: search.AsManyAsSeeds},
			{Of: sites.Search, Percent: 49, Runs: search.AtLeastSeeds},
		},
		Then: append([]search.Turn{{Of: search.Seeds, Percent: 1}}, late...),
	}
	other := search.Table{
		Then: append([]search.Turn{
			{Of: sites.Search, Percent: 50, Runs: search.AtLeastSeeds},
			{Of: search.Seeds, Percent: 50},
		}, late...),
	}
	return search.System{Budget: runBudget, Searches: OfRun, Tables: []search.Table{withSoaks(cluster), cluster, singleServer, other}}
}

// withSoaks returns the table of a cluster whose workload looks for leaks. Its first turn gives up the share of that search.
func withSoaks(t search.Table) search.Table {
	const percent = 3 // its last run may exceed that
	t.When, t.InLaps = soaks.Search, slices.Clone(t.InLaps)
	t.InLaps[0].Percent -= percent
	t.Then = append([]search.Turn{{Of: soaks.Search, Percent: percent, Runs: search.UnlessFixed}}, t.Then...)
	return t
}

// ForExpectFailure returns the table of faultline.ExpectFailure. That function returns a seed, so the seeds come first.
func ForExpectFailure() search.System {
	table := search.Table{
		Then: []search.Turn{
			{Of: search.Seeds},
			{Of: sites.Search, Percent: 50, Runs: search.AtLeastSeeds},
			{Of: failovers.Search, Percent: 50, Runs: search.AsManyAsSeeds},
			{Of: failovers.Search, Through: search.LaterRound},
		},
	}
	return search.System{Budget: runBudget, Searches: OfRun, Tables: []search.Table{table}}
}

// OfScenario returns the searches of a scenario, which supplies its trials.
func OfScenario(trials *search.Search) search.List {
	return search.List{trials, sites.InRounds, failovers.Search}
}

// ForScenario returns the tables of scenario.Run.
//
// The trials and the call sites both complete a round before either goes on. In each round the trials begin, and then
// get what the call sites have not used.
func ForScenario(trials *search.Search) search.System {
	table := func(when *search.Search, roundsPercent, failoversPercent int) search.Table {
		return search.Table{
			When: when,
			Then: []search.Turn{
				{Of: trials, Percent: roundsPercent, Through: search.Opening, Leaves: 15},
				{Of: sites.InRounds, Through: search.Opening},

				{Of: trials, Through: search.FirstRound, Leaves: 33},
				{Of: sites.InRounds, Through: search.FirstRound, Runs: search.AtLeastSeeds},
				{Of: trials, Through: search.FirstRound},

				{Of: trials, Leaves: 60},
				{Of: sites.InRounds, Runs: search.AtLeastSeeds},
				{Of: trials},

				{Of: failovers.Search, Percent: failoversPercent, Runs: search.AsManyAsSeeds},
				{Of: search.Seeds, Percent: 10},
				{Of: failovers.Search, Through: search.LaterRound, Runs: search.UnlessFixed},
				{Of: sites.InRounds, Percent: 90, Runs: search.AtLeastSeeds, IsLate: true},
			},
		}
	}
	withReplicas, other := table(failovers.Search, 70, 20), table(nil, 90, 0)
	return search.System{Budget: scenarioBudget, Searches: OfScenario(trials), Tables: []search.Table{withReplicas, other}}
}
