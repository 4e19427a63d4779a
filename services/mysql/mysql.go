// Package mysql adds a real, unmodified MySQL or MariaDB server to a simulation:
//
//	db := mysql.Add(w, "db", mysql.Options{Migrations: "../migrations"})
//	w.Command("api", "../cmd/api").Env("DSN=root@tcp(db:3306)/app")
//	db.ExpectNoRows("no balance is negative", "SELECT id FROM accounts WHERE balance < 0")
//
// Programs connect to port 3306 of the node, with any user and password. The server runs on the
// test's machine, in lock step with the simulation: one session runs at a time, and the seed orders
// the sessions. Clocks, timeouts and random values are simulated, so a failure replays exactly with
// the same version of the server. Each run starts with the server as the schema left it.
//
// The test needs Linux, an installed server and a C compiler. Without them it is skipped with a
// message, or fails where [faultline.ContinueSimulated] would, such as in CI. The server is private:
// it has a temporary directory, reads no option file, and ends with the test.
//
// The guide docs/databases.md has an example, the faults and the limits.
package mysql

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/faultline"
	"github.com/hmdsefi/faultline/internal/runner/sqlnode"
	"github.com/hmdsefi/faultline/services/mysql/internal/wire"
)

// Options configures a database. The zero value is an empty database called app.
//
// The schema comes from Schema, Scripts, Migrations and Migrate, in this order. Each process of a
// test applies it once, outside the simulation, with the server's clock at January 1, 2000.
type Options struct {
	// Database is the name of the database. Empty means "app".
	Database string
	// User is an account to create, for scripts that grant it privileges. Programs need no account:
	// every user and password can log in, and gets all privileges.
	User string

	// Schema is a script of SQL statements. Scripts are written as for the mysql client, so they may
	// use DELIMITER and may be the output of mysqldump.
	Schema string
	// Scripts are .sql files, relative to the test. They are applied whole and in the given order, like
	// the files that the Docker images find in /docker-entrypoint-initdb.d.
	Scripts []string
	// Migrations is a .sql file, or a directory of migrations in the layout of a common tool, such as
	// golang-migrate, goose or Flyway. Its SQL files apply in the order of that tool.
	// No table of versions is created: use Migrate if the program needs that table.
	Migrations string
	// Migrate runs the program's own migration code. dsn is a data source name for go-sql-driver/mysql,
	// with multiStatements and parseTime. The code must not store the real time or random values, or
	// seeds differ between processes. A closure that the setup creates anew for each seed is called
	// for each seed, which is slow.
	Migrate func(ctx context.Context, dsn string) error

	// Settings are options of the server, such as "transaction_isolation": "READ-COMMITTED".
	Settings map[string]string
	// Bin is the directory of the program mysqld or mariadbd. Empty means the first server on the PATH,
	// or else the server of the machine's package.
	Bin string

	// Reliable turns off the database's default faults: restarts, network cuts, and connections that
	// are lost right before or after a commit. They occur only in tests that have random faults.
	Reliable bool
	// SlowStatements makes a few statements take up to five seconds, in half of the seeds.
	SlowStatements bool
	// TooManyConnections refuses some connections with error 1040, in half of the seeds.
	TooManyConnections bool
}

func (o Options) database() string { return cmp.Or(o.Database, "app") }

func (o Options) sources() sqlnode.Sources {
	return sqlnode.Sources{
		Package:    "mysql",
		Schema:     o.Schema,
		Scripts:    o.Scripts,
		Migrations: o.Migrations,
		HasMigrate: o.Migrate != nil,
	}
}

// A database's node has these points, for the triggers of scripted faults. Only transactions that
// have written reach them. That includes single statements, and the implicit commit before DDL.
// Some writes reach only AfterCommit; the module's README lists them.
const (
	// BeforeCommit is reached when a transaction is about to commit. If a fault ends its connection
	// there, the transaction rolls back.
	BeforeCommit = sqlnode.BeforeCommit
	// AfterCommit is reached when a transaction or DDL has committed and its client does not know yet.
	AfterCommit = sqlnode.AfterCommit
)

// DB is a database in one run.
type DB struct {
	// Node is the machine of the database. It is not in the group "servers". A kill or a power loss
	// ends all sessions and keeps all committed data.
	Node *faultline.Node

	world  *faultline.World
	access *sqlnode.Access
}

// Add adds a node with a MySQL or MariaDB server. Programs reach it at root@tcp(<name>:3306)/app.
func Add(w *faultline.World, name string, opt Options) *DB {
	db := &DB{world: w, access: sqlnode.NewAccess(w, "mysql")}
	db.Node = w.AddService(name, func() (faultline.Service, error) {
		service, err := db.open(name, opt)
		service.Columns = db.access.Columns
		service.Ignores = func(k fault.KindInfo) bool { return k.Area == fault.AreaDisk }
		if !opt.Reliable {
			service.Faults = sqlnode.DefaultFaults(name)
		}
		return service, err
	})
	return db
}

// Query runs a read-only statement for a check, and returns its rows as text. NULL is an empty string.
// Each argument takes the place of a question mark. Numbers, booleans, byte slices, times and nil keep
// their meaning. Any other argument is the string that [fmt.Sprint] makes of it.
//
// The query sees committed data. It takes no virtual time and bypasses the network, so it also works
// while the node is down. It fails if it has to wait for a lock.
//
// If the read of a scenario returns the rows, its fields have the names of the columns.
func (db *DB) Query(sql string, args ...any) (rows [][]string, err error) {
	literals := make([]string, len(args))
	for i, arg := range args {
		literals[i] = literal(arg)
	}
	return db.access.Query(sql, literals)
}

// literal returns an argument of [DB.Query] as SQL.
func literal(arg any) string {
	switch arg := arg.(type) {
	case nil:
		return "NULL"
	case bool, int, int8, int16, int32, int64, uint, uint8, uint16, uint32, uint64, float32, float64:
		return fmt.Sprint(arg)
	case []byte:
		return fmt.Sprintf("_binary X'%x'", arg)
	case time.Time:
		return arg.UTC().Format("TIMESTAMP '2006-01-02 15:04:05.999999'")
	}
	return wire.QuoteText(fmt.Sprint(arg))
}

// Populate gives the database its first rows, such as an administrator. The statements run once, in
// one transaction, when all nodes are ready and before the clients start. So they follow the
// migrations, even if a program applies those. If the server keeps refusing the statements, the
// system does not become ready. Call Populate in the setup.
func (db *DB) Populate(sql string) *DB {
	db.world.Ready(db.access.Populate(db.Node.Name(), sql))
	return db
}

// ExpectNoRows adds a final check that fails if a query returns rows. The failure shows the first row.
func (db *DB) ExpectNoRows(check, sql string) { db.access.ExpectNoRows(check, sql) }
