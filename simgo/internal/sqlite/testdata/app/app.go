// Package app has what the tests of this module share. They use SQLite as a user's module does.
package app

import (
	"database/sql"

	_ "github.com/mattn/go-sqlite3"
)

// Endless is a query that only an interrupt ends.
const Endless = "WITH RECURSIVE c(n) AS (SELECT 1 UNION ALL SELECT n+1 FROM c) SELECT count(*) FROM c"

func Check(err error) {
	if err != nil {
		panic(err)
	}
}

func Must[T any](v T, err error) T {
	Check(err)
	return v
}

// Open opens a database that has the table t.
func Open(name string) *sql.DB {
	db := Must(sql.Open("sqlite3", name))
	Must(db.Exec("CREATE TABLE IF NOT EXISTS t (v)"))
	return db
}

// Get returns the only value of a query.
func Get[T any](db *sql.DB, query string, args ...any) (v T) {
	Check(db.QueryRow(query, args...).Scan(&v))
	return v
}

func Rows(db *sql.DB) int { return Get[int](db, "SELECT count(*) FROM t") }
