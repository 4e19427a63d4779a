package failovers

import (
	"cmp"
	"math"
	"slices"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/internal/runner/run"
)

// Table makes the cases for one seed.
type Table struct {
	// Turn says which of some equal followers gets which takedown.
	Turn int

	cluster   run.Cluster
	takedowns []Takedown
	servers   []string
	moments   []OperationTime
	// takeovers has the takeover that its probe has shown, for each of the servers. It is 0 if there was none.
	takeovers []time.Duration
	isStalled []bool // the others have not replaced that server
	// mayCrashAtStart is [Observation.MayCrashAtStart].
	mayCrashAtStart bool
}

// NewTable returns the table for the seed of a run without faults.
func NewTable(base *Observation) *Table {
	t := &Table{cluster: *base.Cluster, takedowns: base.Takedowns, servers: serversOf(base.Takedowns), moments: base.Moments}
	t.takeovers, t.isStalled = make([]time.Duration, len(t.servers)), make([]bool, len(t.servers))
	t.mayCrashAtStart = base.MayCrashAtStart
	if len(t.moments) == 0 {
		at := t.cluster.Ready + t.phase()/4
		t.moments = []OperationTime{{IdleAt: at, Call: at, Return: at}}
	}
	return t
}

func (t *Table) phase() time.Duration { return t.cluster.Quiet - t.cluster.Ready }

// Probes returns the cases that keep one server away for as long as they may. They show the lengths for the other cases.
func (t *Table) Probes() (cases []Case) {
	for _, kind := range t.kinds() {
		for _, victim := range probedOf(kind) {
			if allowed := silentFirst(t.takedownsOf(victim)); allowed[0].isPlain() {
				probe := t.untilQuiet(allowed[0], AfterResponse)
				probe.IsProbe = true
				cases = append(cases, probe)
			}
		}
	}
	return cases
}

// kinds returns the positions of the servers, divided and sorted as in [run.Cluster.Kinds].
func (t *Table) kinds() [][]int { return kindsOf(t.servers, t.cluster.Kinds) }

func (t *Table) kindOf(victim int) []int {
	kinds := t.kinds()
	return kinds[slices.IndexFunc(kinds, func(kind []int) bool { return slices.Contains(kind, victim) })]
}

func kindsOf(servers []string, named [][]string) (kinds [][]int) {
	left := slices.Clone(servers)
	for _, names := range append(slices.Clone(named), servers) {
		var kind []int
		for _, name := range names {
			if i := slices.Index(left, name); i >= 0 {
				kind, left[i] = append(kind, i), ""
			}
		}
		if len(kind) > 0 {
			kinds = append(kinds, kind)
		}
	}
	return kinds
}

// probedOf returns the servers of one kind that get a probe. The leader is among the busiest, and the last server stands
// for the rest. So a large cluster needs no more probes than a small cluster.
func probedOf(kind []int) []int {
	const busiest = 2
	if len(kind) <= busiest+1 {
		return kind
	}
	return append(slices.Clone(kind[:busiest]), kind[len(kind)-1])
}

// untilQuiet returns the longest case of a takedown.
func (t *Table) untilQuiet(d Takedown, moment Moment) Case {
	s := t.outage(d, moment, 0)
	s.For = fit(d, t.cluster.Quiet-s.At)
	return Case{Situation: t.situation(d, moment, UntilQuiet, Heal), Victim: d.Victim, Run: t.run(s)}
}

func (t *Table) situation(d Takedown, moment Moment, length Length, followUp FollowUp) Situation {
	return Situation{Rank: t.rankOf(d.Victim), Takedown: d.Name, Moment: moment, Length: length, FollowUp: followUp}
}

func (t *Table) rankOf(victim string) int {
	return slices.IndexFunc(t.classes(), func(class []int) bool { return slices.Contains(class, slices.Index(t.servers, victim)) })
}

// LearnProbe takes what a probe has shown.
func (t *Table) LearnProbe(c Case, o *Observation) {
	takeover := o.Takeover
	if takeover > 0 { // the other shards confirm writes meanwhile
		takeover = max(takeover, t.cluster.ShardTakeover)
	}
	for _, victim := range t.representedBy(c.Run.Outages[0].Victim) {
		t.takeovers[victim], t.isStalled[victim] = takeover, o.IsStalled
	}
}

