package mutant

import (
	"runtime/metrics"
	"time"

	"github.com/hmdsefi/faultline/internal/cputime"
	"github.com/hmdsefi/faultline/internal/protocol"
)

const meterInterval = 100 * time.Millisecond

// Meter measures the run that begins now, until stop is called. If the run exceeds a limit that is not zero, another
// goroutine calls exceeded once.
//
// The watchdogs of a run look at one event at a time. They miss a mutant that makes millions of short events.
func Meter(limit protocol.Usage, exceeded func(protocol.Excess)) (stop func() protocol.Usage) {
	ended, result := make(chan struct{}), make(chan protocol.Usage)
	go func() {
		watch := cputime.Stopwatch{Interval: meterInterval}
		watch.Reset(time.Now())
		tick := time.NewTicker(meterInterval)
		defer tick.Stop()
		var used protocol.Usage
		for {
			select {
			case <-ended:
				result <- used
				return
			case now := <-tick.C:
				used = protocol.Usage{Time: watch.Tick(now), Memory: max(used.Memory, memory())}
			}
			if limit != (protocol.Usage{}) && (used.Time > limit.Time || used.Memory > limit.Memory) {
				exceeded(protocol.Excess{IsMemory: used.Memory > limit.Memory, IsFaultless: switches.preparing.Load()})
				limit = protocol.Usage{}
			}
		}
	}()
	return func() protocol.Usage {
		close(ended)
		return <-result
	}
}

// memory returns how many bytes the Go runtime has mapped.
func memory() uint64 {
	sample := []metrics.Sample{{Name: "/memory/classes/total:bytes"}}
	metrics.Read(sample)
	return sample[0].Value.Uint64()
}
