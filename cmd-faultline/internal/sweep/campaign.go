package sweep

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hmdsefi/faultline/cmd-faultline/internal/findings"
	"github.com/hmdsefi/faultline/cmd-faultline/internal/queue"
	"github.com/hmdsefi/faultline/human"
)

// Options say how far a campaign goes.
type Options struct {
	Pattern   string        // of the tests, as go test -run takes it
	Seeds     int64         // seeds of each test's list; 0 means no limit
	For       time.Duration // real time; 0 means no limit
	Processes int           // that run at the same time in this one's worker; 0 leaves all to others
	Artifacts string        // directory for those of findings
	FirstSeed time.Duration // real time that a test may take for it; 0 means ten minutes
	LookEvery time.Duration // for workers that have nothing to do; 0 means a second
}

// Campaign runs parts of the lists of seeds of several tests.
type Campaign struct {
	Options
	File  *findings.File         // open for a sweep
	Queue *queue.Queue           // that workers take jobs from
	News  func(findings.Finding) // is called with each finding that is new or has come back
	Say   func(string)           // gets a line when something happens that people want to know

	sender     *queue.Sender
	unanswered atomic.Int64 // jobs that no worker has answered

	mu      sync.Mutex
	targets []*target
	news    []findings.Finding
	began   time.Time
	phase   string // what it does before it runs seeds
	seeds   int64  // that this campaign has run
	virtual findings.VirtualTime
	failed  error // ends the campaign
}

// target is a test of the campaign.
type target struct {
	test   findings.Test
	binary *Binary
	taken  []findings.Part // that were run, or are being run
	fresh  int64           // index behind the seeds that other versions have run; 0 if that does not matter
	spent  time.Duration   // real time of all processes
	seeds  int64           // that this campaign has run
	broken error           // why it is not run any more
	begun  bool            // this campaign has handed out a part of it

	sitesDue   bool           // its call sites have yet to be searched
	hasBatches bool           // some seed has shown that
	searched   map[string]int // counts the runs of this campaign for each systematic search
}

// Run runs the campaign until its end, or that of the context. What it has found so far is in
// the file, whatever the error is.
func (c *Campaign) Run(ctx context.Context, binaries []*Binary) error {
	c.mu.Lock() // Status may be called already
	c.began = time.Now()
	c.mu.Unlock()
	if err := c.File.BeginSweep(); err != nil {
		return err
	}
	for i, b := range binaries {
		if err := c.discover(ctx, b, fmt.Sprintf("package %d of %d", i+1, len(binaries))); err != nil {
			return err
		}
	}
	if ctx.Err() != nil {
		return nil
	}
	if len(c.targets) == 0 {
		return errors.New("none of these tests calls faultline.Run; say which do with --run")
	}
	if c.Queue.Shared() {
		c.enter("sending the tests to the queue")
	}
	stopWorker, err := c.openQueue(ctx, binaries)
	if err != nil {
		return err
	}
	defer stopWorker()
	caller := ctx
	ctx, giveUp := context.WithCancel(ctx)
	defer giveUp()
	limited := ctx // what is begun before the time is over may end
	if c.For > 0 {
		var stop context.CancelFunc
		limited, stop = context.WithTimeout(ctx, c.For)
		defer stop()
	}
	go c.watchWorkers(ctx, limited, giveUp)
	c.enter("checking what earlier sweeps have found")
	if err := c.each(func(t *target) error { return errors.Join(c.recheck(ctx, limited, t), c.shrinkRest(ctx, limited, t)) }); err != nil {
		return err
	}
	c.enter("")
	c.runAll(ctx, limited)
	if c.failed != nil || caller.Err() != nil {
		return c.failed
	}
	if err := c.Queue.Stalled(); err != nil {
		return err
	}
	if c.seeds == 0 && c.unanswered.Load() > 0 && c.Queue.Shared() {
		return fmt.Errorf("no seed ran in %v, because no worker responded; start one with 'faultline worker --nats %s', or raise --processes", c.For, c.Queue.Name())
	}
	return nil
}

// enter notes what the campaign does from now on; empty means that it runs seeds.
func (c *Campaign) enter(phase string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.phase = phase
}

// openQueue makes the queue ready and starts a worker in this process. The result ends both.
func (c *Campaign) openQueue(ctx context.Context, binaries []*Binary) (end func(), err error) {
	if c.sender, err = c.Queue.NewSender(ctx, jobFormat()); err != nil {
		return nil, err
	}
	if c.Queue.Shared() && c.sender.HasOtherWorkers(ctx) {
		c.Say("some workers have another version of faultline, so they get no jobs of this sweep; install this version on them")
	}
	dir, err := tempDir() // for the tests of other sweeps that share the queue
	if err != nil {
		c.sender.Close()
		return nil, err
	}
	closeAll := func() {
		c.sender.Close()
		_ = os.RemoveAll(dir)
	}
	w := &Worker{Queue: c.Queue, Processes: c.Processes, Dir: dir, Say: c.Say, own: map[string]*Binary{}}
	for _, b := range binaries {
		w.own[b.version()] = b
		if c.Queue.Shared() && ctx.Err() == nil {
			if err := c.upload(ctx, b); err != nil {
				closeAll()
				return nil, err
			}
		}
	}
	working, stop := context.WithCancel(context.WithoutCancel(ctx)) // jobs end before the worker does
	var worker sync.WaitGroup
	worker.Go(func() {
		if err := w.Run(working); err != nil {
			c.Say(err.Error())
		}
	})
	return func() {
		stop()
		worker.Wait()
		closeAll()
	}, nil
}