// representedBy returns the servers for which the probe of one server holds.
func (t *Table) representedBy(victim int) []int {
	for _, kind := range t.kinds() {
		if probed := probedOf(kind); probed[len(probed)-1] == victim {
			return kind[len(probed)-1:]
		}
	}
	return []int{victim}
}

// silentFirst sorts the takedowns that silence their victim first, because a victim that still serves hides the takeover.
func silentFirst(list []Takedown) []Takedown {
	// A pause is best, because it leaves the others to their timeouts. A kill resets their connections.
	rank := func(d Takedown) int {
		if !d.isPlain() {
			return -2
		}
		return slices.Index([]fault.Kind{fault.PowerLoss, fault.Kill, fault.Pause}, d.kind())
	}
	slices.SortStableFunc(list, func(a, b Takedown) int { return cmp.Compare(rank(b), rank(a)) })
	return list
}

// victims returns the positions of the servers. The server that clients miss for longest comes first, such as a leader.
// A takeover varies by chance, and with the pauses of the clients. So another server must be missed for over twice as long as both
// together to pass the busiest server.
func (t *Table) victims() []int {
	order := slices.Concat(t.kinds()...)
	busiest := order[0]
	missedFor := func(victim int) time.Duration {
		switch {
		case t.isStalled[victim]:
			return math.MaxInt64
		case victim == busiest:
			return 2 * (t.takeovers[victim] + t.cluster.ClientPause)
		}
		return t.takeovers[victim]
	}
	slices.SortStableFunc(order, func(a, b int) int { return cmp.Compare(missedFor(b), missedFor(a)) })
	return order
}

// classes returns the victims in their order, and joins the equal followers of each kind. With shards, any server may lead one.
func (t *Table) classes() (classes [][]int) {
	followers := map[int]int{} // the position of their class, by the busiest server of their kind
	for _, victim := range t.victims() {
		kind := t.kindOf(victim)
		i, isFollower := followers[kind[0]]
		switch {
		case !isFollower || t.hasShards():
			followers[kind[0]] = -1
		case i >= 0 && t.areEqual(classes[i][0], victim):
			classes[i] = append(classes[i], victim)
			continue
		default:
			followers[kind[0]] = len(classes)
		}
		classes = append(classes, []int{victim})
	}
	return classes
}

// areEqual reports whether clients miss two servers for about as long.
func (t *Table) areEqual(a, b int) bool {
	shorter, longer := min(t.takeovers[a], t.takeovers[b]), max(t.takeovers[a], t.takeovers[b])
	return !t.isStalled[a] && !t.isStalled[b] && shorter > 0 && longer <= 2*(shorter+t.cluster.ClientPause)
}

// takedownsOfClass returns what may happen to some equal servers. They take turns, also from one seed to the next.
func (t *Table) takedownsOfClass(class []int) (list []Takedown) {
	for _, server := range class {
		for _, d := range t.takedownsOf(server) {
			if slices.ContainsFunc(list, func(other Takedown) bool { return other.Name == d.Name }) {
				continue
			}
			if i := indexOf(t.takedowns, d.Name, t.servers[class[(len(list)+t.Turn)%len(class)]]); i >= 0 {
				d = t.takedowns[i]
			}
			list = append(list, d)
		}
	}
	return list
}

// takedownsOf returns what may happen to a server.
func (t *Table) takedownsOf(victim int) []Takedown {
	return slices.DeleteFunc(slices.Clone(t.takedowns), func(d Takedown) bool { return d.Victim != t.servers[victim] })
}

// Cases returns all cases, once the probes have run. The first round comes first.
func (t *Table) Cases() []Case { return t.withFirstRound(t.mixedCases()) }

// mixedCases returns the cases in an order in which each part of a situation changes early, because a budget may not
// afford all of them. The list goes through the takedowns of the first victim, with other choices each time.
// The first victim gets as many runs as the other victims together. With shards, any server may lead one, so all get as many.
func (t *Table) mixedCases() []Case {
	var lists [][]Case
	for rank, class := range t.classes() {
		var ofTakedowns [][]Case
		for i, d := range t.takedownsOfClass(class) {
			if rank == 0 || !d.hitsAll() {
				ofTakedowns = append(ofTakedowns, t.casesOf(d, i))
			}
		}
		lists = append(lists, spread(ofTakedowns))
	}
	if t.hasShards() {
		return interleave(lists...)
	}
	return interleave(lists[0], interleave(lists[1:]...))
}

