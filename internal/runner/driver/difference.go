package driver

import (
	"slices"
	"strings"

	"github.com/hmdsefi/faultline/internal/runner/env"
	"github.com/hmdsefi/faultline/internal/runner/failure"
	"github.com/hmdsefi/faultline/kernel"
)

// One run cannot show that two runs differ, so such a failure needs another replay command than its seed has.

// runTwice is the setting with which a run that passes is repeated and compared.
const runTwice = env.Prefix + "CHECK_DETERMINISM=1"

// expectsDifference reports whether the file of a job has recorded that two runs differ.
func (j job) expectsDifference() bool {
	return j.expect != nil && j.expect.Kind == failure.KindDeterminism
}

// mayStandForDifference reports whether the user may have asked for a job because two runs differ. Only a schedule
// records its failure, so any seed in a pin or in a pattern can stand for that.
func (j job) mayStandForDifference() bool {
	isPinnedSeed := j.pinned && j.replay == nil && !j.nearPin
	return j.expectsDifference() || isPinnedSeed || j.isNamed
}

// commandOfDifference returns the command that shows again that the runs of a job differ. It returns "" for other failures.
//
// The difference may need another process, or what other runs have left behind. The command then repeats the search,
// and the message of f says so.
func (rn *runner) commandOfDifference(j job, f *kernel.Failure) string {
	if f.Kind != failure.KindDeterminism {
		return ""
	}
	if j.replay != nil || rn.Env.Run != nil || rn.failsAlone(j.run) {
		return rn.replayCommand(j, runTwice)
	}
	f.Message += "\nthis seed has not failed in a process of its own, so the replay command repeats the whole search"
	return rn.Test.Command(rn.settingsOfSearch()...)
}

// settingsOfSearch returns the variables that decide which runs this process makes, and compares.
func (c *State) settingsOfSearch() (settings []string) {
	names := strings.Fields(`SEEDS FOR SITES SEED_LIST BASE_SEED CHECK_DETERMINISM BUDGET PREEMPTIONS MAX_DELAY
		FROM BATCH KEEP_GOING PARALLEL SHARD`)
	for _, setting := range c.Env.Used {
		if name, _, _ := strings.Cut(strings.TrimPrefix(setting, env.Prefix), "="); slices.Contains(names, name) {
			settings = append(settings, setting)
		}
	}
	if c.Env.Explore {
		settings = append(settings, env.Prefix+"BASE_SEED="+env.FormatSeed(c.search.Plan.BaseSeed()))
	}
	return settings
}
