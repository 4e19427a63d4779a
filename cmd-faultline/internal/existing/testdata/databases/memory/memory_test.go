// Package memory has tests whose trouble is not between two statements.
package memory

import (
	"database/sql"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	_ "github.com/lib/pq"
)

func open(t *testing.T) *sql.DB {
	db, err := sql.Open("postgres", "postgres://clerk@localhost/shop?sslmode=disable")
	if err == nil {
		_, err = db.Exec("CREATE TABLE stock AS SELECT 5 AS units")
	}
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = db.Close() })
	return db
}

func ask(t *testing.T, db *sql.DB, statement string) (n int64) {
	if err := db.QueryRow(statement).Scan(&n); err != nil {
		t.Error(err)
	}
	return n
}

// The seller that gets its answer late overwrites the newer number.
func TestLateAnswer(t *testing.T) {
	db := open(t)
	var shown atomic.Int64
	var sellers sync.WaitGroup
	for range 2 {
		sellers.Go(func() { shown.Store(ask(t, db, "UPDATE stock SET units = units - 1 RETURNING units")) })
	}
	sellers.Wait()
	if shown.Load() != 3 {
		t.Error("the page shows a unit that is sold")
	}
}

func TestRaceAfterAnswers(t *testing.T) {
	db := open(t)
	var sum atomic.Int64
	var readers sync.WaitGroup
	for range 2 {
		readers.Go(func() {
			units := ask(t, db, "SELECT units FROM stock")
			sum.Store(sum.Load() + units)
		})
	}
	readers.Wait()
	if sum.Load() != 10 {
		t.Error("an addition is lost")
	}
}

func TestOwnLock(t *testing.T) {
	db := open(t)
	tx, err := db.Begin()
	if err == nil {
		_, err = tx.Exec("LOCK stock")
	}
	if err != nil {
		t.Fatal(err)
	}
	ask(t, db, "SELECT units FROM stock")
	_ = tx.Commit()
}

func TestStress(t *testing.T) {
	db := open(t)
	for began := time.Now(); time.Since(began) < time.Minute; {
		ask(t, db, "SELECT 1")
	}
}
