package postgres

import (
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"maps"
	"net/url"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"time"
	"unsafe"

	"github.com/hmdsefi/faultline/faultline"
	"github.com/hmdsefi/faultline/internal/protocol"
	"github.com/hmdsefi/faultline/internal/runner/sqlnode"
	"github.com/hmdsefi/faultline/internal/runner/world"
	"github.com/hmdsefi/faultline/internal/runner/world/services"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/services/postgres/internal/server"
	"github.com/hmdsefi/faultline/services/postgres/internal/wire"
)

// open starts a server with the schema of the options.
func (db *DB) open(name string, opt Options) (faultline.Service, error) {
	mu.Lock()
	defer mu.Unlock()
	upgrade := world.PartsOf(db.world).Services.Upgrade
	old, pending, err := opt.sources().InOldRelease(upgrade)
	if err != nil {
		return faultline.Service{}, err
	}
	opt.Scripts, opt.Migrations = old.Scripts, old.Migrations
	cluster, err := clusterFor(opt, db.world.Saved(name))
	if err != nil {
		return faultline.Service{}, err
	}
	srv, err := cluster.start(opt.database())
	if err != nil {
		return faultline.Service{}, err
	}
	h := &handler{world: db.world, opt: opt, server: srv, work: resetWork}
	db.access.Server = h
	upgrade.AddMigration(func() *services.Refusal { return h.migrate(pending) })
	return faultline.Service{
		Product: "PostgreSQL", Version: cluster.image.Version(),
		NewHandler: func(n *faultline.Node) kernel.Handler { return h.on(n) },
		Work:       func() time.Duration { return h.work },
		Save:       func() (any, error) { return srv.Save() },
		SkipIDs:    h.skipIDs,
		Deadlocks:  func() int { return h.deadlocks },
		Close: func() {
			mu.Lock()
			defer mu.Unlock()
			db.access.Server = nil
			cluster.release(srv)
		},
	}, nil
}

// cluster is a schema that was applied, with the idle servers that have its files.
type cluster struct {
	key   clusterKey
	image *server.Image
	idle  []*server.Server
}

// clusterKey is everything that the files of a cluster depend on.
type clusterKey struct {
	options string
	saved   *server.Image  // in place of the other fields
	migrate unsafe.Pointer // identity of the function, with its captured variables
}

// maxClusters is how many clusters a process keeps.
const maxClusters = 4

var (
	mu            sync.Mutex
	installations = map[[2]string]*server.Installation{} // by Options.Bin and Options.Locale
	clusters      []*cluster                             // the most recently used is last
)

// clusterFor returns the cluster that a run has saved, or else the cluster of the options. It applies their
// schema unless that was done before.
//
//faultline:allow global-state a cluster has the same files in every run
func clusterFor(opt Options, saved any) (*cluster, error) {
	if image, ok := saved.(*server.Image); ok {
		if c := findCluster(clusterKey{saved: image}); c != nil {
			return c, nil
		}
		return addCluster(&cluster{key: clusterKey{saved: image}, image: image}), nil
	}
	scripts, err := opt.sources().Read()
	if err != nil {
		return nil, err
	}
	if opt.askedUser && createsRole(scripts, opt.User) { // the role must have the rights that the schema gives it
		opt.User = ""
	}
	var settings []string
	for _, name := range slices.Sorted(maps.Keys(opt.Settings)) {
		if server.IsFixed(name) {
			return nil, fmt.Errorf("Options.Settings has %s, which the simulation must control; remove it", name)
		}
		settings = append(settings, name+"="+opt.Settings[name])
	}
	if n, ok := opt.maxConnections(); ok {
		settings = append(settings, fmt.Sprint("max_connections=", n+1)) // see reserveInspector
	}
	key := clusterKey{options: fmt.Sprintf("%q", []any{opt.Bin, opt.Locale, opt.database(), opt.User, opt.schemaTime, settings, scripts}), migrate: *(*unsafe.Pointer)(unsafe.Pointer(&opt.Migrate))}
	if c := findCluster(key); c != nil {
		return c, nil
	}
	where := [2]string{opt.Bin, opt.Locale}
	in := installations[where]
	if in == nil {
		if in, err = server.Find(opt.Bin, cmp.Or(opt.Locale, "C")); err != nil {
			return nil, err
		}
		installations[where] = in
	}
	image, err := prepareOnce(in, key, settings, func() (*server.Image, error) {
		return in.Prepare(opt.database(), settings, opt.schemaTime, func(socketDir string) error { return applySchema(opt, scripts, socketDir) })
	})
	if err != nil {
		return nil, err
	}
	return addCluster(&cluster{key: key, image: image}), nil
}

