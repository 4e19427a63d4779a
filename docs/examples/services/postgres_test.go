package services

import (
	"database/sql"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
	_ "github.com/jackc/pgx/v5/stdlib"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/faultline"
	"github.com/hmdsefi/faultline/services/postgres"
)

const (
	databaseURL = "postgres://db/app"
	counters    = "CREATE TABLE counters (id int PRIMARY KEY, n int, note text); INSERT INTO counters SELECT i, 0 FROM generate_series(0, 3) i; CREATE SEQUENCE ids"
)

func connect() *pgx.Conn { return must(pgx.Connect(ctx, databaseURL)) }

// code returns the SQLSTATE of an error: "" for nil, and the text of an error that has none.
func code(err error) string {
	if e, ok := errors.AsType[*pgconn.PgError](err); ok {
		return e.Code
	} else if err != nil {
		return err.Error()
	}
	return ""
}

// expect runs SQL, which must end with a SQLSTATE after about that long.
func expect(conn *pgx.Conn, sql, state string, after time.Duration) {
	began := time.Now()
	_, err := conn.Exec(ctx, sql)
	if took := time.Since(began); code(err) != state || (took-after).Abs() > 100*time.Millisecond {
		panic(fmt.Sprintf("%s: got %v after %v, want %q after %v", sql, err, took, state, after))
	}
}

func exec(conn *pgx.Conn, sql string) { expect(conn, sql, "", 0) }

func scan[T any](conn *pgx.Conn, sql string) (v T) {
	check(conn.QueryRow(ctx, sql).Scan(&v))
	return v
}

// Timeouts, locks and notifications work as in PostgreSQL, in virtual time.
func TestPostgresBehavior(t *testing.T) {
	const canceled, lockTimeout, deadlock, serialization = "57014", "55P03", "40P01", "40001"
	for name, scenario := range map[string]func(a, b *pgx.Conn){
		"clock": func(a, _ *pgx.Conn) {
			expect(a, "SELECT pg_sleep(3600)", "", time.Hour)
			if off := time.Since(scan[time.Time](a, "SELECT now()")); off.Abs() > 100*time.Millisecond {
				panic(fmt.Sprint("now() is off by ", off))
			}
		},
		"statement timeout": func(a, _ *pgx.Conn) {
			exec(a, "SET statement_timeout = '5min'")
			expect(a, "SELECT pg_sleep(3600)", canceled, 5*time.Minute)
		},
		"lock timeout and cancel": func(a, b *pgx.Conn) {
			exec(b, "BEGIN; UPDATE counters SET n = 1 WHERE id = 1")
			exec(a, "SET lock_timeout = '1min'")
			expect(a, "UPDATE counters SET n = 2 WHERE id = 1", lockTimeout, time.Minute)
			time.AfterFunc(7*time.Second, func() { check(a.PgConn().CancelRequest(ctx)) })
			expect(a, "UPDATE counters SET n = 2 WHERE id = 1", canceled, 7*time.Second)
		},
		"deadlock": func(a, b *pgx.Conn) {
			exec(a, "BEGIN; UPDATE counters SET n = 1 WHERE id = 1")
			exec(b, "BEGIN; UPDATE counters SET n = 1 WHERE id = 2")
			time.AfterFunc(400*time.Millisecond, func() { expect(b, "UPDATE counters SET n = 2 WHERE id = 1", "", 600*time.Millisecond) })
			expect(a, "UPDATE counters SET n = 2 WHERE id = 2", deadlock, time.Second)
			time.Sleep(time.Second)
		},
		"idle transaction": func(a, b *pgx.Conn) {
			exec(b, "SET idle_in_transaction_session_timeout = '30s'; BEGIN; SELECT pg_advisory_xact_lock(7)")
			expect(a, "SELECT pg_advisory_lock(7)", "", 30*time.Second)
		},
		"terminate": func(a, b *pgx.Conn) {
			exec(b, "SELECT pg_advisory_lock(7)")
			exec(a, fmt.Sprintf("SELECT pg_terminate_backend(%d); SELECT pg_advisory_lock(7)", b.PgConn().PID()))
		},
		"serializable": func(a, b *pgx.Conn) {
			exec(a, "BEGIN ISOLATION LEVEL SERIALIZABLE; SELECT sum(n) FROM counters")
			exec(b, "BEGIN ISOLATION LEVEL SERIALIZABLE; SELECT sum(n) FROM counters; UPDATE counters SET n = 1 WHERE id = 1; COMMIT")
			expect(a, "UPDATE counters SET n = 1 WHERE id = 2", serialization, 0)
		},
		"notify": func(a, b *pgx.Conn) {
			exec(a, "LISTEN news")
			time.AfterFunc(time.Second, func() { exec(b, "NOTIFY news, 'hello'") })
			if n := must(a.WaitForNotification(ctx)); n.Payload != "hello" || n.PID != b.PgConn().PID() {
				panic(fmt.Sprintf("the notification is %+v", n))
			}
		},
		"large values": func(a, _ *pgx.Conn) {
			large := strings.Repeat("x", 1<<20)
			must(a.CopyFrom(ctx, pgx.Identifier{"counters"}, []string{"id", "note"}, pgx.CopyFromRows([][]any{{9, large}})))
			if scan[string](a, "SELECT note FROM counters WHERE id = 9") != large {
				panic("the value has changed")
			}
		},
		"many statements in a function": func(a, _ *pgx.Conn) {
			exec(a, "DO $$ BEGIN FOR i IN 10..5000 LOOP INSERT INTO counters VALUES (i, 0); END LOOP; END $$")
		},
		"database/sql": func(*pgx.Conn, *pgx.Conn) {
			if n := must(must(must(sql.Open("pgx", databaseURL)).Exec("UPDATE counters SET n = $1", 5)).RowsAffected()); n != 4 {
				panic(fmt.Sprint(n, " rows were updated"))
			}
		},
	} {
		t.Run(name, func(t *testing.T) {
			faultline.Run(t, faultline.Options{Duration: 2 * time.Hour, Seeds: 1}, func(w *faultline.World) {
				postgres.Add(w, "db", postgres.Options{Schema: counters})
				client(w, "c1", func(*faultline.Client) { scenario(connect(), connect()) })
			})
		})
	}
}

