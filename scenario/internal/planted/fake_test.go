package planted

import (
	"net/http"
	"strings"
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
