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
	"github.com/hmdsefi/faultline/internal/protocol"
	"github.com/hmdsefi/faultline/internal/testpattern"
	"github.com/hmdsefi/faultline/simgo/testbinary"
)

// discover adds the tests of a binary that run seeds. place is that of the binary among all.
func (c *Campaign) discover(ctx context.Context, b *Binary, place string) error {
	c.enter(place + ": starting the tests of " + b.Package)
	p, w, err := runFirst(ctx, b, c.Pattern, cmp.Or(c.FirstSeed, firstSeed), func(test string) { c.enter(place + ": running " + test + " of " + b.Package) })
	if err != nil || ctx.Err() != nil {
		return err
	}
	if b.inputs, err = b.hashInputs(repositoryRoot(ctx, b.Dir)); err != nil {
		return err
	}
	var seeded []string
	for _, l := range p.lines {
		if !slices.Contains(seeded, l.Test) {
			seeded = append(seeded, l.Test)
		}
	}
	for _, name := range seeded {
		own := slices.DeleteFunc(slices.Clone(p.lines), func(l protocol.Result) bool { return l.Test != name })
		if err := c.addTarget(b, name, own, nil); err != nil {
			return err
		}
	}
	for _, name := range w.skipped {
		c.Say(fmt.Sprintf("%s of %s is skipped, because its programs cannot run here; go test -v says why", name, b.Package))
	}
	for _, name := range unexplained(w.failed, p.lines) {
		if !slices.Contains(seeded, name) {
			err = errors.Join(err, c.addIfFailing(ctx, b, name))
		}
	}
	return err
}

// unexplained returns the failed tests whose failure no seed explains, counting the seeds of their
// parents and subtests. If a subtest is returned, its parents are not.
func unexplained(failed []string, lines []protocol.Result) []string {
	var list, explained []string
	for _, l := range lines {
		if l.HasFailed() {
			explained = append(explained, l.Test)
		}
	}
	for _, name := range failed {
		related := func(other string) bool {
			return testpattern.Contains(name, other) || testpattern.Contains(other, name)
		}
		if !slices.ContainsFunc(explained, related) {
			list, explained = append(list, name), append(explained, name)
		}
	}
	return list
}

// addIfFailing runs a failed test again without the variables of runFirst, which may have caused
// the failure. If it still fails, it is added as broken: it may have seeds that the sweep cannot reach.
func (c *Campaign) addIfFailing(ctx context.Context, b *Binary, name string) error {
	limited, cancel := context.WithTimeout(ctx, cmp.Or(c.FirstSeed, firstSeed))
	defer cancel()
	p, err := runWatched(limited, b, testpattern.Exact(name), nil)
	if err != nil {
		return err
	}
	hasFailed := p.state != nil && !p.state.Success() && !stopped(ctx, p)
	if !hasFailed || len(unexplained([]string{name}, p.lines)) == 0 {
		return nil
	}
	return c.addTarget(b, name, nil, fmt.Errorf("%s of %s fails, but not in a seed; fix it, or leave it out with --run\n%s", name, b.Package, strings.TrimSpace(p.output)))
}

// addTarget adds a test of a binary. lines has the results of its first seed. broken, unless nil, says why it cannot be run.
func (c *Campaign) addTarget(b *Binary, name string, lines []protocol.Result, broken error) error {
	t := &target{test: findings.Test{Package: b.Package, Name: name, Code: b.version(), Revision: b.Revision}, binary: b, broken: broken}
	t.searched = map[string]int{}
	for _, l := range lines {
		t.sitesDue = t.sitesDue || l.HasSites && (c.Seeds == 0 || c.Seeds >= leastSeedsForSearches)
		t.hasBatches = t.hasBatches || l.HasBatches
	}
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
			"FAULTLINE_SEEDS=1", fmt.Sprint("FAULTLINE_FROM=", from), "FAULTLINE_ARTIFACTS=off", "FAULTLINE_SHRINK=off",
			testbinary.InputsVariable+"="+b.inputsFile())
		w.timer.Stop()
		if errors.Is(context.Cause(limited), errHangs) {
			return nil, nil, fmt.Errorf("%s of %s has not ended with its first seed after %v, so the tests behind it are not run; leave it out with --run", w.last, b.Package, limit)
		}
		if err != nil || p.state == nil || p.crash() == "" || stopped(ctx, p) {
			return p, w, err
		}
		if from == attempts {
			said := p.output
			if _, own, ok := strings.CutLast(said, w.startLine); ok && w.startLine != "" { // what others have said does not matter
				said = own
			}
			return nil, nil, fmt.Errorf("%s of %s ends the process, which %s, so the tests behind it are not run; leave it out with --run\n%s",
				w.last, b.Package, p.crash(), strings.TrimSpace(said))
		}
	}
}

var errHangs = errors.New("a test hangs")