// patience is how often in a row there may be no worker.
const patience = 10

// watchWorkers warns if no worker takes the jobs. Once the campaign's time is up, it gives up if there
// is still no worker, or if the queue cannot store data.
func (c *Campaign) watchWorkers(ctx, limited context.Context, giveUp func()) {
	look := time.NewTicker(cmp.Or(c.LookEvery, time.Second))
	defer look.Stop()
	for alone := 0; ; {
		select {
		case <-ctx.Done():
			return
		case <-look.C:
		}
		if limited.Err() != nil && c.Queue.Stalled() != nil {
			giveUp()
		}
		load, err := c.sender.Load(ctx)
		if err != nil {
			continue
		}
		if alone++; load.Idle+load.Running > 0 {
			alone = 0
		}
		if alone == patience {
			c.Say("no worker takes the seeds; 'faultline worker --nats " + c.Queue.Name() + "' starts one")
		}
		if alone >= patience && limited.Err() != nil {
			giveUp()
		}
	}
}

// runAll runs parts, as many at the same time as there are workers for, until there are none.
func (c *Campaign) runAll(ctx, limited context.Context) {
	var all sync.WaitGroup
	more, last := context.WithCancel(limited) // until a part is the last one
	defer last()
	start := func() {
		all.Go(func() {
			defer last()
			for c.runNext(ctx, limited) {
			}
		})
	}
	for range max(c.Processes, 1) {
		start()
	}
	look := time.NewTicker(cmp.Or(c.LookEvery, time.Second))
	defer look.Stop()
	for more.Err() == nil {
		select {
		case <-more.Done():
			continue
		case <-look.C:
		}
		load, _ := c.sender.Load(more)
		for range load.Idle - load.Unsent {
			start()
		}
	}
	all.Wait()
}

// each calls f for all targets, as many at the same time as there are processes.
func (c *Campaign) each(f func(*target) error) error {
	var all sync.WaitGroup
	slots := make(chan struct{}, max(c.Processes, 1))
	failed := make([]error, len(c.targets))
	for i, t := range c.targets {
		slots <- struct{}{}
		all.Go(func() {
			defer func() { <-slots }()
			failed[i] = f(t)
		})
	}
	all.Wait()
	return errors.Join(failed...)
}

// recheck finds out whether what was found in other versions of the code is still there.
func (c *Campaign) recheck(ctx, limited context.Context, t *target) error {
	list, err := c.File.Unchecked(t.test)
	if err != nil {
		return err
	}
	for i, f := range list {
		if limited.Err() != nil && ctx.Err() == nil {
			c.Say(fmt.Sprintf("there was no time to check %s of %s in this version", human.Plural(len(list)-i, "finding"), t.test.Name))
			return nil
		}
		var checked outcome
		err := c.do(ctx, t, job{Check: &f}, func(o outcome) error {
			checked = o
			return nil
		})
		if ctx.Err() != nil {
			return nil // the next sweep does it
		}
		if err != nil {
			return err
		}
		if checked.Error != "" {
			why, _, _ := strings.Cut(checked.Error, "\n")
			c.Say(fmt.Sprintf("finding %d cannot be checked in this version: %s", f.ID, why))
			continue
		}
		was := f.State
		if f, err = c.File.Recheck(f.ID, t.test, checked.State); err != nil {
			return err
		}
		if f.State != was && f.State.IsNews() {
			c.tell(f)
		}
	}
	return nil
}

// shrinkRest shrinks the findings that earlier sweeps had no time for. A failure to shrink is only
// a warning, because an error would stop every later sweep before its first seed.
func (c *Campaign) shrinkRest(ctx, limited context.Context, t *target) error {
	list, err := c.File.Unshrunk(t.test)
	for _, f := range list {
		if limited.Err() != nil || t.broken != nil {
			break
		}
		if err := c.shrink(ctx, t, f); err != nil {
			c.Say(fmt.Sprintf("finding %d cannot be shrunk: %v", f.ID, err))
		}
	}
	return err
}

