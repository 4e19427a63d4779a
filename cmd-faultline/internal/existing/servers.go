package existing

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"

	"github.com/hmdsefi/faultline/internal/local"
	"github.com/hmdsefi/faultline/simgo/testbinary"
)

// addServer takes a value of --with.
func (r *Request) addServer(value string) error {
	server, err := local.Parse(value)
	if err != nil {
		return fmt.Errorf("--with: %w", err)
	}
	if slices.ContainsFunc(r.With, func(other local.Server) bool { return other.Address() == server.Address() }) {
		return fmt.Errorf("--with names the address %s twice; give each server its own address", server.Address())
	}
	r.With = append(r.With, server)
	return nil
}

// firstServer returns the first server of a kind.
func (r *Request) firstServer(kind local.Kind) (server local.Server, ok bool) {
	if i := slices.IndexFunc(r.With, func(s local.Server) bool { return s.Kind == kind }); i >= 0 {
		return r.With[i], true
	}
	return server, false
}

// checkServers returns an error if the servers of a request cannot start.
func (r *Request) checkServers() error {
	_, hasPostgres := r.firstServer(local.Postgres)
	if r.Schema != "" && !hasPostgres {
		return errors.New("--schema is for PostgreSQL; add --with postgres")
	}
	if !hasPostgres || testbinary.UsesLauncher() { // its container has the server
		return nil
	}
	if local.PostgresBin() == "" {
		return errors.New("--with postgres: the PostgreSQL server was not found; " + local.InstallPostgres)
	}
	compiler := strings.Fields(os.Getenv("CC") + " cc")[0]
	if _, err := exec.LookPath(compiler); err != nil {
		return fmt.Errorf("--with postgres: the C compiler %s was not found; %s", compiler, local.InstallPostgres)
	}
	return nil
}

// readSchema reads the files of --schema, so that a wrong path is an error before anything runs.
func (b *Binary) readSchema(path string) error {
	if path == "" {
		return nil
	}
	schema, err := local.ReadSchema(path)
	if errors.Is(err, local.ErrGoMigration) {
		return fmt.Errorf("--schema: %w; migrate in TestMain, or name a dump of the schema", err)
	} else if err != nil {
		return fmt.Errorf("--schema: %w; name a .sql file, or a directory of migrations", err)
	}
	b.leftOut, b.suite.FixedStart = schema.LeftOut, schema.HasRelativeTimes()
	return nil
}

// serverEnvironment returns the variables that lead a driver to PostgreSQL if a test gives no address. The driver would
// look for a Unix socket.
func (r *Request) serverEnvironment() []string {
	if server, ok := r.firstServer(local.Postgres); ok {
		return []string{"PGHOST=" + server.Host, fmt.Sprint("PGPORT=", server.Port)}
	}
	return nil
}

// postgresModule needs no other modules than the library does.
const postgresModule = repository + "services/postgres"

// imports returns the packages that are added to each test binary.
func (r *Request) imports() []string {
	list := []string{library}
	if _, ok := r.firstServer(local.Postgres); ok {
		list = append(list, postgresModule)
	}
	if _, ok := r.firstServer(local.Redis); ok {
		list = append(list, privatePath(redisModule))
	}
	return list
}

// addServers makes a workspace provide those packages. It returns the lines that require their modules. own is the
// version of this command, and version that of the library.
func (r *Request) addServers(ctx context.Context, work *moduleFile, dir, own, version string) (requirements string, err error) {
	if _, ok := r.firstServer(local.Postgres); ok {
		requirements = fmt.Sprintf("require %s %s\n", postgresModule, version)
	}
	if _, ok := r.firstServer(local.Redis); ok {
		copied, err := copyRedis(ctx, filepath.Join(dir, "redis"), own)
		if err != nil {
			return "", fmt.Errorf("--with redis: %w", err)
		}
		var private replacement
		private.Old.Path, private.New.Path = privateModule, copied
		work.Replace = append(work.Replace, private)
		requirements += fmt.Sprintf("require %s v0.0.0\n", privateModule)
	}
	return requirements, nil
}
