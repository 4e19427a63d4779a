package story

import (
	"slices"
	"strings"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/human"
)

// absenceWords has the kinds of fault that take a replica away, and says what its victim is then.
var absenceWords = map[fault.Kind]string{
	fault.Isolate:       "cut off",
	fault.Partition:     "cut off",
	fault.OneWay:        "cut off in one direction",
	fault.Flap:          "cut off again and again",
	fault.ClientsCut:    "cut off from the clients",
	fault.Clog:          "held up by the network",
	fault.Pause:         "paused",
	fault.Kill:          "killed",
	fault.Terminate:     "stopped",
	fault.PowerLoss:     "without power",
	fault.CrashRecovery: "without power",
	fault.CrashLoop:     "in a crash loop",
	fault.LoseNode:      "lost for good",
	fault.Leave:         "removed",
}

// maxClauses is how many parts the summary of a situation has.
const maxClauses = 8

// clause is a part of that summary, with its place in the story.
type clause struct {
	order int
	text  string
}

// summary is like "n1 is cut off, n2 takes over, n1 returns". A restart of a replica that nobody replaces gets no summary,
// because its steps say the same.
func (s *situation) summary() []artifact.Step {
	clauses := s.takeoverClauses()
	isCutOrOfHolder := func(a *absence) bool { return a.held != "" || a.kind.Effects&fault.CutsLinks != 0 }
	if len(clauses) == 0 && !slices.ContainsFunc(s.absences, isCutOrOfHolder) {
		return nil
	}
	for _, a := range s.absences {
		clauses = append(clauses, a.clauses()...)
	}
	slices.SortStableFunc(clauses, func(a, b clause) int { return a.order - b.order })
	var parts []string
	for _, c := range clauses {
		parts = append(parts, c.text)
	}
	if len(parts) > maxClauses {
		parts = slices.Replace(parts, maxClauses/2, len(parts)-maxClauses/2, "…")
	}
	return []artifact.Step{{Kind: artifact.StepSummary, Text: strings.Join(parts, ", ")}}
}

// clauses says that the victims go, and that they return.
func (a *absence) clauses() []clause {
	who := human.List(a.victims, maxNames)
	goes, returns := who+" is ", who+" returns"
	switch {
	case len(a.victims) > 1:
		goes, returns = who+" are ", who+" return"
	case a.held != "":
		goes = "the " + a.held + " " + goes
	}
	goes += absenceWords[a.kind.Kind]
	sparesSomePeer := slices.ContainsFunc(a.peers, func(peer string) bool { return !slices.Contains(a.from, peer) })
	if a.kind.Effects&fault.CutsLinks != 0 && a.namesPeers() && sparesSomePeer {
		goes += " from " + human.List(a.from, maxNames)
	}
	if len(a.company) > 0 {
		goes += " together with " + human.List(a.company, maxNames)
	}
	if a.back == nil {
		return []clause{{a.order, goes}}
	}
	return []clause{{a.order, goes}, {a.back.order, returns}}
}

// takeoverClauses says who gains a role after the first fault. Without roles it says only who gets the clients,
// because that server may forward their requests to a leader.
func (s *situation) takeoverClauses() (clauses []clause) {
	for _, a := range s.absences {
		if e := a.inherited; e != nil {
			clauses = append(clauses, clause{e.order, e.To + " takes over the clients"})
		}
	}
	first := slices.IndexFunc(s.fired, func(f *firing) bool { return f.role == required })
	if first < 0 {
		return clauses
	}
	hasManyRoles := slices.ContainsFunc(s.changes, func(c roleChange) bool { return c.name != s.changes[0].name })
	lastHolder := map[string]string{}
	for _, c := range s.changes {
		if !c.has {
			continue
		}
		switch before := lastHolder[c.name]; {
		case c.order < s.fired[first].order:
		case before == c.Node:
			clauses = append(clauses, clause{c.order, c.Node + " " + c.Text + " again"})
		case before == "" || hasManyRoles:
			clauses = append(clauses, clause{c.order, c.Node + " " + c.Text})
		default:
			clauses = append(clauses, clause{c.order, c.Node + " takes over"})
		}
		lastHolder[c.name] = c.Node
	}
	return clauses
}
