package testprogram

import (
	"context"
	"expvar"
	"fmt"
	"runtime"
	"sync/atomic"
	"testing"
	"time"
	"unsafe"
)

// useShortTimes has the operations whose durations are zero, or short enough for a stall to matter.
func (s *stage) useShortTimes(o Operation, _ int, _ func()) any {
	short := time.Duration(3+7*o.On) * time.Millisecond
	add := func() { s.Yield(); s.values[0].Add(10) }
	switch o.Name {
	case "zeroFunc":
		time.AfterFunc(0, add)
	case "stopZeroFunc":
		timer := time.AfterFunc(0, add)
		s.Yield()
		return timer.Stop()
	case "zeroContext":
		ctx, cancel := context.WithTimeout(s.ctx, time.Duration(o.On))
		defer cancel()
		return ctx.Err() != nil
	case "zeroSleep":
		time.Sleep(0)
	case "zeroTimer":
		return s.timer.Reset(0)
	case "pollTimer":
		return hasFired(s.timer)
	case "briefTimer":
		return hasFired(time.NewTimer(time.Duration(o.On)))
	case "nap":
		time.Sleep(short)
	case "longNap":
		time.Sleep(50*time.Millisecond + short)
	case "receiveLater":
		return s.receiveWithin(50*time.Millisecond + short)
	case "funcSoon":
		time.AfterFunc(short, add)
	case "receiveSoon":
		return s.receiveWithin(short)
	default:
		return nil
	}
	return true
}

func (s *stage) receiveWithin(timeout time.Duration) any {
	select {
	case v := <-s.channels[0]:
		return v
	case <-time.After(timeout):
		return false
	}
}

func hasFired(timer *time.Timer) bool {
	select {
	case <-timer.C:
		return true
	default:
		return false
	}
}

// useHiddenSteps has the operations whose steps or conflicts are hard for the runtime to see.
func (s *stage) useHiddenSteps(o Operation, id int, _ func()) any {
	switch o.Name {
	case "poolGet":
		return fmt.Sprint(s.pool.Get())
	case "poolPut":
		s.pool.Put(id) //nolint:staticcheck // an outcome prints the value
	case "poolBorrow":
		object := s.pool.Get()
		s.Yield()
		s.pool.Put(object)
		return fmt.Sprint(object)
	case "cleanUp":
		s.Test(func(t *testing.T) {
			t.Cleanup(s.table.Clear)
			t.Cleanup(s.Yield)
			t.Cleanup(s.cancel)
		})
	case "setenvInTest":
		s.Test(func(t *testing.T) {
			t.Setenv("SCRIPT", "outer")
			t.Cleanup(s.Yield)
			t.Setenv("SCRIPT", "inner")
			s.Yield()
		})
	case "stopAll":
		for _, stop := range []func(){s.cancel, s.Yield, s.table.Clear} {
			stop()
		}
	case "lookTwice":
		canceled := s.ctx.Err() != nil
		s.Yield()
		_, stored := s.table.Load(0)
		return fmt.Sprint(canceled, stored)
	case "countBoth":
		s.counter.Add(1)
		s.Yield()
		s.sum.Add(1)
	case "printBoth":
		text := ""
		for _, v := range []expvar.Var{&s.counter, &s.sum} {
			text += fmt.Sprint(v)
			s.Yield()
		}
		return text
	case "addWide":
		return s.wide.Add(1 << 32)
	case "loadHalf":
		return (*[2]atomic.Uint32)(unsafe.Pointer(&s.wide))[1].Load()
	case "goroutines":
		return runtime.NumGoroutine() - s.others
	default:
		return nil
	}
	return true
}
