package simgo_test

import (
	"crypto/sha256"
	"os"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/simgo"
	"github.com/hmdsefi/faultline/simgo/internal/testprogram"
)

func TestDeadlock(t *testing.T) {
	var none, found error
	nothingUnusual := kernel.Config{Replay: []kernel.Choice{}} // no goroutine stalls
	simulate(t, nothingUnusual, func(w *world) { w.AddNode("n1", w.rt.Main(testprogram.Deadlock)) }, func(w *world) {
		w.RunFor(time.Second)
		none = w.rt.Deadlock(kernel.Time(500 * time.Microsecond))
		found = w.rt.Deadlock(w.Now())
		w.mustPass(t)
	})
	if none != nil {
		t.Errorf("before it began: %v", none)
	}
	if found == nil {
		t.Fatal("not found")
	}
	text := found.Error()
	t.Log(text)
	for _, part := range []string{
		"\nthe goroutine of n1 started at deadlock.go:28 has waited for lock 1 since 0.001s; the goroutine of n1 started at deadlock.go:27 has locked it at deadlock.go:15",
		"\nthe goroutine of n1 started at deadlock.go:27 has waited for lock 2 since 0.001s; the goroutine of n1 started at deadlock.go:28 has locked it at deadlock.go:15",
		"testprogram.transfer\n",
	} {
		if !strings.Contains(text, part) {
			t.Errorf("it does not say %q", part)
		}
	}
}

// TestWhoHoldsLock lets goroutines wait for ever, and compares what the report says of the holder of
// the lock. No report is wanted for what can still be freed.
func TestWhoHoldsLock(t *testing.T) {
	for name, c := range map[string]struct {
		main func()
		want string
	}{
		"itself": {func() {
			var mu sync.Mutex
			mu.Lock()
			mu.Lock()
		}, "; it has locked it itself at report_test.go:"},
		"itself, as a reader": {func() {
			var mu sync.RWMutex
			mu.RLock()
			mu.Lock()
		}, "; it has locked it itself at report_test.go:"},
		"one that has ended": {func() {
			var mu sync.Mutex
			go mu.Lock()
			time.Sleep(time.Millisecond)
			mu.Lock()
		}, "; a goroutine of n1 has locked it at report_test.go:"},
		"a reader that has ended": {func() {
			var mu sync.RWMutex
			go func() { mu.RLock() }()
			time.Sleep(time.Millisecond)
			mu.Lock()
		}, "; a goroutine of n1 has locked it at report_test.go:"},
		"one with many locks": {func() {
			var shards [10]sync.Mutex
			go func() {
				for i := range shards {
					shards[i].Lock()
				}
				select {}
			}()
			time.Sleep(time.Millisecond)
			shards[9].Lock()
		}, "; the goroutine of n1 started at report_test.go:"},
		"one that waits for a channel": {func() {
			var once sync.Once
			go once.Do(func() { select {} })
			time.Sleep(time.Millisecond)
			once.Do(func() {})
		}, ", select (no cases), holding a lock:\n"},
		"nobody, it was unlocked by another goroutine": {func() {
			var mu sync.RWMutex
			go mu.RLock()
			time.Sleep(time.Millisecond)
			go mu.RUnlock()
			time.Sleep(time.Millisecond)
			mu.Lock()
		}, ""},
		"a WaitGroup": {func() {
			var wg sync.WaitGroup
			wg.Add(1)
			wg.Wait()
		}, ""},
		"a Cond": {func() {
			c := sync.NewCond(new(sync.Mutex))
			c.L.Lock()
			c.Wait()
		}, ""},
		"a channel": {func() { <-make(chan int) }, ""},
	} {
		t.Run(name, func(t *testing.T) {
			simulate(t, kernel.Config{}, func(w *world) { w.AddNode("n1", w.rt.Main(func() { c.main(); select {} })) }, func(w *world) {
				w.RunFor(time.Second)
				err := w.rt.Deadlock(w.Now())
				w.mustPass(t)
				if c.want == "" && err != nil || c.want != "" && (err == nil || !strings.Contains(err.Error(), c.want)) {
					t.Errorf("got %v, want %q", err, c.want)
				}
			})
		})
	}
}

