package planted

import (
	"context"
	"database/sql"
	"database/sql/driver"
	"errors"
	"io"
	"net/http"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/scenario"
)

// emptyDriver is a database that has only transactions.
type emptyDriver struct{}

func (d emptyDriver) Connect(context.Context) (driver.Conn, error) { return d, nil }
func (d emptyDriver) Begin() (driver.Tx, error)                    { return d, nil }
func (emptyDriver) Driver() driver.Driver                          { return nil }
func (emptyDriver) Prepare(string) (driver.Stmt, error)            { return nil, errors.ErrUnsupported }
func (emptyDriver) Close() error                                   { return nil }
func (emptyDriver) Commit() error                                  { return nil }
func (emptyDriver) Rollback() error                                { return nil }

// count adds the read of a number, and returns what raises that number.
func (a *app) count() (raise func()) {
	n := 0
	a.show("GET /", func() any { return n })
	return func() { a.locked(func() { n++ }) }
}

// The pool has no limit, so the service never stops answering.
func TestRefusalLeaksItsTransaction(t *testing.T) {
	service{
		steps: postAndGet,
		routes: func(a *app) {
			db, isTaken := sql.OpenDB(emptyDriver{}), false
			a.show("GET /", func() any { return isTaken })
			a.HandleFunc("POST /", func(w http.ResponseWriter, _ *http.Request) {
				a.Lock()
				defer a.Unlock()
				tx, _ := db.Begin()
				if isTaken {
					w.WriteHeader(http.StatusConflict)
				}
				if !isTaken || !a.hasBug {
					must(tx.Commit())
				}
				isTaken = true
			})
		},
		bug: `POST / leaks a connection when it is refused with 409 Conflict\s+pools_test.go:\d+ takes a connection`,
	}.check(t)
}

func TestUnclosedBodyLeaksItsSocket(t *testing.T) {
	service{
		steps: func(s *scenario.Scenario, api *scenario.API) {
			s.Fake("rates.example.com", http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { _, _ = io.WriteString(w, "1") }))
			postAndGet(s, api)
		},
		routes: func(a *app) {
			raise := a.count()
			a.HandleFunc("POST /", func(http.ResponseWriter, *http.Request) {
				if response, err := http.Get("http://rates.example.com"); err == nil && !a.hasBug {
					must(response.Body.Close())
				}
				raise()
			})
		},
		bug: `POST / leaks a connection when it is repeated\s+pools_test.go:\d+ opens a connection`,
	}.check(t)
}

func TestHangUpLeaksASlot(t *testing.T) {
	service{
		faults: []fault.Kind{fault.HangUp},
		steps:  postAndGet,
		routes: func(a *app) {
			raise, slots := a.count(), make(chan struct{}, 16)
			a.HandleFunc("POST /", func(_ http.ResponseWriter, r *http.Request) {
				slots <- struct{}{}
				select {
				case <-time.After(50 * time.Millisecond):
					raise()
				case <-r.Context().Done():
					if a.hasBug {
						return
					}
				}
				<-slots
			})
		},
		bug: `failed or slow call: POST / stops the service when its caller hangs up` +
			`\s+POST / got no answer .*it waits at pools_test.go`,
	}.check(t)
}

// The timeout ends the deadlock, so each copy gets an answer.
func TestRequestNeedsTwoConnections(t *testing.T) {
	service{
		steps: postAndGet,
		routes: func(a *app) {
			raise, db := a.count(), sql.OpenDB(emptyDriver{})
			db.SetMaxOpenConns(10)
			a.HandleFunc("POST /", func(w http.ResponseWriter, r *http.Request) {
				ctx, cancel := context.WithTimeout(r.Context(), 5*time.Second)
				defer cancel()
				tx, err := db.BeginTx(ctx, nil)
				if err == nil && a.hasBug {
					_, err = db.BeginTx(ctx, nil)
				}
				if err != nil || tx.Commit() != nil {
					w.WriteHeader(http.StatusServiceUnavailable)
					return
				}
				raise()
			})
		},
		bug: `POST / stops the service when 40 copies come at once\s+.*a deadlock.*which pools_test.go:\d+ has emptied` +
			`(?s:.*)what happened:\s+POST  POST / \[40 times\]`,
	}.check(t)
}

func TestSlowServiceThatShedsLoad(t *testing.T) {
	service{
		steps: postAndGet,
		routes: func(a *app) {
			raise, queue, worker := a.count(), make(chan struct{}, 30), make(chan struct{}, 1)
			a.HandleFunc("POST /", func(w http.ResponseWriter, _ *http.Request) {
				select {
				case queue <- struct{}{}:
					worker <- struct{}{}
					time.Sleep(3 * time.Second)
					raise()
					<-worker
					<-queue
				default:
					w.WriteHeader(http.StatusServiceUnavailable)
				}
			})
		},
		fixed: `2 bursts`,
	}.check(t)
}
