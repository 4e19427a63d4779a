// Package mysql runs the contracts of the packages clients and database with
// [github.com/go-sql-driver/mysql].
package mysql

import (
	"context"
	"database/sql"
	"database/sql/driver"
	"errors"
	"fmt"
	"sync/atomic"
	"time"

	"github.com/go-sql-driver/mysql"
	"github.com/hmdsefi/faultline/faultline"
	clients "github.com/hmdsefi/faultline/harness-clients"
	"github.com/hmdsefi/faultline/harness-clients/database"
)

// options are those of a pool.
type options struct {
	interpolate bool // arguments into the statement, instead of preparing it
	connections int
	timeout     time.Duration // of each read and write
}

func draw(w *faultline.World) options {
	return options{
		interpolate: w.Draw("interpolate arguments", 0, 1) == 1,
		connections: w.Draw("connections", 1, 10),
		timeout:     time.Second, // or COMMIT and ROLLBACK can wait for minutes, see TestCommitWaits
	}
}

func (o options) String() string {
	text := fmt.Sprintf("%d connections of go-sql-driver/mysql", o.connections)
	if o.interpolate {
		text += ", arguments interpolated"
	}
	return text
}

// Library returns a library whose pool can use any of three servers. Its options are drawn from the seed.
func Library(w *faultline.World) clients.Library {
	o := draw(w)
	return clients.Library{Options: o.String(), Serve: serve, Open: func(servers []string) (clients.Client, error) {
		db, err := o.open(servers...)
		return client{db}, err
	}}
}

type client struct{ database.DB }

// Call implements [clients.Client].
func (c client) Call(ctx context.Context, text string) (string, error) {
	return c.Read(ctx, "SELECT ?", text)
}

// Driver returns the driver for transaction tests, with pool options drawn from the seed.
func Driver(w *faultline.World) database.Driver { return draw(w).driver() }

func (o options) driver() database.Driver {
	return database.Driver{
		Options: o.String(), Serve: serve, Refused: refused, Unlimited: o.timeout,
		Open: func(server string) (database.DB, error) { return o.open(server) },
		Statements: database.Statements{
			Read:   "SELECT v FROM lists WHERE k = ?",
			Append: "UPDATE lists SET v = CONCAT(v, ?) WHERE k = ?",
			Insert: "INSERT INTO lists (v, k) VALUES (?, ?) AS new ON DUPLICATE KEY UPDATE v = CONCAT(lists.v, new.v)",
		},
	}
}

// refused is true for errors of the server, which rolls back then, and for requests that were not
// sent.
func refused(err error) bool {
	return errors.As(err, new(*mysql.MySQLError)) || errors.Is(err, driver.ErrBadConn)
}

// open returns a pool. Each new connection is to the next server.
func (o options) open(servers ...string) (database.DB, error) {
	c := mysql.NewConfig()
	c.User, c.DBName, c.Net, c.Addr = "test", "test", "tcp", servers[0]+":3306"
	c.Timeout, c.ReadTimeout, c.WriteTimeout = time.Second, o.timeout, o.timeout
	c.InterpolateParams, c.Logger = o.interpolate, &mysql.NopLogger{}
	var next atomic.Int64
	err := c.Apply(mysql.BeforeConnect(func(_ context.Context, c *mysql.Config) error {
		c.Addr = servers[int(next.Add(1))%len(servers)] + ":3306"
		return nil
	}))
	if err != nil {
		return nil, err
	}
	connector, err := mysql.NewConnector(c)
	if err != nil {
		return nil, err
	}
	db := sql.OpenDB(connector)
	db.SetMaxOpenConns(o.connections)
	return database.Standard(db), nil
}