func (t *Table) hasShards() bool { return t.cluster.ShardTakeover > 0 }

// casesOf returns the cases of one takedown. offset makes different takedowns begin with different choices.
func (t *Table) casesOf(d Takedown, offset int) []Case {
	switch {
	case d.IsLong:
		return t.longCases(d, offset)
	case d.IsCore:
		return []Case{t.coreCase(d)}
	}
	moments := []Moment{AfterResponse, AtMessage, WhileIdle, AtSync}
	followUps := []FollowUp{VictimInCatchUp, FurtherFailovers, OtherInCatchUp, OtherInTakeover}
	if t.isLinkable(d) {
		followUps[1] = VictimLeads
	}
	var heals, others, piloted []Case
	lengths := t.lengths(d)
	for operation := range t.moments {
		for i := range moments {
			for k := range lengths {
				length, moment := lengths[(k+offset)%len(lengths)], moments[(i+k+offset)%len(moments)]
				heals = t.appendCase(heals, d, t.situation(d, moment, length.name, Heal), operation+i+offset, length.lasts)
				// A follow-up needs to know when the first fault ends, so that fault waits for no trigger.
				if followUp := followUps[(i+k+offset)%len(followUps)]; operation == 0 {
					others = t.appendCase(others, d, t.situation(d, AfterResponse, length.name, followUp), i+offset, length.lasts)
				}
			}
		}
	}
	for _, followUp := range t.pilotedFollowUps(d) {
		piloted = t.appendCase(piloted, d, t.situation(d, AfterResponse, lengths[0].name, followUp), offset, lengths[0].lasts)
	}
	last := lengths[len(lengths)-1]
	inCore := t.appendCase(nil, d, t.situation(d, AfterResponse, last.name, NeededInCore), offset, last.lasts)
	if t.isLinkable(d) { // the cases with runs of their own cost most, and are like those of the first round
		cases := interleave(piloted, others, heals)
		return slices.Insert(cases, len(cases)/2, append(inCore, t.untilQuiet(d, WhileIdle))...)
	}
	return slices.Insert(interleave(heals, slices.Concat(inCore, others)), min(2, len(heals)), t.untilQuiet(d, WhileIdle))
}

// coreCase returns the case whose only fault keeps a server outside of the core.
func (t *Table) coreCase(d Takedown) Case {
	return Case{Situation: t.situation(d, WhenQuiet, WhileCoreServes, Heal), Victim: d.Victim, Run: t.run(t.outage(d, AfterResponse, 0))}
}

// longCases returns the cases whose run grows to fit an outage of minutes.
func (t *Table) longCases(d Takedown, offset int) (cases []Case) {
	if !t.cluster.CanResize {
		return nil
	}
	operations := 1
	if t.cluster.HasListedOperations { // each of them leaves another state behind
		operations = len(t.moments)
	}
	for _, followUp := range []FollowUp{Heal, FurtherFailovers} {
		for i := range operations {
			cases = t.appendCase(cases, d, t.situation(d, AfterResponse, ForMinutes, followUp), (i+offset)%operations, d.For.Max)
		}
	}
	return cases
}

// longFormOf returns the case that repeats a probe in the core step, or else for minutes. ok is false if the test allows no such
// outage, or if nobody has to replace the victim.
func (t *Table) longFormOf(probe Case) (long Case, ok bool) {
	if i := indexOf(t.takedowns, corePrefix+probe.Situation.Takedown, probe.Victim); i >= 0 {
		return t.coreCase(t.takedowns[i]), true
	}
	isAlone := slices.ContainsFunc(t.cluster.Kinds, func(kind []string) bool { return slices.Equal(kind, []string{probe.Victim}) })
	i := indexOf(t.takedowns, longPrefix+probe.Situation.Takedown, probe.Victim)
	if i < 0 || !t.cluster.CanResize || t.cluster.MayStall || isAlone {
		return Case{}, false
	}
	return t.longCases(t.takedowns[i], 0)[0], true
}

// Reorderings returns the cases that are worth repeating with other orders of goroutines. A server that resumes after
// a takeover finds its timers, its requests and the news of its successor all at once. These cases aim their stalls at that moment.
func (t *Table) Reorderings() (cases []Case) {
	first := t.servers[t.victims()[0]]
	for _, d := range t.takedowns {
		if d.kind() != fault.Pause || !d.isPlain() || d.Victim != first && !t.hasShards() {
			continue
		}
		for _, length := range t.lengths(d) {
			if length.name != UntilMovedOn {
				for _, followUp := range t.returnsOf(d) {
					cases = t.appendCase(cases, d, t.situation(d, AfterResponse, length.name, followUp), 0, length.lasts)
				}
			}
		}
	}
	for i := range cases {
		cases[i].Run.AimsAtHeal = true
	}
	return cases
}

