package mysqltest

import (
	"context"
	"database/sql"
	"fmt"
	"io"
	"strings"
	"testing"
	"time"

	driver "github.com/go-sql-driver/mysql"

	"github.com/hmdsefi/faultline/faultline"
	"github.com/hmdsefi/faultline/services/mysql"
)

const (
	updateFirst  = "UPDATE counters SET n = n + 1 WHERE id = 1"
	updateSecond = "UPDATE counters SET n = n + 1 WHERE id = 2"
	createEvent  = "CREATE EVENT e ON SCHEDULE EVERY 1 DAY DO DO 1"
)

func TestWaitsTakeVirtualTime(t *testing.T) {
	passAll(t, map[string]func(a, b session){
		"sleep": func(a, _ session) {
			a.expect("SELECT SLEEP(600)", 0, 10*time.Minute)
			equal(time.Since(scan[time.Time](a, "SELECT NOW(6)")).Round(time.Second), 0)
		},
		"row lock": func(a, b session) {
			b.exec("BEGIN; " + updateFirst)
			a.expect(updateFirst, lockTimeout, 50*time.Second)
		},
		"row lock after a part of the result": func(a, b session) {
			b.exec("BEGIN; " + updateSecond)
			time.AfterFunc(time.Second, func() { b.exec("COMMIT") })
			a.expect("SELECT REPEAT('x', 20000) FROM counters FOR UPDATE", 0, time.Second)
		},
		"metadata lock": func(a, b session) {
			b.exec("BEGIN; SELECT * FROM counters")
			a.expect("SET lock_wait_timeout = 7; ALTER TABLE counters ADD x INT", lockTimeout, 7*time.Second)
		},
		"GET_LOCK and wait_timeout": func(a, b session) {
			b.exec("SET wait_timeout = 30; DO GET_LOCK('l', 0)")
			a.expect("DO GET_LOCK('l', 10)", 0, 10*time.Second)
			a.expect("DO GET_LOCK('l', 100)", 0, 20*time.Second)
			equal(b.try("DO 1") != 0, true)
		},
		"statement timeout": func(a, b session) {
			setting, exceeded := "SET max_execution_time = 3000", 3024
			if a.isMariaDB() {
				setting, exceeded = "SET max_statement_time = 3", 1969
			}
			a.exec(setting)
			b.exec("BEGIN; " + updateFirst)
			a.exec("SELECT * FROM counters")
			a.expect("SELECT * FROM counters LOCK IN SHARE MODE", exceeded, 3*time.Second)
		},
		"KILL": func(a, b session) {
			b.exec("BEGIN; " + updateFirst)
			id := scan[string](a, "SELECT CONNECTION_ID()")
			time.AfterFunc(2*time.Second, func() { connect().exec("KILL QUERY " + id) })
			a.expect(updateFirst, interrupted, 2*time.Second)
			a.exec("KILL " + scan[string](b, "SELECT CONNECTION_ID()"))
			a.exec(updateFirst)
			equal(b.try("COMMIT") != 0, true)
		},
		"no time for the background": func(a, _ session) {
			a.exec("CREATE TABLE big (id SERIAL, s TEXT); INSERT INTO big (s) VALUES (REPEAT('a word ', 1000))")
			for range 13 { // the table outgrows the redo log and the buffer pool
				a.exec("INSERT INTO big (s) SELECT s FROM big")
			}
			a.exec("CREATE INDEX i ON big (s(9))")
			equal(scan[int](a, "SELECT COUNT(*) FROM big"), 1<<13)
			a.exec("TRUNCATE big; INSERT INTO big (s) VALUES ('needle'); CREATE FULLTEXT INDEX f ON big (s)")
			equal(scan[int](a, "SELECT id FROM big WHERE MATCH (s) AGAINST ('needle')"), 1)
			a.exec("OPTIMIZE TABLE big; DROP TABLE big")
		},
	})
}

