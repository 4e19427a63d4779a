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

// planner decides before the first run which jobs a test has.
type planner struct{ *config }

// wantsEnumeration reports whether the test gets systematic runs beside its seeds.
func (p *planner) wantsEnumeration() bool {
	if p.opt.Ordinary != nil {
		return p.byDefault || p.bound() >= 0
	}
	return p.env.OnlySites() || p.env.Sites != env.SitesOff && p.seeds() >= search.LeastSeeds
}

// listJobs makes the list of jobs.
func (p *planner) listJobs() (jobs, error) {
	e := p.env
	switch {
	case e.ShrinkDir != "":
		return p.planShrink(e.ShrinkDir)
	case e.Recheck != "":
		return p.planRecheck(e.Recheck)
	case e.Replay != "":
		return p.planReplay(e.Replay)
	case e.Schedule != "":
		return p.planSchedule(e.Schedule)
	case e.Run != nil && p.opt.Ordinary != nil && e.Run.Seed == search.EnumerationSeed && e.Run.Guided() == "":
		return jobs{enumerates: true, baseSeed: p.opt.BaseSeed}, nil
	case e.Run != nil:
		return jobs{seeds: 1, run: func(int) artifact.Run { return *e.Run }}, nil
	case e.SeedList != nil:
		first, every, count := e.Share(len(e.SeedList))
		p.skipEmpty(count, len(e.SeedList))
		return jobs{seeds: count, run: func(i int) artifact.Run { return e.SeedList[first+i*every] }}, nil
	}
	pinned, err := pinJobs(p.test)
	if err != nil {
		return jobs{}, err
	}
	orphans, err := pins.Orphans(p.test)
	if err != nil {
		return jobs{}, err
	}
	base := p.opt.BaseSeed
	if e.Explore {
		base = exploreBase()
		p.t.Logf("faultline: exploring the seeds derived from %sBASE_SEED=%s", env.Prefix, env.FormatSeed(base))
	}
	from := Seeds(p.test.Name, base)
	first, every, count := e.Share(p.seeds())
	if first > 0 || e.From != nil {
		pinned, orphans = nil, nil // they are the first shard's
	} else {
		p.function.ExpectPins(p.test)
	}
	if e.From != nil {
		first += *e.From
	}
	selected, err := selectedRuns(p.test.SelectedSubtests())
	if err != nil {
		return jobs{}, err
	}
	pinned = append(pinned, selected...)
	enumerates := p.wantsEnumeration() && first == 0 && e.From == nil
	if len(pinned) == 0 && !enumerates {
		p.skipEmpty(count, p.opt.Seeds)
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
func (p *planner) skipEmpty(count, of int) {
	if count == 0 {
		p.t.Skipf("faultline: shard %d/%d is empty: there are only %s; use fewer shards or more seeds", p.env.Shard, p.env.Shards, human.Plural(of, "seed"))
	}
}

// seeds returns how many seeds of the list run, in all shards together.
func (p *planner) seeds() int {
	if p.isEndless() {
		return env.MaxSeeds
	}
	return p.opt.Seeds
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
