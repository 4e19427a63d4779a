package planted

import (
	"net/http"
	"os"
	"testing"
	"time"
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

// The state is right after the restart. The third process deletes the data only a moment later.
func TestStoryHasTheRestartThatItNeeds(t *testing.T) {
	service{
		faults: kills,
		routes: func(a *app) {
			isFirst := os.Mkdir("first", 0o700) == nil
			if isThird := !isFirst && os.Mkdir("second", 0o700) != nil; isThird && a.hasBug {
				time.AfterFunc(time.Second, func() { a.locked(func() { save("") }) })
			}
			a.change("POST /", func() { save("posted") })
			a.show("GET /", func() any { return object{"state": load[string]()} })
		},
		steps:            postAndGet,
		bug:              `\[a\s+clean\s+restart,\s+which\s+the\s+failure\s+needs\]`,
		needsWholeSearch: true,
	}.check(t)
}
