package sqltext

import (
	"fmt"
	"testing"
)

func TestOfSQLite(t *testing.T) {
	for _, c := range []struct{ sql, brief, access string }{
		{"SELECT a FROM `t` WHERE `t`.`id` = ? LIMIT ?", "SELECT a FROM t WHERE t.id = 7 LIMIT 8", "{[{t 7}] false}"},
		{"UPDATE t SET a = '?$1' -- why?\nWHERE id = ?2;", "UPDATE t SET a = '?$1' WHERE id = 8", "{[{t 8}] true}"},
		{"INSERT OR IGNORE INTO t VALUES (@id)", "INSERT OR IGNORE INTO t VALUES (8)", "{[{t 8}] true}"},
		{"REPLACE INTO [t] VALUES (:a, :a, ?)", "REPLACE INTO [t] VALUES (7, 7, 8)", "{[{t 7} {t 7} {t 8}] true}"},
		{"DELETE FROM t WHERE id = ?9", "DELETE FROM t WHERE id = $9", "{[{t }] true}"},
		{"SELECT 1 FROM t JOIN u WHERE id = ?", "SELECT 1 FROM t JOIN u WHERE id = 7", "{[{t 7} {u }] false}"},
		{"COMMIT", "COMMIT", "{[] false}"},
	} {
		s := OfSQLite(c.sql, []string{"", "id"}, []string{"7", "8"})
		if access := fmt.Sprint(s.Access()); s.Brief() != c.brief || access != c.access {
			t.Errorf("%s: got %s and %s, want %s and %s", c.sql, s.Brief(), access, c.brief, c.access)
		}
	}
}

func TestControl(t *testing.T) {
	for sql, want := range map[string]string{
		"begin immediate":                     "BEGIN",
		"END;":                                "COMMIT",
		"/* c */ Rollback":                    "ROLLBACK",
		"ROLLBACK TO a":                       "",
		"BEGIN TRANSACTION; SELECT 1; COMMIT": "",
	} {
		if got := New(sql, nil).Control(); got != want {
			t.Errorf("%s: got %q, want %q", sql, got, want)
		}
	}
}
