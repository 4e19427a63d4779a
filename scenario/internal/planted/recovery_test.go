package planted

import (
	"errors"
	"net/http"
	"os"
	"slices"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/scenario"
)

// asksProvider is a service whose step makes an optional call.
func asksProvider(kind fault.Kind, ask func(*app), bug string) service {
	return service{
		faults: []fault.Kind{kind},
		steps: func(s *scenario.Scenario, api *scenario.API) {
			payProvider(s, api)
			api.Read("GET /")
		},
		routes: func(a *app) {
			raise := a.count()
			a.HandleFunc("POST /", func(http.ResponseWriter, *http.Request) {
				ask(a)
				raise()
			})
		},
		bug: bug,
	}
}

func TestBodyOfAnErrorStaysOpen(t *testing.T) {
	asksProvider(fault.TryLater, func(a *app) {
		if response, err := http.Get("http://pay.example.com"); err == nil && (response.StatusCode == http.StatusOK || !a.hasBug) {
			must(response.Body.Close())
		}
	}, `leaks a response body when a call fails\s+recovery_test.go:\d+`).check(t)
}

func TestSilenceKeepsAHandler(t *testing.T) {
	asksProvider(fault.NoAnswer, func(a *app) {
		client := http.Client{Timeout: 5 * time.Second}
		if a.hasBug {
			client.Timeout = 0
		}
		if response, err := client.Get("http://pay.example.com"); err == nil {
			must(response.Body.Close())
		}
	}, `leaks its handler when a call fails\s+recovery_test.go:\d+`).check(t)
}

// Both forms ignore the error of their write. A deliberate panic is no finding.
func TestFileErrorsAreTriedByDefault(t *testing.T) {
	service{
		hasDefaultFaults: true,
		steps:            postAndGet,
		routes: func(a *app) {
			a.change("POST /", func() {
				info, err := os.Stat(".")
				if !a.hasBug {
					must(err)
				}
				if info.IsDir() {
					_ = os.Mkdir("posted", 0o700)
					dir, err := os.Open(".")
					must(errors.Join(err, dir.Sync(), dir.Close()))
				}
			})
			a.show("GET /", func() any { _, err := os.Stat("posted"); return object{"posted": err == nil} })
		},
		bug:   `nil pointer dereference`,
		fixed: `add fault.BadCalls\(\)`,
	}.check(t)
}

// The relay remembers the highest number that it has sent, so it skips an event that is published late.
func TestRelayOvertakesAHeldStep(t *testing.T) {
	service{
		steps: postAndGet,
		routes: func(a *app) {
			var numbered, highest, sent int
			var published []int
			a.HandleFunc("POST /", func(http.ResponseWriter, *http.Request) {
				var number int
				a.locked(func() { numbered++; number = numbered })
				a.locked(func() { published = append(published, number) })
			})
			a.show("GET /", func() any { return object{"sent": sent} })
			every(time.Second, func() {
				a.Lock()
				defer a.Unlock()
				for _, number := range slices.Sorted(slices.Values(published)) {
					if number > highest || !a.hasBug {
						highest, sent = number, sent+1
					}
				}
				published = nil
			})
		},
		bug: `sent in GET / is 1, not 2`,
	}.check(t)
}

// The bug keeps a value in memory that it could not store. Repeating the step would store that value after all.
func TestLaterStepCoversALostWrite(t *testing.T) {
	service{
		faults: []fault.Kind{fault.NoAnswer, fault.Terminate},
		steps: func(s *scenario.Scenario, api *scenario.API) {
			payProvider(s, api)
			api.Read("GET /")
		},
		routes: func(a *app) {
			isPaid := load[bool]()
			a.change("POST /", func() {
				if isPaid = true; charge("http", "order-1") == http.StatusOK || !a.hasBug {
					save(true)
				}
			})
			a.show("GET /", func() any { return object{"paid": isPaid} })
		},
		bug: `paid in GET / is false, not true\s+the state was right until the servers were restarted`,
	}.check(t)
}
