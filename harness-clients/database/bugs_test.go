package database_test

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/faultline"
	clients "github.com/hmdsefi/faultline/harness-clients"
	"github.com/hmdsefi/faultline/harness-clients/database"
	"github.com/hmdsefi/faultline/harness-clients/postgres"
)

// bugs are mistakes of a driver, one for each promise.
type bugs struct {
	sendAgain bool // a statement that got no answer
	guess     bool // that a COMMIT without an answer has succeeded
	refuse    bool // say that a COMMIT without an answer has changed nothing
	noLimit   bool // forget the time limits of statements
	stay      bool // return the first error for good
}

// TestFindsPlantedBugs demands that the checks find each bug.
func TestFindsPlantedBugs(t *testing.T) {
	if testing.Short() {
		t.Skip("runs many seeds")
	}
	faultline.ContinueSimulated(t)
	opt := faultline.Options{Duration: 35 * time.Second, QuietFor: clients.Liveness + time.Second, Seeds: 1000}
	for _, p := range []struct {
		name  string
		bugs  bugs
		check string
	}{
		{"SendAgain", bugs{sendAgain: true}, "transactions happen once, in one order"},
		{"Guess", bugs{guess: true}, "transactions happen once, in one order"},
		{"Refuse", bugs{refuse: true}, "transactions happen once, in one order"},
		{"NoLimit", bugs{noLimit: true}, "calls return at their time limits"},
		{"Stay", bugs{stay: true}, "transactions succeed when the faults are over"},
	} {
		t.Run(p.name, func(t *testing.T) {
			faultline.ExpectFailure(t, opt, p.check, func(w *faultline.World) {
				d := postgres.Driver(w)
				open, refused := d.Open, d.Refused
				d.Open = func(server string) (database.DB, error) {
					db, err := open(server)
					return &faulty{DB: db, bugs: p.bugs}, err
				}
				d.Refused = func(err error) bool { return p.bugs.refuse || refused(err) }
				database.Setup(w, d)
				w.Faults(database.Faults())
			})
		})
	}
}

// faulty is a pool with bugs.
type faulty struct {
	database.DB
	bugs bugs
	err  error // the first one
}

func (f *faulty) Exec(ctx context.Context, statement string, args ...any) (int64, error) {
	if f.bugs.stay && f.err != nil {
		return 0, f.err
	}
	n, err := f.DB.Exec(ctx, statement, args...)
	if err != nil && f.bugs.sendAgain {
		again, cancel := context.WithTimeout(context.Background(), time.Second)
		defer cancel()
		return f.DB.Exec(again, statement, args...)
	}
	return n, err
}

func (f *faulty) Begin(ctx context.Context) (database.Tx, error) {
	if f.bugs.stay && f.err != nil {
		return nil, f.err
	}
	if f.bugs.noLimit {
		ctx = context.WithoutCancel(ctx)
	}
	tx, err := f.DB.Begin(ctx)
	f.err = errors.Join(f.err, err)
	return faultyTx{tx, f.bugs}, err
}

type faultyTx struct {
	database.Tx
	bugs bugs
}

func (f faultyTx) Exec(ctx context.Context, statement string, args ...any) (int64, error) {
	if f.bugs.noLimit {
		ctx = context.WithoutCancel(ctx)
	}
	return f.Tx.Exec(ctx, statement, args...)
}

func (f faultyTx) Commit(ctx context.Context) error {
	err := f.Tx.Commit(ctx)
	if f.bugs.guess && errors.Is(err, context.DeadlineExceeded) {
		return nil
	}
	return err
}
