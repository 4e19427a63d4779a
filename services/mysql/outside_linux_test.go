package mysql_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/hmdsefi/faultline/services/mysql"
)

func TestNothingIsWrittenOutside(t *testing.T) {
	outside, err := filepath.EvalSymlinks(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	// A text that shows the setting is refused before the server sees it.
	const hidden = "SET @text = CONCAT('SET GLO', 'BAL ', @setting); PREPARE p FROM @text; EXECUTE p; "
	scripts := []string{
		`SET @setting = 'general_log_file = "OUTSIDE/log"'; ` + hidden + "SET GLOBAL general_log = 1",
	}
	if strings.Contains(query(t, mysql.Options{}, "SELECT VERSION()"), "MariaDB") { // MySQL refuses or ignores these clauses itself
		scripts = append(scripts,
			`SET @setting = 'slow_query_log_file = "../../../..OUTSIDE/slow"'; `+hidden+"SET GLOBAL slow_query_log = 1",
			"CREATE TABLE t (n INT) ENGINE=InnoDB DATA DIRECTORY='OUTSIDE/'",
			"CREATE TABLE t (n INT) ENGINE=MyISAM INDEX DIRECTORY='OUTSIDE/'",
			"CREATE TABLE t (n INT) ENGINE=Aria DATA DIRECTORY='OUTSIDE/'",
			"CREATE TABLE t (n INT) PARTITION BY HASH (n) (PARTITION p DATA DIRECTORY='OUTSIDE/missing')",
		)
	}
	for _, script := range scripts {
		got := query(t, mysql.Options{Schema: strings.ReplaceAll(script, "OUTSIDE", outside)}, "DO 1")
		for _, want := range []string{"Options.Schema:1: not simulated: a write to " + outside, "outside the private server's directory", "leave out"} {
			if !strings.Contains(got, want) {
				t.Errorf("%s: got %s, want %s", script, got, want)
			}
		}
	}
	if left, err := os.ReadDir(outside); err != nil || len(left) > 0 {
		t.Errorf("the server has left %v (%v)", left, err)
	}
}
