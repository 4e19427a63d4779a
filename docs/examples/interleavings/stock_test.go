//go:build linux

package interleavings

import (
	"context"
	"maps"
	"math/rand/v2"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/faultline"
)

// sellOut lets two goroutines take all items.
func sellOut(take func(*Stock) bool) func(*testing.T) {
	return func(t *testing.T) {
		stock := NewStock(3)
		var wg sync.WaitGroup
		for range 2 {
			wg.Go(func() {
				for take(stock) {
					continue
				}
			})
		}
		if wg.Wait(); stock.Left() != 0 {
			t.Fatalf("%d items are left", stock.Left())
		}
	}
}

// sleepsForWork sleeps for less than the longest stall.
func sleepsForWork(t *testing.T) {
	var n atomic.Int32
	go func() { n.Add(1) }()
	if time.Sleep(10 * time.Millisecond); n.Load() != 1 {
		t.Error("the work is not done")
	}
}

// runs is shared by all runs, because a test file declares it.
var runs int

// bodies are the tests that TestInner can run.
var bodies = map[string]func(*testing.T){
	"right": sellOut((*Stock).Take),
	"racy":  sellOut((*Stock).TakeRacy),
	"alone": func(*testing.T) { NewStock(1).Take() },
	"apart": func(*testing.T) { // the goroutines share nothing
		var wg sync.WaitGroup
		for range 8 {
			wg.Go(func() { NewStock(1).Take() })
		}
		wg.Wait()
	},
	"heavy": func(*testing.T) {
		for range 3000 {
			time.Sleep(time.Millisecond)
		}
		runs++
	},
	"ticking": func(*testing.T) { // the goroutines outlive the test
		for range 2 {
			go func() {
				for range time.Tick(time.Second) {
					continue
				}
			}()
		}
	},
	"handoff": func(*testing.T) { // one goroutine unlocks what another has locked
		var mu sync.Mutex
		mu.Lock()
		go func() {
			time.Sleep(time.Second) // when deadlocks are first looked for
			mu.Unlock()
		}()
		mu.Lock()
		defer mu.Unlock()
	},
	"timer": func(t *testing.T) { // only a stall lets the sleep end first
		fired := make(chan bool, 1)
		time.AfterFunc(time.Millisecond, func() { fired <- true })
		if time.Sleep(5 * time.Millisecond); len(fired) == 0 {
			t.Error("too late")
		}
	},
	"sleeps": sleepsForWork,
	"crowded": func(t *testing.T) { // it has too many orders
		for range 3 {
			sellOut((*Stock).Take)(t)
		}
		sleepsForWork(t)
	},
	"answered": func(t *testing.T) { // only a stall lets the data on a socket overtake the writer
		l, err := net.Listen("tcp", "127.0.0.1:0")
		if err != nil {
			t.Fatal(err)
		}
		client, _ := net.Dial("tcp", l.Addr().String())
		server, _ := l.Accept()
		var sent atomic.Bool
		write := func() { _, _ = client.Write([]byte("x")); sent.Store(true) }
		if !beside(write, func() bool { _, _ = server.Read(make([]byte, 1)); return sent.Load() }) {
			t.Error("the reader came first")
		}
	},
	"map": func(*testing.T) { _ = slices.Collect(maps.Keys(map[int]bool{1: true, 2: true})) },
	"dice": func(t *testing.T) {
		if rand.IntN(6)+rand.IntN(6) == 10 {
			t.Error("a double six")
		}
	},
	"timeout": func(*testing.T) { // no time passes, because the timeout never fires
		done := make(chan bool, 1)
		go func() { done <- true }()
		select {
		case <-done:
		case <-time.After(time.Minute):
		}
	},
	"overdue": func(t *testing.T) { // only a stall of 200 ms lets the timer fire
		timer := time.NewTimer(200 * time.Millisecond)
		NewStock(1).Take()
		select {
		case <-timer.C:
			t.Error("overdue")
		default:
		}
	},
	"truncated": func(t *testing.T) { // a reader finds the file between the two operations of a write
		write := func() { _ = os.WriteFile("/tmp/stock", []byte("3"), 0o600) }
		write()
		if beside(write, func() bool { text, err := os.ReadFile("/tmp/stock"); return err == nil && len(text) == 0 }) {
			t.Error("the file is empty")
		}
	},
	"measures": func(t *testing.T) {
		began := time.Now()
		if err := os.Mkdir("/tmp/stock", 0o700); err != nil || time.Since(began) <= 0 {
			t.Errorf("got %v after %v", err, time.Since(began))
		}
	},
	"polls": func(*testing.T) { // time must pass although the loop never sleeps
		_ = os.WriteFile("/tmp/stock", nil, 0o600)
		time.AfterFunc(time.Millisecond, func() { _ = os.WriteFile("/tmp/stock", []byte("3"), 0o600) })
		for {
			if text, _ := os.ReadFile("/tmp/stock"); len(text) > 0 {
				return
			}
		}
	},
	"canceled": func(t *testing.T) { // a context is canceled before its child
		parent, cancel := context.WithCancel(context.Background())
		child, stop := context.WithCancel(parent)
		defer stop()
		if beside(cancel, func() bool { <-parent.Done(); return child.Err() == nil }) {
			t.Error("the child lives")
		}
	},
	"spins": func(*testing.T) {
		var done atomic.Bool
		go done.Store(true)
		for !done.Load() {
			continue
		}
	},
	"differs": func(*testing.T) { // by a variable that outlives a run
		runs++
		var wg sync.WaitGroup
		for stock := NewStock(int32(runs)); stock.Take() && stock.Left() > int32(runs-2-runs%2); {
			wg.Go(func() { stock.Left() })
		}
		wg.Wait()
	},
	"tied": func(t *testing.T) {
		done := time.After(time.Second)
		limit := time.After(time.Second)
		select {
		case <-done:
		case <-limit:
			t.Error("the limit came first")
		}
	},
	"unclosed": func(t *testing.T) {
		server := httptest.NewServer(http.NotFoundHandler())
		defer server.Close()
		if _, err := server.Client().Get(server.URL); err != nil {
			t.Error(err)
		}
	},
	"default": func(t *testing.T) { // only the default schedule fails
		a, b, taken := make(chan int), make(chan int), map[bool]int{}
		close(a)
		close(b)
		for range 20 { // the longest streak that a fair select allows
			select {
			case <-a:
				taken[true]++
			case <-b:
				taken[false]++
			}
		}
		if taken[false] == 20 {
			t.Error("the select took the same case each time")
		}
	},
	"long": func(t *testing.T) { // the default scheduler does not let a goroutine run so long
		var mu sync.Mutex
		n := 0
		var wg sync.WaitGroup
		wg.Go(func() {
			for range 200 {
				mu.Lock()
				n++
				mu.Unlock()
			}
		})
		wg.Go(func() {
			mu.Lock()
			defer mu.Unlock()
			if n == 170 {
				t.Error("the reader saw 170")
			}
		})
		wg.Wait()
	},
}

