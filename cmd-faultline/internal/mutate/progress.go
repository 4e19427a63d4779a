package mutate

import (
	"context"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hmdsefi/faultline/human"
	"github.com/hmdsefi/faultline/internal/protocol"
)

const progressInterval = 10 * time.Second

// tryAll gives each mutant of a report its verdict, and shows the progress.
func (j *judge) tryAll(ctx context.Context, r *Report, journal *journal) error {
	var open []*Mutant
	kept := 0
	for _, m := range shuffled(r.Mutants) {
		if v, ok := journal.verdicts[m.ID]; ok {
			m.Verdict = v
			kept++
		} else if m.Verdict = j.glance(m); m.Result == "" {
			open = append(open, m)
		}
	}
	o := &r.options
	if kept > 0 {
		o.say("keeping the verdicts on %s from the last run", human.Plural(kept, "mutant"))
	}
	o.say("trying %d of %s, in %s", len(open), human.Plural(len(r.Mutants), "mutant"), human.Plural(o.Parallel, "process"))

	var mu sync.Mutex
	began, shown, done := time.Now(), time.Now(), 0
	return inParallel(ctx, o.Parallel, open, func(ctx context.Context, _ int, m *Mutant) error {
		v, err := j.try(ctx, m)
		if err != nil {
			return err
		}
		mu.Lock()
		defer mu.Unlock()
		m.Verdict = v
		if done++; time.Since(shown) >= progressInterval && done < len(open) {
			shown = time.Now()
			left := time.Since(began) / time.Duration(done) * time.Duration(len(open)-done)
			o.say("%d of %d tried: %d caught, %d unnoticed; about %v left", done, len(open), r.Count(Caught), r.Count(Unnoticed), left.Round(time.Second))
		}
		return journal.add(m)
	})
}

// showRuns says now and then how far a test has come without a mutant, until stop is called. One run can take long.
func (o *Options) showRuns(test string) (begins func(protocol.RunName), stop func()) {
	var runs atomic.Int64
	ended := make(chan struct{})
	var showing sync.WaitGroup
	showing.Go(func() {
		for tick := time.Tick(3 * progressInterval); ; {
			select {
			case <-ended:
				return
			case <-tick:
				o.say("still running %s without a mutant: %s so far", test, human.Plural(int(runs.Load()), "run"))
			}
		}
	})
	return func(protocol.RunName) { runs.Add(1) }, func() { close(ended); showing.Wait() }
}

// inParallel calls do for each item, in that many goroutines. The first error cancels the other calls.
func inParallel[T any](ctx context.Context, width int, items []T, do func(ctx context.Context, i int, item T) error) error {
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	var running sync.WaitGroup
	slots := make(chan struct{}, width)
	for i, item := range items {
		if slots <- struct{}{}; ctx.Err() != nil {
			break
		}
		running.Go(func() {
			defer func() { <-slots }()
			if err := do(ctx, i, item); err != nil {
				cancel(err)
			}
		})
	}
	running.Wait()
	return context.Cause(ctx)
}
