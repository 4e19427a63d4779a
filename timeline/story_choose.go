package timeline

import (
	"cmp"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/human"
)

const (
	maxSteps   = 36 // of a story, unless its faults take more
	minPolls   = 6  // repeats from which on a request that timers send is a poll
	maxPolls   = 2  // lines about polls
	minRepeats = 3  // equal steps that are folded into one
	maxOwn     = 10 // records of Node.Log that come before most other steps
	maxLast    = 3  // flows that stand in if there is no evidence
	maxDisk    = 3  // last disk operations of the node on which an invariant fails
	maxRelated = 4  // flows that a value can be in and still relate them
)

// Evidence that a flow has to do with the failure. A flow's evidence is the sum.
const (
	evidenceNeeded = 1 // shrinking has kept its operation
	evidenceHit    = 2 // a fault or a decision of the story hit it; or it follows from one, as a retry or a recovery does
	evidenceNamed  = 3 // it shares a value with the failure's message, or the run failed in it
	evidenceAbout  = 4 // the failure's message is about its operation
)

// Weights of entries. The story takes the heaviest first.
const (
	weightRequired = 1000
	weightOwn      = 2 * (evidenceAbout + evidenceNamed) // of the last records of Node.Log, and those that the message names
	weightEvident  = 2 * evidenceHit                     // lighter entries only fill a short story
	weightDirect   = 3                                   // added if the evidence is in the entry itself
)

// foldPolls removes the requests that timers repeat regardless of the failure, and returns the summaries
// that stand for them. A poll stays if it is all that a fault has hit.
func (s *story) foldPolls() (summaries []artifact.Step) {
	byLink := map[messageKey][]*entry{}
	otherHits := map[*entry]bool{} // faults
	for _, e := range s.entries {
		if e.Kind == artifact.StepRequest && !e.named && e.Note != aDuplicate && (e.transaction == nil || !e.transaction.changes) {
			key := messageKey{route{e.Node, e.To}, e.topic}
			byLink[key] = append(byLink[key], e)
		}
	}
	byTopic, polls := map[string][]*entry{}, map[*entry]bool{}
	for key, list := range byLink {
		timed := slices.DeleteFunc(slices.Clone(list), func(e *entry) bool { return !e.timed })
		answered := slices.DeleteFunc(slices.Clone(timed), func(e *entry) bool { return e.Lost || e.response != nil && e.response.Lost })
		if len(answered) < minPolls || 2*len(timed) < len(list) {
			continue
		}
		if list[0].role == detail { // the topic is only the type of these messages
			list = timed
		}
		for _, e := range list {
			polls[e], polls[e.response] = true, e.response != nil
		}
		if lower := strings.ToLower(key.name); timed[0].first && !list[0].segment && list[0].role != attached && lower != "rollback" && lower != "commit" {
			byTopic[key.name] = append(byTopic[key.name], list...)
		}
	}
	for _, e := range s.entries {
		otherHits[e.by] = otherHits[e.by] || e.hit && !polls[e] || e.Kind == artifact.StepCrash
	}
	needed := map[string]string{} // by topic
	s.entries = slices.DeleteFunc(s.entries, func(e *entry) bool {
		if polls[e] && e.Lost && e.by != nil && e.by.role == required && !otherHits[e.by] && len(e.by.with) == 0 && e.role == detail {
			e.by.with = []*entry{e}
			e.role = attached
			return false
		}
		if polls[e] && e.role == required {
			if !s.spoken[route{e.Node, e.To}] { // a heartbeat of a protocol, not a health check
				return false
			}
			needed[cmp.Or(e.request, e).topic] = ", and the failure needs the loss or delay of some"
		}
		return polls[e]
	})
	topics := slices.SortedFunc(maps.Keys(byTopic), func(a, b string) int { return cmp.Or(len(byTopic[b])-len(byTopic[a]), cmp.Compare(a, b)) })
	for _, topic := range topics[:min(len(topics), maxPolls)] {
		summaries = append(summaries, artifact.Step{Kind: artifact.StepSummary, Text: describePolls(byTopic[topic]) + needed[topic] + ": " + topic})
	}
	return summaries
}

