// Package postgres adds a real, unmodified PostgreSQL server to a simulation:
//
//	db := postgres.Add(w, "db", postgres.Options{Migrations: "../migrations"})
//	w.Command("api", "../cmd/api").Env("DATABASE_URL=postgres://db/app")
//	db.ExpectNoRows("no balance is negative", "SELECT id FROM accounts WHERE balance < 0")
//
// Programs connect to port 5432 of the node with any driver. The server runs on the test's machine, in
// lock-step with the simulation: one backend runs at a time, and the seed orders them. Clocks, timeouts,
// process IDs and random numbers are simulated, so a failure replays exactly with the same version of
// PostgreSQL. Each run starts with the database as the schema left it.
//
// The test needs Linux, PostgreSQL 14 or later, and a C compiler. Without them it is skipped with a
// message, or fails where [faultline.ContinueSimulated] would, such as in CI. The server is private: it has
// a temporary directory and a Unix socket of its own, and it ends with the test.
//
// The guide docs/databases.md has an example, the faults and the limits.
package postgres

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/faultline"
	"github.com/hmdsefi/faultline/internal/runner/sqlnode"
)

// Options configures a database. The zero value is an empty database called app.
//
// The schema comes from Schema, Scripts, Migrations and Migrate, in this order. Each process of a test applies it
// once, outside the simulation, with the server's clock at January 1, 2000. For [Local] it is January 1, 2026,
// when ordinary tests start.
type Options struct {
	// Database is the name of the database. Empty means "app".
	Database string
	// User is a superuser to create. The superusers postgres and root always exist. The server accepts
	// every password.
	User string
	// Locale decides how text sorts and changes case, such as "en_US.UTF-8", the default of the Docker image.
	// The machine must have it. Empty means "C", which sorts by bytes and knows only the case of ASCII letters.
	Locale string

	// Schema is a script of SQL statements.
	Schema string
	// Scripts are .sql files, relative to the test. They are applied whole and in the given order, like the
	// files that the Docker image finds in /docker-entrypoint-initdb.d.
	Scripts []string
	// Migrations is a .sql file, or a directory whose .sql files are applied in the order of their numbers, and then of
	// their names. The layouts of Flyway and Prisma work too. Down migrations are left out, and so are the down sections
	// of goose, dbmate, sql-migrate and tern. No table of versions is created: use Migrate if the program needs it.
	// A file is one transaction, unless it has the no-transaction marker of such a tool or is written for psql.
	// docs/databases.md lists the layouts.
	Migrations string
	// Migrate runs the program's own migration code. url is a connection URL for the superuser postgres.
	// It must not store the real time or random values, or seeds differ between processes. A closure that
	// the setup creates anew for each seed is called for each seed, which is slow.
	Migrate func(ctx context.Context, url string) error

	// Settings are parameters of the server, such as "default_transaction_isolation": "serializable".
	Settings map[string]string
	// Bin is the directory of the programs postgres and initdb. Empty means the server on the PATH, the
	// directory that pg_config names, or the newest installed package.
	Bin string

	// Reliable turns off the database's default faults: restarts, network cuts, and connections that are
	// lost right before or after a commit, by a reset or a clean close. They occur only in tests that have random faults.
	Reliable bool
	// SlowStatements makes a few statements take up to five seconds, in half of the seeds.
	SlowStatements bool
	// TooManyConnections refuses some connections with SQLSTATE 53300, in half of the seeds.
	TooManyConnections bool

	askedUser  bool      // an ordinary test connects as User, and the schema may create that role
	schemaTime time.Time // of the server's clock while the schema is applied; zero for the year 2000
}

func (o Options) database() string { return cmp.Or(o.Database, "app") }

// Points of a database's node, for the triggers of scripted faults. Only transactions that have written
// reach them, including single statements outside of BEGIN and COMMIT.
const (
	// BeforeCommit is reached when a transaction is about to commit. If a fault ends its connection
	// there, the transaction rolls back.
	BeforeCommit = sqlnode.BeforeCommit
	// AfterCommit is reached when a transaction has committed and its client does not know yet.
	AfterCommit = sqlnode.AfterCommit
)

// DB is a database in one run.
type DB struct {
	// Node is the machine of the database. It is not in the group "servers". A kill or a power loss ends
	// all sessions and keeps all committed data.
	Node *faultline.Node

	world  *faultline.World
	access *sqlnode.Access
}

// Add adds a node with a PostgreSQL server. Programs reach it at postgres://<name>/app.
func Add(w *faultline.World, name string, opt Options) *DB {
	db := &DB{world: w, access: sqlnode.NewAccess(w, "postgres")}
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

// Query runs one read-only statement for a check, and returns its rows as text. NULL is an empty string.
// The arguments are formatted with [fmt.Sprint] and bound to $1, $2 and so on.
//
// The query sees committed data. It takes no virtual time and bypasses the network, so it also works
// while the node is down. It fails if it has to wait for a lock.
//
// If the read of a scenario returns the rows, its fields have the names of the columns.
func (db *DB) Query(sql string, args ...any) (rows [][]string, err error) {
	parameters := make([]string, len(args))
	for i, arg := range args {
		parameters[i] = fmt.Sprint(arg)
	}
	return db.access.Query(sql, parameters)
}

// Populate gives the database its first rows, such as an administrator. The statements run once, when all nodes are
// ready and before the clients start. So they follow the migrations, even if a program applies those.
// If the server keeps refusing them, the system does not become ready. Call Populate in the setup.
func (db *DB) Populate(sql string) *DB {
	db.world.Ready(db.access.Populate(db.Node.Name(), sql))
	return db
}

// ExpectNoRows adds a final check that fails if a query returns rows. The failure shows the first row.
func (db *DB) ExpectNoRows(check, sql string) {
	db.access.ExpectNoRows(check, sql)
}
