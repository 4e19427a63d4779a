package mysql_test

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/faultline"
	"github.com/hmdsefi/faultline/services/mysql"
)

// The tests that need a driver are in docs/examples/services/mysqltest.

// query returns the rows or the error of a query at the end of a run, or the error of the setup.
func query(t *testing.T, opt mysql.Options, sql string, args ...any) (answer string) {
	t.Helper()
	faultline.ContinueSimulated(t)
	out, err := faultline.Once(faultline.Options{Duration: time.Second}, 1, func(w *faultline.World) {
		db := mysql.Add(w, "db", opt)
		w.Final("query", func() error {
			rows, err := db.Query(sql, args...)
			if answer = fmt.Sprint(rows); err != nil {
				answer = err.Error()
			}
			return nil
		})
	})
	switch {
	case errors.Is(err, errors.ErrUnsupported) && os.Getenv("FAULTLINE_PROGRAMS") != "required" && os.Getenv("CI") != "true":
		t.Skip(err)
	case err != nil:
		return err.Error()
	case out.Failure != nil:
		t.Fatal(out.Failure)
	}
	return answer
}

func TestQuery(t *testing.T) {
	const hostile = `é'; DROP TABLE t; --\`
	opt := mysql.Options{
		Database: "it's `x`",
		User:     "o'neil",
		Settings: map[string]string{"wait-timeout": "77", "default-time-zone": "UTC", "lower_case_table_names": "1"},
		Schema:   "CREATE TABLE t (s TEXT COLLATE utf8mb4_unicode_ci); INSERT INTO t VALUES ('a'); GRANT SELECT ON t TO `o'neil`",
	}
	for _, c := range []struct {
		sql  string
		args []any
		want string
	}{
		{"SELECT ?, '?', ?, ? -- ?", []any{hostile, nil, ""}, "[[" + hostile + " ?  ]]"},
		{"SELECT ? + 1, HEX(?), YEAR(?)", []any{true, []byte{255}, time.Unix(1e9, 0)}, "[[2 FF 2001]]"},
		{"SELECT s FROM t WHERE s = ? LIMIT ?", []any{"A", 1}, "[[a]]"},
		{"SELECT DATABASE(), @@wait_timeout", nil, "[[it's `x` 77]]"},
		{"SELECT @@time_zone FROM T", nil, "[[UTC]]"},
		{"SELECT ?, ?", []any{1}, "it needs 2 and has 1"},
		{"DELETE FROM t", nil, "READ ONLY transaction"},
		{"SELECT SLEEP(1)", nil, "has to wait"},
	} {
		if got := query(t, opt, c.sql, c.args...); !strings.Contains(got, c.want) {
			t.Errorf("%s: got %s, want %s", c.sql, got, c.want)
		}
	}
}

// dump has the forms that mysqldump and mariadb-dump write.
const dump = `/*M!999999\- enable the sandbox mode */
-- Table structure
/*!40101 SET @OLD_SQL_MODE=@@SQL_MODE, SQL_MODE='NO_AUTO_VALUE_ON_ZERO' */;
DELIMITER ;;
/*!50003 CREATE*/ /*!50017 DEFINER=` + "`owner`@`%`" + `*/ /*!50003 TRIGGER up BEFORE INSERT ON t FOR EACH ROW BEGIN
	SET NEW.s = UPPER(NEW.s); END */;;
DELIMITER ;
LOCK TABLES t WRITE;
/*!40000 ALTER TABLE t DISABLE KEYS */;
INSERT INTO t VALUES ('a');
UNLOCK TABLES;
-- Dump completed`

