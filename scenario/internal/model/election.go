package model

import (
	"net/http"
	"slices"
	"time"

	"github.com/hmdsefi/faultline/scenario/internal/script"
)

// Election is what is known of a service that accepts requests only at its leader, or only once it has a leader.
// It is zero for other services.
type Election struct {
	Wait     time.Duration // from the start until the service has its leader, with a margin
	Refusals []Refusal
}

// Refusal is how a replica turns a request away, although another replica accepts that request. Such a request has no effect.
type Refusal struct {
	Read   string // empty for the steps, which share their refusals
	Status int
	Words  string        // of the body, without those that may name a replica or a request
	Took   time.Duration // the longest time until such a response
}

// IsServerErrorOfStep reports whether the refusal could also come from a replica that has failed at a step.
func (r Refusal) IsServerErrorOfStep() bool {
	return r.Read == "" && r.Status >= http.StatusInternalServerError
}

// HasTextOf reports whether two refusals differ only in their times.
func (r Refusal) HasTextOf(other Refusal) bool {
	return r.Read == other.Read && r.Status == other.Status && r.Words == other.Words
}

// Add remembers a refusal.
func (e *Election) Add(r Refusal) {
	if i := slices.IndexFunc(e.Refusals, r.HasTextOf); i >= 0 {
		e.Refusals[i].Took = max(e.Refusals[i].Took, r.Took)
	} else {
		e.Refusals = append(e.Refusals, r)
	}
}

// Match reports whether a response reads like a known refusal, and whether its request has surely had no effect.
// A step that gets a slow server error may have had an effect, because a leader may use the words of a follower after it
// has tried in vain to commit that step.
func (e *Election) Match(r Refusal) (isKnown, hasNoEffect bool) {
	i := slices.IndexFunc(e.Refusals, r.HasTextOf)
	if i < 0 {
		return false, false
	}
	return true, !r.IsServerErrorOfStep() || r.Took < e.Refusals[i].Took+Promptly
}

// Promptly is the time within which a response arrives if its handler waits for nothing.
const Promptly = 100 * time.Millisecond

// OutagePhase returns how long faults strike in a run of the search of failovers, unless the run has a length of its own.
func (m *Model) OutagePhase() time.Duration { return m.FaultPhase() + 2*m.Settle }

// limitsOfReplicas says what a pass does not cover in a service with replicas.
func (m *Model) limitsOfReplicas() (lines []string) {
	if m.HasReplicas && len(m.Rules) > 0 {
		lines = append(lines, "not judged: reads during a partition or a failover; "+
			"the package github.com/hmdsefi/faultline/workload checks those")
		if m.ReplicasTalk && len(m.Election.Refusals) == 0 {
			lines = append(lines, "not tried: steps on both sides of a partition, because the replicas talk to each other "+
				"and none refuses a step; so two leaders go unseen")
		}
		if len(m.ChangeLate) > 0 {
			lines = append(lines, "not judged: server errors and results of the steps after a failover, "+
				"because time changes the state; those steps only must not hang or get 503")
		}
	}
	var statuses, reads []string
	for _, r := range m.Election.Refusals {
		if r.Read == "" {
			statuses = append(statuses, script.StatusText(r.Status))
		} else {
			reads = append(reads, r.Read)
		}
	}
	distinct := func(list []string) []string { return slices.Compact(slices.Sorted(slices.Values(list))) }
	return append(lines, NonEmpty(
		ListOf("a step goes on to the next replica after these responses, which some replica gives without any fault", distinct(statuses)),
		ListOf("not compared between the replicas, because only some replicas serve them", distinct(reads)),
		ListOf("these servers get no failovers and restart together, because their arguments differ and no request treats them as replicas", m.NoReplicas),
	)...)
}
