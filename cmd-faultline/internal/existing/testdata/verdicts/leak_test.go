package verdicts

import (
	"context"
	"runtime"
	"sync"
	"testing"
	"time"
	"weak"
)

// owner has a worker that leaks unless somebody closes jobs.
type owner struct {
	mu   sync.Mutex
	pool sync.Pool
	jobs chan int
}

func newOwner() *owner {
	o := &owner{jobs: make(chan int)}
	go func() {
		for range o.jobs {
		}
		runtime.KeepAlive(o)
	}()
	return o
}

func (o *owner) close() { close(o.jobs) }

var shared sync.Pool

func TestLeakPoolField(*testing.T)    { newOwner().pool.Put(new(int)) }
func TestLeakInPool(*testing.T)       { shared.Put(newOwner()) }
func TestLeakStoppedTimer(*testing.T) { time.AfterFunc(time.Hour, newOwner().close).Stop() }
func TestLeakWeakPointer(*testing.T)  { weak.Make(newOwner()) }
func TestLeakOwnFinalizer(*testing.T) { runtime.SetFinalizer(newOwner(), (*owner).close) }

func TestLeakCanceledContext(t *testing.T) {
	_, cancel := context.WithTimeout(context.WithValue(context.Background(), t, newOwner()), time.Hour)
	cancel()
}

func TestLeakLeftLocked(*testing.T) { go newOwner().mu.Lock() }

func TestTimerEndsWorker(*testing.T) { time.AfterFunc(time.Hour, newOwner().close) }

func TestFinalizerEndsWorker(*testing.T) {
	o := newOwner()
	runtime.SetFinalizer(new([4]int), func(*[4]int) { o.close() })
}
