package main

import (
	"context"
	"errors"
	"log"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgxpool"
)

// The bugs that can be planted.
const (
	lostUpdate    = "lost-update"    // a deposit reads the balance and writes it back
	writeSkew     = "write-skew"     // the daily limit is checked under REPEATABLE READ
	retriedCommit = "retried-commit" // a retry does not ask whether the first try has committed
	deadlock      = "deadlock"       // a deadlock is not retried
	jobTwice      = "job-twice"      // a worker does not lock its job
	lateOutbox    = "late-outbox"    // the outbox is written after the transaction
)

// SQLSTATE codes.
const (
	deadlockDetected = "40P01"
	queryCanceled    = "57014"
)

type bank struct {
	pool *pgxpool.Pool
	bug  string
}

var errLimit = errors.New("the daily limit is reached")

// once runs a transaction for a request, and tries again until it commits or the context ends.
func (b *bank) once(ctx context.Context, r request, level pgx.TxIsoLevel, f func(tx pgx.Tx) error) error {
	for {
		err := pgx.BeginTxFunc(ctx, b.pool, pgx.TxOptions{IsoLevel: level}, func(tx pgx.Tx) error {
			tag, err := tx.Exec(ctx, "INSERT INTO requests VALUES ($1) ON CONFLICT DO NOTHING", r.id)
			if done := tag.RowsAffected() == 0; err != nil || done && b.bug != retriedCommit {
				return err
			}
			return f(tx)
		})
		sqlErr, _ := errors.AsType[*pgconn.PgError](err)
		if err == nil || errors.Is(err, errLimit) || b.bug == deadlock && sqlErr != nil && sqlErr.Code == deadlockDetected {
			return err
		}
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-time.After(20 * time.Millisecond):
		}
	}
}

// book adds an amount to an account.
func (b *bank) book(ctx context.Context, tx pgx.Tx, kind, request string, account, amount int) error {
	update, value := "UPDATE accounts SET balance = balance + $1 WHERE id = $2", amount
	if b.bug == lostUpdate && kind == "deposit" {
		var balance int
		if err := tx.QueryRow(ctx, "SELECT balance FROM accounts WHERE id = $1", account).Scan(&balance); err != nil {
			return err
		}
		update, value = "UPDATE accounts SET balance = $1 WHERE id = $2", balance+amount
	}
	if _, err := tx.Exec(ctx, update, value, account); err != nil {
		return err
	}
	_, err := tx.Exec(ctx, "INSERT INTO entries VALUES ($1, $2, $3, $4)", request, kind, account, amount)
	return err
}

func (b *bank) deposit(ctx context.Context, r request) error {
	const addJob = "INSERT INTO outbox (request) VALUES ($1)"
	err := b.once(ctx, r, pgx.ReadCommitted, func(tx pgx.Tx) error {
		err := b.book(ctx, tx, "deposit", r.id, r.account, r.amount)
		if err == nil && b.bug != lateOutbox {
			_, err = tx.Exec(ctx, addJob, r.id)
		}
		return err
	})
	if err == nil && b.bug == lateOutbox {
		_, err = b.pool.Exec(ctx, addJob, r.id)
	}
	return err
}

// transfer locks its accounts in the order of the request, so two transfers can deadlock.
func (b *bank) transfer(ctx context.Context, r request) error {
	return b.once(ctx, r, pgx.ReadCommitted, func(tx pgx.Tx) error {
		if err := b.book(ctx, tx, "transfer", r.id, r.account, -r.amount); err != nil {
			return err
		}
		return b.book(ctx, tx, "transfer", r.id, r.to, r.amount)
	})
}

const dailyLimit = 100

// withdraw allows a withdrawal of cash unless it exceeds the daily limit.
func (b *bank) withdraw(ctx context.Context, r request) error {
	level := pgx.Serializable
	if b.bug == writeSkew {
		level = pgx.RepeatableRead
	}
	return b.once(ctx, r, level, func(tx pgx.Tx) error {
		var sum int
		if err := tx.QueryRow(ctx, "SELECT coalesce(sum(amount), 0) FROM withdrawals WHERE account = $1 AND day = $2", r.account, r.day).Scan(&sum); err != nil {
			return err
		}
		if sum+r.amount > dailyLimit {
			return errLimit
		}
		_, err := tx.Exec(ctx, "INSERT INTO withdrawals VALUES ($1, $2, $3)", r.account, r.day, r.amount)
		return err
	})
}

// sendReceipts works off the outbox. Each replica runs it.
func (b *bank) sendReceipts() {
	for range time.Tick(200 * time.Millisecond) {
		err := b.sendReceipt()
		for err == nil {
			err = b.sendReceipt()
		}
		if !errors.Is(err, pgx.ErrNoRows) {
			log.Printf("receipts: %v", err)
		}
	}
}

func (b *bank) sendReceipt() error {
	ctx, cancel := context.WithTimeout(context.Background(), timeout)
	defer cancel()
	next := "SELECT id FROM outbox WHERE NOT done ORDER BY id LIMIT 1"
	if b.bug != jobTwice {
		next += " FOR UPDATE SKIP LOCKED"
	}
	return pgx.BeginFunc(ctx, b.pool, func(tx pgx.Tx) error {
		var job int
		if err := tx.QueryRow(ctx, next).Scan(&job); err != nil {
			return err
		}
		if _, err := tx.Exec(ctx, "INSERT INTO receipts VALUES ($1)", job); err != nil {
			return err
		}
		_, err := tx.Exec(ctx, "UPDATE outbox SET done = true WHERE id = $1", job)
		return err
	})
}
