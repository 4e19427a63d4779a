// Package nodes has tests of programs that use SQLite.
package nodes

import (
	"context"
	"fmt"
	"os"
	"regexp"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	. "example.com/app"
	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/faultline"
	"github.com/mattn/go-sqlite3"
)

var options = faultline.Options{Seeds: 20, Duration: 3 * time.Second}

func connect(name string) *sqlite3.SQLiteConn {
	return Must(new(sqlite3.SQLiteDriver).Open(name)).(*sqlite3.SQLiteConn)
}

// writers has two nodes whose goroutines commit rows between crashes.
func writers(settings string) func(w *faultline.World) {
	return func(w *faultline.World) {
		committed := make([]atomic.Int64, 2)
		w.GoServers(2, func(n *faultline.Node) {
			db, count := Open("/app.db?"+settings), &committed[n.Index()]
			if rows := Rows(db); rows < int(count.Load()) || Get[string](db, "PRAGMA integrity_check") != "ok" {
				w.Fail("durable", "%d of %d rows", rows, count.Load())
			}
			ctx, cancel := context.WithCancel(context.Background())
			defer cancel()
			write := func() {
				for range time.Tick(200 * time.Millisecond) {
					Must(db.ExecContext(ctx, "INSERT INTO t VALUES (datetime() || random())")) // the statement
					count.Add(1)
					time.Sleep(Get[time.Duration](db, "SELECT (random() + unixepoch()) & 65535")) // so the trace shows both
				}
			}
			go write()
			write()
		})
	}
}

func withCrashes(setup func(*faultline.World)) func(*faultline.World) {
	return func(w *faultline.World) {
		setup(w)
		w.Faults(fault.Default().Only(fault.Kill, fault.PowerLoss))
	}
}

func TestWAL(t *testing.T) {
	faultline.Run(t, options, withCrashes(writers("_journal=WAL&_sync=FULL")))
}
func TestJournal(t *testing.T) {
	faultline.Run(t, options, withCrashes(writers("_journal=DELETE&_sync=EXTRA")))
}

// The driver runs this statement on a goroutine of its own.
func TestStoryNamesTheStatement(t *testing.T) {
	faultline.ContinueSimulated(t)
	before, _, _ := strings.Cut(string(Must(os.ReadFile("nodes_test.go"))), "// the statement")
	line := fmt.Sprint("nodes_test.go:", strings.Count(before, "\n")+1)
	out := Must(faultline.Record(options, 1, func(w *faultline.World) {
		writers("_journal=WAL&_sync=NORMAL")(w)
		w.Script(fault.Fault{
			Kind:    fault.PowerLoss,
			When:    fault.Trigger{Op: "write", Site: line, Nth: 20},
			Profile: "lose-all",
			For:     time.Millisecond,
		})
	}))
	if story := strings.Join(Must(out.Story()), "\n"); out.Failure == nil || !strings.Contains(story, "("+line+") [committed]") {
		t.Errorf("no write at %s is lost:\n%s", line, story)
	}
}

// stuck kills a process while it computes, waits in a callback, waits for a mutex and waits for a lock.
func stuck(w *faultline.World) {
	server := w.GoServer("db", func(node *faultline.Node) {
		c := connect("file::memory:?cache=shared")
		Must(c.Exec("CREATE TABLE once AS SELECT zeroblob(200000)", nil))
		Check(c.RegisterFunc("wait", func() int { time.Sleep(time.Hour); return 0 }, false))
		go c.Exec("SELECT wait()", nil)
		go c.Exec("SELECT wait()", nil)
		db := Open("/app.db?_journal=WAL&_txlock=immediate")
		Must(db.Begin())
		go db.Begin()
		time.Sleep(50 * time.Millisecond)
		if node.Boot() > 1 {
			return
		}
		time.AfterFunc(time.Microsecond, func() { node.Point("stuck") })
		Get[int](Open(":memory:"), Endless)
	})
	w.Script(fault.Fault{Kind: fault.Kill, When: fault.Trigger{Point: "stuck"}, For: time.Millisecond})
	w.Final("it has restarted", func() error {
		if server.Boot() != 2 {
			return fmt.Errorf("boot %d", server.Boot())
		}
		return nil
	})
}

