package sweep

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/hmdsefi/faultline/cmd-faultline/internal/findings"
)

// discover adds the tests of a binary that run seeds. place is that of the binary among all.
func (c *Campaign) discover(ctx context.Context, b *Binary, place string) error {
	c.enter(place + ": starting the tests of " + b.Package)
	p, w, err := runFirst(ctx, b, c.Pattern, cmp.Or(c.FirstSeed, firstSeed), func(test string) { c.enter(place + ": running " + test + " of " + b.Package) })
	if err != nil || ctx.Err() != nil {
		return err
	}
	var seeded []string
	for _, l := range p.lines {
		if !slices.Contains(seeded, l.Test) {
			seeded = append(seeded, l.Test)
		}
	}
	for _, name := range seeded {
		if err := c.addTarget(b, name, nil); err != nil {
			return err
		}
	}
	for _, t := range unrelated(w.failed, seeded) {
		why := fmt.Errorf("%s of %s fails without running a seed; fix it, or leave it out with --run\n%s", t.name, b.Package, t.output)
		if err := c.addTarget(b, t.name, why); err != nil {
			return err
		}
	}
	for _, t := range unrelated(w.skipped, seeded) {
		if strings.Contains(t.output, "FAULTLINE_PROGRAMS") { // its programs cannot run here; other skips are the test's choice
			c.Say(fmt.Sprintf("%s of %s is skipped, so none of its seeds run\n%s", t.name, b.Package, t.output))
		}
	}
	return nil
}

// addTarget adds a test of a binary. broken, unless nil, says why it cannot be run.
func (c *Campaign) addTarget(b *Binary, name string, broken error) error {
	t := &target{test: findings.Test{Package: b.Package, Name: name, Code: b.Code, Revision: b.Revision}, binary: b, broken: broken}
	err := c.File.AddTest(&t.test)
	if err == nil {
		t.taken, err = c.File.Done(t.test)
	}
	if err == nil && c.Seeds == 0 {
		t.fresh, err = c.File.Reached(t.test)
	}
	if err != nil {
		return err
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.targets = append(c.targets, t)
	return nil
}

// unrelated returns the tests that are neither one of those with seeds, nor above or below one.
// Of a test and its subtests, it keeps the first one.
func unrelated(tests []endedTest, seeded []string) []endedTest {
	var list []endedTest
	covered := slices.Clone(seeded)
	for _, t := range tests {
		related := func(name string) bool {
			return strings.HasPrefix(name+"/", t.name+"/") || strings.HasPrefix(t.name, name+"/")
		}
		if !slices.ContainsFunc(covered, related) {
			list, covered = append(list, t), append(covered, t.name)
		}
	}
	return list
}

// firstSeed is how long a test may take that runs one seed. go test gives as much to a whole package.
const firstSeed = 10 * time.Minute

// runFirst runs one seed of each test, to find those that run seeds. It calls began with the name of
// each test. A test that takes longer than limit is an error. A process that crashes does not run the
// tests after it. If a seed is the reason, another one helps.
func runFirst(ctx context.Context, b *Binary, pattern string, limit time.Duration, began func(test string)) (*process, *watch, error) {
	const attempts = 3
	limited, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	for from := 1; ; from++ {
		w := newWatch(b, limit, began, func() { cancel(errHangs) })
		p, err := runWatched(limited, b, pattern, w,
			"FAULTLINE_SEEDS=1", fmt.Sprint("FAULTLINE_FROM=", from), "FAULTLINE_ARTIFACTS=off", "FAULTLINE_SHRINK=off")
		w.timer.Stop()
		if errors.Is(context.Cause(limited), errHangs) {
			return nil, nil, fmt.Errorf("%s of %s has not ended with its first seed after %v, so the tests behind it are not run; leave it out with --run", w.last, b.Package, limit)
		}
		if err != nil || p.state == nil || p.crash() == "" || stopped(ctx, p) {
			return p, w, err
		}
		if from == attempts {
			said := p.output
			if i := strings.LastIndex(said, runLine+w.last+"\n"); i >= 0 { // what others have said does not matter
				said = said[i+len(runLine+w.last):]
			}
			return nil, nil, fmt.Errorf("%s of %s ends the process, which %s, so the tests behind it are not run; leave it out with --run\n%s",
				w.last, b.Package, p.crash(), strings.TrimSpace(said))
		}
	}
}

var errHangs = errors.New("a test hangs")
