package mysql

import (
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"maps"
	"net/url"
	"regexp"
	"slices"
	"strconv"
	"sync"
	"unsafe"

	"github.com/hmdsefi/faultline/faultline"
	"github.com/hmdsefi/faultline/internal/runner/sqlnode"
	"github.com/hmdsefi/faultline/internal/runner/world"
	"github.com/hmdsefi/faultline/internal/runner/world/services"
	"github.com/hmdsefi/faultline/services/mysql/internal/server"
	"github.com/hmdsefi/faultline/services/mysql/internal/wire"
)

// open starts a server with the schema of the options, or with the data that a first start has saved.
func (db *DB) open(name string, opt Options) (faultline.Service, error) {
	settings, maxConnections, err := opt.settings()
	if err != nil {
		return faultline.Service{}, err
	}
	upgrade := world.PartsOf(db.world).Services.Upgrade
	sources, pending, err := opt.sources().InOldRelease(upgrade)
	if err != nil {
		return faultline.Service{}, err
	}
	var p *server.Process
	if saved, ok := db.world.Saved(name).(*server.Snapshot); ok {
		p, err = saved.Fork()
	} else {
		p, err = snapshots.fork(name, opt, settings, sources)
	}
	if err != nil {
		return faultline.Service{}, err
	}
	h := &handler{world: db.world, opt: opt, server: p, maxConnections: maxConnections}
	p.Clock = h.clock
	inspector := &inspector{server: p, database: opt.database()}
	db.access.Server = inspector
	upgrade.AddMigration(func() *services.Refusal { return h.migrate(pending) })
	return faultline.Service{
		Product:    "MySQL or MariaDB", // a replay compares only the versions of one product
		Version:    p.Product + " " + p.Version,
		NewHandler: h.on,
		Work:       h.work,
		Save:       h.save,
		SkipIDs:    inspector.skipIDs,
		Deadlocks:  func() int { return h.deadlocks },
		Close: func() {
			db.access.Server = nil
			p.Close()
		},
	}, nil
}

// ownConnections is how many sessions faultline itself can have open.
const ownConnections = 4

// settings returns the settings of the server as name=value, and how many connections programs may have.
func (o Options) settings() (settings []string, maxConnections int, err error) {
	maxConnections = 151
	for _, name := range slices.Sorted(maps.Keys(o.Settings)) {
		switch value := o.Settings[name]; {
		case !settingName.MatchString(name):
			return nil, 0, fmt.Errorf("Options.Settings has the key %q; write only the name of an option, such as sql_mode", name)
		case server.IsFixed(name):
			return nil, 0, fmt.Errorf("Options.Settings has %s, which the simulation must control; remove it", name)
		case server.SettingName(name) == "max_connections":
			if maxConnections, err = strconv.Atoi(value); err != nil || maxConnections < 1 {
				return nil, 0, fmt.Errorf("Options.Settings has %s=%s; write a positive number", name, value)
			}
		default:
			settings = append(settings, name+"="+value)
		}
	}
	return append(settings, fmt.Sprint("max_connections=", maxConnections+ownConnections)), maxConnections, nil
}

var settingName = regexp.MustCompile(`^\w[\w-]*$`)

// snapshotCache keeps the frozen servers of a process: empty servers, and their forks with a schema.
type snapshotCache struct {
	mu      sync.Mutex
	entries []cachedSnapshot // the most recently used is last
}

type cachedSnapshot struct {
	key snapshotKey
	*server.Snapshot
}

// snapshotKey is everything that a snapshot depends on. An empty server has only the first field.
type snapshotKey struct {
	server  string
	schema  [sha256.Size]byte
	migrate unsafe.Pointer // the identity of the function, with its captured variables
}

// maxSnapshots is how many snapshots a process keeps.
const maxSnapshots = 12

var snapshots snapshotCache