func TestKills(t *testing.T) { faultline.Run(t, options, stuck) }

func TestMemoryAndThreads(t *testing.T) {
	faultline.ContinueSimulated(t)
	status := func(field string) float64 {
		value := regexp.MustCompile(field + `:\s+(\d+)`).FindSubmatch(Must(os.ReadFile("/proc/self/status")))[1]
		return Must(strconv.ParseFloat(string(value), 64))
	}
	early := map[string]float64{}
	for seed := range uint64(2000) {
		if f := Must(faultline.Once(options, seed, stuck)).Failure; f != nil {
			t.Fatal(f)
		}
		if seed == 199 {
			early["VmHWM"], early["Threads"] = status("VmHWM"), status("Threads")
		}
	}
	for field, before := range early {
		after := status(field)
		t.Logf("%s: %v after 200 runs, %v after 2,000", field, before, after)
		if after > 1.2*before+4 { // the runtime can add a few threads of its own
			t.Fail()
		}
	}
}

// The test's own SQLite keeps its state, and works on real files.
func TestEachHasItsOwn(t *testing.T) {
	faultline.ContinueSimulated(t)
	const name = "file:shared?mode=memory&cache=shared"
	file := t.TempDir() + "/real.db"
	own := Open(name)
	defer own.Close()
	Must(own.Exec("INSERT INTO t VALUES ('test')"))
	faultline.Run(t, options, func(w *faultline.World) {
		w.GoServers(3, func(n *faultline.Node) {
			db := Open(name)
			Must(db.Exec("INSERT INTO t VALUES (?)", n.Name()))
			time.Sleep(time.Second)
			if all := Get[string](db, "SELECT group_concat(v) FROM t"); all != n.Name() {
				w.Fail("isolated", "%s sees %s", n.Name(), all)
			}
		})
	})
	again := Open(name)
	defer again.Close()
	Must(again.Exec("VACUUM INTO ?", file))
	if Rows(again) != 1 || Must(os.Stat(file)).Size() == 0 {
		t.Error("the test has lost its database")
	}
}

// A run of faultline.Test begins with a copy of the test's Go variables, but with a new SQLite.
func TestOrdinary(t *testing.T) {
	faultline.TestWith(t, faultline.Options{Seeds: 20}, func(t *testing.T) {
		c := connect("file::memory:?cache=shared")
		Must(c.Exec("CREATE TABLE once (v)", nil))
	})
}

func TestConnectionOfAnother(t *testing.T) {
	faultline.ContinueSimulated(t)
	for _, c := range []struct {
		name, want string
		conn       *sqlite3.SQLiteConn
	}{
		{"a node that has ended", "used outside of the process that has opened it", nil},
		{"the test, on a file", "this connection was opened outside of the simulation", connect(t.TempDir() + "/real.db")},
		{"the test, in memory", "<nil>", connect(":memory:")},
	} {
		out := Must(faultline.Once(options, 1, func(w *faultline.World) {
			var conn atomic.Pointer[sqlite3.SQLiteConn]
			conn.Store(c.conn)
			w.GoServer("first", func(*faultline.Node) { conn.CompareAndSwap(nil, connect(":memory:")) })
			w.GoServer("second", func(*faultline.Node) {
				time.Sleep(time.Second)
				Must(conn.Load().Exec("CREATE TABLE t (v)", nil))
			})
		}))
		if got := fmt.Sprint(out.Failure); !strings.Contains(got, c.want) {
			t.Errorf("a connection of %s: got %s, want %s", c.name, got, c.want)
		}
	}
}

func TestBackupBetweenProcesses(t *testing.T) {
	faultline.ContinueSimulated(t)
	ofTest := connect(":memory:")
	for _, backUp := range []func(*faultline.Node){
		func(*faultline.Node) { Must(connect(":memory:").Backup("main", ofTest, "main")) },
		func(*faultline.Node) { Must(ofTest.Backup("main", connect(":memory:"), "main")) },
	} {
		out := Must(faultline.Once(options, 1, func(w *faultline.World) { w.GoServer("db", backUp) }))
		if got := fmt.Sprint(out.Failure); !strings.Contains(got, "used outside of the process that has opened it") {
			t.Errorf("the backup is not refused: %s", got)
		}
	}
}
