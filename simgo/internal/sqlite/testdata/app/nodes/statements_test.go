package nodes

import (
	"context"
	"crypto/tls"
	"database/sql"
	"fmt"
	"maps"
	"net"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"
	"time"

	. "example.com/app"
	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/faultline"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/kernel/fact"
)

// increment can lose an update.
func increment(ctx context.Context, db *sql.DB) int {
	n := Get[int](db, "SELECT v FROM t WHERE rowid = ?", 1) + 1
	tx := Must(db.BeginTx(ctx, nil))
	defer tx.Rollback()
	Must(Must(tx.Prepare("UPDATE t SET v = :n")).ExecContext(ctx, sql.Named("n", n)))
	Must(Must(tx.Exec("DELETE FROM t WHERE v = ?", "it's")).RowsAffected())
	Check(tx.Commit())
	return n
}

func withRow(db *sql.DB) *sql.DB {
	Must(db.Exec("INSERT INTO t VALUES (0)"))
	return db
}

// counter serves increment over HTTPS, with one connection to its database. A client calls it after one and two seconds.
func counter(w *faultline.World) {
	w.GoServer("app", func(*faultline.Node) {
		db := withRow(Open("/app.db"))
		db.SetMaxOpenConns(1)
		db.Exec("DROP TABLE u")
		server := httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			w.WriteHeader(http.StatusOK + increment(r.Context(), db))
		}))
		server.Listener, server.EnableHTTP2 = Must(net.Listen("tcp", ":443")), true
		server.StartTLS()
		select {}
	})
	w.GoClient("client", func(*faultline.Client) {
		transport := &http.Transport{ForceAttemptHTTP2: true, TLSClientConfig: &tls.Config{InsecureSkipVerify: true}}
		for _, path := range []string{"/a", "/b"} {
			time.Sleep(time.Second)
			go transport.RoundTrip(Must(http.NewRequest("PUT", "https://app"+path, nil)))
		}
		select {}
	})
}

func factsOf[T any](out faultline.Outcome, key fact.Key[[]T]) (all []T) {
	for r := range out.World.Sim().Records() {
		some, _ := key.Of(&r)
		all = append(all, some...)
	}
	return all
}

func TestTraceHasStatements(t *testing.T) {
	faultline.ContinueSimulated(t)
	out := Must(faultline.Record(options, 1, counter))
	var got strings.Builder
	for _, s := range factsOf(out, fact.Statements)[2:9] {
		fmt.Fprintf(&got, "%s %s|%d|%s|%s\n", s.For.Connection.Dialer, s.For.Text, s.Transaction, s.Brief, s.Result+s.Error)
		if !strings.Contains(fmt.Sprint(s.Lines), "statements_test.go:") {
			t.Errorf("%s has the lines %v", s.Text, s.Lines)
		}
	}
	const want = ` |0|DROP TABLE u|no such table: u
client PUT /a|0|SELECT v FROM t WHERE rowid = 1|v=0
client PUT /a|1|BEGIN|
client PUT /a|1|UPDATE t SET v = 1|
client PUT /a|1|DELETE FROM t WHERE v = 'it''s'|no rows
client PUT /a|1|COMMIT|
client PUT /b|0|SELECT v FROM t WHERE rowid = 1|v=1
`
	if got.String() != want {
		t.Errorf("got\n%swant\n%s", &got, want)
	}
	for seed := range uint64(10) {
		if Must(faultline.Once(options, seed, counter)).Result != Must(faultline.Record(options, seed, counter)).Result {
			t.Errorf("seed %d: observing has changed the run", seed)
		}
	}
}

func TestHoldBeforeStatement(t *testing.T) {
	faultline.ContinueSimulated(t)
	var survey *fault.Survey
	Must(faultline.Record(options, 1, func(w *faultline.World) {
		counter(w)
		injector := fault.NewInjector(fault.System{Sim: w.Sim()})
		injector.Group("servers", w.Sim().Node("app"))
		injector.WatchCalls()
		w.Sim().After(900*time.Millisecond, func() { survey = injector.Survey(nil, nil, nil) })
		w.Sim().After(1900*time.Millisecond, func() { survey.End() })
	}))
	if got := survey.Footprint(""); !got["t"] {
		t.Errorf("the footprint is %v", got)
	}
	likely := slices.DeleteFunc(survey.Holds(1200*time.Millisecond), func(hold fault.Trial) bool { return hold.Reads })
	if len(likely) != 2 {
		t.Fatalf("want likely holds only before BEGIN and UPDATE, got %+v", likely)
	}
	out := Must(faultline.Record(options, 1, func(w *faultline.World) {
		counter(w)
		w.Script(likely[0].Fault)
	}))
	got := ""
	for _, s := range factsOf(out, fact.Statements) {
		if strings.HasPrefix(s.Brief, "SELECT v FROM t") {
			got += fmt.Sprintf("%s: %s; ", s.For.Text, s.Result)
		}
	}
	if want := "PUT /a: v=0; PUT /b: v=0; "; got != want {
		t.Errorf("no update is lost: got %s, want %s", got, want)
	}
}

func TestHandshakeHasLinesOfTheUser(t *testing.T) {
	faultline.ContinueSimulated(t)
	ofLibraries, withCause := 0, 0
	Must(faultline.Once(options, 1, func(w *faultline.World) {
		counter(w)
		w.Sim().OnCall(func(site kernel.Site) {
			if site.Call.Conn != nil && !site.Call.Code.IsUsers {
				ofLibraries++
			}
			if site.Call.Cause != nil && site.Call.Cause.IsUsers {
				withCause++
			}
		})
	}))
	if ofLibraries == 0 || withCause != ofLibraries {
		t.Errorf("%d of %d calls of libraries have a cause", withCause, ofLibraries)
	}
}

// The order of such a map depends on all pointers that the run has hashed, and on the random numbers of its goroutine.
func TestObservingKeepsTheOrderOfMaps(t *testing.T) {
	faultline.ContinueSimulated(t)
	var orders [][]int
	setup := func(w *faultline.World) {
		w.GoServer("app", func(*faultline.Node) {
			for range 10 {
				increment(context.Background(), withRow(Open("/app.db")))
			}
			numbers := map[*[4]int]int{}
			for i := range 32 {
				numbers[new([4]int)] = i
			}
			orders = append(orders, slices.Collect(maps.Values(numbers)))
		})
	}
	Must(faultline.Once(options, 1, setup))
	Must(faultline.Record(options, 1, setup))
	if len(orders) != 2 || !slices.Equal(orders[0], orders[1]) {
		t.Errorf("the orders are %v", orders)
	}
}
