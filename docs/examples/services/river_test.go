package services

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"sync/atomic"
	"testing"
	"testing/fstest"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/faultline"
	"github.com/hmdsefi/faultline/services/postgres"
	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/pressly/goose/v3"
	"github.com/pressly/goose/v3/lock"
	"github.com/riverqueue/river"
	"github.com/riverqueue/river/riverdriver/riverpgxv5"
	"github.com/riverqueue/river/rivermigrate"
)

type shipment struct{ Order int }

func (shipment) Kind() string { return "shipment" }

// migrateRiver applies River's own migrations.
func migrateRiver(ctx context.Context, url string) error {
	pool, err := pgxpool.New(ctx, url)
	if err != nil {
		return err
	}
	defer pool.Close()
	migrator, err := rivermigrate.New(riverpgxv5.New(pool), &rivermigrate.Config{Logger: slog.New(slog.DiscardHandler)})
	if err == nil {
		_, err = migrator.Migrate(ctx, rivermigrate.DirectionUp, nil)
	}
	return err
}

// retry calls f with a timeout until it succeeds.
func retry(f func(ctx context.Context) error) {
	for ; ; time.Sleep(200 * time.Millisecond) {
		ctx, cancel := context.WithTimeout(ctx, 3*time.Second)
		err := f(ctx)
		if cancel(); err == nil {
			return
		}
	}
}

var impatient = map[string]string{"idle_in_transaction_session_timeout": "5s", "tcp_keepalives_idle": "2", "tcp_keepalives_interval": "1", "tcp_keepalives_count": "3"}

// The job queue River ships exactly the orders whose transactions have committed.
//
// Each worker has its own queue, so no worker can cover for the other. n1 listens, and n2 polls. A worker that listens
// can stop for good if a fault hits its start: see docs/found-bugs.md. So n1 starts once, before the faults.
// With RIVER_LISTEN=all both listen, and nothing protects their starts.
func TestRiver(t *testing.T) {
	allListen := os.Getenv("RIVER_LISTEN") == "all"
	faultline.Run(t, faultline.Options{Duration: 90 * time.Second, QuietFor: 85 * time.Second, Seeds: 3, ColdStarts: -1}, func(w *faultline.World) {
		db := postgres.Add(w, "db", postgres.Options{Schema: "CREATE TABLE orders (id int); CREATE TABLE shipped (id int)", Migrate: migrateRiver, Settings: impatient})
		var listens atomic.Bool
		servers := w.GoServers(2, func(n *faultline.Node) {
			pool, workers := must(pgxpool.New(ctx, databaseURL+"?connect_timeout=1")), river.NewWorkers()
			river.AddWorker(workers, river.WorkFunc(func(ctx context.Context, job *river.Job[shipment]) error {
				_, err := pool.Exec(ctx, "INSERT INTO shipped VALUES ($1)", job.Args.Order)
				return err
			}))
			queue := must(river.NewClient(riverpgxv5.New(pool), &river.Config{
				Workers: workers, Queues: map[string]river.QueueConfig{n.Name(): {MaxWorkers: 2}},
				JobTimeout: time.Second, RescueStuckJobsAfter: 5 * time.Second, FetchPollInterval: 5 * time.Second,
				PollOnly: n.Name() == "n2" && !allListen,
			}))
			retry(func(context.Context) error { return queue.Start(ctx) })
			if n.Name() == "n1" {
				listens.Store(true)
			}
			select {}
		})
		if !allListen {
			w.NeverRestart(servers[0])
			w.Ready(func(string) error {
				if !listens.Load() {
					return errors.New("the worker has not started")
				}
				return nil
			}, servers[0])
		}
		client(w, "shop", func(c *faultline.Client) {
			pool := must(pgxpool.New(ctx, databaseURL+"?connect_timeout=1"))
			queue := must(river.NewClient(riverpgxv5.New(pool), &river.Config{}))
			for order, hasOrdered := 0, false; order < 15 || !hasOrdered; order++ { // one outage can refuse 15 orders
				c.Sleep(time.Duration(c.Rand().IntN(600)) * time.Millisecond)
				ctx, cancel := context.WithTimeout(ctx, time.Second)
				err := pgx.BeginFunc(ctx, pool, func(tx pgx.Tx) error {
					_, errOrder := tx.Exec(ctx, "INSERT INTO orders VALUES ($1)", order)
					_, errJob := queue.InsertTx(ctx, tx, shipment{order}, &river.InsertOpts{Queue: servers[order%2].Name()})
					return errors.Join(errOrder, errJob)
				})
				cancel()
				hasOrdered = hasOrdered || err == nil
			}
		})
		w.Faults(fault.Default())
		db.ExpectNoRows("there are orders", "SELECT count(*) FROM orders HAVING count(*) = 0")
		db.ExpectNoRows("each order is shipped", "SELECT id FROM orders EXCEPT SELECT id FROM shipped")
		db.ExpectNoRows("only orders are shipped", "SELECT id FROM shipped EXCEPT SELECT id FROM orders")
	})
}

// Replicas that all run the migration tool goose at their start apply each migration once.
func TestGoose(t *testing.T) {
	migrations := fstest.MapFS{
		"1_table.sql": {Data: []byte("-- +goose Up\nCREATE TABLE applied (version int);\nINSERT INTO applied VALUES (1);\n")},
		"2_row.sql":   {Data: []byte("-- +goose Up\nINSERT INTO applied VALUES (2);\n")},
	}
	faultline.Run(t, faultline.Options{Duration: 30 * time.Second, QuietFor: 28 * time.Second, Seeds: 3}, func(w *faultline.World) {
		db := postgres.Add(w, "db", postgres.Options{Settings: impatient})
		w.GoServers(3, func(*faultline.Node) {
			retry(func(ctx context.Context) error {
				conn := must(sql.Open("pgx", databaseURL))
				locker := must(lock.NewPostgresSessionLocker(lock.WithLockTimeout(1, 3)))
				_, err := must(goose.NewProvider(goose.DialectPostgres, conn, migrations, goose.WithSessionLocker(locker))).Up(ctx)
				return errors.Join(err, conn.Close())
			})
			select {}
		})
		w.Faults(fault.Default())
		w.Final("each migration is applied once", func() error {
			rows, err := db.Query("SELECT version FROM applied ORDER BY 1")
			if err == nil && fmt.Sprint(rows) != "[[1] [2]]" {
				err = fmt.Errorf("the versions are %v", rows)
			}
			return err
		})
	})
}
