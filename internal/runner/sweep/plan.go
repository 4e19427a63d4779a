package sweep

import (
	"fmt"
	"regexp"
	"strings"
	"sync"
	"time"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/human"
	"github.com/hmdsefi/faultline/internal/runner/env"
	"github.com/hmdsefi/faultline/internal/runner/pins"
	"github.com/hmdsefi/faultline/internal/runner/search"
)

// settings returns what the jobs and the variables say about the plan.
func (s *Sweep) settings() search.Settings {
	settings := search.Settings{
		Budget:     s.env.Budget,
		BaseSeed:   s.jobs.baseSeed,
		Given:      len(s.jobs.first),
		Seed:       s.jobs.run,
		Seeds:      s.jobs.seeds,
		FixedSeeds: !s.byDefault || !s.env.OwnSeeds(),
		Enumerates: s.jobs.enumerates,
	}
	if s.timed() {
		settings.For = s.env.SweepTime
	}
	return settings
}

// newDriver returns the driver of the test's plan.
func (s *Sweep) newDriver() *driver {
	if o := s.opt.Ordinary; o != nil {
		return &driver{Sweep: s, given: s.jobs.first, plan: o.plan}
	}
	system := search.System{Sites: s.env.Sites, SeedsFirst: s.onlyFinds}
	if s.opt.Scenario != nil {
		system.Races = s.opt.Scenario.Strategy(s.jobs.baseSeed)
	}
	return &driver{Sweep: s, given: s.jobs.first, plan: search.ForSystem(s.settings(), system)}
}

// wantsEnumeration reports whether the test gets systematic runs beside its seeds.
func (s *Sweep) wantsEnumeration() bool {
	if s.opt.Ordinary != nil {
		return s.byDefault || s.bound() >= 0
	}
	return s.env.OnlySites() || s.env.Sites != env.SitesOff && s.seeds() >= search.LeastSeeds
}

// listJobs makes the list of jobs.
func (s *Sweep) listJobs() (jobs, error) {
	e := s.env
	switch {
	case e.ShrinkDir != "":
		return s.planShrink(e.ShrinkDir)
	case e.Replay != "":
		return s.planReplay(e.Replay)
	case e.Schedule != "":
		return s.planSchedule(e.Schedule)
	case e.Run != nil && s.opt.Ordinary != nil && e.Run.Seed == search.EnumerationSeed && e.Run.Guided() == "":
		return jobs{enumerates: true, baseSeed: s.opt.BaseSeed}, nil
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
	enumerates := s.wantsEnumeration() && first == 0 && e.From == nil
	if len(pinned) == 0 && !enumerates {
		s.skipEmpty(count, s.opt.Seeds)
	}
	return jobs{
		first:      pinned,
		seeds:      count,
		whole:      first == 0,
		enumerates: enumerates,
		baseSeed:   base,
		orphans:    orphans,
		run:        func(i int) artifact.Run { return artifact.Run{Seed: from.At(uint64(first + i*every))} },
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
	if s.isEndless() {
		return env.MaxSeeds
	}
	return s.opt.Seeds
}

// exploreBase returns a base seed that is new each time.
func exploreBase() uint64 { return uint64(time.Now().UnixNano()) | 1 }

// guidedSubtest is the name of a guided run's subtest.
var guidedSubtest = sync.OnceValue(func() *regexp.Regexp {
	return regexp.MustCompile(`seed=(0x[0-9a-f]{16}(?:@[0-9a-zµ.]+\+0x[0-9a-f]{16})+)`)
})

// selectedRuns makes the jobs of the guided runs that go test -run names among the subtests,
// as editors do to run a failure again. No list of seeds has them.
func selectedRuns(expressions []string) ([]job, error) {
	var selected []job
	for _, expr := range expressions {
		for _, found := range guidedSubtest().FindAllStringSubmatch(strings.NewReplacer(`\Q`, "", `\E`, "", `\`, "").Replace(expr), -1) {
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
