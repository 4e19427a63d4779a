// Package anomalies has ten known anomalies of transactions, each with its remedy.
package anomalies

import (
	"sync/atomic"
	"testing"
)

const (
	readCommitted  = "BEGIN"
	repeatableRead = "BEGIN ISOLATION LEVEL REPEATABLE READ"
	serializable   = "BEGIN ISOLATION LEVEL SERIALIZABLE"

	balance = "SELECT balance FROM accounts WHERE id = $1"
	total   = "SELECT sum(balance) FROM accounts"
	add     = "UPDATE accounts SET balance = balance + $2 WHERE id = $1"
	booked  = "SELECT count(*) FROM bookings"
	book    = "INSERT INTO bookings (room) VALUES (7)"
)

func TestLostUpdate(t *testing.T) {
	both(t, "", " FOR UPDATE", func(t *testing.T, lock string) {
		deposit := func(s *session) {
			s.run("BEGIN")
			s.run("UPDATE accounts SET balance = $1 WHERE id = 1", s.run(balance+lock, 1)+1)
			s.run("COMMIT")
		}
		before := connect(t).run(total)
		concurrently(t, deposit, deposit)
		want(t, "the total", connect(t).run(total), before+2)
	})
}

// report returns a transaction that compares two numbers.
func report(begin string, first, second func(*session) int) func(*session) {
	return func(s *session) {
		s.run(begin)
		want(s.t, "the first number", first(s), second(s))
		s.run("COMMIT")
	}
}

// later returns a function that reads a few times before it runs a statement, so that the default order has no overlap.
func later(statement string, args ...any) func(*session) {
	return func(s *session) {
		for range 4 {
			s.run(total)
		}
		s.run(statement, args...)
	}
}

func TestReadSkew(t *testing.T) {
	both(t, readCommitted, repeatableRead, func(t *testing.T, begin string) {
		first, rest := func(s *session) int { return s.run(balance, 1) }, func(s *session) int { return 100 - s.run(balance, 2) }
		concurrently(t, report(begin, first, rest), later("UPDATE accounts SET balance = balance + 3 - 2 * id"))
	})
}

func TestNonrepeatableRead(t *testing.T) {
	both(t, readCommitted, repeatableRead, func(t *testing.T, begin string) {
		read := func(s *session) int { return s.run(balance, 1) }
		concurrently(t, report(begin, read, read), later(add, 1, 5))
	})
}

func TestPhantom(t *testing.T) {
	both(t, readCommitted, repeatableRead, func(t *testing.T, begin string) {
		count := func(s *session) int { return s.run(booked) }
		concurrently(t, report(begin, count, count), later(book))
	})
}

func TestWriteSkew(t *testing.T) {
	both(t, repeatableRead, serializable, func(t *testing.T, begin string) {
		withdraw := func(account int) func(*session) {
			return func(s *session) {
				if s.run(begin); s.run(total) >= 80 {
					s.run(add, account, -80)
				}
				s.run("COMMIT")
			}
		}
		concurrently(t, withdraw(1), withdraw(2))
		want(t, "the total", connect(t).run(total), 20)
	})
}

// One statement is no protection.
func TestDoubleInsert(t *testing.T) {
	both(t, "SELECT 1", "CREATE UNIQUE INDEX ON bookings (room)", func(t *testing.T, prepare string) {
		connect(t).run(prepare)
		insert := func(s *session) {
			s.run("INSERT INTO bookings (room) SELECT 7 WHERE NOT EXISTS (SELECT FROM bookings) ON CONFLICT DO NOTHING")
		}
		concurrently(t, insert, insert)
		want(t, "the number of bookings", connect(t).run(booked), 1)
	})
}

func TestDeadlock(t *testing.T) {
	both(t, "", " ORDER BY id FOR UPDATE", func(t *testing.T, lock string) {
		transfer := func(from, to int) func(*session) {
			return func(s *session) {
				s.run("BEGIN")
				s.run("SELECT id FROM accounts" + lock)
				s.run(add, from, -1)
				s.run(add, to, 1)
				s.run("END")
			}
		}
		concurrently(t, transfer(1, 2), transfer(2, 1))
	})
}

func TestJobTakenTwice(t *testing.T) {
	both(t, "", " FOR UPDATE SKIP LOCKED", func(t *testing.T, lock string) {
		connect(t).run(book)
		var taken atomic.Int64
		work := func(s *session) {
			if s.run("BEGIN"); s.run("SELECT id FROM bookings LIMIT 1"+lock) > 0 {
				taken.Add(1)
				s.run("DELETE FROM bookings")
			}
			s.run("COMMIT")
		}
		concurrently(t, work, work)
		want(t, "the number of workers with the job", int(taken.Load()), 1)
	})
}

func TestOrphan(t *testing.T) {
	both(t, "", " FOR SHARE", func(t *testing.T, lock string) {
		concurrently(t, func(s *session) {
			if s.run("BEGIN"); s.run(balance+lock, 1) > 0 {
				s.run(book)
			}
			s.run("COMMIT")
		}, func(s *session) {
			s.run("DELETE FROM accounts")
			s.run("DELETE FROM bookings")
		})
		want(t, "the number of orphans", connect(t).run(booked), 0)
	})
}

// A reader that remembers the highest ID loses a row whose lower ID commits later.
func TestCommitsOutOfOrder(t *testing.T) {
	both(t, "SELECT 1", "LOCK bookings IN EXCLUSIVE MODE", func(t *testing.T, lock string) {
		write := func(s *session) {
			s.run("BEGIN")
			s.run(lock)
			s.run(book)
			s.run("COMMIT")
		}
		concurrently(t, write, write, func(s *session) {
			want(t, "the number of gaps", s.run("SELECT coalesce(max(id), 0) - count(*) FROM bookings"), 0)
		})
	})
}