func TestLeak(t *testing.T) {
	count := func(w *world) int {
		for _, c := range w.rt.Census() {
			if strings.HasPrefix(c.Started, "deadlock.go:") {
				return c.N
			}
		}
		return 0
	}
	simulate(t, kernel.Config{}, func(w *world) { w.AddNode("n1", w.rt.Main(testprogram.Leak)) }, func(w *world) {
		w.RunFor(time.Second + time.Millisecond)
		a := count(w)
		w.RunFor(time.Second)
		if b := count(w); b-a != 10 {
			t.Errorf("%d goroutines after a second, %d after two", a, b)
		}
	})
}

// blockHashedIn returns a block whose hash takes at least about this much real time.
func blockHashedIn(d time.Duration) []byte {
	sample, fastest := make([]byte, 64<<10), time.Hour
	for range 100 {
		began := time.Now()
		sha256.Sum256(sample)
		fastest = min(fastest, time.Since(began))
	}
	return make([]byte, time.Duration(len(sample))*d/max(fastest, time.Microsecond))
}

// This loop naps after 10,000 rounds. So each of its steps takes a fifth of the limit.
func TestBenchmarkIsStopped(t *testing.T) {
	block := blockHashedIn(60 * time.Microsecond)
	w := simulate(t, kernel.Config{}, func(w *world) {
		w.rt.StepLimit = 3 * time.Second
		w.AddNode("n1", w.rt.Main(func() { testprogram.HashFor(time.Second, block) }))
	}, runFor(15*time.Millisecond))
	if f := w.Failure(); f == nil || f.Kind != simgo.KindLoop || !strings.Contains(f.Message, "it computes and reads the clock") {
		t.Errorf("got %v, want an endless loop that reads the clock", f)
	}
}

// TestLoop lets a goroutine run without end. The run fails with its stack, and the next
// one is not disturbed.
func TestLoop(t *testing.T) {
	for name, main := range map[string]func(){"busy": testprogram.Spin, "yielding": testprogram.Yield} {
		w := simulate(t, kernel.Config{}, func(w *world) {
			w.rt.StepLimit = 200 * time.Millisecond
			w.AddNode("n1", w.rt.Main(func() { go main(); select {} }))
			w.AddNode("n2", w.rt.Main(func() { select {} }))
		}, func(w *world) {
			w.RunFor(2 * time.Second)
			w.rt.Inspect(kernel.Time(time.Second))
		})
		f := w.Failure()
		if warnings := w.rt.Warnings(); name == "yielding" && f == nil && len(warnings) == 1 && strings.Contains(warnings[0].Text, "busy loop") {
			continue // it could be polling what the package's ticker changes
		}
		if f == nil {
			t.Fatalf("%s: not found; warnings: %+v", name, w.rt.Warnings())
		}
		if f.Kind != simgo.KindLoop || f.Node != "n1" || !strings.Contains(f.Stack, "loop.go:") || !strings.Contains(f.Message, "wait for a timer in this loop") {
			t.Errorf("%s: %v\n%s", name, f, f.Stack)
		}
	}
	busy(t, 1)
}

// TestRealIO lets a program wait for a real pipe.
func TestRealIO(t *testing.T) {
	in, out, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	var once sync.Once
	finish := func() { once.Do(func() { _ = out.Close() }) }
	defer finish()
	time.AfterFunc(time.Second, finish)
	w := simulate(t, kernel.Config{}, func(w *world) {
		w.AddNode("n1", w.rt.Main(func() { _, _ = in.Read(make([]byte, 1)) }))
	}, runFor(time.Second))
	if f := w.Failure(); f == nil || f.Kind != simgo.KindRealIO || !strings.Contains(f.Stack, "TestRealIO") || !strings.Contains(f.Message, "use what is simulated instead") {
		t.Errorf("got %v", f)
	}
}
