package mysqltest

import (
	"fmt"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/faultline"
	"github.com/hmdsefi/faultline/services/mysql"
)

// A fault ends each kind of commit, and the database keeps exactly what was committed.
func TestCommitFaults(t *testing.T) {
	faultline.ContinueSimulated(t)
	scripts := map[string]string{
		"autocommit": updateFirst,
		"explicit":   "BEGIN; " + updateFirst + "; COMMIT",
		"implicit":   "BEGIN; " + updateFirst + "; TRUNCATE parts",
		"procedure":  "CALL bump()",
	}
	for name, script := range scripts {
		for point, want := range map[string]int{mysql.BeforeCommit: 0, mysql.AfterCommit: 1} {
			for _, f := range []fault.Fault{{Kind: fault.StreamReset}, {Kind: fault.Kill, For: 100 * time.Millisecond}} {
				f.When = fault.Trigger{Point: point, Node: "db"}
				t.Run(fmt.Sprintf("%s/%s/%s", name, point, f.Kind), func(t *testing.T) {
					pass(t, func(*mysql.DB) {
						a := connect()
						a.exec("BEGIN; SELECT * FROM counters FOR UPDATE; COMMIT") // it has not written
						equal(a.try(script), broken)
						time.Sleep(time.Second)
						equal(scan[int](connect(), "SELECT n FROM counters WHERE id = 1 FOR UPDATE"), want)
					}, f)
				})
			}
		}
	}
}

// The gate sees no commit in these requests, on one of the servers or on both.
func TestFaultAfterOtherWrites(t *testing.T) {
	reset := fault.Fault{Kind: fault.StreamReset, When: fault.Trigger{Point: mysql.AfterCommit, Node: "db"}}
	for _, script := range []string{
		"DO 1; CREATE TABLE more (n INT)",
		"INSERT INTO visits VALUES (1)",
		"XA START 'x'; " + updateFirst + "; XA END 'x'; XA PREPARE 'x'; XA COMMIT 'x'",
	} {
		pass(t, func(*mysql.DB) { connect().expect(script, broken, 0) }, reset)
	}
}

// A crash frees the locks that statements wait for. Those statements must not take effect.
func TestCrashEndsWaitingStatements(t *testing.T) {
	crash := fault.Fault{Kind: fault.Kill, At: 5 * time.Second, For: time.Second, Target: fault.Target{Nodes: []string{"db"}}}
	pass(t, func(*mysql.DB) {
		connect().exec("BEGIN; " + updateFirst)
		go connect().try(updateFirst)
		go connect().try("DROP TABLE counters")
		go connect().try("DO SLEEP(100); DROP TABLE counters")
		time.Sleep(10 * time.Second)
		equal(scan[int](connect(), "SELECT SUM(n) FROM counters FOR UPDATE"), 0)
	}, crash)
}

func TestOptionalFaults(t *testing.T) {
	for want, opt := range map[int]mysql.Options{0: {}, broken: {SlowStatements: true}, tooManyConnections: {TooManyConnections: true}} {
		got := 0
		for seed := uint64(1); seed <= 12 && got == 0; seed++ {
			once(t, time.Minute, seed, withClient(opt, func(*mysql.DB) {
				for i := 0; i < 5 && got == 0; i++ {
					s, err := dial("readTimeout=100ms")
					got = number(err)
					for n := 0; n < 30 && got == 0; n++ {
						got = s.try("DO 1")
					}
				}
			}))
		}
		if got != want {
			t.Errorf("with %+v the first error is %d, want %d", opt, got, want)
		}
	}
}
