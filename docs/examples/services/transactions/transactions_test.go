package transactions

import (
	"database/sql"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	_ "github.com/go-sql-driver/mysql"
	_ "github.com/jackc/pgx/v5/stdlib"

	"github.com/hmdsefi/faultline/check/isolation"
	"github.com/hmdsefi/faultline/faultline"
	"github.com/hmdsefi/faultline/history"
	"github.com/hmdsefi/faultline/services/mysql"
	"github.com/hmdsefi/faultline/services/postgres"
	"github.com/hmdsefi/faultline/workload"
)

func onPostgres(begin sql.IsolationLevel, promised isolation.Level) func(*faultline.World) {
	return func(w *faultline.World) {
		postgres.Add(w, "db", postgres.Options{})
		open := func(c workload.Call) (*sql.DB, error) { return sql.Open("pgx", "postgres://"+c.Node+"/app") }
		workload.Add(w, workload.Options{LargestValue: 64 << 10}, workload.Transactions{Isolation: promised, Run: workload.SQL(open, begin)})
	}
}

func onMySQL(begin sql.IsolationLevel, promised isolation.Level) func(*faultline.World) {
	return func(w *faultline.World) {
		mysql.Add(w, "db", mysql.Options{})
		open := func(c workload.Call) (*sql.DB, error) { return sql.Open("mysql", "app@tcp("+c.Node+")/app") }
		workload.Add(w, workload.Options{}, workload.Transactions{Isolation: promised, Run: workload.SQL(open, begin)})
	}
}

// setting is a level of SQL, with the strongest level that it keeps, and the next stronger level.
type setting struct {
	begin         sql.IsolationLevel
	keeps, breaks isolation.Level
}

func trySettings(t *testing.T, on func(sql.IsolationLevel, isolation.Level) func(*faultline.World), settings ...setting) {
	opt := faultline.Options{Seeds: 1}
	if os.Getenv("THOROUGH") != "" {
		opt.Seeds = 10
	}
	for _, s := range settings {
		t.Run(fmt.Sprint(s.begin, " is ", s.keeps), func(t *testing.T) { faultline.Run(t, opt, on(s.begin, s.keeps)) })
		if s.breaks != "" {
			t.Run(fmt.Sprint(s.begin, " is not ", s.breaks), func(t *testing.T) {
				faultline.ExpectFailure(t, faultline.Options{}, "transactions are isolated", on(s.begin, s.breaks))
			})
		}
	}
}

func TestPostgres(t *testing.T) {
	faultline.ContinueSimulated(t)
	trySettings(t, onPostgres,
		setting{sql.LevelReadCommitted, isolation.ReadCommitted, isolation.ConsistentView},
		setting{sql.LevelRepeatableRead, isolation.SnapshotIsolation, isolation.Serializable},
		setting{sql.LevelSerializable, isolation.Serializable, ""},
	)
}

func TestMySQL(t *testing.T) {
	faultline.ContinueSimulated(t)
	trySettings(t, onMySQL,
		setting{sql.LevelRepeatableRead, isolation.ReadCommitted, isolation.RepeatableRead},
		setting{sql.LevelSerializable, isolation.Serializable, ""},
	)
	t.Run("anomalies", checkAnomaliesOfMySQL)
}

// Jepsen's report on MySQL 8.0.34 has these anomalies at REPEATABLE READ. Write skew is a kind of G2-item.
func checkAnomaliesOfMySQL(t *testing.T) {
	const nonRepeatable = "non-repeatable read"
	missing := []string{string(isolation.WriteSkew), string(isolation.GSingle), string(isolation.LostUpdate), nonRepeatable}
	for seed := uint64(1); seed <= 20 && len(missing) > 0; seed++ {
		out, err := faultline.Once(faultline.Options{}, seed, onMySQL(sql.LevelRepeatableRead, isolation.RepeatableRead))
		if errors.Is(err, errors.ErrUnsupported) { // the other tests say whether that is allowed
			t.Skip(err)
		}
		if err != nil || out.Failure == nil {
			t.Fatalf("seed %d ends with %v, %v; want a failure", seed, out.Failure, err)
		}
		shown := out.Failure.Message
		if slices.ContainsFunc(out.World.History().Operations(), seesOthersLate) {
			shown += nonRepeatable
		}
		missing = slices.DeleteFunc(missing, func(anomaly string) bool { return strings.Contains(shown, anomaly) })
	}
	if len(missing) > 0 {
		t.Errorf("no run shows %q", missing)
	}
}

// seesOthersLate reports whether the second read of a key has more values than the first read and the transaction's own appends.
func seesOthersLate(op history.Operation) bool {
	known := map[string]int{}
	for _, a := range op.Txn {
		count, wasRead := known[a.Key]
		values, isRead := a.Value.([]string)
		switch {
		case isRead && wasRead && len(values) > count:
			return true
		case isRead:
			known[a.Key] = len(values)
		case wasRead:
			known[a.Key]++
		}
	}
	return false
}
