package mutate

import (
	"context"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hmdsefi/faultline/human"
	"github.com/hmdsefi/faultline/internal/protocol"
)

const progressInterval = 20 * time.Second

// progress shows how far a stage of the work has come.
type progress struct {
	mu          sync.Mutex
	done, total int
	began       time.Time
}

// show says now and then what describe returns, with the time that is left, until stop is called.
func (p *progress) show(o *Options, describe func() string) (stop func()) {
	p.began = time.Now()
	return every(progressInterval, func() {
		p.mu.Lock()
		defer p.mu.Unlock()
		text := describe()
		if p.done > 0 && p.done < p.total {
			left := time.Since(p.began) / time.Duration(p.done) * time.Duration(p.total-p.done)
			text += fmt.Sprintf("; about %v left", left.Round(time.Second))
		}
		o.say("%s", text)
	})
}

// step counts a finished piece of work.
func (p *progress) step() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.done++
}

// showRuns says now and then how far a test has come without a mutant, until stop is called. One run can take long.
func (o *Options) showRuns(test string) (begins func(protocol.RunName), stop func()) {
	var runs atomic.Int64
	stop = every(progressInterval, func() {
		o.say("still running %s without a mutant: %s so far", test, human.Plural(int(runs.Load()), "run"))
	})
	return func(protocol.RunName) { runs.Add(1) }, stop
}

// every calls do in another goroutine, until stop is called.
func every(interval time.Duration, do func()) (stop func()) {
	ended := make(chan struct{})
	var calling sync.WaitGroup
	calling.Go(func() {
		for tick := time.Tick(interval); ; {
			select {
			case <-ended:
				return
			case <-tick:
				do()
			}
		}
	})
	return func() { close(ended); calling.Wait() }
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