// prepareOnce calls prepare, unless another process of faultline test has prepared the same cluster.
func prepareOnce(in *server.Installation, key clusterKey, settings []string, prepare func() (*server.Image, error)) (*server.Image, error) {
	suite := protocol.CurrentSuite()
	if suite == nil {
		return prepare()
	}
	name := fmt.Sprintf("postgres-%x", sha256.Sum256([]byte(key.options)))
	return in.Shared(filepath.Join(filepath.Dir(suite.Reports), name), settings, prepare)
}

// findCluster returns a cluster and marks it as recently used, or returns nil.
//
//faultline:allow global-state a cluster has the same files in every run
func findCluster(key clusterKey) *cluster {
	i := slices.IndexFunc(clusters, func(c *cluster) bool { return c.key == key })
	if i < 0 {
		return nil
	}
	c := clusters[i]
	clusters = append(slices.Delete(clusters, i, i+1), c)
	return c
}

// addCluster keeps a cluster, in place of the least recently used.
//
//faultline:allow global-state a cluster has the same files in every run
func addCluster(c *cluster) *cluster {
	if len(clusters) == maxClusters {
		for _, srv := range clusters[0].idle {
			srv.Remove()
		}
		clusters = slices.Delete(clusters, 0, 1)
	}
	clusters = append(clusters, c)
	return c
}

func applySchema(opt Options, scripts []sqlnode.Script, socketDir string) error {
	users := "CREATE USER root SUPERUSER;"
	if !slices.Contains([]string{"", "postgres", "root"}, opt.User) {
		users += "CREATE USER " + server.QuoteIdentifier(opt.User) + " SUPERUSER"
	}
	for _, s := range append([]sqlnode.Script{{Source: "Options.User", SQL: users}}, scripts...) {
		if err := script(s).apply(socketDir, opt.database()); err != nil {
			return err
		}
	}
	if opt.Migrate == nil {
		return nil
	}
	address := url.URL{Scheme: "postgres", User: url.User("postgres"), Path: "/" + opt.database(),
		RawQuery: url.Values{"host": {socketDir}, "port": {"5432"}, "sslmode": {"disable"}}.Encode()}
	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()
	if err := opt.Migrate(ctx, address.String()); err != nil {
		return fmt.Errorf("Options.Migrate: %w", err)
	}
	return nil
}

// apply runs the script in a session of its own.
func (s script) apply(socketDir, database string) error {
	session, err := server.Dial(socketDir, database)
	if err != nil {
		return fmt.Errorf("%s: %w", s.Source, err)
	}
	defer func() { _ = session.Close() }()
	for _, q := range s.queries() {
		if strings.HasPrefix(q.sql, `\`) {
			return fmt.Errorf("%s: only psql can run the command %s; remove it, or replace it with SQL", s.place(q, 1), strings.Fields(q.sql)[0])
		}
		err := s.exec(session, q)
		if sqlErr, ok := errors.AsType[*wire.Error](err); ok {
			return fmt.Errorf("%s: %w", s.place(q, sqlErr.Position), err)
		} else if err != nil {
			return fmt.Errorf("%s: %w", s.Source, err)
		}
	}
	return nil
}

var missingRole = regexp.MustCompile(`^role "(.+)" does not exist$`)

// exec runs a query of the script. The output of pg_dump names roles without creating them, so exec creates those.
func (s script) exec(session server.Session, q query) error {
	for {
		err := session.Exec(q.sql, q.rows)
		sqlErr, ok := errors.AsType[*wire.Error](err)
		if !ok || !strings.Contains(s.SQL, "-- PostgreSQL database dump") {
			return err
		}
		role := missingRole.FindStringSubmatch(sqlErr.Message)
		if role == nil || session.Exec("CREATE USER "+server.QuoteIdentifier(role[1]), nil) != nil {
			return err
		}
	}
}

// start returns a running server with the files of the cluster. Most sessions will ask for that database.
func (c *cluster) start(database string) (*server.Server, error) {
	srv := c.image.NewServer()
	if last := len(c.idle) - 1; last >= 0 {
		srv, c.idle = c.idle[last], c.idle[:last]
	}
	if err := srv.Reset(database); err != nil {
		srv.Remove()
		return nil, err
	}
	return srv, nil
}

// release ends the sessions of a server. The server is kept for the next run, which undoes only what has changed.
func (c *cluster) release(srv *server.Server) {
	if !slices.Contains(clusters, c) {
		srv.Remove()
		return
	}
	srv.EndSessions()
	c.idle = append(c.idle, srv)
}
