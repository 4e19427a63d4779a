package planted

import (
	"context"
	"fmt"
	"io"
	"net"
	"net/http"
	"runtime"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/scenario"
)

// flaw is what the form with the bug does wrong.
type flaw int

const (
	noFlaw flaw = iota
	subscribesAfterSnapshot
	removesNewConnection
	waitsForQueue
	ignoresDeparture
	closesQueueEarly
	ignoresShutdown
	floods
	expiresInPlace

	// Both forms behave in these ways, which get at most a warning.
	endsCleanly
	keepsWriteDeadline
	forgetsOldSubscriber
)

const queueLength = 8

// ticker is a service that counts posts, and streams each new count to one client.
type ticker struct {
	*app
	flaw    flaw
	queue   chan int // nil without a subscriber
	closing chan struct{}
}

func (k *ticker) has(f flaw) bool { return k.hasBug && k.flaw == f }

func (k *ticker) post() {
	count := load[int]() + 1
	save(count)
	if k.queue != nil && (len(k.queue) < queueLength || k.has(waitsForQueue)) {
		k.queue <- count
	}
}

func (k *ticker) subscribe(queue chan int) {
	k.Lock()
	defer k.Unlock()
	queue <- load[int]()
	if k.has(subscribesAfterSnapshot) {
		k.Unlock()
		runtime.Gosched()
		k.Lock()
	}
	k.queue = queue
}

func (k *ticker) unsubscribe(queue chan int) {
	if k.has(closesQueueEarly) {
		close(queue)
	}
	k.Lock()
	defer k.Unlock()
	if k.queue == queue || k.has(removesNewConnection) {
		k.queue = nil
	}
}

func (k *ticker) stream(w http.ResponseWriter, r *http.Request) {
	w.Header().Set("Content-Type", "text/event-stream")
	queue, gone := make(chan int, queueLength), r.Context().Done()
	k.subscribe(queue)
	defer k.unsubscribe(queue)
	var heartbeats <-chan time.Time
	switch {
	case k.flaw == noFlaw:
		heartbeats = time.Tick(5 * time.Minute)
	case k.has(floods):
		heartbeats = time.Tick(time.Millisecond)
	case k.has(ignoresDeparture):
		gone = nil
	case k.has(expiresInPlace):
		defer time.AfterFunc(time.Hour, func() { k.locked(func() { k.queue = make(chan int) }) }).Stop()
	case k.flaw == endsCleanly:
		lifetime, cancel := context.WithTimeout(r.Context(), time.Hour)
		defer cancel()
		gone = lifetime.Done()
	case k.flaw == forgetsOldSubscriber:
		defer time.AfterFunc(time.Hour, func() { k.unsubscribe(queue) }).Stop()
	case k.flaw == keepsWriteDeadline:
		heartbeats = time.Tick(3 * time.Minute)
		must(http.NewResponseController(w).SetWriteDeadline(time.Now().Add(10 * time.Minute)))
	}
	for {
		select {
		case count := <-queue:
			_, _ = fmt.Fprintf(w, "data: {\"count\": %d}\n\n", count)
		case now := <-heartbeats:
			_, _ = fmt.Fprintf(w, "data: {\"ping\": %q}\n\n:%4000s\n", now, "")
		case <-gone:
			return
		case <-k.closing:
			return
		}
		_ = http.NewResponseController(w).Flush()
	}
}

func tickerWith(f flaw, bug string, faults ...fault.Kind) service {
	return service{
		faults: faults,
		steps: func(s *scenario.Scenario, api *scenario.API) {
			api.Stream("GET /events")
			postAndGet(s, api)
		},
		routes: func(a *app) {
			k := &ticker{app: a, flaw: f, closing: make(chan struct{})}
			a.change("POST /", k.post)
			a.show("GET /", func() any { return object{"count": load[int]()} })
			a.HandleFunc("GET /events", k.stream)
			a.stop = func(server *http.Server) {
				if !k.has(ignoresShutdown) {
					close(k.closing)
				}
				drain(server, time.Hour)
			}
		},
		bug: bug,
	}
}

