package suite

import (
	"testing"

	. "example.com/app"
	"example.com/app/otherc"
)

// Nothing in Go connects the two goroutines, and no file does.
func TestFailsInMemory(t *testing.T) {
	const name = "file:both?mode=memory&cache=shared"
	first, second := connect(t, name), connect(t, name)
	Must(first.Exec("CREATE TABLE t (v UNIQUE)", nil))
	done := make(chan bool)
	go func() {
		Must(second.Exec("DELETE FROM t", nil))
		close(done)
	}()
	Must(first.Exec("INSERT INTO t VALUES (1)", nil))
	if Must(Must(first.Exec("UPDATE t SET v = 2", nil)).RowsAffected()) != 1 {
		t.Error("the row is gone")
	}
	<-done
}

// Only a switch within a statement shows this.
func TestFailsWithoutBusyTimeout(t *testing.T) {
	db := openFile(t, "_busy_timeout=0")
	twice(func() {
		if _, err := db.ExecContext(t.Context(), "INSERT INTO t VALUES (1)"); err != nil {
			t.Error(err)
		}
	})
}

// A transaction that has read cannot wait for the write lock.
func TestFailsDeferred(t *testing.T) {
	db := openFile(t, "_journal=WAL")
	twice(func() {
		tx := Must(db.Begin())
		defer tx.Commit()
		var rows int
		Check(tx.QueryRow("SELECT count(*) FROM t").Scan(&rows))
		if _, err := tx.Exec("INSERT INTO t VALUES (?)", rows); err != nil {
			t.Error(err)
		}
	})
}

func TestFailsByChance(t *testing.T) {
	if Get[int](openFile(t, ""), "SELECT random() & 15") == 7 {
		t.Error("an unlucky number")
	}
}

func TestFailsOnSomeDays(t *testing.T) {
	if Get[string](openFile(t, ""), "SELECT strftime('%d')") == "31" {
		t.Error("a long month")
	}
}

func TestNeedsExtension(t *testing.T) { Check(connect(t, ":memory:").LoadExtension("./spell.so", "")) }

func TestNeedsOtherC(t *testing.T) {
	openFile(t, "")
	otherc.MakeDirectory()
}
