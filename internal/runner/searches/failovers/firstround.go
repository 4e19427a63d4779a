package failovers

import (
	"cmp"
	"slices"
	"time"

	"github.com/hmdsefi/faultline/fault"
)

// The first round is small enough for the default budget, also with a slow system. In it, each kind of server meets each way
// to take it away once, and crashes in its first start. The victim is the server of that kind that clients miss most.

// withFirstRound marks the cases of the first round, and moves them to the front. It adds the crashes in a first start.
func (t *Table) withFirstRound(cases []Case) []Case {
	var ofKinds [][]Case
	for _, kind := range t.kinds() {
		order := t.victims()
		victim := order[slices.IndexFunc(order, func(server int) bool { return slices.Contains(kind, server) })]
		ofKinds = append(ofKinds, slices.Concat(t.oneForEachWay(cases, victim), t.leadingCase(cases, victim), t.coreCases(cases, victim), t.startCases(victim)))
	}
	first := interleave(ofKinds...)
	slices.SortStableFunc(first, func(a, b Case) int { return cmp.Compare(isLong(a), isLong(b)) })
	for i := range first {
		first[i].IsFirst = true
	}
	isFirst := func(c Case) bool {
		return slices.ContainsFunc(first, func(other Case) bool { return other.Situation == c.Situation })
	}
	return slices.Concat(first, slices.DeleteFunc(cases, isFirst))
}

// openingCases is how many cases of the first round follow the first probe.
const openingCases = 3

// opening returns the cases of the first round that do not wait for the other probes. The first probe takes the busiest
// server away, which is usually the leader. The other probes then only confirm that, and seldom fail.
func (t *Table) opening() []Case {
	cases := slices.DeleteFunc(t.oneForEachWay(t.mixedCases(), t.victims()[0]), func(c Case) bool { return isLong(c) == 1 })
	return cases[:min(len(cases), openingCases)]
}

// isLong returns 1 for a case that takes minutes, and 0 for the others.
func isLong(c Case) int {
	if c.Situation.Length == ForMinutes {
		return 1
	}
	return 0
}

// oneForEachWay picks the cases of a victim for the first round. Each has one fault, which waits for no trigger and so is sure to
// happen. The victim stays away until it has to catch up, but for minutes only if the way has no shorter case.
func (t *Table) oneForEachWay(cases []Case, victim int) (picked []Case) {
	isBetter := func(a, b Case) bool {
		return cmp.Or(cmp.Compare(isLong(b), isLong(a)), cmp.Compare(a.Run.Outages[0].For, b.Run.Outages[0].For)) > 0
	}
	best := map[string]Case{}
	for _, c := range cases {
		if c.Victim != t.servers[victim] || c.Situation.Moment != AfterResponse || c.Situation.FollowUp != Heal {
			continue
		}
		way := t.takedowns[indexOf(t.takedowns, c.Situation.Takedown, c.Victim)].Way
		if other, hasOther := best[way]; !hasOther || isBetter(c, other) {
			best[way] = c
		}
	}
	for _, w := range ways {
		if c, ok := best[w.name]; ok {
			picked = append(picked, c)
			delete(best, w.name) // a way may have several rows
		}
	}
	return picked
}

// coreCases keeps a victim outside of the core, in each way. A further case lets the victim return from an outage, or get a new
// version, and then needs it in the core.
func (t *Table) coreCases(cases []Case, victim int) (picked []Case) {
	for _, c := range cases {
		isOfWay := func(other Case) bool { return other.Situation.Takedown == c.Situation.Takedown }
		if c.Victim != t.servers[victim] || slices.ContainsFunc(picked, isOfWay) {
			continue
		}
		way := t.takedowns[indexOf(t.takedowns, c.Situation.Takedown, c.Victim)].Way
		if c.Situation.Length == WhileCoreServes || c.Situation.FollowUp == NeededInCore && (way == "cut" || way == halfUpgrade) {
			picked = append(picked, c)
		}
	}
	return picked
}

// leadingCase lets a victim fall far behind, and then lead again. Only then do clients see what it has made of its catch-up.
func (t *Table) leadingCase(cases []Case, victim int) []Case {
	i := slices.IndexFunc(cases, func(c Case) bool {
		s := c.Situation
		return c.Victim == t.servers[victim] && s.Takedown == "cut" && s.Length == UntilMovedOn && s.FollowUp == VictimLeads
	})
	if i < 0 {
		return nil
	}
	return cases[i : i+1]
}

// quickRestart is how long a server is down after a crash in its first start.
const quickRestart = 100 * time.Millisecond

// startCases returns the crashes of a victim in its first start. A kill before the first sync leaves files half made.
// A power loss after the first message takes what the server has told its peers, and has not synced.
func (t *Table) startCases(victim int) (cases []Case) {
	if !t.mayCrashAtStart {
		return nil
	}
	for _, crash := range []struct {
		kind    fault.Kind
		trigger Trigger
	}{{fault.Kill, beforeSync}, {fault.PowerLoss, afterSend}} {
		d, isAllowed := firstAllowed(t.takedowns, t.servers[victim], []fault.Kind{crash.kind})
		if !isAllowed {
			continue
		}
		r := Run{Outages: []Outage{{Takedown: d.Name, Victim: victim, For: fit(d, quickRestart), Trigger: crash.trigger}}}
		r.Phase = t.phaseUntil(t.moments[0].Return)
		cases = append(cases, Case{Situation: t.situation(d, InFirstStart, UntilRestart, Heal), Victim: d.Victim, Run: r})
	}
	return cases
}
