package planted

import (
	"net/http"
	"os"
	"testing"

	"github.com/hmdsefi/faultline/scenario"
)

func TestWarningsHaveALineAndAReplay(t *testing.T) {
	service{
		hasDefaultFaults: true,
		routes: func(a *app) {
			a.change("POST /", func() {
				_ = os.Mkdir("posted", 0o700)
				if dir, err := os.Open("."); err == nil {
					_, _ = dir.Sync(), dir.Close()
				}
			})
			a.HandleFunc("POST /ping", func(http.ResponseWriter, *http.Request) {})
			a.show("GET /", func() any { _, err := os.Stat("posted"); return object{"posted": err == nil} })
		},
		steps: func(s *scenario.Scenario, api *scenario.API) {
			postAndGet(s, api)
			api.Step("POST /ping", "")
		},
		fixed: `WARNING: the service mishandles .*POST / is confirmed.*; see warnings_test.go:\d+, during POST / .*\n.*replay: .*SEED=\S+:calls:(?s:.*)` +
			`WARNING: no read can see .*POST /ping; see warnings_test.go:\d+\n.*replay: `,
	}.check(t)
}
