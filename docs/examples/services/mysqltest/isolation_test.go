package mysqltest

import (
	"database/sql"
	"errors"
	"fmt"
	"math/bits"
	"slices"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/services/mysql"
)

var levels = []string{"READ UNCOMMITTED", "READ COMMITTED", "REPEATABLE READ", "SERIALIZABLE"}

func read(id int) string { return fmt.Sprint("SELECT n FROM counters WHERE id = ", id) }

func write(id, n int) string { return fmt.Sprintf("UPDATE counters SET n = %d WHERE id = %d", n, id) }

func insert(id int) string { return fmt.Sprintf("INSERT INTO counters (id, n) VALUES (%d, 5)", id) }

const (
	countFives = "SELECT COUNT(*) FROM counters WHERE n = 5"
	writeAll   = "UPDATE counters SET n = 5"
)

// anomalies has two transactions for each anomaly in the table of Hermitage, a public comparison of
// isolation levels. Both counters begin at 0.
var anomalies = []struct {
	name        string
	preventedBy string // this level and all stronger levels prevent it, according to that table
	a, b        []string
	outcome     string // what a has read, what b has read, and the final counters
}{
	{"G0", "READ UNCOMMITTED", []string{write(1, 1), write(2, 1)}, []string{write(1, 2), write(2, 2)}, "[] [] 2,1"},
	{"G1a", "READ COMMITTED", []string{write(1, 1), "ROLLBACK"}, []string{read(1)}, "[] [1] 0,0"},
	{"G1b", "READ COMMITTED", []string{write(1, 1), write(1, 2)}, []string{read(1)}, "[] [1] 2,0"},
	{"G1c", "READ COMMITTED", []string{write(1, 1), read(2)}, []string{write(2, 2), read(1)}, "[2] [1] 1,2"},
	{"OTV", "READ COMMITTED", []string{write(1, 1), write(2, 1)}, []string{read(1), read(2)}, "[] [1 0] 1,1"},
	{"PMP", "REPEATABLE READ", []string{insert(3)}, []string{countFives, countFives}, "[] [0 1] 0,0,5"},
	{"PMP with a write", "SERIALIZABLE", []string{insert(3)}, []string{countFives, "DELETE FROM counters WHERE n = 5"}, "[] [0] 0,0"},
	{"P4", "SERIALIZABLE", []string{read(1), write(1, 1)}, []string{read(1), write(1, 2)}, "[0] [0] 2,0"},
	{"G-single", "REPEATABLE READ", []string{writeAll}, []string{read(1), read(2)}, "[] [0 5] 5,5"},
	{"G-single with a write", "SERIALIZABLE", []string{writeAll}, []string{read(1), updateSecond}, "[] [0] 5,6"},
	{"G2-item", "SERIALIZABLE", []string{read(2), write(1, 1)}, []string{read(1), write(2, 2)}, "[0] [0] 1,2"},
	{"G2", "SERIALIZABLE", []string{countFives, insert(3)}, []string{countFives, insert(4)}, "[0] [0] 0,0,5,5"},
}

// Each level shows its anomalies in some order of the statements, and the other anomalies in no order.
func TestIsolationLevels(t *testing.T) {
	for _, anomaly := range anomalies {
		for strength, level := range levels {
			var outcomes []string
			pass(t, func(*mysql.DB) { outcomes = allOutcomes(level, anomaly.a, anomaly.b) })
			if want := strength < slices.Index(levels, anomaly.preventedBy); slices.Contains(outcomes, anomaly.outcome) != want {
				t.Errorf("%s under %s: want the anomaly: %t; the outcomes are %q", anomaly.name, level, want, outcomes)
			}
		}
	}
}

// allOutcomes runs two transactions in every order of their statements and commits.
func allOutcomes(level string, first, second []string) (outcomes []string) {
	a, b := connect(), connect()
	begin := "SET TRANSACTION ISOLATION LEVEL " + level + "; BEGIN"
	for order := range uint(1) << (len(first) + len(second) + 2) {
		if bits.OnesCount(order) != len(first)+1 {
			continue
		}
		a.exec("DELETE FROM counters; INSERT INTO counters (id, n) VALUES (1, 0), (2, 0); " + begin)
		b.exec(begin)
		other := make(chan []string)
		go func() { other <- transact(b, second, ^order) }()
		reads := fmt.Sprint(transact(a, first, order), <-other)
		outcomes = append(outcomes, reads+" "+scan[string](a, "SELECT GROUP_CONCAT(n ORDER BY id) FROM counters"))
	}
	return outcomes
}

// transact runs statements and commits. The set bits of slots say when each is sent, unless the
// session is still blocked.
func transact(s session, statements []string, slots uint) (reads []string) {
	began := time.Now()
	for _, statement := range append(slices.Clip(statements), "COMMIT") {
		time.Sleep(time.Duration(bits.TrailingZeros(slots))*100*time.Millisecond - time.Since(began))
		slots &= slots - 1
		var value string
		switch err := s.QueryRowContext(ctx, statement).Scan(&value); {
		case number(err) == deadlock:
			return []string{"deadlock"}
		case !errors.Is(err, sql.ErrNoRows):
			reads = append(reads, must(value, err))
		}
	}
	return reads
}
