package sites

import (
	"slices"
	"strings"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/internal/finding"
	"github.com/hmdsefi/faultline/internal/protocol"
	"github.com/hmdsefi/faultline/internal/runner/failure"
	"github.com/hmdsefi/faultline/internal/runner/report"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/internal/runner/wording"
)

// coverage keeps the books of the search.
type coverage struct {
	listed       []*entry
	made, failed int           // runs
	isBlocked    bool          // see [protocol.Sites]
	late         []fault.Place // the calls that only the quiet phase has reached
	nodeNames    run.NodeNames
}

// entry is a run with a fault at a call site.
type entry struct {
	trial      fault.Trial
	phase      run.Phase
	revealedBy string
	state      entryState

	// Of a run that has failed.
	name  artifact.Run
	key   finding.Key
	cause string
}

type entryState uint8

const (
	runIsLeft entryState = iota
	runPassed
	runFailed
	runMissed  // its fault has not fired
	runSkipped // its two faults would exceed the budget of failed servers
)

// count counts a run.
func (c *coverage) count(hasFailed bool) {
	if c.made++; hasFailed {
		c.failed++
	}
}

// list adds a run that has yet to be made. revealedBy is the name of the run's earlier trial, or "".
func (c *coverage) list(trial fault.Trial, phase run.Phase, revealedBy string) *entry {
	r := &entry{trial: trial, phase: phase, revealedBy: revealedBy}
	c.listed = append(c.listed, r)
	return r
}

// pass notes that a run has passed, and what has become of its fault.
func (c *coverage) pass(r *entry, outcome fault.Outcome) {
	c.count(false)
	switch outcome {
	case fault.Fired, fault.Inert:
		r.state = runPassed
	case fault.Skipped:
		r.state = runMissed // a scripted fault was in the way
		if r.revealedBy != "" {
			r.state = runSkipped
		}
	default:
		r.state = runMissed
	}
}

// fail notes that a run has failed.
func (c *coverage) fail(r *entry, name artifact.Run, x *run.Result) {
	c.count(true)
	r.state, r.name, r.cause = runFailed, name, wording.AtPlace(&r.trial.Fault, r.trial.Place)
	if causes := report.PlacesOfFaults(x); len(causes) > 0 {
		r.cause = strings.Join(causes, ", and then ")
	}
	if f := x.Failure; f != nil {
		r.key = failure.KeyOf(f)
	}
}

// faults returns how many faults the run has.
func (r *entry) faults() int {
	if r.revealedBy == "" {
		return 1
	}
	return 2
}

// result returns what the search has covered.
func (c *coverage) result() *protocol.Sites {
	result := &protocol.Sites{Runs: c.made, Failed: c.failed, IsBlocked: c.isBlocked, Sites: []protocol.Site{}}
	index := map[string]int{}
	for _, r := range c.listed {
		if r.state == runSkipped {
			continue
		}
		key, place := phaseNames[r.phase]+r.trial.Site, r.trial.Place
		if _, ok := index[key]; !ok {
			index[key] = len(result.Sites)
			result.Sites = append(result.Sites, protocol.Site{
				Node:       place.Node,
				Op:         place.Op,
				Peer:       place.Peer,
				Lines:      place.Lines,
				StartUp:    r.phase == run.StartUpPhase,
				RevealedBy: r.revealedBy,
			})
		}
		site := &result.Sites[index[key]]
		names := &site.Passed
		switch r.state {
		case runFailed:
			names = &site.Failed
		case runIsLeft:
			names = &site.Left
			result.Left++
		case runMissed:
			names = &site.Missed
			result.Missed++
		}
		if !slices.Contains(*names, r.trial.Name) {
			*names = append(*names, r.trial.Name)
		}
	}
	return result
}
