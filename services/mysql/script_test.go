package mysql_test

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/hmdsefi/faultline/services/mysql"
)

func TestScriptEndsAsWithTheClient(t *testing.T) {
	const script = "CREATE DATABASE IF NOT EXISTS app COLLATE utf8mb4_bin;\r\nUSE app;\r\n" +
		"CREATE TABLE t (s TEXT);\r\nINSERT INTO t VALUES ('a\r\nb');\r\n" +
		"CREATE DATABASE IF NOT EXISTS app COLLATE utf8mb4_general_ci;\r\n"
	path := filepath.Join(t.TempDir(), "script.sql")
	if err := os.WriteFile(path, []byte(script), 0o600); err != nil {
		t.Fatal(err)
	}
	const want = "[[610A62 utf8mb4_bin]]"
	if got := query(t, mysql.Options{Scripts: []string{path}}, "SELECT HEX(s), COLLATION(s) FROM t"); got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}
