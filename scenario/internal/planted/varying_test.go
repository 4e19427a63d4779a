package planted

import (
	"crypto/rand"
	"net/http"
	"sync/atomic"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/scenario"
)

// Each start has another instance ID, which no step has made.
func TestRestartReplacesASecret(t *testing.T) {
	service{
		faults: kills,
		steps:  postAndGet,
		routes: func(a *app) {
			hooks, instance := load[[]object](), rand.Text()
			if a.hasBug && len(hooks) > 0 {
				hooks[0]["secret"] = rand.Text()
			}
			a.HandleFunc("POST /", func(_ http.ResponseWriter, r *http.Request) {
				a.locked(func() {
					hooks = append(hooks, object{"secret": rand.Text(), "caller": r.RemoteAddr})
					save(hooks)
				})
			})
			a.show("GET /", func() any { return object{"hooks": hooks, "instance": instance} })
		},
		bug: `a restart replaces hooks\[\].secret`,
	}.check(t)
}

func TestAmountDependsOnTheDate(t *testing.T) {
	service{
		steps: postAndGet,
		routes: func(a *app) {
			var owed atomic.Int64
			a.HandleFunc("POST /", func(http.ResponseWriter, *http.Request) {
				if price := int64(100 * (40 - time.Now().Day())); a.hasBug {
					owed.Store(owed.Load() + price)
				} else {
					owed.Add(price)
				}
			})
			a.show("GET /", func() any { return object{"owed": owed.Load()} })
		},
		bug: `owed in GET / is \d+, not`,
	}.check(t)
}

// A crash between the two writes skips a code.
func TestCodeWithoutDigitsMayHaveGaps(t *testing.T) {
	service{
		faults: kills,
		steps: func(_ *scenario.Scenario, api *scenario.API) {
			api.Step("POST /", "").Save("link", "code")
			api.Read("GET /")
		},
		routes: func(a *app) {
			type data struct {
				Used  rune
				Links []object
			}
			a.show("POST /", func() any {
				d := load[data]()
				d.Used++
				save(d)
				link := object{"code": string('a' + d.Used)}
				d.Links = append(d.Links, link)
				save(d)
				return link
			})
			a.show("GET /", func() any { return load[data]().Links })
		},
	}.check(t)
}

func TestResultIsNotFoundUntilItsJob(t *testing.T) {
	service{
		steps: postAndGet,
		routes: func(a *app) {
			var isDone atomic.Bool
			a.change("POST /", func() { time.AfterFunc(time.Minute, func() { isDone.Store(!a.hasBug) }) })
			a.HandleFunc("GET /", func(w http.ResponseWriter, r *http.Request) {
				if !isDone.Load() {
					http.NotFound(w, r)
				}
			})
		},
		bug: `GET / gets 404.* after every step`,
	}.check(t)
}

// With the bug, a replica shows only its own writes. No read fills that cache, so the references are stale too.
func TestReplicaNeverShowsAStep(t *testing.T) {
	service{
		hasReplica: true,
		steps: func(s *scenario.Scenario, api *scenario.API) {
			s.Fake("store", new(versionedStore))
			api.Step("POST /", "")
			api.Query("POST /query", `{"query": "{ count }"}`)
		},
		routes: func(a *app) {
			count := 0
			a.change("POST /", func() { count, _, _ = askStore(1, anyVersion) })
			a.show("POST /query", func() any {
				if !a.hasBug {
					count, _, _ = askStore()
				}
				return object{"count": count}
			})
		},
		bug: `on replica, count in POST /query is 0, not 1`,
	}.check(t)
}

// The references watch the ticket until it expires. That must not excuse an end that is too early.
func TestExtensionOfAnExpiringTicketIsLost(t *testing.T) {
	service{
		steps: postAndGet,
		routes: func(a *app) {
			started := time.Now()
			var minutes atomic.Int64
			a.HandleFunc("POST /", func(http.ResponseWriter, *http.Request) {
				if a.hasBug {
					minutes.Store(minutes.Load() + 10)
				} else {
					minutes.Add(10)
				}
			})
			a.show("GET /", func() any {
				end := started.Add(time.Duration(15+minutes.Load()) * time.Minute)
				return object{"ends": end, "valid": time.Now().Before(end)}
			})
		},
		bug: `two POST / at once leave ends wrong in GET /`,
	}.check(t)
}
