package planted

import (
	"fmt"
	"net/http"
	"slices"
	"testing"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/scenario"
)

func TestPanicInRaceHasShortStory(t *testing.T) {
	service{
		routes: func(a *app) {
			seats := []string{"1A"}
			a.HandleFunc("POST /", func(http.ResponseWriter, *http.Request) {
				var wasFree bool
				a.locked(func() { wasFree = len(seats) > 0 })
				a.locked(func() {
					if len(seats) > 0 || a.hasBug && wasFree {
						seats = seats[1:]
					}
				})
			})
			a.show("GET /", func() any { return len(seats) })
		},
		steps: postAndGet,
		bug:   `what happened:\s+POST 1  POST /.*\n(.*\n){1,6} +POST \d  panic on app\n`,
	}.check(t)
}

// The state is right after the restart. Only the next step shows what the restart has lost.
func TestStoryHasTheRestartThatItNeeds(t *testing.T) {
	service{
		faults: []fault.Kind{fault.Terminate},
		routes: func(a *app) {
			added := 0
			a.change("POST /{name}", func() {
				numbers := load[[]int]()
				if added++; !a.hasBug {
					added = len(numbers) + 1
				}
				save(append(numbers, added))
			})
			a.show("GET /", func() any { return fmt.Sprint(slices.Compact(load[[]int]())) })
		},
		steps: func(_ *scenario.Scenario, api *scenario.API) {
			api.Step("POST /a", "")
			api.Step("POST /b", "")
			api.Read("GET /")
		},
		bug: `terminated\s+\[a clean restart, which the failure needs\]`,
	}.check(t)
}