// runNext runs the next part. It reports whether there may be another one.
func (c *Campaign) runNext(ctx, limited context.Context) bool {
	t, j := c.take(limited)
	if t == nil {
		return false
	}
	runJob := c.runPart
	if j.Sites != nil {
		runJob = c.searchSites
	}
	found, err := runJob(limited, t, j)
	for _, f := range found {
		if f.State.IsNews() {
			c.tell(f)
		}
	}
	for _, f := range found {
		if err == nil {
			err = c.shrink(ctx, t, f)
		}
	}
	if err != nil {
		c.mu.Lock()
		defer c.mu.Unlock()
		c.failed = errors.Join(c.failed, err)
		return false
	}
	return true
}

// runPart has a worker run seeds, and returns the findings that have to be shrunk.
func (c *Campaign) runPart(ctx context.Context, t *target, j job) (found []findings.Finding, err error) {
	left := *j.Part
	err = c.do(ctx, t, j, func(o outcome) (err error) {
		left.First = o.Result.After
		found, err = c.save(t, o)
		return err
	})
	c.giveBack(t, left)
	return found, err
}

// giveBack lets others take a part that was not run.
func (c *Campaign) giveBack(t *target, part findings.Part) {
	c.mu.Lock()
	defer c.mu.Unlock()
	t.taken = without(t.taken, part)
}

// save records the result of a part.
func (c *Campaign) save(t *target, o outcome) ([]findings.Finding, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	r := o.Result
	t.spent += o.Took
	if err := o.err(); err != nil {
		t.broken = err
	}
	t.hasBatches = t.hasBatches || o.HasBatches
	for _, s := range o.Searched {
		t.searched[s.Search] += s.Runs
	}
	if r.Len() == 0 && len(r.Failures) == 0 && len(r.Properties) == 0 {
		return nil, nil
	}
	if r.Len() == 0 { // its failures are those of a search
		r.Part = findings.Part{}
	}
	found, err := c.File.Save(t.test, r)
	if err != nil {
		return nil, err
	}
	t.seeds += r.Len()
	c.seeds += r.Len()
	c.virtual += r.Virtual
	return found, nil
}

// shrink keeps the shrunk schedule of a finding, and its artifact.
func (c *Campaign) shrink(ctx context.Context, t *target, f findings.Finding) error {
	if f.Kind == KindCrash { // it cannot report anything
		return nil
	}
	root, err := filepath.Abs(filepath.Join(c.Artifacts, strconv.FormatInt(f.ID, 10))) // seeds repeat after a change of the code
	if err != nil {
		return err
	}
	err = c.do(ctx, t, job{Shrink: &f}, func(o outcome) error {
		if ctx.Err() != nil || o.Error != "" || o.Schedule == nil && len(f.Schedule) > 0 {
			return o.err()
		}
		if o.Schedule == nil { // later sweeps need not try again
			return c.File.SetSchedule(f.ID, []byte{}, "")
		}
		dir, err := artifactDir(root, t.test, f)
		if err != nil {
			return err
		}
		if err := unpackArtifact(o.Artifact, dir, o.Paths, paths{t.binary.Dir, root}); err != nil {
			return err
		}
		return c.File.SetSchedule(f.ID, o.Schedule, dir)
	})
	if ctx.Err() != nil {
		return nil // the next sweep does it
	}
	return err
}

func (c *Campaign) tell(f findings.Finding) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.news = append(c.news, f)
	if c.News != nil {
		c.News(f)
	}
}

// partTime is the real time that a part should take: much longer than the start of a process,
// and short enough to share the work and to lose little.
const partTime = 5 * time.Second

// take chooses the next part, of the test that has had the least time. It returns nil at the end.
func (c *Campaign) take(ctx context.Context) (*target, job) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if ctx.Err() != nil || c.failed != nil {
		return nil, job{}
	}
	for _, t := range c.targets {
		if t.sitesDue && t.broken == nil {
			t.sitesDue = false
			return t, job{Sites: c.newSitesJob()}
		}
	}
	var next *target
	var part findings.Part
	for _, t := range c.targets {
		if t.broken != nil || next != nil && next.spent <= t.spent {
			continue
		}
		p := firstGap(t.taken, t.fresh, t.partLength(), c.Seeds)
		if p.Len() == 0 {
			p = firstGap(t.taken, 0, t.partLength(), c.Seeds)
		}
		if p.Len() > 0 {
			next, part = t, p
		}
	}
	if next == nil {
		return nil, job{}
	}
	// A test runs only the first seed of its list twice. A campaign that starts further on has to
	// ask for the determinism check.
	twice := !next.begun && part.First > 0 && !determinismCheckIsOff()
	if twice {
		part.After = part.First + 1
	}
	next.begun = true
	next.spent += time.Millisecond // so that others have their turn until it is known
	next.taken = with(next.taken, part)
	return next, job{Part: &part, Twice: twice, HasBatches: next.hasBatches}
}

// partLength returns how many seeds take partTime.
func (t *target) partLength() int64 {
	const first, most = 20, 10_000
	if t.seeds == 0 {
		return first
	}
	return min(max(int64(partTime)*t.seeds/max(int64(t.spent), 1), 1), most)
}
