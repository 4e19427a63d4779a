package planted

import (
	"crypto/rand"
	"fmt"
	"net/http"
	"os"
	"slices"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/scenario"
)

// serveExports has a job of four minutes. The fixed form calls resume for a job that a restart has interrupted.
func serveExports(a *app, resume func(start func())) {
	start := func() {
		save("running")
		time.AfterFunc(4*time.Minute, func() { a.locked(func() { save("done") }) })
	}
	if load[string]() == "running" && !a.hasBug {
		resume(start)
	}
	a.change("POST /", start)
	a.show("GET /", func() any { return object{"state": load[string]()} })
}

func TestSlowJobNeverEnds(t *testing.T) {
	service{
		faults: kills,
		steps:  postAndGet,
		routes: func(a *app) { serveExports(a, func(start func()) { start() }) },
		bug:    `state in GET / is "running", not "done"`,
	}.check(t)
}

func TestInterruptedJobMayFail(t *testing.T) {
	service{
		faults: kills,
		steps: func(s *scenario.Scenario, api *scenario.API) {
			postAndGet(s, api)
			s.Allow("state", "failed")
		},
		routes: func(a *app) { serveExports(a, func(func()) { save("failed") }) },
		bug:    `state in GET / is "running", not "done"`,
	}.check(t)
}

// Waiting for a lease must not excuse the loss of something that would have expired by then.
func TestRestartLosesAHold(t *testing.T) {
	service{
		faults: kills,
		steps:  postAndGet,
		routes: func(a *app) {
			if a.hasBug {
				_ = os.Remove("data")
			}
			type hold struct {
				Code  string
				Until time.Time
			}
			a.change("POST /", func() { save(hold{rand.Text(), time.Now().Add(80 * time.Second)}) })
			a.show("GET /", func() any {
				if h := load[hold](); time.Now().Before(h.Until) {
					return []object{{"code": h.Code, "seconds": int(time.Until(h.Until).Seconds())}}
				}
				return nil
			})
		},
		bug: `has 0 items, want 1`,
	}.check(t)
}

// A crash may leave the lock until its lease ends, while an age moves on. A caller that hangs up must not leave it.
func TestHangUpLeavesALease(t *testing.T) {
	service{
		faults: []fault.Kind{fault.Kill, fault.HangUp},
		steps:  postAndGet,
		routes: func(a *app) {
			started := time.Now()
			go func() { // a poller, so that only the confirming run waits long enough
				for {
					time.Sleep(time.Second / 2)
				}
			}()
			a.HandleFunc("POST /", func(w http.ResponseWriter, r *http.Request) {
				a.Lock()
				defer a.Unlock()
				if lock, err := os.Stat("lock"); err == nil && time.Since(lock.ModTime()) < time.Hour {
					w.WriteHeader(http.StatusConflict)
					return
				}
				must(os.WriteFile("lock", []byte("taken"), 0o600))
				time.Sleep(50 * time.Millisecond)
				if r.Context().Err() == nil || !a.hasBug {
					save("gold")
					must(os.Remove("lock"))
				}
			})
			a.show("GET /", func() any {
				return object{"plan": load[string](), "up": fmt.Sprint(int(time.Since(started).Minutes()), " minutes")}
			})
		},
		bug:   `POST / fails, and so does every retry`,
		fixed: `note: the service can recover late: after a fault, it takes more than 30m`,
	}.check(t)
}

func TestRaceIsWrongForAMinute(t *testing.T) {
	service{
		steps: postAndGet,
		routes: func(a *app) {
			var total, shown int
			a.change("POST /", func() {
				total++
				mine := total
				if a.hasBug {
					a.Unlock()
					_, _ = os.Stat("data")
					a.Lock()
				}
				shown = mine
				time.AfterFunc(time.Minute, func() { a.locked(func() { shown = total }) })
			})
			a.show("GET /", func() any { return object{"total": shown} })
		},
		bug: `total in GET / is 1, not 2`,
	}.check(t)
}

func TestCleanerPanicsLate(t *testing.T) {
	service{
		steps: postAndGet,
		routes: func(a *app) {
			count := 0
			a.change("POST /", func() {
				count++
				if a.hasBug {
					time.AfterFunc(30*time.Minute, func() { panic("nothing to clean") })
				}
			})
			a.show("GET /", func() any { return count })
		},
		bug: `nothing to clean`,
	}.check(t)
}

// After a lost answer nothing shows the first export, so the retry makes a second export.
func TestSlowJobShowsOnlyAtItsEnd(t *testing.T) {
	service{
		faults: kills,
		steps:  postAndGet,
		routes: func(a *app) {
			a.change("POST /", func() { save(append(load[[]time.Time](), time.Now().Add(45*time.Second))) })
			a.show("GET /", func() any {
				return object{"files": len(slices.DeleteFunc(load[[]time.Time](), time.Now().Before))}
			})
		},
	}.check(t)
}

// The sweeper also runs at each start, so a restart removes the item early. That is no lost item.
func TestSweeperDeletesEarly(t *testing.T) {
	service{
		faults: kills,
		steps: func(s *scenario.Scenario, api *scenario.API) {
			postAndGet(s, api)
			api.Step("DELETE /", "")
		},
		routes: func(a *app) {
			sweep := func() {
				if load[string]() == "deleting" {
					save("")
				}
			}
			sweep()
			go func() {
				for range time.Tick(time.Minute) {
					a.locked(sweep)
				}
			}()
			a.change("POST /", func() { save("active") })
			a.change("DELETE /", func() { save("deleting") })
			a.show("GET /", func() any { return object{"item": load[string]()} })
		},
		fixed: `item in GET / can change much earlier`,
	}.check(t)
}
