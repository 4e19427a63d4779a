//go:build cgo

// Package mattn runs the contract of package storage with SQLite in C, through database/sql and
// [github.com/mattn/go-sqlite3].
package mattn

import (
	"context"
	"database/sql"
	"database/sql/driver"
	"strings"

	"github.com/hmdsefi/faultline/faultline"
	storage "github.com/hmdsefi/faultline/harness-storage"
	"github.com/hmdsefi/faultline/harness-storage/internal/sqlstore"
	"github.com/mattn/go-sqlite3"
)

// Engine returns a SQLite engine with options drawn from the seed.
func Engine(w *faultline.World) storage.Engine { return sqlstore.Draw(w).Engine(open) }

func open(pragmas []string) (*sql.DB, error) { return sql.OpenDB(connector{pragmas}), nil }

// connector applies pragmas to each connection. The driver takes only some of them as parameters.
type connector struct{ pragmas []string }

func (c connector) Connect(context.Context) (driver.Conn, error) {
	return c.Driver().Open(sqlstore.Name)
}

func (c connector) Driver() driver.Driver {
	return &sqlite3.SQLiteDriver{ConnectHook: func(conn *sqlite3.SQLiteConn) error {
		_, err := conn.Exec("PRAGMA "+strings.Join(c.pragmas, "; PRAGMA "), nil)
		return err
	}}
}
