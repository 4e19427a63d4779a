// Command tickets is a box office that keeps its data in a file. It is correct, unless the variable BUG plants a bug.
//
// It has what makes a correct service hard to compare: times, random codes, gaps in its IDs, lists in the order of
// a map, statistics, sessions in memory, a worker, a cleaner, a cache, a paged list, limits on load, and refusals.
package main

import (
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"log"
	"maps"
	"net/http"
	"os"
	"slices"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hmdsefi/faultline/docs/examples/scenarios/internal/limits"
)

var (
	bug      = os.Getenv("BUG")
	started  = time.Now()
	served   atomic.Int64
	sessions sync.Map
	renewing sync.Mutex
)

func main() {
	if err := load(); err != nil {
		log.Fatal(err)
	}
	http.HandleFunc("POST /login", login)
	handle("POST /tickets", buy)
	handle("DELETE /tickets/{id}", cancel)
	handle("POST /vouchers/{code}", redeem)
	handle("POST /renew", renew)
	handle("POST /ping", func(*http.Request) (any, error) { return nil, nil })
	handle("GET /tickets/{id}", showTicket)
	handle("GET /account", showAccount)
	handle("GET /seats", listSeats)
	go endOldSessions()
	if bug != "forgets-job" {
		go func() {
			for range time.Tick(2 * time.Second) {
				printTickets()
			}
		}()
	}
	log.Fatal(http.ListenAndServe(":8080", limits.Rate(30, limits.Pool(3, http.DefaultServeMux))))
}

func login(w http.ResponseWriter, r *http.Request) {
	if r.PostFormValue("password") != "open & sesame" {
		w.WriteHeader(http.StatusForbidden)
		return
	}
	session := rand.Text()
	sessions.Store(session, time.Now())
	http.SetCookie(w, &http.Cookie{Name: "session", Value: session})
	http.Redirect(w, r, "/account", http.StatusSeeOther)
}

func endOldSessions() {
	for {
		time.Sleep(5 * time.Minute)
		for session, began := range sessions.Range {
			if time.Since(began.(time.Time)) > 8*time.Hour {
				sessions.Delete(session)
			}
		}
	}
}

// refusal is an error with an HTTP status.
type refusal int

func (r refusal) Error() string { return http.StatusText(int(r)) }

func handle(pattern string, f func(*http.Request) (any, error)) {
	http.HandleFunc(pattern, func(w http.ResponseWriter, r *http.Request) {
		if !isSignedIn(r) {
			w.WriteHeader(http.StatusUnauthorized)
			return
		}
		answer, err := f(r)
		if err != nil {
			status := refusal(http.StatusInternalServerError)
			errors.As(err, &status)
			log.Printf("%s: %v", pattern, err)
			http.Error(w, err.Error(), int(status))
			return
		}
		_ = json.NewEncoder(w).Encode(answer)
	})
}

func isSignedIn(r *http.Request) bool {
	cookie, err := r.Cookie("session")
	if err != nil {
		return false
	}
	_, ok := sessions.Load(cookie.Value)
	return ok
}

func buy(r *http.Request) (any, error) {
	const price = 30
	t := ticket{Key: r.Header.Get("Idempotency-Key"), Code: rand.Text(), Bought: time.Now()}
	if err := json.NewDecoder(r.Body).Decode(&t); err != nil {
		return nil, refusal(http.StatusBadRequest)
	}
	served.Add(1)
	err := update(func(a *account) error { // a crash after this leaves a gap in the IDs
		a.LastID++
		t.ID = a.LastID
		if bug == "pays-first" {
			a.Credit -= price
		}
		return nil
	})
	if err != nil {
		return nil, err
	}
	if bug == "forgets-job" {
		time.AfterFunc(time.Second, printTickets)
	}
	return &t, update(func(a *account) error {
		for _, earlier := range a.Tickets {
			if t.Key != "" && earlier.Key == t.Key && bug != "ignores-key" {
				t = earlier
				return nil
			}
		}
		a.Tickets[fmt.Sprint(t.ID)] = t
		if bug != "pays-first" {
			a.Credit -= price
		}
		return nil
	})
}

// cancel can succeed twice for one ticket, which does no harm.
func cancel(r *http.Request) (any, error) {
	if _, err := showTicket(r); err != nil {
		return nil, err
	}
	return nil, update(func(a *account) error {
		delete(a.Tickets, r.PathValue("id"))
		return nil
	})
}

func redeem(*http.Request) (any, error) {
	wasMember := view().Member
	if bug == "stale-lock" {
		if err := os.Mkdir("lock", 0o700); err != nil {
			return nil, err
		}
		defer func() { _ = os.Remove("lock") }()
	}
	return nil, update(func(a *account) error {
		if wasMember || a.Member && bug != "checks-early" {
			return refusal(http.StatusConflict)
		}
		a.Member = true
		return nil
	})
}

// renew extends the season pass. It refuses the loser of a race, and a failed attempt stays on record until a retry.
func renew(*http.Request) (any, error) {
	if bug != "lost-renewal" {
		if !renewing.TryLock() {
			return nil, refusal(http.StatusServiceUnavailable)
		}
		defer renewing.Unlock()
	}
	from := view().Expires
	if from.IsZero() {
		from = time.Now()
	}
	if err := update(func(a *account) error { a.Renewal = "unfinished"; return nil }); err != nil {
		return nil, err
	}
	return nil, update(func(a *account) error {
		a.Expires, a.Renewal = from.Add(24*time.Hour), ""
		return nil
	})
}

func printTickets() {
	for id, t := range view().Tickets {
		if t.Printed {
			continue
		}
		_ = update(func(a *account) error { // the next round tries again
			if t, ok := a.Tickets[id]; ok {
				t.Printed = true
				a.Tickets[id] = t
			}
			return nil
		})
	}
}

func showTicket(r *http.Request) (any, error) {
	t, ok := view().Tickets[r.PathValue("id")]
	if !ok {
		return nil, refusal(http.StatusNotFound)
	}
	return t, nil
}

func showAccount(*http.Request) (any, error) {
	a := view()
	return map[string]any{
		"credit":  a.Credit,
		"member":  a.Member,
		"expires": a.Expires,
		"renewal": a.Renewal,
		"tickets": slices.Collect(maps.Values(a.Tickets)),
		"served":  served.Load(),
		"started": started.Unix(),
	}, nil
}

var soldTickets = limits.Cached(30*time.Second, func() int { return len(view().Tickets) })

// listSeats returns a page of the sold seats. Its total can be out of date.
func listSeats(r *http.Request) (any, error) {
	const pageSize = 2
	var seats []string
	for _, t := range view().Tickets {
		seats = append(seats, t.Seat)
	}
	slices.Sort(seats)
	offset, _ := strconv.Atoi(r.FormValue("offset")) // the default is 0
	seats = seats[min(max(offset, 0), len(seats)):]
	return map[string]any{"seats": seats[:min(pageSize, len(seats))], "total": soldTickets()}, nil
}
