package mysql

import (
	"errors"
	"fmt"
	"strconv"

	"github.com/hmdsefi/faultline/internal/runner/sqlnode"
	"github.com/hmdsefi/faultline/internal/sqltext"
	"github.com/hmdsefi/faultline/services/mysql/internal/server"
	"github.com/hmdsefi/faultline/services/mysql/internal/wire"
)

// inspector runs the statements of the test itself. It implements [sqlnode.Server].
type inspector struct {
	server   *server.Process
	database string
	reader   *server.Client // nil before the first query
}

// Query runs a read-only statement. The arguments are literals of SQL.
func (i *inspector) Query(sql string, args []string) (sqlnode.Table, error) {
	table, err := i.query(sql, args)
	if errors.Is(err, server.ErrWaits) {
		i.reader.Close()
		return table, fmt.Errorf("mysql: %w; query later, or another table", err)
	} else if err != nil {
		return table, fmt.Errorf("mysql: %w", err)
	}
	return table, nil
}

func (i *inspector) query(sql string, args []string) (sqlnode.Table, error) {
	if i.reader == nil || !i.reader.IsUsable() {
		reader, err := i.server.Connect(i.database)
		if err != nil {
			return sqlnode.Table{}, err
		}
		i.reader = reader
		if err := reader.Exec("SET SESSION TRANSACTION ISOLATION LEVEL READ COMMITTED, READ ONLY"); err != nil {
			return sqlnode.Table{}, err
		}
	}
	sql, err := interpolate(sql, args)
	if err != nil {
		return sqlnode.Table{}, err
	}
	return i.reader.Query(sql)
}

// interpolate replaces the placeholders of a statement with literals.
func interpolate(sql string, literals []string) (string, error) {
	count := 0
	filled := sqltext.Rewrite(sqltext.MySQL, sql, func(t sqltext.Token) string {
		if t.Text != "?" {
			return t.Text
		}
		count++
		if count > len(literals) {
			return t.Text
		}
		return " " + literals[count-1] + " "
	})
	if count != len(literals) {
		return "", fmt.Errorf("the query needs one argument for each question mark: it needs %d and has %d", count, len(literals))
	}
	return filled, nil
}

// Exec runs a script in one transaction, so that a failed script can be tried again.
func (i *inspector) Exec(sql string) error {
	return i.server.WithClient(i.database, func(c *server.Client) error {
		if err := c.Exec("SET autocommit = 0"); err != nil {
			return err
		}
		if err := runScript(i.server, c, sqlnode.Script{Source: "script", SQL: sql}); err != nil {
			return err
		}
		return c.Exec("COMMIT")
	})
}

// countersQuery lists the tables with AUTO_INCREMENT, each with its next value and a limit of its type.
const countersQuery = `SELECT table_schema, table_name, COALESCE(auto_increment, 1),
		1 << CASE data_type WHEN 'tinyint' THEN 7 WHEN 'smallint' THEN 15 WHEN 'mediumint' THEN 23 WHEN 'int' THEN 31 ELSE 63 END
	FROM information_schema.tables t JOIN information_schema.columns c USING (table_schema, table_name)
	WHERE t.table_schema NOT IN ` + server.SystemSchemas + ` AND c.table_schema NOT IN ` + server.SystemSchemas + `
		AND table_type = 'BASE TABLE' AND INSTR(extra, 'auto_increment')
	ORDER BY 1, 2`

// skipIDs advances the AUTO_INCREMENT counters that have room. Each goes another distance, so that
// the IDs of two tables are not equal by chance.
func (i *inspector) skipIDs() error {
	var counters sqlnode.Table
	err := i.server.WithClient("", func(c *server.Client) (err error) {
		if i.server.Product == server.MySQL { // it would answer from a cache
			if err := c.Exec("SET information_schema_stats_expiry = 0"); err != nil {
				return err
			}
		}
		counters, err = c.Query(countersQuery)
		return err
	})
	if err != nil {
		return err
	}
	for n, row := range counters.Rows {
		next, _ := strconv.ParseUint(row[2], 10, 64)
		limit, _ := strconv.ParseUint(row[3], 10, 64)
		target := next + 1000 + 100*uint64(n)
		if target+1000 > limit {
			continue
		}
		err := execAlone(i.server, fmt.Sprintf("SET sql_mode = ''; ALTER TABLE %s.%s AUTO_INCREMENT = %d",
			wire.QuoteName(row[0]), wire.QuoteName(row[1]), target))
		if err != nil && !errors.Is(err, server.ErrWaits) { // a table in an open transaction keeps its counter
			return err
		}
	}
	return nil
}