// length is a [Length] with its duration.
type length struct {
	name  Length
	lasts time.Duration
}

// lengths returns how long a takedown lasts in its cases.
func (t *Table) lengths(d Takedown) (list []length) {
	room := t.cluster.Quiet - t.moments[len(t.moments)-1].Return
	takeover := t.takeoverOf(slices.Index(t.servers, d.Victim))
	switch {
	case d.kind() == fault.Upgrade: // the quiet phase would stop it halfway
		list = append(list, length{UntilQuiet, fit(d, room)})
	case takeover == 0:
		for lasts := max(room/32, time.Millisecond); lasts <= room/2; lasts *= 2 {
			list = append(list, length{Doubling, fit(d, lasts)})
		}
	default:
		list = append(list, length{UntilTakeover, fit(d, min(takeover, room))})
		list = append(list, length{UntilMovedOn, fit(d, min(max(2*takeover, room/2), room))})
	}
	return slices.CompactFunc(list, func(a, b length) bool { return a.lasts == b.lasts })
}

// takeoverOf returns how long a server must be away until the others have taken over, or 0. It adds a margin, because
// each run draws its own timeouts.
func (t *Table) takeoverOf(victim int) time.Duration { return t.takeovers[victim] * 5 / 4 }

// fit returns the length closest to lasts that the rules allow, in whole milliseconds.
func fit(d Takedown, lasts time.Duration) time.Duration {
	if d.For.Max > 0 {
		lasts = min(max(lasts, d.For.Min), d.For.Max)
	}
	return max(lasts.Truncate(time.Millisecond), time.Millisecond)
}

// outage returns a fault without a length. operation selects one of the operations that the run without faults has shown.
func (t *Table) outage(d Takedown, moment Moment, operation int) Outage {
	s := Outage{Takedown: d.Name, Victim: slices.Index(t.servers, d.Victim)}
	switch op := t.moments[operation%len(t.moments)]; moment {
	case WhileIdle:
		s.At = op.IdleAt
	case AfterResponse:
		s.At = op.Return
	case AtMessage:
		s.At, s.Trigger = op.Call, afterSend
	case AtSync:
		s.At, s.Trigger = op.Call, beforeSync
	}
	s.At = s.At.Truncate(time.Microsecond) + time.Microsecond
	return s
}

// appendCase adds the case of a situation, unless its follow-up is not allowed or does not fit into the run.
func (t *Table) appendCase(cases []Case, d Takedown, situation Situation, operation int, lasts time.Duration) []Case {
	first := t.outage(d, situation.Moment, operation)
	first.For = fit(d, lasts)
	limit := t.cluster.Quiet
	if d.IsLong {
		limit += first.For
	}
	later := t.followUp(situation.FollowUp, first, operation, limit)
	if len(later) == 0 && situation.FollowUp != Heal && !situation.FollowUp.needsPilot() {
		return cases
	}
	r := t.run(append([]Outage{first}, later...)...)
	if d.IsLong {
		r.Phase = (limit - t.cluster.Ready).Truncate(time.Millisecond)
	}
	for _, earlier := range cases {
		if earlier.Situation == situation {
			situation.Variant++
		}
	}
	return append(cases, Case{Situation: situation, Victim: d.Victim, Run: r})
}

// run returns a run whose quiet phase begins soon after its last fault.
func (t *Table) run(outages ...Outage) Run {
	var end time.Duration
	for _, s := range outages {
		end = max(end, s.At+s.For)
	}
	return Run{Outages: outages, Phase: t.phaseUntil(end)}
}

// phaseUntil returns the [Run.Phase] for faults that end at a time. A fault with a trigger may begin much later
// than planned, so the gap is a whole takeover.
func (t *Table) phaseUntil(end time.Duration) time.Duration {
	gap := max(slices.Max(t.takeovers), t.phase()/warmUpDivisor)
	if phase := (end + gap - t.cluster.Ready).Truncate(time.Millisecond); t.cluster.CanResize && phase < t.phase() {
		return phase
	}
	return 0
}
