package planted

import (
	"fmt"
	"net/http"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/fault"
)

// requestCounter is a service that counts its requests and then calls next. With the bug it counts without the lock.
func requestCounter(next func(*app, http.ResponseWriter)) service {
	return service{
		steps: postAndGet,
		routes: func(a *app) {
			raise, requests := a.count(), 0
			a.HandleFunc("POST /", func(w http.ResponseWriter, _ *http.Request) {
				raise()
				if a.hasBug {
					requests++
				} else {
					a.locked(func() { requests++ })
				}
				next(a, w)
			})
		},
		isDataRace: true,
		bug:        `at detector_test.go:\d+ races with an earlier \w+ at detector_test.go`,
	}
}

func TestDataRaceBeforeALock(t *testing.T) {
	requestCounter(func(a *app, _ http.ResponseWriter) { a.locked(func() {}) }).check(t)
}

func TestDataRaceAtTheEndOfAHandler(t *testing.T) {
	requestCounter(func(*app, http.ResponseWriter) {}).check(t)
}

// Each request gets its printer from the pool of package fmt, where the previous request has put it.
func TestDataRaceBetweenCallsOfFmt(t *testing.T) {
	service{
		steps: postAndGet,
		routes: func(a *app) {
			raise, seen := a.count(), map[string]bool{}
			a.HandleFunc("POST /", func(w http.ResponseWriter, r *http.Request) {
				raise()
				if !a.hasBug {
					a.Lock()
					defer a.Unlock()
				}
				seen[fmt.Sprint(r.URL)] = true
				w.Header().Set("Seen", fmt.Sprint(r.URL))
			})
		},
		isDataRace: true,
		bug:        `at detector_test.go:\d+ races with an earlier write at detector_test.go`,
	}.check(t)
}

// Every read comes by the same calls, so only the write to the map tells the first read from the others.
func TestDataRaceOnALazyMapIsTriedFirst(t *testing.T) {
	service{
		steps: postAndGet,
		routes: func(a *app) {
			posts, titles := 0, map[string]string{}
			a.change("POST /", func() { posts++ })
			a.HandleFunc("GET /", func(w http.ResponseWriter, r *http.Request) {
				var n int
				a.locked(func() { n = posts })
				if !a.hasBug {
					a.Lock()
					defer a.Unlock()
				}
				if titles[r.Host] == "" {
					titles[r.Host] = "posts"
				}
				_, _ = fmt.Fprintf(w, "{%q: %d}", titles[r.Host], n)
			})
		},
		isDataRace: true,
		bug:        `races with an earlier write at detector_test.go(?s:.*)seed: .*:race\.\w+\.0\n`,
	}.check(t)
}

// reloader is a service whose job changes a setting. With the bug its handler reads that setting without the lock.
// Nothing orders the two, so even the reference runs have the data race.
func reloader(jobRuns func() bool, bug string) service {
	return service{
		steps: postAndGet,
		routes: func(a *app) {
			var guard sync.Mutex
			raise, limit := a.count(), 1
			a.HandleFunc("POST /", func(http.ResponseWriter, *http.Request) {
				if !a.hasBug {
					guard.Lock()
					defer guard.Unlock()
				}
				if limit > 0 {
					raise()
				}
			})
			every(5*time.Minute, func() {
				guard.Lock()
				defer guard.Unlock()
				if jobRuns() {
					limit++
				}
			})
		},
		isDataRace: true,
		bug:        bug,
	}
}

func TestDataRaceWithAJob(t *testing.T) {
	always := func() bool { return true }
	reloader(always, ` at detector_test.go:\d+ races with an earlier \w+ at detector_test.go`).check(t)
}

// The job works only once in this process, and that is in a reference run.
func TestDataRaceOnlyInAReferenceRun(t *testing.T) {
	var hasRun atomic.Bool
	once := func() bool { return !hasRun.Swap(true) }
	reloader(once, `a reference run has a data race.*the write at detector_test.go:\d+ races with an earlier read`).check(t)
}

// Several kinds of faults restart the service, and each of those runs has the same race.
func TestDataRaceWithTheStartup(t *testing.T) {
	service{
		faults: []fault.Kind{fault.Kill, fault.Terminate},
		steps:  postAndGet,
		routes: func(a *app) {
			var limit int
			go func() {
				if !a.hasBug {
					a.Lock()
					defer a.Unlock()
				}
				limit = 1
			}()
			a.change("POST /", func() { save(max(limit, 1)) })
			a.show("GET /", func() any { return load[int]() })
		},
		isDataRace:       true,
		needsWholeSearch: true,
		bug:              `races with an earlier write at detector_test.go(?s:.*): 1 finding in`,
	}.check(t)
}
