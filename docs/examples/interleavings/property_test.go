package interleavings

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/faultline"
)

// generate returns a random program. A thread does not wait for a channel while it holds the mutex.
func generate(r *rand.Rand) *program {
	p := &program{capacity: [2]int{0, 1}}
	kinds := [][]int{{load, add, lock, lock, tryLock}, {add, send, send, trySend, receive, receive, tryReceive}, {load, add, lock, send, receive}}[r.IntN(3)]
	threads := 2 + r.IntN(2)
	for range threads {
		var ops []operation
		for len(ops) < 5-threads {
			o := operation{kinds[r.IntN(len(kinds))], r.IntN(2)}
			if ops = append(ops, o); o.kind != lock && o.kind != tryLock {
				continue
			}
			if r.IntN(2) == 0 {
				ops = append(ops, operation{r.IntN(2), r.IntN(2)})
			}
			ops = append(ops, operation{kind: unlock})
		}
		p.threads = append(p.threads, ops)
	}
	return p
}

// shared is what the goroutines of a program use.
type shared struct {
	values   [2]atomic.Int32
	channels [2]chan int
	mu       sync.Mutex
	guarded  int
	quit     chan struct{}
}

// run runs a program with goroutines, and returns its outcome.
func (p *program) run() outcome {
	s := &shared{channels: [2]chan int{make(chan int, p.capacity[0]), make(chan int, p.capacity[1])}, quit: make(chan struct{})}
	var results outcome
	for t, ops := range p.threads {
		go func() {
			holds := false
			for i, o := range ops {
				result := s.do(o, message(t, i), &holds)
				if result == 0 {
					return
				}
				results[t][i] = result
			}
		}()
	}
	time.Sleep(time.Second) // until no goroutine can go on
	close(s.quit)
	return results
}

// do returns the result of an operation, or 0 if the program has ended meanwhile.
func (s *shared) do(o operation, message int, holds *bool) (result int) {
	switch o.kind {
	case load:
		return int(s.values[o.on].Load()) + 1
	case add:
		return int(s.values[o.on].Add(1))
	case lock, tryLock:
		if o.kind == lock {
			s.mu.Lock()
		} else if !s.mu.TryLock() {
			return refused
		}
		*holds = true
		s.guarded++
		return s.guarded
	case unlock:
		if !*holds {
			return refused
		}
		*holds = false
		s.mu.Unlock()
		return done
	case send:
		select {
		case s.channels[o.on] <- message:
			return done
		case <-s.quit:
		}
	case trySend:
		select {
		case s.channels[o.on] <- message:
			return done
		default:
			return refused
		}
	case receive:
		select {
		case result = <-s.channels[0]:
		case result = <-s.channels[1]:
		case <-s.quit:
		}
	case tryReceive:
		select {
		case result = <-s.channels[o.on]:
		default:
			return refused
		}
	}
	return result
}

// The systematic search finds exactly the outcomes that the model lists for the same bound.
func TestSearchFindsAllOutcomes(t *testing.T) {
	skipWithRaceDetector(t, "the results are read without synchronization, which the model lacks")
	faultline.ContinueSimulated(t)
	programs, largest := 24, 1
	if os.Getenv("THOROUGH") != "" {
		programs, largest = 300, 2
	}
	t.Setenv("FAULTLINE_SEED", "0") // no random schedules
	grew := 0
	for n := range programs {
		p := generate(rand.New(rand.NewPCG(uint64(n), 0)))
		for bound := range largest + 1 {
			t.Run(fmt.Sprintf("program %d with %d", n, bound), func(t *testing.T) {
				t.Setenv("FAULTLINE_PREEMPTIONS", fmt.Sprint(bound))
				got := map[outcome]bool{}
				faultline.Test(t, func(*testing.T) { got[p.run()] = true })
				if want := p.outcomes(bound); !maps.Equal(got, want) {
					t.Errorf("program %v:\n got %v\nwant %v", p.threads, got, want)
				}
			})
		}
		if len(p.outcomes(largest)) > len(p.outcomes(largest-1)) {
			grew++
		}
	}
	if grew < programs/(10*largest) { // a second preemption adds outcomes less often than the first
		t.Errorf("the bound matters for only %d of %d programs", grew, programs)
	}
}
