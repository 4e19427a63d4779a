package failovers

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/human"
	"github.com/hmdsefi/faultline/internal/runner/report"
)

// coverage records what the search has covered.
type coverage struct {
	situations []Situation        // of the table, in the order in which they were listed
	tried      map[Situation]bool // has every listed situation; true once its fault has fired

	made, failed int           // runs
	hasAccepted  bool          // a run has had only accepted failures; it does not count as failed
	longest      time.Duration // of the outages
	slowest      time.Duration // of the takeovers; 0 if there was none
	isLimited    bool          // a written rule limits the length of every fault
	hasLong      bool          // the rules allow long outages
	mayStall     bool          // the test expects no takeover
	needed       []string      // the servers for which it expects none
	isTimed      bool          // FAULTLINE_FOR replaces the budget
	isOver       bool          // the search has been through its table

	servers       []string
	probes        int    // that have fired
	probedSeeds   int    // that have such a probe
	isNewSeed     bool   // the latest seed has none yet
	stalledProbes int    // those in which the others have not replaced the victim
	irreplaceable string // the victim of the latest of those
}

func (c *coverage) count(failed bool) {
	if c.made++; failed {
		c.failed++
	}
}

// addBase counts a run without faults. o is nil if the run has not ended.
func (c *coverage) addBase(o *Observation, failed bool) {
	c.count(failed)
	c.isNewSeed = true
	if o != nil && len(o.Takedowns) > 0 {
		c.servers = serversOf(o.Takedowns)
		if o.Cluster != nil {
			c.mayStall, c.needed = o.Cluster.MayStall, o.Cluster.Needed
		}
		c.isLimited = !slices.ContainsFunc(o.Takedowns, func(t Takedown) bool { return t.For.Max == 0 && !t.IsCore })
		c.hasLong = slices.ContainsFunc(o.Takedowns, func(t Takedown) bool { return t.IsLong })
	}
}

// list adds the situations of cases that have yet to run.
func (c *coverage) list(cases []Case) {
	if c.tried == nil {
		c.tried = map[Situation]bool{}
	}
	for _, one := range cases {
		if _, isListed := c.tried[one.Situation]; !isListed {
			c.situations, c.tried[one.Situation] = append(c.situations, one.Situation), false
		}
	}
}

// add counts a case whose faults have fired.
func (c *coverage) add(one Case, o *Observation) {
	switch {
	case one.IsProbe:
		c.addProbe(one, o)
	case !one.IsEarly: // an early case counts once its rank is known
		c.list([]Case{one})
		c.tried[one.Situation] = true
	}
	c.longest, c.slowest = max(c.longest, one.Run.Outages[0].For), max(c.slowest, o.Takeover)
}

func (c *coverage) addProbe(probe Case, o *Observation) {
	if c.isNewSeed {
		c.probedSeeds, c.isNewSeed = c.probedSeeds+1, false
	}
	if c.probes++; o.IsStalled && !slices.Contains(c.needed, probe.Victim) {
		c.stalledProbes++
		c.irreplaceable = probe.Victim
	}
}

// counts returns how many of the situations that match have been tried, and how many there are.
func (c *coverage) counts(matches func(Situation) bool) (tried, all int) {
	for _, r := range c.situations {
		if !matches(r) {
			continue
		}
		if all++; c.tried[r] {
			tried++
		}
	}
	return tried, all
}

func anySituation(Situation) bool { return true }

// account returns the search's part of the summary.
func (c *coverage) account() report.Account {
	tried, all := c.counts(anySituation)
	a := report.Account{
		Search:  name,
		Runs:    c.made,
		Failed:  c.failed,
		Tried:   []artifact.Tried{report.TriedOf("failover", all, tried)},
		Result:  c.result(),
		Details: c.details(),
	}
	switch {
	case c.hasEndedEarly():
		a.BudgetWarnings = []string{"no takeover was tested, because the search has ended before its first failover; raise " + c.limit()}
	case c.mayStall:
	case c.lacksTakeover() && c.isMeantToBeAlone():
		a.Notes = []string{c.noTakeover()}
	case c.lacksTakeover():
		a.Warnings = []string{c.noTakeover()}
	}
	if c.isOver && tried < all {
		const why = "their moments did not come, or the latest seeds have other cases"
		a.Notes = append(a.Notes, fmt.Sprintf("the search has been through its table, but has not tried %d of its %d failovers; %s", all-tried, all, why))
	}
	return a
}

