//go:build linux

package faultline

import (
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/internal/runner/unit"
)

func TestBodyHasEverythingOfATest(t *testing.T) {
	simulatedOnly(t)
	runs := 0
	TestWith(t, Options{Seeds: 10}, func(t *testing.T) {
		if now := time.Now(); now.Format(time.DateOnly) != "2026-01-01" {
			t.Errorf("it is %v", now)
		}
		if os.Getenv("SET_BY_BODY") != "" {
			t.Error("the environment of an earlier run is left")
		}
		if all := make([]byte, 1<<20); strings.Contains(string(all[:runtime.Stack(all, true)]), "watchdog") {
			t.Error("a leak checker would see goroutines of the simulator")
		}
		t.Setenv("SET_BY_BODY", "1")
		if err := os.WriteFile(filepath.Join(t.TempDir(), "state"), nil, 0o600); err != nil {
			t.Fatal(err)
		}
		if files, err := os.ReadDir("testdata"); len(files) == 0 {
			t.Errorf("testdata is empty: %v", err)
		}
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { _, _ = io.WriteString(w, "hello") }))
		stopped := make(chan int)
		go func() { <-t.Context().Done(); close(stopped) }()
		t.Cleanup(func() { <-stopped; server.Close(); runs++ })
		t.Run("skipped", func(t *testing.T) { t.Skip("it must not skip the others") })
		for range 6 {
			t.Run("get", func(t *testing.T) {
				t.Parallel()
				resp, err := http.Get(server.URL)
				if err != nil {
					t.Fatal(err)
				}
				defer func() { _ = resp.Body.Close() }()
				if text, _ := io.ReadAll(resp.Body); string(text) != "hello" {
					t.Errorf("got %q", text)
				}
			})
		}
		time.Sleep(48 * time.Hour)
	})
	if runs < 10 {
		t.Errorf("the body has ended %d times", runs)
	}
}

// The body sees what the test has set in other packages, and its own changes are undone.
func TestBodyStartsWithTheVariablesOfTheTest(t *testing.T) {
	simulatedOnly(t)
	closed := http.ErrServerClosed
	TestWith(t, Options{Seeds: 3}, func(t *testing.T) {
		if http.ErrServerClosed != closed { //nolint:errorlint // the identity is meant
			t.Error("the variable has another value than in the test")
		}
		http.ErrServerClosed = io.EOF
	})
}

// Schedulers of cron jobs take a zone that is time.Local for no zone at all.
func TestLocalTimeIsNotTheValueUTC(t *testing.T) {
	TestWith(t, Options{Seeds: 1}, func(t *testing.T) {
		if name, offset := time.Now().Zone(); name != "UTC" || offset != 0 || time.Local == time.UTC {
			t.Errorf("the local zone is %s at %d seconds; it is time.UTC: %v", name, offset, time.Local == time.UTC)
		}
	})
}

func TestBodySkips(t *testing.T) {
	simulatedOnly(t)
	var inner *testing.T
	t.Run("skips", func(t *testing.T) {
		inner = t
		Test(t, func(t *testing.T) { t.Skip("not today") })
	})
	if !inner.Skipped() {
		t.Error("the test has passed without running")
	}
}

// The choices of the instant in which a program exits belong to its schedule too.
func TestLastChoicesReplay(t *testing.T) {
	simulatedOnly(t)
	setup := func(w *World) {
		w.parts.AddTest(unit.Test{Name: "TestX", Limit: time.Second, Body: func(t *testing.T) {
			a, b := make(chan int), make(chan int)
			close(a)
			close(b)
			select {
			case <-a:
				t.Error("first")
			case <-b:
				t.Error("second")
			}
		}})
	}
	for seed := range uint64(10) {
		first, err := Record(Options{}, seed, setup)
		if err != nil {
			t.Fatal(err)
		}
		again, err := Replay(Options{}, first.Schedule, setup)
		if err != nil || again.Failure.Message != first.Failure.Message {
			t.Fatalf("seed %d: got %v, then %v (%v)", seed, first.Failure, again.Failure, err)
		}
	}
}

func TestBodyVerdicts(t *testing.T) {
	simulatedOnly(t)
	reachable := new(sync.WaitGroup)
	for name, c := range map[string]struct {
		body func(t *testing.T)
		want string // empty if it passes
	}{
		"an error after a long time": {func(t *testing.T) { time.Sleep(time.Hour); t.Log("why"); t.Error("late") }, "late\n\nthe test has logged:\ntest_test.go:"},
		"a fatal parallel subtest":   {func(t *testing.T) { t.Run("sub", func(t *testing.T) { t.Parallel(); t.Fatal("no") }) }, ": no"},
		"an error in a cleanup":      {func(t *testing.T) { t.Cleanup(t.Fail) }, "the test called Fail"},
		"a panic":                    {func(*testing.T) { panic("oops") }, "panic: oops"},
		"an exit":                    {func(*testing.T) { os.Exit(0) }, "exited with code 0 at test_test.go:"},
		"a wait for nothing":         {func(*testing.T) { select {} }, "test can never continue\nthe test function has waited at test_test.go:"},
		"a wait beside a ticker": {func(*testing.T) {
			go func() {
				for range time.Tick(time.Second) {
					continue
				}
			}()
			<-make(chan int)
		}, "test can never continue"},
		"a wait for something reachable": {func(*testing.T) { *reachable = sync.WaitGroup{}; reachable.Add(1); reachable.Wait() }, "test can never continue"},
		"too much time":                  {func(*testing.T) { time.Sleep(1000 * time.Hour) }, "has not ended within 100h0m0s"},
		"a leak after a timeout": {func(*testing.T) {
			answer := make(chan int)
			go func() { time.Sleep(3 * time.Second); answer <- 1 }()
		}, "leak: goroutines wait for something"},
		"a goroutine that sleeps on":    {func(*testing.T) { go time.Sleep(time.Hour) }, ""},
		"a watchdog that is left alone": {func(*testing.T) { time.AfterFunc(time.Second, func() { panic("too slow") }) }, ""},
	} {
		opt := Options{Duration: 100 * time.Hour, QuietFor: -1, Leaks: FailOnLeaks}
		got := verdict(t, opt, 2, func(w *World) { w.parts.AddTest(unit.Test{Name: "TestX", Body: c.body, Limit: opt.Duration}) })
		if !strings.Contains(got, c.want) || c.want == "" && got != "" {
			t.Errorf("%s: want %q, got %q", name, c.want, got)
		}
	}
}

// Reproduce must not run a test that only faultline test simulates.
func TestCheckSimulated(t *testing.T) {
	simulatedOnly(t)
	mark := filepath.Join(t.TempDir(), "mark")
	original := func(t *testing.T) {
		t.Run("plain", func(*testing.T) { _ = os.MkdirAll(mark, 0o700) })
		t.Run("simulated", func(t *testing.T) {
			t.Parallel()
			Test(t, func(*testing.T) {})
		})
	}
	for _, subtest := range []string{"plain", "simulated"} {
		if err := checkSimulated(t, original, t.Name()+"/"+subtest); (err == nil) != (subtest == "simulated") {
			t.Errorf("%s: got %v", subtest, err)
		}
	}
	if _, err := os.Stat(mark); err == nil {
		t.Error("the test has run on the real machine")
	}
}
