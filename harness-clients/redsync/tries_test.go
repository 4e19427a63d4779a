package redsync

import (
	"errors"
	"testing"
	"time"

	"github.com/go-redsync/redsync/v4"
	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/faultline"
)

// TestLateRelease shows why the programs try only once in each call of Lock. All tries of a call
// use the same value. If a partition delays the release that follows a failed try, that release
// also frees the lock that a later try has taken.
func TestLateRelease(t *testing.T) {
	if testing.Short() {
		t.Skip("builds a test binary with the simulated runtime")
	}
	faultline.ContinueSimulated(t)
	opt := faultline.Options{Duration: 8 * time.Second, Seeds: 1}
	opt.Net.Link.Latency = 50 * time.Millisecond // without jitter, so that the partition can be aimed
	t.Run("SeveralTries", func(t *testing.T) { faultline.ExpectFailure(t, opt, exclusive, lateRelease(5)) })
	t.Run("OneTry", func(t *testing.T) { faultline.Run(t, opt, lateRelease(1)) })
}

// lateRelease cuts c1 off between a failed try and its release. Then c1 takes the lock, and c2
// asks for it too.
func lateRelease(tries int) func(w *faultline.World) {
	return func(w *faultline.World) {
		w.GoServers(len(servers), func(*faultline.Node) { serve() })
		holders := &holders{world: w}
		refusal := errors.New("c2 has not been refused")
		w.GoClient("c1", func(c *faultline.Client) {
			lock := connect().NewMutex("job", redsync.WithTries(tries), redsync.WithRetryDelay(500*time.Millisecond))
			sleepUntil(c, longest+100*time.Millisecond)
			must(lock.Lock()) // connects, and loads the script of Unlock into the servers
			_, err := lock.Unlock()
			must(err)
			sleepUntil(c, 5*time.Second)
			for lock.Lock() != nil {
				c.Sleep(500 * time.Millisecond)
			}
			holders.take(c, time.Until(lock.Until()))
		})
		w.GoClient("c2", func(c *faultline.Client) {
			lock := connect().NewMutex("job")
			sleepUntil(c, 4400*time.Millisecond)
			must(lock.Lock())
			sleepUntil(c, 5200*time.Millisecond)
			_, err := lock.Unlock()
			must(err)
			sleepUntil(c, 7500*time.Millisecond)
			if lock.TryLock() == nil {
				holders.take(c, time.Until(lock.Until()))
			} else {
				refusal = nil
			}
		})
		w.Final("c1 keeps the lock", func() error { return refusal })
		w.Script(fault.Fault{Kind: fault.Partition, At: 5090 * time.Millisecond, For: 700 * time.Millisecond, Target: fault.Target{Nodes: []string{"c1"}}})
	}
}

func sleepUntil(c *faultline.Client, at time.Duration) { c.Sleep(at - time.Duration(c.Sim().Now())) }

// must fails the run of a program that has an unexpected error.
func must(err error) {
	if err != nil {
		panic(err)
	}
}