// limit names the variable that ends the search.
func (c *coverage) limit() string {
	if c.isTimed {
		return "FAULTLINE_FOR"
	}
	return "FAULTLINE_BUDGET"
}

// result is like "41 of 312 failovers in 66 runs, with outages of up to 14.2s".
func (c *coverage) result() string {
	tried, all := c.counts(anySituation)
	text := human.Plural(all, "failover")
	switch {
	case all == 0 && c.probes == 0 && c.failed == 0:
		return fmt.Sprintf("no failover was tried (%s prepared the search)", human.Plural(c.made, "run"))
	case all == 0: // the probes are not over, so the size of the table is unknown
		text = "the first failovers"
	case tried < all:
		text = fmt.Sprint(tried, " of ", text)
	}
	text += " in " + human.Plural(c.made, "run")
	if c.failed > 0 {
		return fmt.Sprintf("%s, %d failed", text, c.failed)
	}
	if c.longest > 0 {
		text += fmt.Sprintf(", with outages of up to %v", c.longest.Round(100*time.Millisecond))
	}
	return text
}

// hasEndedEarly reports whether the search has ended before the first failover.
func (c *coverage) hasEndedEarly() bool {
	return c.failed == 0 && !c.hasAccepted && c.probes == 0 && len(c.situations) == 0 && len(c.servers) > 0
}

// lacksTakeover reports whether every seed has had a server which the others have not replaced.
func (c *coverage) lacksTakeover() bool {
	return c.stalledProbes > 0 && c.stalledProbes >= c.probedSeeds
}

// isMeantToBeAlone reports whether that server is a part that nothing is meant to replace, such as the only frontend of a service.
func (c *coverage) isMeantToBeAlone() bool {
	isReplica := func(server string) bool {
		return server != c.irreplaceable && strings.TrimRight(server, "0123456789") == strings.TrimRight(c.irreplaceable, "0123456789")
	}
	return c.slowest > 0 && !slices.ContainsFunc(c.servers, isReplica)
}

// noTakeover names that server, and says what to raise.
func (c *coverage) noTakeover() string {
	raise := "raise Options.Duration, or add fault.LongOutages()"
	switch {
	case c.hasLong:
		raise = "raise " + c.limit() + " for longer outages, or look for a bug in the failover"
	case c.isLimited:
		raise = "raise Rule.For"
	}
	return fmt.Sprintf("no takeover happened: operations stopped succeeding while %s was away, for up to %v; if another server should replace it, %s",
		c.irreplaceable, c.longest.Round(100*time.Millisecond), raise)
}

// details says for each choice of the table how many of its situations were tried.
func (c *coverage) details() []string {
	if len(c.situations) == 0 {
		return nil
	}
	lines := []string{"failovers (tried/all):"}
	columns := []struct {
		name   string
		choice func(Situation) string
	}{
		{"victim", victimOf},
		{"fault", func(r Situation) string { return r.Takedown }},
		{"moment", func(r Situation) string { return string(r.Moment) }},
		{"length", func(r Situation) string { return string(r.Length) }},
		{"then", func(r Situation) string { return string(r.FollowUp) }},
	}
	for _, column := range columns {
		var choices, parts []string
		for _, r := range c.situations {
			choices = append(choices, column.choice(r))
		}
		slices.Sort(choices)
		for _, choice := range slices.Compact(choices) {
			tried, all := c.counts(func(r Situation) bool { return column.choice(r) == choice })
			parts = append(parts, fmt.Sprintf("%s %d/%d", choice, tried, all))
		}
		lines = append(lines, fmt.Sprintf("  %-7s %s", column.name+":", strings.Join(parts, ", ")))
	}
	if c.slowest > 0 && !c.lacksTakeover() {
		lines = append(lines, fmt.Sprintf("  clients waited up to %v for a takeover", c.slowest.Round(time.Millisecond)))
	}
	return lines
}

// victimOf names a victim by its rank, because another server leads in each seed.
func victimOf(s Situation) string {
	if s.Rank == 0 {
		return "the server that clients miss most"
	}
	return "another server"
}