// fork returns a running server with a schema. It starts a server and applies the schema unless that
// was done before. Each node has a server of its own, because the nodes of a run need theirs at once.
func (c *snapshotCache) fork(node string, opt Options, settings []string, sources sqlnode.Sources) (*server.Process, error) {
	scripts, err := sources.Read()
	if err != nil {
		return nil, err
	}
	empty := snapshotKey{server: fmt.Sprintf("%q", []any{node, opt.Bin, settings})}
	withSchema := snapshotKey{
		server:  empty.server,
		schema:  sha256.Sum256(fmt.Appendf(nil, "%q", []any{opt.database(), opt.User, scripts})),
		migrate: *(*unsafe.Pointer)(unsafe.Pointer(&opt.Migrate)),
	}
	start := func() (*server.Snapshot, error) {
		in, err := server.Find(opt.Bin, settings...)
		if err != nil {
			return nil, err
		}
		return in.Start(settings)
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.forkOf(withSchema, func() (*server.Snapshot, error) {
		p, err := c.forkOf(empty, start)
		if err != nil {
			return nil, err
		}
		defer p.Close()
		if err := applyCheckedSchema(p, opt, scripts); err != nil {
			return nil, err
		}
		return p.Freeze()
	})
}

// forkOf forks the snapshot with a key. It calls create if no such snapshot is idle.
func (c *snapshotCache) forkOf(key snapshotKey, create func() (*server.Snapshot, error)) (_ *server.Process, err error) {
	entry := cachedSnapshot{key: key}
	if i := slices.IndexFunc(c.entries, func(e cachedSnapshot) bool { return e.key == key && !e.IsBusy() }); i >= 0 {
		entry = c.entries[i]
		c.entries = slices.Delete(c.entries, i, i+1)
	} else if entry.Snapshot, err = create(); err != nil {
		return nil, err
	}
	if len(c.entries) == maxSnapshots {
		c.entries[0].Close()
		c.entries = slices.Delete(c.entries, 0, 1)
	}
	c.entries = append(c.entries, entry)
	return entry.Fork()
}

// applyCheckedSchema applies a schema, and refuses it if it has done something that is not simulated.
func applyCheckedSchema(p *server.Process, opt Options, scripts []sqlnode.Script) error {
	before, err := readFixedSettings(p)
	if err == nil {
		err = applySchema(p, opt, scripts)
	}
	if err != nil {
		return err
	}
	return cmp.Or(before.refuseChange(p, "the schema"), refuseEvents(p), refuseStoredChanges(p))
}

func applySchema(p *server.Process, opt Options, scripts []sqlnode.Script) error {
	if err := execAlone(p, "CREATE DATABASE IF NOT EXISTS "+wire.QuoteName(opt.database())); err != nil {
		return fmt.Errorf("Options.Database: %w", err)
	}
	if opt.User != "" {
		if err := execAlone(p, server.CreateUser(opt.User, "%")); err != nil {
			return fmt.Errorf("Options.User: %w", err)
		}
	}
	for _, script := range scripts {
		err := applyScript(p, opt.database(), script)
		if _, isRefusal := errors.AsType[*wire.Error](err); isRefusal { // the script may be for the other product
			return fmt.Errorf("%w; the server is %s %s", err, p.Product, p.Version)
		} else if err != nil {
			return err
		}
	}
	if opt.Migrate == nil {
		return nil
	}
	err := p.Serve(func(socket string) error {
		ctx, cancel := context.WithCancel(context.Background())
		defer cancel()
		dsn := fmt.Sprintf("%s@unix(%s)/%s?multiStatements=true&parseTime=true",
			server.Account, socket, url.PathEscape(opt.database()))
		return opt.Migrate(ctx, dsn)
	})
	if p.Err() != nil { // the function has only seen a closed connection
		err = explainRefusal(p.Err(), "a migration")
	}
	if err != nil {
		return fmt.Errorf("Options.Migrate: %w", err)
	}
	return nil
}
