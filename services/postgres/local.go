package postgres

import (
	"cmp"
	"errors"

	"github.com/hmdsefi/faultline/faultline"
	"github.com/hmdsefi/faultline/internal/local"
	"github.com/hmdsefi/faultline/internal/protocol"
)

// The command faultline test links this package into a test binary for --with postgres.
func init() {
	suite := protocol.CurrentSuite()
	for _, server := range suite.ServersOf(local.Postgres) {
		local.Linked[server] = Local(server.Address(), Options{
			Database:   server.Database,
			User:       server.User,
			Locale:     cmp.Or(server.Locale, "C.UTF-8"),
			Migrations: suite.Schema,
			askedUser:  true,
		})
	}
}

// Local returns a private server for an ordinary test, whose search then tries the orders of the statements:
//
//	opt := faultline.Options{With: postgres.Local("", postgres.Options{Migrations: "migrations"})}
//	faultline.TestWith(t, opt, func(t *testing.T) { … })
//
// The test dials the server at the address. Its host defaults to localhost, and its port to 5432. Options.Database and
// Options.User default to what the first session asks for. An ordinary test has no faults, and it can call its migration
// code itself. So Migrate, SlowStatements and TooManyConnections must not be set.
func Local(address string, opt Options) *faultline.LocalServer {
	open := func(w *faultline.World, host *local.Host) (faultline.Service, error) {
		if opt.Migrate != nil || opt.SlowStatements || opt.TooManyConnections {
			return faultline.Service{}, errors.New("postgres.Local does not take Migrate, SlowStatements or TooManyConnections; remove that option")
		}
		return openLocal(w, host, opt)
	}
	return &faultline.LocalServer{Kind: local.Postgres, Address: address, Open: open}
}
