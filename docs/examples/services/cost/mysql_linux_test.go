package cost

import (
	"database/sql"
	"fmt"
	"os"
	"runtime"
	"strconv"
	"strings"
	"testing"
	"time"

	_ "github.com/go-sql-driver/mysql"
	_ "github.com/jackc/pgx/v5/stdlib"

	"github.com/hmdsefi/faultline/faultline"
	"github.com/hmdsefi/faultline/services/mysql"
	"github.com/hmdsefi/faultline/services/postgres"
)

const accounts = createTable + "; INSERT INTO accounts VALUES (1, 0), (2, 0)"

// deposit adds two clients that make five transactions each, and sometimes wait for each other.
func deposit(w *faultline.World, driver, address, parameter string) {
	for _, name := range []string{"a", "b"} {
		w.GoClient(name, func(c *faultline.Client) {
			db := must(sql.Open(driver, address))
			defer func() { _ = db.Close() }()
			for range 5 {
				tx, id := must(db.Begin()), 1+c.Rand().IntN(2)
				must(tx.Exec("SELECT balance FROM accounts WHERE id = "+parameter+" FOR UPDATE", id))
				must(tx.Exec("UPDATE accounts SET balance = balance + 1 WHERE id = "+parameter, id))
				must(0, tx.Commit())
			}
		})
	}
}

func onPostgres(w *faultline.World) {
	postgres.Add(w, "db", postgres.Options{Schema: accounts})
	deposit(w, "pgx", "postgres://db/app?sslmode=disable", "$1")
}

func onMySQL(w *faultline.World) {
	mysql.Add(w, "db", mysql.Options{Schema: accounts})
	deposit(w, "mysql", "root@tcp(db)/app", "?")
}

// TestMySQLCost compares the same runs on MySQL and on PostgreSQL, and watches the memory over ten times
// the runs. All figures include the servers.
func TestMySQLCost(t *testing.T) {
	if os.Getenv("MEASURE") == "" {
		t.Skip("set MEASURE=1")
	}
	faultline.ContinueSimulated(t)
	costOf := func(setup func(*faultline.World), runs uint64) time.Duration {
		return treeCPUOf(func() {
			for seed := range runs {
				if out := must(faultline.Once(faultline.Options{}, seed+1, setup)); out.Failure != nil {
					t.Fatal(out.Failure)
				}
			}
		}) / time.Duration(runs)
	}
	const runs = 50
	costOf(onMySQL, runs)
	early := liveMemory(t)
	cost := costOf(onMySQL, 9*runs)
	late := liveMemory(t)
	costOf(onPostgres, 1)
	baseline := costOf(onPostgres, 3*runs)
	t.Logf("a run takes %v of CPU time, and %v on PostgreSQL: %.2f", cost, baseline, float64(cost)/float64(baseline))
	if cost > 2*baseline || late > early+early/10 {
		t.Error("a run may cost twice as much as on PostgreSQL, and the memory may not grow")
	}
}

// liveMemory returns the bytes of this process's live heap and stacks, and the bytes of its servers.
func liveMemory(t *testing.T) int {
	runtime.GC()
	runtime.GC() // it frees what finalizers and pools have kept
	var stats runtime.MemStats
	runtime.ReadMemStats(&stats)
	time.Sleep(3 * time.Second) // the server of the last run exits
	own, servers := int(stats.HeapAlloc+stats.StackInuse), 0
	for _, child := range childrenOf(strconv.Itoa(os.Getpid())) {
		servers += treeMemory(child)
	}
	t.Logf("the test has %d kB, and its servers have %d kB", own>>10, servers>>10)
	return own + servers
}

func treeMemory(pid string) (sum int) {
	rollup, _ := os.ReadFile("/proc/" + pid + "/smaps_rollup") // the process may have ended
	_, kilobytes, _ := strings.Cut(string(rollup), "Pss_Anon:")
	_, _ = fmt.Sscan(kilobytes, &sum)
	sum <<= 10
	for _, child := range childrenOf(pid) {
		sum += treeMemory(child)
	}
	return sum
}
