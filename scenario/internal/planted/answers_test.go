package planted

import (
	"cmp"
	"encoding/json"
	"fmt"
	"log"
	"math/rand/v2"
	"net/http"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/scenario"
)

func TestRaceGetsAServerError(t *testing.T) {
	service{
		steps: postAndGet,
		routes: func(a *app) {
			var writing sync.Mutex
			a.HandleFunc("POST /", func(w http.ResponseWriter, _ *http.Request) {
				switch {
				case writing.TryLock():
					save(load[int]() + 1)
					writing.Unlock()
				case a.hasBug:
					log.Print("the file is busy")
					w.WriteHeader(http.StatusInternalServerError)
				default:
					w.WriteHeader(http.StatusConflict)
				}
			})
			a.show("GET /", func() any { return load[int]() })
		},
		bug:   `two POST / at once; one gets 500(?s).*logs: .*the file is busy`,
		fixed: `note: two POST / at once can get 409`,
	}.check(t)
}

// serveRoom has one seat, until somebody adds a chair. A guest can book twice without harm.
func serveRoom(a *app) {
	type room struct {
		Chairs int
		Guests []string
	}
	a.HandleFunc("PUT /{guest}", func(w http.ResponseWriter, r *http.Request) {
		guest, seen := r.PathValue("guest"), load[room]()
		a.Lock()
		defer a.Unlock()
		now := load[room]()
		if !a.hasBug {
			seen = now
		}
		switch {
		case slices.Contains(now.Guests, guest):
		case len(seen.Guests) > seen.Chairs:
			w.WriteHeader(http.StatusConflict)
		default:
			save(room{now.Chairs, append(now.Guests, guest)})
		}
	})
	a.change("POST /chair", func() { save(room{1, load[room]().Guests}) })
	a.show("GET /", func() any { return load[room]() })
}

func TestLastSeat(t *testing.T) {
	service{
		faults: kills,
		routes: serveRoom,
		steps: func(_ *scenario.Scenario, api *scenario.API) {
			api.Step("PUT /a", "")
			api.Step("PUT /b", "").Refused()
			api.Read("GET /")
		},
		bug: `PUT /a and PUT /b at once`,
	}.check(t)
}

func TestLastSeatBeforeThereIsRoom(t *testing.T) {
	service{
		routes: serveRoom,
		steps: func(_ *scenario.Scenario, api *scenario.API) {
			api.Step("PUT /a", "")
			api.Step("POST /chair", "")
			api.Step("PUT /b", "")
			api.Read("GET /")
		},
		bug: `PUT /a and PUT /b at once`,
	}.check(t)
}

// The loser of a race to create the only account gets the ID that it has generated in vain.
func TestResponseHasAnUnstoredID(t *testing.T) {
	service{
		steps: postAndGet,
		routes: func(a *app) {
			stored := ""
			a.HandleFunc("POST /", func(w http.ResponseWriter, _ *http.Request) {
				var id string
				a.locked(func() { id = cmp.Or(stored, fmt.Sprintf("%016x", rand.Uint64())) })
				a.locked(func() {
					if stored = cmp.Or(stored, id); !a.hasBug {
						id = stored
					}
				})
				_ = json.NewEncoder(w).Encode(object{"id": id})
			})
			a.show("GET /", func() any { return object{"id": stored} })
		},
		bug: `return an ID that was never stored`,
	}.check(t)
}

func TestCallersShareAResponse(t *testing.T) {
	service{
		steps: func(_ *scenario.Scenario, api *scenario.API) {
			api.Step("POST /tea", "")
			api.Step("POST /milk", "")
			api.Read("GET /")
		},
		routes: func(a *app) {
			raise, latest := a.count(), ""
			a.HandleFunc("POST /{item}", func(w http.ResponseWriter, r *http.Request) {
				item := r.PathValue("item")
				a.locked(func() { latest = item })
				if raise(); a.hasBug {
					a.locked(func() { item = latest })
				}
				_ = json.NewEncoder(w).Encode(object{"ordered": item})
			})
		},
		bug: `which belongs to POST /`,
	}.check(t)
}

func TestHangUpLeavesHalfAStep(t *testing.T) {
	service{
		faults: []fault.Kind{fault.HangUp},
		steps:  postAndGet,
		routes: func(a *app) {
			var debits, credits int
			a.HandleFunc("POST /", func(_ http.ResponseWriter, r *http.Request) {
				a.Lock()
				defer a.Unlock()
				debits++
				save(debits)
				if time.Sleep(10 * time.Millisecond); r.Context().Err() == nil || !a.hasBug {
					credits++
				}
			})
			a.show("GET /", func() any { return object{"debits": debits, "credits": credits} })
		},
		bug: `partial write`,
	}.check(t)
}