// Nothing of the real machine shows in SQL. The hash of a trace covers every byte of every reply.
func TestPostgresIsDeterministic(t *testing.T) {
	deterministic(t)
	statements := []string{
		"SELECT now(), clock_timestamp(), pg_postmaster_start_time(), random(), gen_random_uuid(), txid_current(), pg_current_snapshot()",
		"SELECT pg_backend_pid(), pid, backend_start, xact_start, state, wait_event FROM pg_stat_activity WHERE backend_type = 'client backend'",
		"SELECT pid, locktype, granted FROM pg_locks ORDER BY 1, 2, 3",
		"UPDATE counters SET n = nextval('ids'), note = repeat('x', 900) WHERE id = # RETURNING n, ctid, xmin", // fills pages, which are pruned
		"UPDATE counters SET n = nextval('ids') WHERE id = # RETURNING n",
		"SELECT id, ctid, xmin, xmax FROM counters",
		"SELECT pg_advisory_xact_lock(#), pg_sleep(random() / 50)",
		"CREATE TABLE IF NOT EXISTS t# (x int); SELECT 't#'::regclass::oid",
		"LISTEN news; NOTIFY news, '#'",
		"SET LOCAL lock_timeout = 20; ANALYZE counters",
	}
	faultline.Run(t, faultline.Options{Duration: 2 * time.Second, Seeds: 4}, func(w *faultline.World) {
		postgres.Add(w, "db", postgres.Options{Schema: counters, Settings: map[string]string{"deadlock_timeout": "50"}, SlowStatements: true, TooManyConnections: true})
		for i := range 4 {
			w.Group("servers", w.GoClient(fmt.Sprint("c", i), func(c *faultline.Client) {
				var conn *pgx.Conn
				for range c.Operations() {
					c.Sleep(time.Duration(1+c.Rand().IntN(60)) * time.Millisecond)
					if conn == nil || conn.IsClosed() {
						conn, _ = pgx.Connect(ctx, databaseURL)
						continue
					}
					_ = pgx.BeginFunc(ctx, conn, func(tx pgx.Tx) (err error) {
						for n := 0; n < 4 && err == nil; n++ {
							_, err = tx.Exec(ctx, strings.ReplaceAll(statements[c.Rand().IntN(len(statements))], "#", fmt.Sprint(c.Rand().IntN(4))))
						}
						return err
					})
				}
			}))
		}
		w.Faults(fault.Default())
	})
}