// TestInner runs the body that INNER names. TestVerdicts starts it, and reads its output.
func TestInner(t *testing.T) {
	body := bodies[os.Getenv("INNER")]
	if body == nil {
		t.Skip("TestVerdicts runs it")
	}
	faultline.Test(t, body)
	t.Log("counted", runs)
}

// inner returns the output of TestInner.
func inner(t *testing.T, body string, settings ...string) string {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), os.Args[0], "-test.run=^TestInner$", "-test.v")
	cmd.Env = append(os.Environ(), "INNER="+body, "FAULTLINE_SEEDS=", "SIMGO_SUITE_ORDINAL=", "FAULTLINE_BUDGET=150ms", "FAULTLINE_PARALLEL=1", "FAULTLINE_ARTIFACTS=off")
	cmd.Env = append(cmd.Env, settings...)
	out, _ := cmd.CombinedOutput() // the output has the verdict
	return string(out)
}

func TestVerdicts(t *testing.T) {
	skipWithRaceDetector(t, "the budget is smaller with the race detector, so the counts differ")
	faultline.ContinueSimulated(t)
	for _, c := range []struct{ body, settings, want string }{
		{"right", "", `(?s)faultline.schedules \{"enumerated":\d+,.*"exhaustive":true.*all \d+ distinct schedules pass, and \d+ random ones.*\nPASS`},
		{"right", "FAULTLINE_BUDGET=40ms", `(?s)all \d+ schedules with up to \d preemptions? pass, and \d+ random ones.*\nPASS`},
		{"right", "FAULTLINE_PREEMPTIONS=2", `(?s)all [\d,]+ schedules with up to 2 preemptions pass.*\nPASS`},
		{"right", "FAULTLINE_PREEMPTIONS=20", `(?s)all \d+ distinct schedules pass.*\nPASS`},
		{"right", "FAULTLINE_PREEMPTIONS=9 FAULTLINE_BUDGET=1ms", `(?s)up to 9 preemptions cannot all be run: they need more than 30ms.*\nFAIL`},
		{"right", "FAULTLINE_SEEDS=7", `faultline: 7 random schedules pass`},
		{"alone", "", `its only schedule passes, and 1 random one\n`},
		{"apart", "FAULTLINE_PREEMPTIONS=30", `its only distinct schedule passes`},
		{"heavy", "FAULTLINE_BUDGET=1ms", `(?s)too large to enumerate: 1 random schedule passes.*counted 2\n`},
		{"ticking", "", `its only distinct schedule passes`},
		{"handoff", "FAULTLINE_SEEDS=300", `300 random schedules pass`},
		{"handoff", "", `pass(es)?, and with one stall of up to 16ms; \d+ random schedules pass too\n`},
		{"timeout", "", `schedules? pass(es)?, and with one stall of up to 16ms;`},
		{"alone", "", `"oneGoroutine":true`},
		{"map", "", `its only schedule passes, and 200 random ones`},
		{"map", "FAULTLINE_BUDGET=4s", `its only schedule passes, and 400 random ones\n`},
		{"timer", "", `goroutine \d \(started at time.AfterFunc\) stalls`},
		{"sleeps", "FAULTLINE_SEED=0", `(?s)timing: .*the work is not done`},
		{"sleeps", "FAULTLINE_MAX_DELAY=9ms", `(?s)and with one stall of up to 8ms.*\nPASS`},
		{"crowded", "FAULTLINE_SEED=0", `(?s)timing: .*the work is not done`},
		{"crowded", "FAULTLINE_MAX_DELAY=9ms", `(?s)the default order also passes with one stall of up to 8ms.*\nPASS`},
		{"answered", "FAULTLINE_SEED=0", `(?s)order of goroutines: .*no timer.*the reader came first`},
		{"tied", "FAULTLINE_MAX_DELAY=0", `such as the timers at stock_test.go:\d+ and stock_test.go:\d+`},
		{"unclosed", "", `can reach\n.*readLoop.*\n.*nobody closes the body .* at stock_test.go:\d+\n\s*\n`},
		{"dice", "", `a double six`},
		{"canceled", "", `the child lives`},
		{"timer", "FAULTLINE_MAX_DELAY=0", `\nPASS`},
		{"timer", "FAULTLINE_MAX_DELAY=100us", `\nPASS`},
		{"overdue", "", `\nPASS`},
		{"overdue", "FAULTLINE_MAX_DELAY=150ms", `\nPASS`},
		{"overdue", "FAULTLINE_MAX_DELAY=1s", `(?s)stalls for (18\d|19\d|20\d)ms.*FAULTLINE_MAX_DELAY=1s go test`},
		{"overdue", "FAULTLINE_MAX_DELAY=1s FAULTLINE_SEED=0", `stalls for 201ms`},
		{"truncated", "FAULTLINE_SEED=0", `(?s)order of goroutines: .*the file is empty.*it happens when:\s+goroutine \d`},
		{"measures", "", `(?s)its only schedule passes.*\nPASS`},
		{"polls", "", `(?s)too large to enumerate.*\nPASS`},
		{"canceled", "FAULTLINE_SEEDS=500", `inside context\.\(\*cancelCtx\)\.cancel at `},
		{"spins", "", `(?s)too large to enumerate: \d+ random schedules? pass.*\nPASS`},
		{"spins", "FAULTLINE_PREEMPTIONS=1", `(?s)or a goroutine spins.*\nFAIL`},
		{"differs", "FAULTLINE_CHECK_DETERMINISM=0", `not enumerated, because its runs do not repeat exactly`},
		{"racy", "", `(?s)is preempted at stock.go:\d+ by goroutine \d.*FAULTLINE_SEED=0 go test`},
		{"racy", "FAULTLINE_SEED=0", `-1 items are left`},
		{"racy", "FAULTLINE_SEED=0 FAULTLINE_PREEMPTIONS=0", `all 2 schedules without a preemption pass\n`},
		{"default", "FAULTLINE_SEEDS=1", `(?s)took the same case each time.*FAULTLINE_SEED=0 `},
		{"long", "FAULTLINE_SEED=0 FAULTLINE_PREEMPTIONS=1", `(?s)the reader saw 170.*it happens when`},
	} {
		if out := inner(t, c.body, strings.Fields(c.settings)...); !regexp.MustCompile(c.want).MatchString(out) {
			t.Errorf("%s with %q: the output does not match %s:\n%s", c.body, c.settings, c.want, out)
		}
	}
}

func TestBudgetIsTheSameEachTime(t *testing.T) {
	faultline.ContinueSimulated(t)
	claim := regexp.MustCompile(`faultline: all .*`)
	first, second := claim.FindString(inner(t, "right")), claim.FindString(inner(t, "right", "GOMAXPROCS=1", "GOGC=20"))
	if first == "" || first != second {
		t.Errorf("got %q, and then %q", first, second)
	}
}

func TestShrunkScheduleReplays(t *testing.T) {
	faultline.ContinueSimulated(t)
	dir := t.TempDir()
	inner(t, "racy", "FAULTLINE_ARTIFACTS="+dir)
	shrunk, _ := filepath.Glob(filepath.Join(dir, "*", "*", "*", "schedule.min.json"))
	if len(shrunk) != 1 {
		t.Fatalf("got the schedules %q", shrunk)
	}
	if out := inner(t, "racy", "FAULTLINE_SCHEDULE="+shrunk[0]); !strings.Contains(out, "replayed 1 of 1 entries") || !strings.Contains(out, "-1 items are left") {
		t.Errorf("the schedule does not replay:\n%s", out)
	}
}