// All flaws have this fixed form.
func TestCorrectStream(t *testing.T) {
	s := tickerWith(noFlaw, "", fault.Terminate, fault.Kill, fault.HangUp, fault.LoseAnswer)
	s.fixed = `count as heartbeats of GET /events: {"ping"`
	expectNoRemarkOnSubscriber(t, s)
}

func TestStreamMayEndCleanly(t *testing.T) {
	s := tickerWith(endsCleanly, "")
	s.fixed = `1 idle subscriber`
	expectNoRemarkOnSubscriber(t, s)
}

func expectNoRemarkOnSubscriber(t *testing.T, s service) {
	t.Helper()
	if s.searchesHere(t) {
		return
	}
	if output := expect(t, "fixed", s.fixed); strings.Contains(output, "subscriber of GET /events") {
		t.Errorf("a correct stream has a note or a warning about its subscriber:\n%s", output)
	}
}

func TestStreamMissesAnEvent(t *testing.T) {
	tickerWith(subscribesAfterSnapshot, `GET /events and POST / at once`).expectBug(t)
}

// The service turns a subscriber away if a step overtakes it. That response comes late, as it does after a timeout.
func TestLateRefusalIsNoEndOfTheStream(t *testing.T) {
	s := tickerWith(noFlaw, `GET /events and POST / at once`)
	s.routes = func(a *app) {
		k := &ticker{app: a}
		a.change("POST /", k.post)
		a.show("GET /", func() any { return object{"count": load[int]()} })
		a.HandleFunc("GET /events", func(w http.ResponseWriter, r *http.Request) {
			var before, after int
			a.locked(func() { before = load[int]() })
			a.locked(func() { after = load[int]() })
			if before == after {
				k.stream(w, r)
				return
			}
			if time.Sleep(2 * time.Second); a.hasBug {
				w.WriteHeader(http.StatusInternalServerError)
			} else {
				w.WriteHeader(http.StatusServiceUnavailable)
			}
		})
	}
	s.check(t)
}

func TestOldConnectionRemovesTheNew(t *testing.T) {
	tickerWith(removesNewConnection, `GET /events loses track of a subscriber`).expectBug(t)
}

func TestStalledSubscriberBlocksAStep(t *testing.T) {
	tickerWith(waitsForQueue, `blocks other clients when its subscriber stops reading\s+POST / has waited for 20s; it waits at`).expectBug(t)
}

// The step waits for a hub, and the hub waits for the subscriber. The finding points at the hub,
// although an unrelated sender has been blocked for longer.
func TestStalledSubscriberBlocksAHub(t *testing.T) {
	s := tickerWith(noFlaw, `the first send that blocked is in .*streams_test.go:\d+(?s:.*)queue <- count +// the hub`)
	s.routes = func(a *app) {
		k, posts, unused := &ticker{app: a}, make(chan int), make(chan int)
		go func() { unused <- 0 }()
		go func() {
			for count := range posts {
				var queue chan int
				if a.locked(func() { queue = k.queue }); queue != nil {
					queue <- count // the hub
				}
			}
		}()
		a.HandleFunc("POST /", func(http.ResponseWriter, *http.Request) { posts <- 1 })
		a.show("GET /", func() any { return object{} })
		a.HandleFunc("GET /events", k.stream)
	}
	s.expectBug(t)
}

// The deadline works like http.Server.WriteTimeout. It may be intended, so the search passes with a warning.
func TestStreamOutlivesItsWriteDeadline(t *testing.T) {
	s := tickerWith(keepsWriteDeadline, "")
	s.fixed = `WARNING: the connection of an idle subscriber of GET /events breaks within 1\dm.*unexpected EOF`
	s.check(t)
}

func TestIdleSubscriberMissesAnEvent(t *testing.T) {
	s := tickerWith(forgetsOldSubscriber, "")
	s.fixed = `WARNING: a subscriber of GET /events that has been idle for 1h6m0s gets no event for POST /`
	s.check(t)
}