// describePolls is like "checkout polls bank, stock every 50ms, 412 times".
func describePolls(list []*entry) string {
	slices.SortFunc(list, func(a, b *entry) int { return a.order - b.order })
	senders, receivers := map[string]bool{}, map[string]bool{}
	last := map[route]artifact.Duration{}
	var gaps []time.Duration
	for _, e := range list {
		l := route{e.Node, e.To}
		if before, ok := last[l]; ok {
			gaps = append(gaps, time.Duration(e.Time-before))
		}
		senders[e.Node], receivers[e.To], last[l] = true, true, e.Time
	}
	slices.Sort(gaps)
	gaps = gaps[max(slices.IndexFunc(gaps, func(gap time.Duration) bool { return gap > 0 }), 0):] // a burst is one poll
	names := func(set map[string]bool) string {
		return human.List(slices.SortedFunc(maps.Keys(set), human.Natural), maxNames)
	}
	verb := "polls"
	if len(senders) > 1 {
		verb = "poll"
	}
	whom := names(receivers)
	if maps.Equal(senders, receivers) {
		whom = "each other"
	}
	gap := gaps[len(gaps)/2]
	if gap > 10*time.Millisecond {
		gap = gap.Round(time.Millisecond)
	}
	return fmt.Sprintf("%s %s %s every %v, %d times", names(senders), verb, whom, rounded(gap), len(list))
}

// choose returns the entries of the story, in order.
func (s *story) choose(most int) []*entry {
	s.weighFlows()
	s.weigh()
	candidates := foldRepeats(slices.DeleteFunc(slices.Clone(s.entries), func(e *entry) bool { return e.weight <= 0 }), s.failing)
	heaviest := slices.Clone(candidates)
	slices.Reverse(heaviest)
	slices.SortStableFunc(heaviest, func(a, b *entry) int { return b.weight - a.weight })
	taken := 0
	var take func(e *entry)
	take = func(e *entry) {
		if e == nil || e.chosen || e.weight <= 0 {
			return
		}
		e.chosen = true
		taken++
		for _, other := range e.with {
			take(other)
		}
		take(e.by)
	}
	fixed := 0 // steps that the faults take
	for _, e := range heaviest {
		limit := max(most, fixed+most/2)
		switch {
		case e.role == required:
			limit = 2 * most
		case e.weight < weightEvident:
			limit = most * 2 / 3
		}
		if e.role != attached && taken < limit {
			take(e)
		}
		if e.role == required {
			fixed = taken
		}
	}
	return slices.DeleteFunc(candidates, func(e *entry) bool { return !e.chosen })
}

// hitKnown reports whether something that the story has in any case has hit an entry.
func (e *entry) hitKnown() bool {
	return e.hit && (e.role == required || e.by != nil && e.by.role == required)
}

// weighFlows adds up the evidence for each flow. Each sort of evidence counts once.
func (s *story) weighFlows() {
	named, hit, related, needed := map[*flow]bool{s.failing: true}, map[*flow]bool{}, map[*flow]bool{}, map[*flow]bool{}
	liveness := s.a.Report.Failure != nil && s.a.Report.Failure.Kind == "liveness"
	hitValues, quiet := map[string]bool{}, false
	for _, e := range s.entries {
		f := e.flow
		quiet = quiet || e == s.quietAt
		if e.Kind == artifact.StepCrash && e.topic == "" && e.by != nil && e.by.role == required && len(e.with) > 0 {
			related[e.with[len(e.with)-1].flow] = true // the boot that recovers from it
		}
		if f == nil {
			continue
		}
		named[f] = named[f] || e.named && e.role != detail && (e.role != attached || f.operation)
		hit[f] = hit[f] || e.hitKnown() || e.role == required && e.Kind == artifact.StepSwitch
		related[f] = related[f] || e.transaction != nil && e.transaction.changes && s.namesTable(e.topic)
		needed[f] = needed[f] || s.shrunk && f.operation && (!liveness || !quiet) // in the quiet phase, clients call what they like
		if request := cmp.Or(e.request, e); e.hitKnown() && request.role == primary && request.To != "" && len(hitValues) < maxPending {
			maps.Copy(hitValues, valuesOf(request.topic))
		}
	}
	for _, f := range s.sharing(hitValues) {
		related[f] = true
	}
	score := func(is bool, evidence int) int {
		if is {
			return evidence
		}
		return 0
	}
	found := false
	for f := range needed {
		f.hit = hit[f]
		f.evidence = score(f.about, evidenceAbout) + score(named[f], evidenceNamed) + score(f.hit || related[f], evidenceHit) + score(needed[f], evidenceNeeded)
		found = found || f.evidence > evidenceHit || needed[f] || related[f] || f.hit && len(s.fired) > 0
	}
	last := 0
	switch {
	case liveness:
		last = 1
	case !found:
		last = maxLast
	}
	for _, f := range s.lastFlows(last) {
		f.evidence += evidenceHit
	}
}

