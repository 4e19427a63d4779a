package sqlite

import (
	"database/sql"
	"fmt"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/faultline"
)

// TestUndoneCommit shows why Engine sets synchronous to EXTRA. With FULL, SQLite does not sync the
// directory after it has deleted the journal. A power loss brings the journal back, and the next
// start rolls the transaction back.
func TestUndoneCommit(t *testing.T) {
	if testing.Short() {
		t.Skip("builds a test binary with the simulated runtime")
	}
	faultline.ContinueSimulated(t)
	opt := faultline.Options{Duration: 2 * time.Second, Seeds: 1}
	t.Run("Full", func(t *testing.T) { faultline.ExpectFailure(t, opt, survives, commitAndLosePower("full")) })
	t.Run("Extra", func(t *testing.T) { faultline.Run(t, opt, commitAndLosePower("extra")) })
}

const survives = "the row survives"

// commitAndLosePower inserts a row, loses power right after the commit, and counts the rows.
func commitAndLosePower(synchronous string) func(w *faultline.World) {
	return func(w *faultline.World) {
		committed, rows := false, -1
		w.GoServer("db", func(n *faultline.Node) {
			db, err := sql.Open("sqlite", "file:/sqlite.db?_pragma=journal_mode(delete)&_pragma=synchronous("+synchronous+")")
			switch {
			case err != nil:
			case committed:
				err = db.QueryRow("SELECT count(*) FROM numbers").Scan(&rows)
			default:
				_, err = db.Exec("CREATE TABLE numbers (n); INSERT INTO numbers VALUES (1)")
				committed = true
				n.Point("committed")
			}
			if err != nil {
				panic(err)
			}
			select {}
		})
		w.Script(fault.Fault{Kind: fault.PowerLoss, When: fault.Trigger{Point: "committed"}, Profile: "lose-all", For: time.Millisecond})
		w.Final(survives, func() error {
			if rows != 1 {
				return fmt.Errorf("the table has %d rows after the restart", rows)
			}
			return nil
		})
	}
}