// The first step after an hour hangs, and its repeat succeeds.
func TestLateStepHangsOnce(t *testing.T) {
	s := tickerWith(noFlaw, "")
	s.fixed = `WARNING: POST / fails after a subscriber of GET /events has been idle`
	s.routes = func(a *app) {
		k, lastPost := &ticker{app: a}, time.Now()
		a.HandleFunc("POST /", func(_ http.ResponseWriter, r *http.Request) {
			var pause time.Duration
			a.locked(func() { pause, lastPost = time.Since(lastPost), time.Now() })
			if pause > time.Hour {
				<-r.Context().Done()
				return
			}
			a.locked(k.post)
		})
		a.show("GET /", func() any { return object{"count": load[int]()} })
		a.HandleFunc("GET /events", k.stream)
	}
	s.check(t)
}

// An old subscription leaves a queue behind that nobody reads.
func TestExpiredSubscriberBlocksAStep(t *testing.T) {
	tickerWith(expiresInPlace, `GET /events stops the service when its subscriber has been idle`).expectBug(t)
}

func TestSubscriberLeavesAGoroutine(t *testing.T) {
	tickerWith(ignoresDeparture, `leaks a goroutine when its subscribers leave\s+streams_test.go:\d+`).expectBug(t)
}

func TestStepMeetsASubscriberThatLeaves(t *testing.T) {
	tickerWith(closesQueueEarly, `send on closed channel(?s:.*)leaves GET /events`).expectBug(t)
}

func TestStreamBlocksAShutdown(t *testing.T) {
	tickerWith(ignoresShutdown, `app does not exit after SIGTERM.*\s+it waits at shutdown_test.go:\d+`, fault.Terminate).expectBug(t)
}

func TestEndlessStreamIsAnError(t *testing.T) {
	tickerWith(floods, `streams_test.go:\d+: GET /events sends more than 1 MiB`).expectBug(t)
}

// Both forms send only the latest count. The fixed form says so.
func TestMergedEventsNeedOneLine(t *testing.T) {
	service{
		steps: func(s *scenario.Scenario, api *scenario.API) {
			if stream := api.Stream("GET /events"); *form == "fixed" {
				stream.Merged()
			}
			postAndGet(s, api)
		},
		routes: func(a *app) {
			count, changed := 0, make(chan struct{})
			a.change("POST /", func() {
				close(changed)
				count, changed = count+1, make(chan struct{})
			})
			a.show("GET /", func() any { return object{"count": count} })
			a.HandleFunc("GET /events", func(w http.ResponseWriter, r *http.Request) {
				for r.Context().Err() == nil {
					a.Lock()
					latest, next := count, changed
					a.Unlock()
					_, _ = fmt.Fprintf(w, "{\"count\": %d}\n", latest)
					_ = http.NewResponseController(w).Flush()
					select {
					case <-next:
					case <-r.Context().Done():
					}
				}
			})
		},
		bug: `add Merged to the stream`,
	}.check(t)
}

// One goroutine writes to all subscribers. No step waits for it, so only a second subscriber notices.
func TestStalledSubscriberBlocksAnother(t *testing.T) {
	s := tickerWith(noFlaw, `another subscriber has waited`)
	s.routes = func(a *app) {
		var subscribers sync.Map
		count, changes := 0, make(chan int, 2000)
		go func() {
			for latest := range changes {
				for w := range subscribers.Range {
					_, _ = fmt.Fprintf(w.(net.Conn), "{\"count\": %d}\n", latest)
				}
			}
		}()
		a.change("POST /", func() { count++; changes <- count })
		a.show("GET /", func() any { return object{"count": count} })
		a.HandleFunc("GET /events", func(w http.ResponseWriter, _ *http.Request) {
			conn, _, err := http.NewResponseController(w).Hijack()
			must(err)
			_, _ = io.WriteString(conn, "HTTP/1.0 200 OK\r\n\r\n")
			subscribers.Store(conn, true)
			_, _ = io.Copy(io.Discard, conn)
			subscribers.Delete(conn)
			_ = conn.Close()
		})
	}
	s.expectBug(t)
}