// lastFlows returns the last n flows: those of failed operations, then those of clients, then any with messages.
func (s *story) lastFlows(n int) (flows []*flow) {
	for _, fits := range []func(*entry) bool{
		func(e *entry) bool { return e.flow.failed },
		func(e *entry) bool { return e.flow.served },
		func(e *entry) bool { return e.To != "" },
	} {
		for _, e := range slices.Backward(s.entries) {
			if len(flows) < n && e.flow != nil && e.role <= detail && fits(e) && !slices.Contains(flows, e.flow) {
				flows = append(flows, e.flow)
			}
		}
	}
	return flows
}

var changedTable = regexp.MustCompile(`(?i)\b(?:insert into|update|delete from) (\w+)`)

// namesTable reports whether the failure's message names the table that a statement changes.
func (s *story) namesTable(statement string) bool {
	m := changedTable.FindStringSubmatch(statement)
	return m != nil && s.a.Report.Failure != nil && slices.Contains(wordsOf(withoutStacks(s.a.Report.Failure)), m[1])
}

// sharing returns the flows whose requests have one of the values, unless the value is common.
func (s *story) sharing(values map[string]bool) (flows []*flow) {
	byValue := map[string][]*flow{}
	for _, e := range s.entries {
		if e.Kind != artifact.StepRequest || e.role != primary || len(values) == 0 {
			continue
		}
		for value := range valuesOf(e.topic) {
			if list := byValue[value]; values[value] && len(list) <= maxRelated && !slices.Contains(list, e.flow) {
				byValue[value] = append(list, e.flow)
			}
		}
	}
	for _, list := range byValue {
		if len(list) < maxRelated {
			flows = append(flows, list...)
		}
	}
	return flows
}

// weigh gives each entry its weight, which is 0 if the story cannot have it.
func (s *story) weigh() {
	races := map[string]bool{} // on these nodes, the trace does not say which goroutine uses the disk
	for _, e := range s.switches {
		races[e.Node] = e.role == required
	}
	remarks, own := map[string]int{}, 0 // later ones, by node; and those with weightOwn
	failure, disk := s.a.Report.Failure, 0
	for _, e := range slices.Backward(s.entries) {
		evidence := 0
		if e.flow != nil {
			evidence = e.flow.evidence
		}
		switch {
		case e.role == required:
			e.weight = weightRequired
		case e.role == attached:
			continue
		case e.role == remark:
			e.weight = max(weightEvident+1-remarks[e.Node], 0)
			if e.Kind == artifact.StepAction && own < maxOwn && (remarks[e.Node] < 2 || e.named || e.hit) {
				e.weight = weightOwn
				own++
			}
			if remarks[e.Node]++; evidence > 0 && (e.Kind != artifact.StepLog || e.flow.boot == 0) {
				e.weight = max(e.weight, min(2*evidence, weightEvident))
			}
		case e.role == detail && e.To == "" && disk < maxDisk && e.flow == s.failing && failure != nil && failure.Kind == "invariant" && e.Node == failure.Node:
			e.weight = weightOwn // the invariant may be about what is durable
			disk++
		case evidence == 0:
		case e.role == detail && e.To == "" && (!e.flow.hit || races[e.Node]): // the disk matters only where a fault hits
		case e.transaction != nil && e.timed && !e.transaction.changes:
		case e.role == detail:
			e.weight = min(evidence, weightEvident-1)
		default:
			e.weight = 2 * evidence
		}
		if e.weight > 0 && e.hit && (e.role != detail || e.hitKnown()) || e.named && e.role != detail {
			e.weight += weightDirect
		}
	}
	var spread func(e *entry, weight int)
	spread = func(e *entry, weight int) {
		for _, other := range append(slices.Clip(e.with), e.by) {
			if other != nil && other.weight == 0 {
				other.weight = weight
				spread(other, weight)
			}
		}
	}
	for _, e := range s.entries {
		if e.weight > 0 {
			spread(e, e.weight)
		}
	}
}