// A fault ends an update, and the database keeps exactly what was committed.
func TestPostgresCommitFaults(t *testing.T) {
	resetAt := func(point string) fault.Fault {
		return fault.Fault{Kind: fault.StreamReset, When: fault.Trigger{Point: point, Node: "db"}}
	}
	killAt := func(point string) fault.Fault {
		return fault.Fault{Kind: fault.Kill, For: 100 * time.Millisecond, When: fault.Trigger{Point: point, Node: "db"}}
	}
	for name, c := range map[string]struct {
		fault fault.Fault
		want  int
	}{
		"reset before commit": {resetAt(postgres.BeforeCommit), 0},
		"reset after commit":  {resetAt(postgres.AfterCommit), 1},
		"close after commit":  {fault.Fault{Kind: fault.StreamReset, Profile: "clean", When: resetAt(postgres.AfterCommit).When}, 1},
		"kill before commit":  {killAt(postgres.BeforeCommit), 0},
		"kill after commit":   {killAt(postgres.AfterCommit), 1},
	} {
		t.Run(name, func(t *testing.T) {
			faultline.Run(t, faultline.Options{Seeds: 1}, func(w *faultline.World) {
				postgres.Add(w, "db", postgres.Options{Schema: counters})
				w.Script(c.fault)
				client(w, "c1", func(*faultline.Client) {
					if _, err := connect().Exec(ctx, "UPDATE counters SET n = n + 1 WHERE id = 1"); err == nil {
						panic("the client has learned the outcome")
					}
					time.Sleep(time.Second)
					if got := scan[int](connect(), "SELECT n FROM counters WHERE id = 1 FOR UPDATE"); got != c.want {
						panic(fmt.Sprintf("the counter is %d, want %d", got, c.want))
					}
				})
			})
		})
	}
}

// This client takes a clean end of its connection as proof that nothing has happened, and does not retry
// after a reset. Only a clean close right after the commit shows its mistake.
func TestPostgresDefaultFaultsCloseCleanly(t *testing.T) {
	setup := func(w *faultline.World) {
		db := postgres.Add(w, "db", postgres.Options{Schema: "CREATE TABLE orders (id int)"})
		w.GoServer("shop", func(*faultline.Node) {
			insert := func(id int) error {
				conn, err := pgx.Connect(ctx, databaseURL)
				if err != nil {
					return err
				}
				defer func() { _ = conn.Close(ctx) }()
				_, err = conn.Exec(ctx, fmt.Sprintf("INSERT INTO orders VALUES (%d)", id))
				return err
			}
			for id := 0; ; id++ {
				time.Sleep(500 * time.Millisecond)
				if err := insert(id); err != nil && !errors.Is(err, syscall.ECONNRESET) {
					_ = insert(id)
				}
			}
		})
		w.Faults(fault.Default().Only(fault.ClockDrift)) // with any rule, the database has its own faults
		db.ExpectNoRows("an order is stored once", "SELECT id FROM orders GROUP BY id HAVING count(*) > 1")
	}
	faultline.ContinueSimulated(t)
	for seed := range uint64(20) {
		out, err := faultline.Record(faultline.Options{Duration: 5 * time.Second}, seed+1, setup)
		needsServer(t, err)
		closes := func(f fault.Fault) bool {
			return f.Profile == "clean" && f.When.Point == postgres.AfterCommit && f.Outcome == fault.Fired
		}
		if slices.ContainsFunc(out.Schedule.Faults, closes) && out.Failure != nil {
			return
		}
	}
	t.Error("no seed has stored an order twice after a clean close")
}

// The optional faults occur only when they are asked for.
func TestPostgresOptionalFaults(t *testing.T) {
	setup := func(opt postgres.Options) func(w *faultline.World) {
		return func(w *faultline.World) {
			postgres.Add(w, "db", opt)
			client(w, "c1", func(*faultline.Client) {
				for range 5 {
					conn, err := pgx.Connect(ctx, databaseURL+"?statement_timeout=50")
					for n := 0; n < 40 && err == nil; n++ {
						_, err = conn.Exec(ctx, "SELECT 1")
					}
					if err != nil {
						w.Fail(code(err), "%v", err)
					}
				}
			})
		}
	}
	opt := faultline.Options{Seeds: 20}
	t.Run("slow", func(t *testing.T) {
		faultline.ExpectFailure(t, opt, "57014", setup(postgres.Options{SlowStatements: true}))
	})
	t.Run("refused", func(t *testing.T) {
		faultline.ExpectFailure(t, opt, "53300", setup(postgres.Options{TooManyConnections: true}))
	})
	t.Run("neither", func(t *testing.T) { faultline.Run(t, faultline.Options{Seeds: 4}, setup(postgres.Options{})) })
}

