package planted

import (
	"fmt"
	"net/http"
	"testing"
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
		bug:        `finding 1, .*races with an earlier write at detector_test.go.*:race\.\w+\.0\)`,
	}.check(t)
}
