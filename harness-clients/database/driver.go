package database

import (
	"context"
	"database/sql"
	"time"
)

// Driver is a database driver, with the options that were drawn for a seed.
type Driver struct {
	// Options describes the options for the report of a failing seed.
	Options string
	// Serve is the program of the server.
	Serve func()
	// Open returns a new pool of connections to a server.
	Open func(server string) (DB, error)
	// Statements are written for the driver's database.
	Statements Statements
	// Refused reports whether an error guarantees that the request changed nothing.
	Refused func(err error) bool
	// Late is how long a call may keep running after its time limit.
	Late time.Duration
	// Unlimited is the extra time, beyond Late, that COMMIT and ROLLBACK may take because the
	// driver limits them in another way.
	Unlimited time.Duration
}

// Statements holds the SQL for the table "lists", which has a key column k and a text column v.
type Statements struct {
	// Read is a SELECT of v, whose argument is k.
	Read string
	// Append is an UPDATE that appends to v; its arguments are the text and k.
	Append string
	// Insert has the same arguments and effect, but creates the row if there is none.
	Insert string
}

// Queries sends statements.
type Queries interface {
	// Exec returns how many rows a statement has changed.
	Exec(ctx context.Context, statement string, args ...any) (int64, error)
	// Read returns the text that a SELECT finds, or "" if it finds nothing.
	Read(ctx context.Context, statement string, args ...any) (string, error)
}

// DB is a pool of connections. Many goroutines use it.
type DB interface {
	Queries
	// Begin starts a transaction that ends at the latest when ctx is done.
	Begin(ctx context.Context) (Tx, error)
	Close() error
}

// Tx is a transaction.
type Tx interface {
	Queries
	Commit(ctx context.Context) error
	Rollback(ctx context.Context) error
}

// Standard wraps a database/sql pool as a [DB].
func Standard(db *sql.DB) DB { return standard{queries{db}, db} }

type queries struct {
	on interface {
		ExecContext(ctx context.Context, query string, args ...any) (sql.Result, error)
		QueryRowContext(ctx context.Context, query string, args ...any) *sql.Row
	}
}

func (q queries) Exec(ctx context.Context, statement string, args ...any) (int64, error) {
	r, err := q.on.ExecContext(ctx, statement, args...)
	if err != nil {
		return 0, err
	}
	return r.RowsAffected()
}

func (q queries) Read(ctx context.Context, statement string, args ...any) (text string, err error) {
	if err = q.on.QueryRowContext(ctx, statement, args...).Scan(&text); err == sql.ErrNoRows {
		err = nil
	}
	return text, err
}

type standard struct {
	queries
	db *sql.DB
}

func (s standard) Begin(ctx context.Context) (Tx, error) {
	tx, err := s.db.BeginTx(ctx, nil)
	return standardTx{queries{tx}, tx}, err
}

func (s standard) Close() error { return s.db.Close() }

type standardTx struct {
	queries
	tx *sql.Tx
}

func (t standardTx) Commit(context.Context) error   { return t.tx.Commit() }
func (t standardTx) Rollback(context.Context) error { return t.tx.Rollback() }
