// Package postgres runs the contracts of the packages clients and database with
// [github.com/jackc/pgx/v5], using either the pgx pool or the database/sql pool.
package postgres

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/hmdsefi/faultline/faultline"
	clients "github.com/hmdsefi/faultline/harness-clients"
	"github.com/hmdsefi/faultline/harness-clients/database"
	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgconn/ctxwatch"
	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/jackc/pgx/v5/stdlib"
)

// options are those of a pool.
type options struct {
	standard    bool // the pool is that of database/sql
	mode        pgx.QueryExecMode
	connections int
	cancel      time.Duration // that a statement may take to end at its time limit; 0 closes the connection instead
}

func draw(w *faultline.World) options {
	return options{
		standard:    w.Draw("database/sql", 0, 1) == 1,
		mode:        pgx.QueryExecModeCacheStatement + pgx.QueryExecMode(w.Draw("how statements are sent", 0, 4)),
		connections: w.Draw("connections", 1, 10),
	}
}

func (o options) String() string {
	text := fmt.Sprintf("%d connections of pgx", o.connections)
	if o.standard {
		text += " with database/sql"
	}
	text += ", which " + strings.ReplaceAll(o.mode.String(), "_", " ")
	if o.cancel > 0 {
		text += " and cancel them"
	}
	return text
}

// Library returns a library whose pool can use any of three servers. Its options are drawn from the seed.
func Library(w *faultline.World) clients.Library {
	o := draw(w)
	return clients.Library{Options: o.String(), Serve: serve, Open: func(servers []string) (clients.Client, error) {
		db, err := o.open(servers...)
		return client{db}, err
	}}
}

type client struct{ database.DB }

// Call implements [clients.Client].
func (c client) Call(ctx context.Context, text string) (string, error) {
	return c.Read(ctx, "SELECT $1::text", text)
}

// Driver returns the driver for transaction tests, with pool options drawn from the seed.
func Driver(w *faultline.World) database.Driver {
	o := draw(w)
	o.cancel = time.Duration(w.Draw("cancel statements", 0, 1)) * 200 * time.Millisecond
	return database.Driver{
		Options: o.String(), Serve: serve, Refused: refused,
		Late: o.cancel + 100*time.Millisecond, // in which no other statement is sent, lest it be canceled too
		Open: func(server string) (database.DB, error) { return o.open(server) },
		Statements: database.Statements{
			Read:   "SELECT v FROM lists WHERE k = $1",
			Append: "UPDATE lists SET v = v || $1 WHERE k = $2",
			Insert: "INSERT INTO lists (v, k) VALUES ($1, $2) ON CONFLICT (k) DO UPDATE SET v = lists.v || excluded.v",
		},
	}
}

// refused is true for errors of the server, which rolls back then, and for requests that were not
// sent.
func refused(err error) bool {
	return errors.As(err, new(*pgconn.PgError)) || errors.Is(err, pgx.ErrTxCommitRollback) || pgconn.SafeToRetry(err)
}

// config returns the configuration of a pool.
func (o options) config(servers ...string) (*pgxpool.Config, error) {
	c, err := pgxpool.ParseConfig(fmt.Sprintf("host=%s user=test dbname=test sslmode=disable pool_max_conns=%d",
		strings.Join(servers, ","), o.connections))
	if err != nil {
		return nil, err
	}
	c.ConnConfig.ConnectTimeout = time.Second
	if len(servers) > 1 { // or the first one, if it is gone, uses up the time of each call
		c.ConnConfig.ConnectTimeout = 50 * time.Millisecond
	}
	c.ConnConfig.DefaultQueryExecMode = o.mode
	if o.cancel > 0 {
		c.ConnConfig.BuildContextWatcherHandler = func(c *pgconn.PgConn) ctxwatch.Handler {
			return &pgconn.CancelRequestContextWatcherHandler{Conn: c, DeadlineDelay: o.cancel}
		}
	}
	return c, nil
}

func (o options) open(servers ...string) (database.DB, error) {
	c, err := o.config(servers...)
	if err != nil {
		return nil, err
	}
	if o.standard {
		db := stdlib.OpenDB(*c.ConnConfig)
		db.SetMaxOpenConns(o.connections)
		return database.Standard(db), nil
	}
	p, err := pgxpool.NewWithConfig(context.Background(), c)
	return pool{queries{p}, p}, err
}

type queries struct {
	on interface {
		Exec(ctx context.Context, sql string, args ...any) (pgconn.CommandTag, error)
		QueryRow(ctx context.Context, sql string, args ...any) pgx.Row
	}
}

func (q queries) Exec(ctx context.Context, statement string, args ...any) (int64, error) {
	tag, err := q.on.Exec(ctx, statement, args...)
	return tag.RowsAffected(), err
}

func (q queries) Read(ctx context.Context, statement string, args ...any) (text string, err error) {
	if err = q.on.QueryRow(ctx, statement, args...).Scan(&text); errors.Is(err, sql.ErrNoRows) {
		err = nil
	}
	return text, err
}

type pool struct {
	queries
	pool *pgxpool.Pool
}

func (p pool) Begin(ctx context.Context) (database.Tx, error) {
	tx, err := p.pool.Begin(ctx)
	return transaction{queries{tx}, tx}, err
}

func (p pool) Close() error {
	p.pool.Close()
	return nil
}

type transaction struct {
	queries
	tx pgx.Tx
}

func (t transaction) Commit(ctx context.Context) error   { return t.tx.Commit(ctx) }
func (t transaction) Rollback(ctx context.Context) error { return t.tx.Rollback(ctx) }
