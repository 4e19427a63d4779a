package sweep

import (
	"iter"
	"slices"
	"testing"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/internal/runner/choice"
	"github.com/hmdsefi/faultline/internal/runner/pins"
	"github.com/hmdsefi/faultline/internal/runner/search"
)

// An edit moves calls and changes their timing, so a recorded schedule can pass although its bug
// is still there. Pins, faultline recheck and faultline replay therefore try the runs near it.

// neighbors are the runs near a recorded schedule.
type neighbors struct {
	required []job
	similar  []job // run for as long as their budget lasts
	shared   int   // further required runs have passed already, for another schedule
}

// neighborsOf lists the runs near a job's schedule. hasDrifted says that the schedule has not
// applied as it was recorded.
func (s *Sweep) neighborsOf(t *testing.T, j job, hasDrifted bool) (n neighbors) {
	t.Helper()
	isOfTrial := slices.ContainsFunc(j.replay.Choices, choice.IsTrial)
	all := s.atSameSite(t, j)
	if all == nil {
		all = s.withMovedFaults(j)
	}
	// The search of call sites follows a pin, but nothing follows a recheck or a replay.
	if !j.pinned && !isOfTrial && s.opt.Ordinary == nil {
		all = append(all, s.atTodaysCalls(t, j)...)
	}
	isListed := map[string]bool{}
	for _, near := range all {
		key := near.key()
		if !isListed[key] && s.passedNearby[key] == nil {
			n.required = append(n.required, near)
		}
		isListed[key] = true
	}
	n.shared = len(isListed) - len(n.required)
	if hasDrifted {
		n.similar = j.allNear(pins.Similar(j.replay, s.opt.Duration, s.opt.Quiet))
	}
	return n
}

// withMovedFaults returns the schedules that a job's schedule may have become after an edit.
func (s *Sweep) withMovedFaults(j job) []job {
	all := j.allNear(pins.AtNearbyCalls(j.replay))
	if s.opt.Scenario != nil {
		for _, nearby := range s.opt.Scenario.Near(j.replay) {
			all = append(all, j.near(nearby))
		}
	}
	return all
}

func (j job) allNear(schedules iter.Seq2[*fault.Schedule, string]) (list []job) {
	for schedule, how := range schedules {
		list = append(list, j.near(pins.Nearby{Schedule: schedule, How: how}))
	}
	return list
}

// near returns the job of a run near the job's schedule.
func (j job) near(n pins.Nearby) job {
	j.replay, j.run, j.nearPin, j.how = n.Schedule, artifact.RunOf(n.Schedule), true, n.How
	if n.Sites != nil {
		j.replay, j.sites, j.run = nil, n.Sites, artifact.Run{Seed: n.Schedule.Seed, Sites: n.Sites.Name()}
	}
	return j
}

// key identifies the run of a job within its test.
func (j job) key() string {
	if j.replay == nil {
		return j.run.String()
	}
	return string(j.replay.Encode())
}

// searchNear makes the runs up to the first wanted failure, and counts them. isWanted sees only runs
// that have failed.
func (s *Sweep) searchNear(t *testing.T, n neighbors, isWanted func(*attempt) bool) (found *attempt, tries int) {
	t.Helper()
	all := slices.Concat(n.required, n.similar)
	d := s.driverOf(search.NearPin(len(all), len(n.required)+1, max(len(s.jobs.first), 1)), all)
	found = d.find(t, func(_ *search.Run, a *attempt) bool {
		tries++
		switch {
		case s.runner.reasonToStop() != "": // nothing can run after such a failure, so it must not pass in silence
			return true
		case a.passed():
			s.passedNearby.add(a.job, a.run)
		}
		return a.run.Failure != nil && !spoilsReliableCall(a.run.System) && isWanted(a)
	})
	s.summary.NearPins += tries
	return found, tries
}
