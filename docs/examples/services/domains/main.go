// Command domains is a registrar on PostgreSQL. It is correct, but it does many things that look wrong to a test
// that compares runs. Its comments point them out.
package main

import (
	"context"
	"encoding/json"
	"errors"
	"log"
	"net/http"
	"os"
	"os/signal"
	"strings"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgxpool"
)

const (
	timeout      = 2 * time.Second // limits each request
	drainTimeout = 8 * time.Second // is longer than a request, and shorter than the grace period
)

// Each replica has its own statistics, and a restart resets them.
var (
	started  = time.Now()
	requests atomic.Int64
)

var limit rateLimit

func main() {
	stopping, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM)
	// The pool fails its first query after a restart of the database.
	pool, err := pgxpool.New(context.Background(), os.Getenv("DATABASE_URL"))
	if err != nil {
		log.Fatal(err)
	}
	reg := registrar{pool, new(cachedCount)}
	go reg.publishRecords()
	go reg.removeExpired()
	http.Handle("POST /domains", handler(reg.register))
	http.Handle("PUT /domains/{number}/contact", handler(reg.setContact))
	http.Handle("POST /domains/{number}/renewals", handler(reg.renew))
	http.Handle("POST /domains/{number}/verification", handler(reg.verify))
	http.Handle("POST /domains/{number}/records", handler(reg.addRecord))
	http.Handle("DELETE /domains/{number}", handler(reg.remove))
	http.Handle("GET /domains", handler(reg.domains))
	http.Handle("GET /domains/{number}/records", handler(reg.records))
	http.Handle("GET /names", handler(reg.names))
	http.Handle("GET /status", handler(status))
	http.Handle("GET /events", newFeed(stopping, pool.Config().ConnConfig))
	err = serve(stopping)
	stop()
	if err != nil {
		log.Fatal(err)
	}
}

// serve handles requests until the context ends, and then waits for those that have begun.
// It need not wait for the jobs: each is one statement, which a later run makes up for.
func serve(stopping context.Context) error {
	server := &http.Server{Addr: ":80"}
	failed := make(chan error, 1)
	go func() { failed <- server.ListenAndServe() }()
	select {
	case err := <-failed:
		return err
	case <-stopping.Done():
	}
	ctx, cancel := context.WithTimeout(context.Background(), drainTimeout)
	defer cancel()
	return server.Shutdown(ctx)
}

func status(context.Context, *http.Request) (any, error) {
	return map[string]any{
		"started":  started.Unix(),
		"uptime":   time.Since(started).Round(time.Second).String(),
		"requests": requests.Load(),
	}, nil
}

// handler answers a request with a value as JSON.
type handler func(ctx context.Context, r *http.Request) (any, error)

func (h handler) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	requests.Add(1)
	if !limit.admits() {
		w.WriteHeader(http.StatusTooManyRequests)
		return
	}
	ctx, cancel := context.WithTimeout(r.Context(), timeout)
	defer cancel()
	answer, err := h(ctx, r)
	switch {
	case errors.Is(err, pgx.ErrNoRows):
		http.NotFound(w, r)
	case errors.Is(err, errTaken), violatesConstraint(err):
		http.Error(w, err.Error(), http.StatusConflict)
	case err != nil:
		http.Error(w, err.Error(), http.StatusInternalServerError)
	case answer == nil:
		w.WriteHeader(http.StatusNoContent)
	default:
		w.Header().Set("Content-Type", "application/json")
		_ = json.NewEncoder(w).Encode(answer) // the client may be gone
	}
}

// violatesConstraint reports whether a request has lost a race, such as for a unique name.
func violatesConstraint(err error) bool {
	const integrityViolation = "23"
	refusal, ok := errors.AsType[*pgconn.PgError](err)
	return ok && strings.HasPrefix(refusal.Code, integrityViolation)
}
