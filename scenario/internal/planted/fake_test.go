package planted

import (
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/scenario"
)

func payProvider(s *scenario.Scenario, api *scenario.API) {
	s.Fake("pay.example.com", http.HandlerFunc(func(http.ResponseWriter, *http.Request) {}))
	api.Step("POST /", "")
}

// charge returns the provider's status, or 0.
func charge(scheme, key string) int {
	r, err := http.NewRequest(http.MethodPost, scheme+"://pay.example.com/charges", strings.NewReader(`{"cents": 90}`))
	must(err)
	r.Header.Set("Idempotency-Key", key)
	answer, err := (&http.Client{Timeout: time.Second}).Do(r)
	if err != nil {
		return 0
	}
	_ = answer.Body.Close()
	return answer.StatusCode
}

func TestRetryAfterSilenceChargesTwice(t *testing.T) {
	service{
		faults: []fault.Kind{fault.NoAnswer},
		steps:  payProvider,
		routes: func(a *app) {
			key := "order-1"
			if a.hasBug {
				key = ""
			}
			a.change("POST /", func() {
				for charge("https", key) != http.StatusOK {
					time.Sleep(time.Second)
				}
			})
		},
		bug: `pay.example.com has 2 items, want 1.*POST /charges`,
	}.check(t)
}

func TestStatusOfProviderIsIgnored(t *testing.T) {
	service{
		faults: []fault.Kind{fault.TryLater},
		steps:  payProvider,
		routes: func(a *app) {
			a.HandleFunc("POST /", func(w http.ResponseWriter, _ *http.Request) {
				if charge("http", "order-1") != http.StatusOK && !a.hasBug {
					w.WriteHeader(http.StatusBadGateway)
				}
			})
		},
		bug: `pay.example.com has 0 items, want 1`,
	}.check(t)
}

func TestPassNamesAFakeThatNobodyCalls(t *testing.T) {
	service{
		steps: func(s *scenario.Scenario, api *scenario.API) {
			payProvider(s, api)
			api.Read("GET /")
		},
		routes: func(a *app) {
			raise := a.count()
			a.HandleFunc("POST /", func(http.ResponseWriter, *http.Request) { raise() })
		},
		fixed: `no step changes these reads: pay.example.com`,
	}.check(t)
}

// billing is a service whose job charges for an order that is not quite new.
// wait returns the time until the job's next run.
func billing(wait func() time.Duration, charges func(*app) bool) service {
	return service{
		faults: []fault.Kind{fault.NoAnswer},
		steps: func(s *scenario.Scenario, api *scenario.API) {
			payProvider(s, api)
			api.Read("GET /")
		},
		routes: func(a *app) {
			var ordered atomic.Pointer[time.Time]
			var isPaid atomic.Bool
			a.change("POST /", func() { ordered.CompareAndSwap(nil, new(time.Now())) })
			a.show("GET /", func() any { return object{"ordered": ordered.Load() != nil, "paid": isPaid.Load()} })
			go func() {
				for {
					time.Sleep(wait())
					if at := ordered.Load(); at != nil && time.Since(*at) > 5*time.Second && !isPaid.Load() {
						isPaid.Store(charges(a))
					}
				}
			}()
		},
		bug: `pay.example.com has 2 items, want 1`,
	}
}

// chargesWithKey leaves out the idempotency key if the service has the bug.
func chargesWithKey(a *app) bool {
	if a.hasBug {
		return charge("http", "") == http.StatusOK
	}
	return charge("http", "order-1") == http.StatusOK
}

func daily() time.Duration { return 24 * time.Hour }

func TestDailyJobChargesTwice(t *testing.T) {
	s := billing(daily, chargesWithKey)
	s.fixed = `1 job with faults`
	s.check(t)
}

func TestDailyJobHasNoTimeout(t *testing.T) {
	s := billing(daily, func(a *app) bool {
		client := http.Client{Timeout: 2 * time.Hour}
		if a.hasBug {
			client.Timeout = 0
		}
		answer, err := client.Get("http://pay.example.com")
		return err == nil && answer.Body.Close() == nil
	})
	s.bug = `a job hangs after a failed call\s+it waits at fake_test.go`
	s.check(t)
}

// The reference runs start on different days, so the job ends at different times in them, as with jitter.
func TestJobWithVaryingDelayIsCompared(t *testing.T) {
	wait := func() time.Duration { return time.Duration(time.Now().Day()) * 25 * time.Second }
	billing(wait, chargesWithKey).check(t)
}

// Each report looks like a repeat of the report before it, and a silent provider takes nearly a whole period.
func TestReportsOfAJobAreNoRepeats(t *testing.T) {
	service{
		faults: []fault.Kind{fault.NoAnswer, fault.TryLater},
		steps: func(s *scenario.Scenario, api *scenario.API) {
			payProvider(s, api)
			api.Read("GET /")
		},
		routes: func(a *app) {
			raise, client := a.count(), http.Client{Timeout: 110 * time.Minute}
			a.HandleFunc("POST /", func(http.ResponseWriter, *http.Request) { raise() })
			every(2*time.Hour, func() {
				if answer, err := client.Post("http://pay.example.com/reports", "text/plain", nil); err == nil {
					must(answer.Body.Close())
				}
			})
		},
		fixed: `1 job with faults(?s:.*)WARNING: an interrupted job changes the state`,
	}.check(t)
}

// Each read asks the provider for its rates, and each try fetches a token. Neither hides a second charge.
func TestFakeHasAListForEachRoute(t *testing.T) {
	post := func(path, body string) bool {
		response, err := (&http.Client{Timeout: time.Second}).Post("http://pay.example.com"+path, "", strings.NewReader(body))
		return err == nil && response.Body.Close() == nil
	}
	service{
		faults: []fault.Kind{fault.NoAnswer},
		steps: func(s *scenario.Scenario, api *scenario.API) {
			payProvider(s, api)
			api.Read("GET /")
			s.AtLeastOnce("pay.example.com/token")
			s.IdempotencyKey("reference")
		},
		routes: func(a *app) {
			body := `{"reference": "order-1"}`
			if a.hasBug {
				body = `{}`
			}
			a.change("POST /", func() {
				for !post("/token", "") || !post("/charges", body) {
					time.Sleep(time.Second)
				}
			})
			a.show("GET /", func() any { return post("/rates", "") })
		},
		bug: `has 2 items, want 1.*POST /charges`,
	}.check(t)
}
