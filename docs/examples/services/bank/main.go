// Command bank is an HTTP service that keeps accounts in PostgreSQL. It is written as for production and
// does not import faultline. The flag -bug plants one of six common mistakes in its transactions.
package main

import (
	"context"
	"errors"
	"flag"
	"log"
	"net/http"
	"os"
	"strconv"
	"time"

	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgxpool"
)

func main() {
	planted := flag.String("bug", "", "the mistake to make, such as "+lostUpdate)
	flag.Parse()
	pool, err := pgxpool.New(context.Background(), os.Getenv("DATABASE_URL"))
	if err != nil {
		log.Fatal(err)
	}
	b := &bank{pool: pool, bug: *planted}
	go b.sendReceipts()
	http.Handle("POST /deposits", handler(b.deposit))
	http.Handle("POST /transfers", handler(b.transfer))
	http.Handle("POST /withdrawals", handler(b.withdraw))
	log.Fatal(http.ListenAndServe(":80", nil))
}

// request holds the parameters of a request.
type request struct {
	id                       string
	account, to, amount, day int
}

const timeout = time.Second

// handler serves a request with a function of the bank.
type handler func(ctx context.Context, r request) error

func (h handler) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	number := func(name string) int {
		n, _ := strconv.Atoi(r.FormValue(name))
		return n
	}
	ctx, cancel := context.WithTimeout(r.Context(), timeout)
	defer cancel()
	err := h(ctx, request{r.FormValue("id"), number("account"), number("to"), number("amount"), number("day")})
	sqlErr, _ := errors.AsType[*pgconn.PgError](err)
	switch {
	case err == nil:
	case errors.Is(err, errLimit):
		http.Error(w, err.Error(), http.StatusConflict)
	case sqlErr != nil && sqlErr.SeverityUnlocalized == "ERROR" && sqlErr.Code != queryCanceled:
		http.Error(w, err.Error(), http.StatusInternalServerError)
	default: // a timeout or a lost connection: the request may have been carried out
		http.Error(w, err.Error(), http.StatusServiceUnavailable)
	}
}
