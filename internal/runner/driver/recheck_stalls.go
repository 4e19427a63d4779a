package driver

import (
	"cmp"
	"fmt"
	"path"
	"slices"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/human"
	"github.com/hmdsefi/faultline/internal/runner/choice"
	"github.com/hmdsefi/faultline/internal/runner/pins"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/internal/runner/source"
	"github.com/hmdsefi/faultline/kernel"
)

// Half a fix of a race leaves a window that is too short for the recorded faults to hit. A stall opens that window again.

const (
	stallLength  = 500 * time.Millisecond // several writes fit into it, and calls do not time out
	stallMoments = 4                      // are spread from the start of the load to the end of the faults
	mostStalls   = 64
)

// retryWithStalls makes runs with the faults of a finding. Each stalls one goroutine at one line of the finding's file.
func (s *Sweep) retryWithStalls(t *testing.T, sus *suspect) {
	t.Helper()
	if !sus.isOfCluster || sus.Place == "" || sus.proof != "" || sus.doubt != "" {
		return
	}
	var all []job
	isListed := map[string]bool{}
	for i := range stallMoments {
		for _, j := range s.stallsIn(t, sus.file(), sus.jobs[0], i) {
			if key := j.key(); !isListed[key] { // a rare line comes first after several moments
				all, isListed[key] = append(all, j), true
			}
		}
	}
	var spread neighbors
	for i := range min(len(all), mostStalls) {
		spread.required = append(spread.required, all[i*len(all)/min(len(all), mostStalls)])
	}
	if len(all) > 0 {
		passes := sus.passes
		_, tries := s.searchNear(t, spread, func(a *attempt) bool { return s.attribute(t, sus, a) })
		sus.stalls, sus.passes = tries+sus.passes-passes, passes // a run that another finding ends counts as no pass
	}
}

// file returns the name of the file that has the line of a finding.
func (s *suspect) file() string { return path.Base(source.FileIn(s.Place)) }

// stallsIn observes which lines of a file synchronize in today's code, from the nth moment on. It returns a job for each.
func (s *Sweep) stallsIn(t *testing.T, file string, j job, nth int) (jobs []job) {
	t.Helper()
	if !s.CanRepeat() {
		return nil
	}
	calm := pins.FullLength(j.replay, s.Options.Duration, s.Options.Quiet)
	calm.Branches, calm.Choices = nil, slices.DeleteFunc(calm.Choices, func(c kernel.Choice) bool { return !choice.OfSetup(c) })
	from := calm.Ready + (cmp.Or(calm.Quiet, calm.Duration)-calm.Ready)*time.Duration(nth)/(stallMoments-1)
	survey := s.recipe(j.near(pins.Nearby{Schedule: calm}))
	survey.Silent, survey.Visits = true, &run.Visits{From: kernel.Time(from), Stall: stallLength}
	s.runner.execute(t, survey)
	for _, visit := range survey.Visits.List {
		if path.Base(visit.Line.File) == file {
			stalled := *calm
			stalled.Choices = append(slices.Clip(calm.Choices), visit.Stall)
			jobs = append(jobs, j.near(pins.Nearby{Schedule: &stalled, How: fmt.Sprint("with a stall at ", visit.Line)}))
		}
	}
	return jobs
}

// tried says in which runs a finding of a cluster has not shown.
func (s *suspect) tried() string {
	text := "it is absent from " + human.Plural(s.passes, "run") + " with its faults"
	if s.stalls > 0 {
		text += fmt.Sprintf(", and from %d with a stall in %s", s.stalls, s.file())
	}
	return text
}
