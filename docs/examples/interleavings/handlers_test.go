package interleavings

import (
	"context"
	"expvar"
	"fmt"
	"net/http"
	"os"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/faultline"
)

// handlers are the two sides of a race. Each returns false if it has seen the bug.
type handlers struct{ write, read func() bool }

// races make the state of one server. Some bugs need a switch in one particular round of a loop.
// The others need a switch at a call into the standard library, or inside such a call.
var races = map[string]func() handlers{
	"round 5": func() handlers {
		var mu sync.Mutex
		var debited, credited int
		locked := func(f func()) { mu.Lock(); defer mu.Unlock(); f() }
		return handlers{func() bool {
			for range 8 {
				locked(func() { debited++ })
				locked(func() { credited++ })
			}
			return true
		}, func() (ok bool) {
			locked(func() { ok = debited%8 != 5 || credited == debited })
			return ok
		}}
	},
	"wrap 16": func() handlers {
		var index atomic.Int32
		return handlers{func() bool {
			for range 16 {
				if index.Add(1) == 16 {
					index.Store(0)
				}
			}
			return true
		}, func() bool { return index.Load() != 16 }}
	},
	"two rounds within a request": func() handlers {
		return handlers{func() bool { return true }, func() (ok bool) {
			var n atomic.Int32
			var wg sync.WaitGroup
			wg.Go(func() {
				for range 8 {
					n.Add(1)
				}
			})
			wg.Go(func() { ok = n.Load() != 3 || n.Load() != 6 })
			wg.Wait()
			return ok
		}}
	},
	"the environment, between requests": func() handlers {
		return handlers{func() bool {
			return os.Setenv("BUSY", "1") == nil && os.Unsetenv("BUSY") == nil
		}, func() bool { return os.Getenv("BUSY") == "" }}
	},
	"expvar, within a request": func() handlers {
		return handlers{func() bool { return true }, func() bool {
			var started expvar.Int
			var wg sync.WaitGroup
			for range 2 {
				wg.Go(func() {
					if started.Value() == 0 {
						started.Add(1)
					}
				})
			}
			wg.Wait()
			return started.Value() == 1
		}}
	},
	"inside a context's cancel": func() handlers {
		return handlers{func() bool { return true }, func() bool {
			ctx, cancel := context.WithCancel(context.Background())
			stop := context.AfterFunc(ctx, func() {})
			go cancel()
			<-ctx.Done()
			return !stop()
		}}
	},
}

// serveRace adds a server with a race, a client that writes and two clients that read.
func serveRace(race func() handlers) func(*faultline.World) {
	return func(w *faultline.World) {
		w.GoServer("server", func(*faultline.Node) {
			h := race()
			for path, f := range map[string]func() bool{"/0": h.write, "/1": h.read, "/2": h.read} {
				http.HandleFunc(path, func(w http.ResponseWriter, _ *http.Request) {
					if !f() {
						w.WriteHeader(http.StatusConflict)
					}
				})
			}
			panic(http.ListenAndServe(":80", nil))
		})
		for i := range 3 {
			w.GoClient(fmt.Sprint("c", i), func(c *faultline.Client) {
				for range c.Operations() {
					time.Sleep(time.Duration(c.Rand().IntN(10)) * time.Millisecond)
					resp, err := http.Get(fmt.Sprint("http://server/", i))
					if err == nil && resp.Body.Close() == nil && resp.StatusCode == http.StatusConflict {
						w.Fail("no race", "a handler saw the race")
					}
				}
			})
		}
	}
}

// Run tries at least 20 seeds by default.
func TestRacesInHandlers(t *testing.T) {
	faultline.ContinueSimulated(t)
	for name, race := range races {
		t.Run(name, func(t *testing.T) {
			faultline.ExpectFailure(t, faultline.Options{Seeds: 20}, "no race", serveRace(race))
		})
	}
}
