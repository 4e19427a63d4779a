package planted

import (
	"context"
	"net/http"
	"os"
	"os/signal"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/scenario"
)

func (a *app) serveUntilSignal() {
	signals := make(chan os.Signal, 1)
	signal.Notify(signals, syscall.SIGTERM)
	server := &http.Server{Handler: a}
	go func() { _ = server.ListenAndServe() }()
	<-signals
	a.stop(server)
}

func drain(server *http.Server, within time.Duration) {
	ctx, cancel := context.WithTimeout(context.Background(), within)
	defer cancel()
	_ = server.Shutdown(ctx)
}

var shutdowns = []fault.Kind{fault.Terminate}

// The drain of the fixed form is so short that a usual hold would outlast it.
func TestMissingDrainIsOneFinding(t *testing.T) {
	service{
		faults: shutdowns,
		steps: func(s *scenario.Scenario, api *scenario.API) {
			api.Step("PUT /", "")
			postAndGet(s, api)
		},
		routes: func(a *app) {
			a.change("PUT /", func() { save(1) })
			a.change("POST /", func() { save(2) })
			a.show("GET /", func() any { return object{"n": load[int]()} })
			a.stop = func(server *http.Server) {
				if !a.hasBug {
					drain(server, 50*time.Millisecond)
				}
			}
		},
		needsWholeSearch: true,
		bug:              `1 finding in \d+ runs\s+1 +shutdown +\S*shutdown_test.go:\d+ +app drops a request`,
		fixed:            `2 shutdowns beside steps`,
	}.check(t)
}

func TestShutdownMayAskForAnotherTry(t *testing.T) {
	service{
		faults: shutdowns,
		steps:  postAndGet,
		routes: func(a *app) {
			var isClosed atomic.Bool
			a.HandleFunc("POST /", func(w http.ResponseWriter, _ *http.Request) {
				switch time.Sleep(10 * time.Millisecond); {
				case !isClosed.Load():
					a.locked(func() { save(true) })
				case a.hasBug:
					w.WriteHeader(http.StatusInternalServerError)
				default:
					w.WriteHeader(http.StatusServiceUnavailable)
				}
			})
			a.show("GET /", func() any { return object{"posted": load[bool]()} })
			a.stop = func(server *http.Server) {
				isClosed.Store(true)
				drain(server, time.Second)
			}
		},
		bug:   `POST / got 500 Internal Server Error, although its handler had begun`,
		fixed: `can get 503 Service Unavailable during a shutdown`,
	}.check(t)
}

func TestShutdownClosesTheQueueOfAJob(t *testing.T) {
	service{
		faults: shutdowns,
		steps:  postAndGet,
		routes: func(a *app) {
			a.change("POST /", func() { save(true) })
			a.show("GET /", func() any { return object{"posted": load[bool]()} })
			queue := make(chan bool, 1)
			every(6*time.Hour, func() {
				time.Sleep(time.Millisecond)
				queue <- true
				<-queue
			})
			a.stop = func(server *http.Server) {
				if drain(server, time.Second); a.hasBug {
					close(queue)
				}
				time.Sleep(time.Second)
			}
		},
		bug: `send on closed channel,\s+during a shutdown`,
	}.check(t)
}

// Both forms go on serving until a load balancer has noticed the shutdown.
func TestPauseIsNoDrain(t *testing.T) {
	service{
		faults: shutdowns,
		steps:  postAndGet,
		routes: func(a *app) {
			a.change("POST /", func() {
				time.Sleep(50 * time.Millisecond)
				save(true)
			})
			a.show("GET /", func() any { return object{"posted": load[bool]()} })
			a.stop = func(server *http.Server) {
				if time.Sleep(5 * time.Second); !a.hasBug {
					drain(server, time.Second)
				}
			}
		},
		bug: `app drops a request`,
	}.check(t)
}