func TestProtocol(t *testing.T) {
	passAll(t, map[string]func(a, b session){
		"options of the driver": func(session, session) {
			for _, option := range []string{"", "interpolateParams=true", "tls=preferred", "compress=true", "time_zone=%27UTC%27"} {
				equal(scan[string](must(dial(option)), "SELECT CONCAT(?, ?)", `é'\`, 7), `é'\7`)
			}
			equal(must(dial("")).try("DO 1; DO 2"), 1064)
		},
		"long data": func(a, _ session) {
			long := strings.Repeat("x", 300_000)
			equal(must(dial("maxAllowedPacket=100000")).try("UPDATE counters SET note = ? WHERE id = ?", long, 1), 0)
			equal(scan[string](a, "SELECT note FROM counters WHERE id = ?", 1), long)
		},
		"LOAD DATA LOCAL": func(a, _ session) {
			driver.RegisterReaderHandler("rows", func() io.Reader { return strings.NewReader("7\t70\n8\t80\n") })
			a.exec("SET GLOBAL local_infile = 1; LOAD DATA LOCAL INFILE 'Reader::rows' INTO TABLE counters (id, n)")
			equal(scan[int](a, "SELECT SUM(n) FROM counters"), 150)
		},
		"max_connections": func(session, session) {
			for range 151 - 2 {
				connect()
			}
			_, err := dial("")
			equal(number(err), tooManyConnections)
		},
	})
}

func TestStory(t *testing.T) {
	out := pass(t, func(*mysql.DB) {
		a, b := connect(), connect()
		a.exec("BEGIN")
		b.exec("BEGIN")
		equal(a.try("UPDATE `counters` SET note = ?, n = ? WHERE id = ? # why?", "it", -5, 1), 0)
		a.exec("DELETE FROM items WHERE k = 3")
		b.exec("DELETE FROM items WHERE k = 3")
		time.AfterFunc(time.Second, func() { b.expect("INSERT INTO items (k) VALUES (3)", deadlock, 0) })
		a.expect("INSERT INTO items (k) VALUES (3)", 0, time.Second)
		equal(a.try("SELECT n, note, NULL AS x, DATE '2020-02-03' AS d FROM counters WHERE id = ? FOR UPDATE", 1), 0)
		time.AfterFunc(time.Second, func() { a.exec("COMMIT") })
		b.expect("TRUNCATE counters", 0, time.Second)
		equal(a.try("SELECT missing FROM counters WHERE id = ?", 1), 1054)
	})
	story := strings.Join(strings.Fields(fmt.Sprint(must(out.Story()))), " ")
	for _, want := range []string{
		"T1: UPDATE counters SET note = 'it', n = -5 WHERE id = 1 [1 row]",
		"T2: DELETE FROM items WHERE k = 3 [no rows]",
		"waits for a gap lock held by T2",
		"T2: ERROR: Deadlock found",
		"n=-5, note='it', x=NULL, d='2020-02-03'",
		"waits for a metadata lock on counters held by T1",
		"SELECT missing FROM counters WHERE id = ?",
	} {
		if !strings.Contains(story, want) {
			t.Errorf("the story lacks %q", want)
		}
	}
	if t.Failed() {
		t.Log(story)
	}
}

func TestQueryBesideAProgram(t *testing.T) {
	pass(t, func(db *mysql.DB) {
		const sum = "SELECT SUM(n) FROM counters"
		a := connect()
		a.exec("BEGIN; " + updateFirst)
		equal(must(db.Query(sum))[0][0], "0")
		a.exec("LOCK TABLES counters WRITE")
		_, err := db.Query(sum)
		equal(strings.Contains(fmt.Sprint(err), "has to wait"), true)
		a.exec("UNLOCK TABLES")
		equal(must(db.Query(sum))[0][0], "1")
	})
}

func TestNotSimulated(t *testing.T) {
	out := once(t, time.Minute, 1, withClient(mysql.Options{}, func(*mysql.DB) { connect().try("START REPLICA") }))
	if got := fmt.Sprint(out.Failure); !strings.Contains(got, "not simulated: replication") {
		t.Errorf("the run ends with %s", got)
	}
}

func TestWriteOutsideIsNotSimulated(t *testing.T) {
	outside, isMariaDB := t.TempDir(), false
	out := once(t, time.Minute, 1, withClient(mysql.Options{}, func(*mysql.DB) {
		a := connect()
		isMariaDB = a.isMariaDB()
		a.try("CREATE TABLE archive (n INT) DATA DIRECTORY = '" + outside + "'")
	}))
	if !isMariaDB {
		t.Skip("MySQL refuses the directory itself")
	}
	if got := fmt.Sprint(out.Failure); !strings.Contains(got, "not simulated: a write to "+outside) {
		t.Errorf("the run ends with %s", got)
	}
}

// The request does not show what a procedure runs, and this procedure does not end within the run.
func TestDynamicSQLIsNotSimulated(t *testing.T) {
	const procedure = "CREATE PROCEDURE run() BEGIN PREPARE p FROM @text; EXECUTE p; DO SLEEP(1000); END"
	statements := map[string]string{
		"a plugin":    "INSTALL PLUGIN missing SONAME 'missing.so'",
		"replication": "CHANGE REPLICATION SOURCE TO SOURCE_USER = 'u'",
	}
	pass(t, func(*mysql.DB) {
		if a := connect(); a.isMariaDB() {
			statements["replication"] = "CHANGE MASTER TO MASTER_USER = 'u'"
			statements["the event scheduler"] = createEvent
			statements["a shutdown from SQL"] = "SHUTDOWN"
		} else {
			a.expect("PREPARE p FROM '"+createEvent+"'", cannotPrepare, 0)
		}
	})
	for feature, statement := range statements {
		out := once(t, time.Minute, 1, withClient(mysql.Options{}, func(*mysql.DB) {
			a := connect()
			a.exec(procedure)
			equal(a.try("SET @text = ?", statement), 0)
			a.try("CALL run()")
		}))
		want := "not simulated: " + feature + `, in "CALL run()"`
		if got := fmt.Sprint(out.Failure); !strings.Contains(got, want) {
			t.Errorf("%s: the run ends with %s, want %s", statement, got, want)
		}
	}
}

func TestMigrateCannotCreateAnEvent(t *testing.T) {
	pass(t, func(*mysql.DB) {}) // it skips the test if the server is missing
	opt := mysql.Options{Migrate: func(ctx context.Context, dsn string) error {
		pool := must(sql.Open("mysql", dsn))
		_, _ = pool.ExecContext(ctx, createEvent) // an ignored error must not hide the refusal
		return pool.Close()
	}}
	_, err := faultline.Once(faultline.Options{}, 1, withClient(opt, func(*mysql.DB) {}))
	if !strings.Contains(fmt.Sprint(err), "Options.Migrate: not simulated: the event scheduler") {
		t.Errorf("the setup ends with %v", err)
	}
}

func TestHiddenChangeOfASettingIsRefused(t *testing.T) {
	const change, want = "SET GLOBAL innodb_stats_auto_recalc = 1", "not simulated: a change of innodb_stats_auto_recalc"
	out := once(t, time.Minute, 1, withClient(mysql.Options{}, func(*mysql.DB) {
		a := connect()
		a.exec("PREPARE p FROM '" + change + "'")
		a.try("EXECUTE p")
	}))
	if got := fmt.Sprint(out.Failure); !strings.Contains(got, want) {
		t.Errorf("dynamic SQL ends with %s, want %s", got, want)
	}
	for migration, want := range map[string]string{
		change: want,
		"CREATE TABLE t (n int); CREATE TRIGGER hidden BEFORE INSERT ON t FOR EACH ROW " + change: want,
		"CREATE FUNCTION f RETURNS INTEGER SONAME 'missing.so'":                                   "not simulated: a plugin",
	} {
		opt := mysql.Options{Migrate: func(ctx context.Context, dsn string) error {
			pool := must(sql.Open("mysql", dsn))
			_, _ = pool.ExecContext(ctx, migration) // An ignored error must not hide the refusal.
			return pool.Close()
		}}
		if _, err := faultline.Once(faultline.Options{}, 1, withClient(opt, func(*mysql.DB) {})); !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("%s: the setup ends with %v, want %s", migration, err, want)
		}
	}
}
