package planted

import (
	"crypto/rand"
	"fmt"
	"net/http"
	"net/url"
	"os"
	"os/signal"
	"syscall"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/scenario"
)

// The bug records a mail only at a clean shutdown, so a crash long afterward sends the mail again.
func TestMailAtLeastOnce(t *testing.T) {
	service{
		faults: kills,
		steps: func(s *scenario.Scenario, api *scenario.API) {
			postAndGet(s, api)
			s.AtLeastOnce("GET /")
		},
		routes: func(a *app) {
			state := load[string]()
			deliver := func() {
				if state == "due" {
					*a.mails, state = append(*a.mails, "welcome"), "sent"
					if !a.hasBug {
						save(state)
					}
				}
			}
			deliver()
			stop := make(chan os.Signal, 1)
			signal.Notify(stop, syscall.SIGTERM)
			go func() {
				<-stop
				a.locked(func() { save(state) })
				os.Exit(0)
			}()
			a.change("POST /", func() {
				if state == "" {
					state = "due"
					save(state)
					time.AfterFunc(time.Second, func() { a.locked(deliver) })
				}
			})
			a.show("GET /", func() any { return *a.mails })
		},
		bug: `has 2 items, want 1`,
	}.check(t)
}

// Sessions and their tokens are in memory. A success and a lost session both get a redirect.
func TestSignsInAgainAfterRedirect(t *testing.T) {
	service{
		faults: kills,
		steps: func(_ *scenario.Scenario, api *scenario.API) {
			api.Step("POST /login", "").Prepare()
			api.Step("GET /form", "").Save("token", "form:csrf").Prepare()
			api.Form("POST /likes", url.Values{"csrf": {"{{token}}"}})
			api.Read("GET /likes")
		},
		routes: func(a *app) {
			tokens := map[string]string{}
			a.HandleFunc("/", func(w http.ResponseWriter, r *http.Request) {
				a.Lock()
				defer a.Unlock()
				switch token := tokens[r.Header.Get("Cookie")]; {
				case r.URL.Path == "/login":
					cookie := "sid=" + rand.Text()
					tokens[cookie] = rand.Text()
					w.Header().Set("Set-Cookie", cookie)
				case token == "":
					http.Redirect(w, r, "/login?next="+r.URL.Path, http.StatusSeeOther)
				case r.URL.Path == "/form":
					_, _ = fmt.Fprintf(w, `<input type="hidden" name="csrf" value="%s">`, token)
				case r.Method == http.MethodGet:
					_, _ = fmt.Fprint(w, load[int]())
				case r.FormValue("csrf") != token:
					w.WriteHeader(http.StatusForbidden)
				default:
					save(load[int]() + 1)
					http.Redirect(w, r, "/likes", http.StatusSeeOther)
				}
			})
		},
		fixed: `tried: .* \d+ call sites`,
	}.check(t)
}

// A job that has failed has no result. A job that says "done" must have one.
func TestFailedJobHasNoResult(t *testing.T) {
	service{
		faults: kills,
		steps: func(s *scenario.Scenario, api *scenario.API) {
			postAndGet(s, api)
			s.Allow("state", "failed")
		},
		routes: func(a *app) {
			if wasRunning := load[object]()["state"] == "running"; wasRunning && a.hasBug {
				save(object{"state": "done"})
			} else if wasRunning {
				save(object{"state": "failed"})
			}
			a.change("POST /", func() {
				save(object{"state": "running"})
				time.AfterFunc(time.Second, func() { a.locked(func() { save(object{"state": "done", "pages": 3}) }) })
			})
			a.show("GET /", func() any { return load[object]() })
		},
		bug: `pages in GET / is absent, not 3`,
	}.check(t)
}
