//go:build linux

package faultline

import (
	"os"
	"slices"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/internal/cputime"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/internal/runner/searches/sites"
)

// TestCostOfSiteRuns compares the CPU time of the search's runs with that of random seeds. It is no benchmark
// function, because those cannot ask for the simulated runtime.
func TestCostOfSiteRuns(t *testing.T) {
	if os.Getenv("MEASURE") == "" {
		t.Skip("measures time; MEASURE=1 runs it")
	}
	ContinueSimulated(t)
	defer run.RelaxGC()()
	lab := newSiteLab(t, Options{}, frontAndBack(witness{}, 20*time.Millisecond, fault.Default()))
	trials := lab.trials(run.WorkPhase)
	known := distinct(trials, func(t fault.Trial) string { return t.Site })
	withoutFaults := lab.execute(run.Config{Seed: 1, Silent: true, Experiment: &sites.Run{Phase: run.WorkPhase}}, time.Time{}).System.Schedule()
	var atSites, ofSeeds, plain time.Duration
	var siteEvents, seedEvents uint64
	for i, trial := range slices.Repeat(trials, 8) { // seeds differ widely, so it takes hundreds
		began := cputime.Used()
		at := &sites.Run{Phase: run.WorkPhase, Faults: []fault.Fault{trial.Fault}}
		x := lab.execute(run.Config{Seed: 1, Silent: true, Experiment: at}, time.Time{})
		siteEvents += x.End.Events
		x.System.Survey.Trials(0, known)
		between := cputime.Used()
		seedEvents += lab.execute(run.Config{Seed: uint64(i), Silent: true}, time.Time{}).End.Events
		ended := cputime.Used()
		lab.execute(run.Config{Seed: 1, Silent: true, Replay: withoutFaults}, time.Time{})
		atSites, ofSeeds, plain = atSites+between-began, ofSeeds+ended-between, plain+cputime.Used()-ended
	}
	perRun := float64(atSites) / float64(ofSeeds)
	perEvent := perRun * float64(seedEvents) / float64(siteEvents) // under many faults a system gets less done
	t.Logf("a run of the search costs %.2f seeds, and each of its events costs %.2f events of a seed", perRun, perEvent)
	t.Logf("a run with no fault and no search costs %.2f seeds", float64(plain)/float64(ofSeeds))
	// The work of a seed depends on how much its faults disturb the system. So the plain run shows what the search adds.
	if ratio := float64(atSites) / float64(plain); ratio > 1.2 {
		t.Errorf("a run of the search costs %.2f runs without it, want at most 1.2", ratio)
	}
}
