package sweep

import (
	"fmt"
	"regexp"
	"strings"
	"time"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/human"
	"github.com/hmdsefi/faultline/internal/runner/env"
	"github.com/hmdsefi/faultline/internal/runner/pins"
)

// plan makes the list of jobs.
func (s *Sweep) plan() (jobs, error) {
	e := s.env
	switch {
	case e.ShrinkDir != "":
		return s.planShrink(e.ShrinkDir)
	case e.Replay != "":
		return s.planReplay(e.Replay)
	case e.Schedule != "":
		return s.planSchedule(e.Schedule)
	case e.Run != nil && s.budget != nil && e.Run.Seed == searchSeed && e.Run.Guided() == "":
		return jobs{first: []job{searchJob()}}, nil
	case e.Run != nil:
		return jobs{seeds: 1, run: func(int) artifact.Run { return *e.Run }}, nil
	case e.SeedList != nil:
		first, every, count := e.Share(len(e.SeedList))
		s.skipEmpty(count, len(e.SeedList))
		return jobs{seeds: count, run: func(i int) artifact.Run { return e.SeedList[first+i*every] }}, nil
	}
	pinned, err := pinJobs(s.test)
	if err != nil {
		return jobs{}, err
	}
	orphans, err := pins.Orphans(s.test)
	if err != nil {
		return jobs{}, err
	}
	base := s.opt.BaseSeed
	if e.Explore {
		base = exploreBase()
		s.t.Logf("faultline: exploring the seeds derived from %sBASE_SEED=%s", env.Prefix, env.FormatSeed(base))
	}
	from := Seeds(s.test.Name, base)
	first, every, count := e.Share(s.seeds())
	if first > 0 || e.From != nil {
		pinned, orphans = nil, nil // they are the first shard's
	} else {
		s.function.ExpectPins(s.test)
	}
	if e.From != nil {
		first += *e.From
	}
	selected, err := selectedRuns(s.test.SelectedSubtests())
	if err != nil {
		return jobs{}, err
	}
	pinned = append(pinned, selected...)
	wantsSearch := s.budget != nil && (s.byDefault || s.bound >= 0)
	if wantsSearch && first == 0 && e.From == nil {
		pinned = append(pinned, searchJob())
	}
	if len(pinned) == 0 {
		s.skipEmpty(count, s.opt.Seeds)
	}
	return jobs{
		first:   pinned,
		seeds:   count,
		whole:   first == 0,
		orphans: orphans,
		run:     func(i int) artifact.Run { return artifact.Run{Seed: from.At(uint64(first + i*every))} },
	}, nil
}

// skipEmpty skips the test if this process's shard of the list has no seeds.
func (s *Sweep) skipEmpty(count, of int) {
	if count == 0 {
		s.t.Skipf("faultline: shard %d/%d is empty: there are only %s; use fewer shards or more seeds", s.env.Shard, s.env.Shards, human.Plural(of, "seed"))
	}
}

// seeds returns how many seeds of the list run, in all shards together.
func (s *Sweep) seeds() int {
	if s.endless() {
		return env.MaxSeeds
	}
	return s.opt.Seeds
}

// exploreBase returns a base seed that is new each time.
func exploreBase() uint64 { return uint64(time.Now().UnixNano()) | 1 }

// guidedSubtest is the name of a guided run's subtest.
var guidedSubtest = regexp.MustCompile(`seed=(0x[0-9a-f]{16}(?:@[0-9a-zµ.]+\+0x[0-9a-f]{16})+)`)

// selectedRuns makes the jobs of the guided runs that go test -run names among the subtests,
// as editors do to run a failure again. No list of seeds has them.
func selectedRuns(expressions []string) ([]job, error) {
	var selected []job
	for _, expr := range expressions {
		for _, found := range guidedSubtest.FindAllStringSubmatch(strings.NewReplacer(`\Q`, "", `\E`, "", `\`, "").Replace(expr), -1) {
			r, err := artifact.ParseRun(found[1])
			if err != nil {
				return nil, fmt.Errorf("faultline: -run: %w", err)
			}
			j := seedJob(r)
			if ok, err := regexp.MatchString(expr, j.name); !ok || err != nil {
				return nil, fmt.Errorf("faultline: -run names %s, but + and . mean something else there; set %sSEED=%s instead", j.name, env.Prefix, human.ShellQuote(r.String()))
			}
			selected = append(selected, j)
		}
	}
	return selected, nil
}