// once runs a client against a database, and returns the outcome.
func once(t *testing.T, f func(db *postgres.DB)) faultline.Outcome {
	t.Helper()
	faultline.ContinueSimulated(t)
	out, err := faultline.Once(faultline.Options{}, 1, func(w *faultline.World) {
		db := postgres.Add(w, "db", postgres.Options{Schema: counters})
		client(w, "c1", func(*faultline.Client) { f(db) })
	})
	needsServer(t, err)
	return out
}

// needsServer ends the test if a run has not started. It skips the test if PostgreSQL is missing and optional.
func needsServer(t *testing.T, err error) {
	t.Helper()
	if errors.Is(err, errors.ErrUnsupported) && os.Getenv("FAULTLINE_PROGRAMS") != "required" && os.Getenv("CI") != "true" {
		t.Skip(err)
	} else if err != nil {
		t.Fatal(err)
	}
}

// The server ends the session of a client that is cut off, wherever the settings come from.
func TestPostgresKeepAlive(t *testing.T) {
	faultline.Run(t, faultline.Options{Duration: time.Minute, Seeds: 1}, func(w *faultline.World) {
		db := postgres.Add(w, "db", postgres.Options{Settings: map[string]string{"tcp_keepalives_interval": "1s"}})
		w.Script(fault.Fault{Kind: fault.Isolate, At: time.Second, For: 50 * time.Second, Target: fault.Target{Nodes: []string{"c1"}}})
		client(w, "c1", func(c *faultline.Client) {
			a, b := connect(), connect()
			exec(a, "SET tcp_keepalives_idle = '0.25min'")
			exec(b, "SET tcp_keepalives_idle = 5; SET tcp_user_timeout = '30s'")
			for _, step := range []struct {
				at       time.Duration
				sessions int
			}{{20 * time.Second, 2}, {27 * time.Second, 1}, {33 * time.Second, 0}} {
				sleepUntil(c, step.at)
				if n := len(must(db.Query("SELECT pid FROM pg_stat_activity WHERE usename IS NOT NULL AND application_name <> 'faultline'"))); n != step.sessions {
					w.Fail("silent sessions end", "there are %d sessions at %v, want %d", n, step.at, step.sessions)
				}
			}
		})
	})
}

func TestPostgresRefusesBackgroundWork(t *testing.T) {
	const statement = "SELECT pg_reload_conf()"
	out := once(t, func(*postgres.DB) { _, _ = connect().Exec(ctx, statement) })
	if want := fmt.Sprintf("not simulated: %q", statement); out.Failure == nil || !strings.Contains(out.Failure.Message, want) {
		t.Errorf("the failure is %v, want %s", out.Failure, want)
	}
}

func TestPostgresCreatesAndDropsDatabases(t *testing.T) {
	done := 0
	out := once(t, func(*postgres.DB) {
		for _, statement := range []string{"CREATE DATABASE a", "CREATE DATABASE b TEMPLATE a", "DROP DATABASE a", "CHECKPOINT"} {
			if _, err := connect().Exec(ctx, statement); err != nil {
				panic(err)
			}
			done++
		}
	})
	if out.Failure != nil || done < 4 {
		t.Errorf("%d statements have run, and the failure is %v", done, out.Failure)
	}
}

// The story has the statements with their parameters and transactions, and says who waited for whom.
func TestPostgresStory(t *testing.T) {
	out := once(t, func(*postgres.DB) {
		a, b := connect(), connect()
		exec(a, "BEGIN")
		must(a.Exec(ctx, "UPDATE counters SET note = $1 WHERE id = $2", "mine", 3))
		time.AfterFunc(time.Second, func() { exec(a, "COMMIT") })
		_, _ = b.Exec(ctx, "UPDATE counters SET n = 1 / (n + length(coalesce(note, '')) - 4) WHERE id = 3")
	})
	story, err := out.Story()
	if err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{
		"c1 → db T1: UPDATE counters SET note = 'mine' WHERE id = 3",
		"[waits for a row lock held by T1]",
		"T1: COMMIT [committed]",
		"c1 ← db T2: ERROR: division by zero (SQLSTATE 22012)",
	} {
		if !strings.Contains(strings.Join(strings.Fields(strings.Join(story, " ")), " "), want) {
			t.Errorf("the story lacks %q:\n%s", want, strings.Join(story, "\n"))
		}
	}
}