// foldRepeats replaces equal steps by the first of them, unless a fault or a crash lies between them. Exits
// are equal if the same output came before them.
func foldRepeats(entries []*entry, failing *flow) []*entry {
	type likeness struct {
		era                    int
		kind                   artifact.StepKind
		node, to, text, result string
		lost                   bool
		flow                   *flow
	}
	groups, era := map[likeness][]*entry{}, 0
	for _, e := range entries {
		l := likeness{era: era, kind: e.Kind, node: e.Node, to: e.To, text: e.Text, lost: e.Lost}
		switch {
		case e.request != nil, e.flow == failing && e.To != "", e.Kind == artifact.StepSwitch, e.Goroutine != "":
			continue
		case e.Kind == artifact.StepLog, e.To == "" && strings.HasPrefix(e.topic, "exit"):
			l.era, l.text = 0, e.topic
		case e.Kind == artifact.StepFault && e.role == attached && len(e.with) == 0:
			l.era = 0
		case e.Kind == artifact.StepFault, e.Kind == artifact.StepCrash, e.Kind == artifact.StepBoot:
			era++
			continue
		case e.Lost && e.To == "" && e.topic != "":
			l.text = e.topic // writes of any size
		case e.Source != nil: // the order of disk operations matters
			continue
		case e.response != nil:
			l.result = fmt.Sprint(e.response.Text, e.response.Lost, e.response.Note)
		case !e.Lost:
			l.flow = e.flow // what came of it may differ
		}
		groups[l] = append(groups[l], e)
	}
	for _, group := range groups {
		if len(group) < minRepeats {
			continue
		}
		span := "until"
		if group[0].Kind == artifact.StepLog && !group[0].final { // the numbers in the last line are the latest
			slices.Reverse(group)
			span = "since"
		}
		first := group[0]
		first.note(fmt.Sprintf("%d times %s %v", len(group), span, rounded(time.Duration(group[len(group)-1].Time))))
		for _, e := range group[1:] {
			first.weight, e.weight = max(first.weight, e.weight), 0
			if e.response != nil {
				e.response.weight = 0
			}
			if e.Kind == artifact.StepCrash {
				first.with = append(first.with, e.with...)
			}
		}
	}
	return slices.DeleteFunc(entries, func(e *entry) bool { return e.weight <= 0 })
}

// omissions returns summaries of the faults and decisions that the story leaves out.
func (s *story) omissions() (summaries []artifact.Step) {
	add := func(text string) {
		summaries = append(summaries, artifact.Step{Kind: artifact.StepSummary, Text: text})
	}
	switch {
	case !slices.ContainsFunc(s.fired, func(f *firing) bool { return !f.chosen }):
	case s.shrunk:
		add(fmt.Sprintf("%d faults fired; the first ones are left out", len(s.fired)))
	case len(s.kept) > 0:
		add(fmt.Sprintf("%d faults fired; the story has those of the shrunk run, and those that hit a step", len(s.fired)))
	default:
		add(fmt.Sprintf("%d faults fired; the story has those that hit a step. Shrinking tests which matter.", len(s.fired)))
	}
	if s.shrunk && (len(s.switches) > maxSwitches || len(s.strays) > maxDecisions) {
		add("the run needs many stalls or lost messages, which only " + artifact.MinimalFile + " lists")
	}
	return summaries
}