func TestScripts(t *testing.T) {
	const procedure = "CREATE PROCEDURE p() BEGIN\nINSERT INTO t VALUES ('a');\nINSERT INTO t VALUES ('b');\nEND"
	for _, c := range []struct{ name, script, want string }{
		{"dump", dump, "[[A]]"},
		{"quotes", `INSERT INTO t VALUES ('a\';'), ("b;"""), ('c\\');; SELECT 1 AS ` + "`;`", `[[a';] [b;"] [c\]]`},
		{"comments", "# it's;\n-----\nINSERT INTO t /* ; */ VALUES (1--1) -- it's;\n; # end", "[[2]]"},
		{"Windows", "\ufeffdelimiter $$\r\n" + procedure + "$$\r\nDELIMITER ;\r\nCALL p();\r\n", "[[a] [b]]"},
		{"goose", "-- +goose Up\n" + procedure + ";\nCALL p();\n-- +goose Down\nDROP TABLE t;", "[[a] [b]]"},
		{"no escapes", `SET sql_mode = NO_BACKSLASH_ESCAPES; INSERT INTO t VALUES ('a\'), (';')`, `[[a\] [;]]`},
		{"clock", "DO SLEEP(5); INSERT INTO t VALUES (NOW())", "[[2000-01-01 00:00:05]]"},
		{"own database", "DROP TABLE t; CREATE DATABASE app CHARSET ascii; CREATE TABLE t SELECT @@character_set_database s", "[[ascii]]"},
		{"database with tables", "CREATE DATABASE app", "1.sql:1: Can't create database 'app'"},
		{"password of root", "ALTER USER root@localhost IDENTIFIED BY 'x'", "[]"},
		{"missing table", "DO 1;\r\n# why\r\nDELETE FROM u;", "1.sql:3: Table 'app.u' doesn't exist (error 1146)"},
		{"syntax", "DO 1;\n\nINSERT INTO t\nVALEUS (1);\nDO 2;", "1.sql:4: You have an error"},
		{"incomplete", "DO 1;\nDELETE FROM;\nDO 2;", "1.sql:2: You have an error"},
		{"unclosed comment", "DO 1;\n/* DO 2;", "1.sql:2: You have an error"},
		{"USE and \\G", "use app\r\nSELECT 1\\G\nINSERT INTO t VALUES ('a')\\g", "[[a]]"},
		{"source", "DO 1;\nsource 2.sql", "1.sql:2: source is a command of the mysql client"},
		{"half a character", "\xff\xfeD\x00R", "1.sql ends within a character of UTF-16"},
		{"definer", "DROP TABLE t; CREATE definer = 'ann'@localhost VIEW t AS SELECT 1 s", "[[1]]"},
		{"other product", "SET no_such_variable = 1", "(error 1193); the server is M"},
		{"dynamic event", "\nPREPARE p FROM 'CREATE EVENT e ON SCHEDULE EVERY 1 DAY DO DO 1'; EXECUTE p", "1.sql:2: "},
		{"dynamic plugin", "\nPREPARE p FROM 'INSTALL PLUGIN a SONAME ''a.so'''; EXECUTE p", `1.sql:2: not simulated: a plugin, in "EXECUTE p"`},
		{"event", "\nCREATE EVENT e ON SCHEDULE EVERY 1 DAY DO DO 1", "1.sql:2: not simulated: the event scheduler"},
	} {
		dir := t.TempDir()
		if err := os.WriteFile(filepath.Join(dir, "1.sql"), []byte(c.script), 0o600); err != nil {
			t.Fatal(err)
		}
		got := query(t, mysql.Options{Schema: "CREATE TABLE t (s TEXT)", Migrations: dir}, "SELECT s FROM t")
		if !strings.Contains(got, c.want) {
			t.Errorf("%s: got %s, want %s", c.name, got, c.want)
		}
	}
}

func TestWrongOptions(t *testing.T) {
	setting := func(name, value string) mysql.Options { return mysql.Options{Settings: map[string]string{name: value}} }
	for want, opt := range map[string]mysql.Options{
		"Options.Settings has datadir":         setting("datadir", t.TempDir()),
		"Options.Settings has loose-log-bin":   setting("loose-log-bin", "1"),
		"Options.Settings has event_scheduler": setting("event_scheduler", "ON"),
		"max_connections=many":                 setting("max_connections", "many"),
		"write only the name":                  setting("--sql-mode", ""),
		"unknown variable 'no_such_option=1'":  setting("no_such_option", "1"),
		"no program mysqld or mariadbd":        {Bin: t.TempDir()},
		"Options.Scripts: open missing.sql":    {Scripts: []string{"missing.sql"}},
		"Options.Database: ":                   {Database: "ends with a space "},
		"Options.Migrate: planted":             {Migrate: func(context.Context, string) error { return errors.New("planted") }},
	} {
		if got := query(t, opt, "DO 1"); !strings.Contains(got, want) {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}

func TestTwoDatabases(t *testing.T) {
	faultline.ExpectFailure(t, faultline.Options{Seeds: 1}, "b is empty", func(w *faultline.World) {
		opt := mysql.Options{Schema: "CREATE TABLE t (n INT)"}
		mysql.Add(w, "a", opt).ExpectNoRows("a is empty", "SELECT * FROM t")
		mysql.Add(w, "b", opt).Populate("INSERT INTO t VALUES (1)").ExpectNoRows("b is empty", "SELECT * FROM t")
	})
}
