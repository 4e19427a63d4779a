// Package sqlite runs the contract of package storage with SQLite, through database/sql and
// [modernc.org/sqlite], which needs no C.
package sqlite

import (
	"database/sql"
	"strings"

	"github.com/hmdsefi/faultline/faultline"
	storage "github.com/hmdsefi/faultline/harness-storage"
	"github.com/hmdsefi/faultline/harness-storage/internal/sqlstore"
	_ "modernc.org/sqlite" // the driver
)

// Engine returns a SQLite engine with options drawn from the seed.
func Engine(w *faultline.World) storage.Engine { return sqlstore.Draw(w).Engine(open) }

func open(pragmas []string) (*sql.DB, error) {
	return sql.Open("sqlite", sqlstore.Name+"&_pragma="+strings.Join(pragmas, "&_pragma="))
}