// At the end of a run, the story names each kind of lock that is waited for, its holder, and how that took it.
func TestPostgresStoryOfLocks(t *testing.T) {
	faultline.ContinueSimulated(t)
	for lock, sql := range map[string]string{
		"row lock":         "UPDATE counters SET n = 1 WHERE id = 3",
		"lock on counters": "LOCK counters",
		"advisory lock":    "SELECT pg_advisory_xact_lock(7)",
	} {
		out, err := faultline.Once(faultline.Options{Duration: 5 * time.Second}, 1, func(w *faultline.World) {
			postgres.Add(w, "db", postgres.Options{Schema: counters})
			for i, name := range []string{"holder", "waiter"} {
				client(w, name, func(c *faultline.Client) {
					sleepUntil(c, time.Duration(i)*time.Second)
					conn := connect()
					exec(conn, "BEGIN")
					exec(conn, sql)
					time.Sleep(time.Hour)
				})
			}
		})
		needsServer(t, err)
		lines, err := out.Story()
		story := strings.Join(strings.Fields(strings.Join(lines, " ")), " ")
		for _, want := range []string{
			"holder → db T1: " + sql,
			lock + " held by T1",
			"waiter still waits for db",
			"T1 of holder has the lock, and has been idle",
		} {
			if err != nil || !strings.Contains(story, want) {
				t.Errorf("the story lacks %q (%v):\n%s", want, err, strings.Join(lines, "\n"))
			}
		}
	}
}

// A query of a check sees only committed data, and does not wait for a lock.
func TestPostgresQueryBesideTransaction(t *testing.T) {
	out := once(t, func(db *postgres.DB) {
		conn := connect()
		exec(conn, "BEGIN; DELETE FROM counters")
		if rows := must(db.Query("SELECT count(*) FROM counters")); rows[0][0] != "4" {
			panic(fmt.Sprint("the query sees ", rows))
		}
		exec(conn, "LOCK counters")
		if _, err := db.Query("SELECT count(*) FROM counters"); err == nil || !strings.Contains(err.Error(), "has to wait") {
			panic(fmt.Sprint("a query of a locked table ends with ", err))
		}
		exec(conn, "COMMIT")
		if rows := must(db.Query("SELECT count(*) FROM counters")); rows[0][0] != "0" {
			panic(fmt.Sprint("after the commit the query sees ", rows))
		}
	})
	if out.Failure != nil {
		t.Fatal(out.Failure)
	}
}

// Programs get exactly max_connections, and a check still gets its own connection.
func TestChecksHaveTheirOwnConnection(t *testing.T) {
	faultline.Run(t, faultline.Options{Seeds: 1}, func(w *faultline.World) {
		db := postgres.Add(w, "db", postgres.Options{Settings: map[string]string{"max_connections": "5"}})
		var pool []*pgx.Conn
		client(w, "c1", func(*faultline.Client) {
			for range 5 {
				pool = append(pool, connect())
			}
			if _, err := pgx.Connect(ctx, databaseURL); code(err) != "53300" {
				w.Fail("limit", "the sixth connection gives %v", err)
			}
			must(db.Query("SELECT 1"))
			exec(pool[0], "SELECT 1")
		})
	})
}

// A seed that skips the first start finds what that start has committed, and nothing of other seeds.
func TestPostgresFirstStart(t *testing.T) {
	deterministic(t)
	starts := map[string]int{} // by the ID that the first start has drawn
	faultline.Run(t, faultline.Options{Seeds: 3, Duration: time.Second, ColdStarts: -1}, func(w *faultline.World) {
		db := postgres.Add(w, "db", postgres.Options{})
		w.Ready(func(string) error {
			exec(connect(), "CREATE TABLE IF NOT EXISTS t AS SELECT gen_random_uuid()::text id")
			return nil
		}, db.Node)
		client(w, "c1", func(*faultline.Client) {
			starts[scan[string](connect(), "DELETE FROM t RETURNING id")]++
		})
	})
	if len(starts) != 1 {
		t.Errorf("the seeds have found the IDs %v", starts)
	}
}
