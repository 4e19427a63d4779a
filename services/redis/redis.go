// Package redis adds a stand-in for Redis to a simulation:
//
//	redis.Add(w, "cache", redis.Options{})
//	w.Command("api", "../cmd/api").Env("REDIS_URL=redis://cache:6379")
//
// The node runs [miniredis]. Keys expire in virtual time. The README says what survives a crash, and how
// the stand-in differs from Redis.
package redis

import (
	"cmp"
	"errors"
	"fmt"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/faultline"
	"github.com/hmdsefi/faultline/internal/relay"
)

// Options configures a server. The zero value is a cache without a password, which loses all keys at a restart.
type Options struct {
	// Password is the password that clients must send. Empty means none.
	Password string
	// Persistent stands for a server that syncs every write, so a restart keeps all keys.
	Persistent bool
	// SyncEvery stands for a server with an append-only file that it syncs at this interval. A power loss
	// loses the writes since the last sync, and other restarts keep all keys. With "appendonly yes", Redis
	// syncs every second by default. 0 leaves the choice to Persistent.
	SyncEvery time.Duration
	// ReplicationLag makes each restart a failover to a replica that lags by up to this time. The failover
	// loses the latest acknowledged writes, unless WAIT has followed them. 0 means that there is no replica.
	ReplicationLag time.Duration
	// Reliable turns off the node's random faults, see [fault.Dependency].
	Reliable bool
}

func (o Options) validate() error {
	switch {
	case o.ReplicationLag < 0:
		return fmt.Errorf("redis.Options.ReplicationLag is %v; it must not be negative", o.ReplicationLag)
	case o.SyncEvery < 0:
		return fmt.Errorf("redis.Options.SyncEvery is %v; it must not be negative", o.SyncEvery)
	case o.SyncEvery > 0 && o.ReplicationLag > 0:
		return errors.New("redis.Options has both SyncEvery and ReplicationLag; a failover does not read the old server's file, so set only one")
	}
	return nil
}

// Add adds a node with a server on port 6379. A second node, <name>-storage, holds what survives a crash.
func Add(w *faultline.World, name string, opt Options) *faultline.Node {
	r := relay.New(name + ":6379")
	written := new(firstWrite)
	node := w.AddService(name, func() (faultline.Service, error) {
		s := faultline.Service{Main: func(*faultline.Node) { panic(fmt.Errorf("redis: %s: %w", name, r.Forward())) }}
		s.Ignores = func(k fault.KindInfo) bool { return k.Area == fault.AreaDisk && k.Kind != fault.WipeDisk }
		s.Save = written.save
		if !opt.Reliable {
			s.Faults = fault.Dependency(name)
		}
		return s, opt.validate()
	})
	replica := &replica{sim: w.Sim(), lag: cmp.Or(opt.ReplicationLag, opt.SyncEvery), isFile: opt.SyncEvery > 0}
	node.Watch(replica)
	run := func(l *relay.Listener) error { return serve(l, opt, replica, node.Node, written) }
	storage := faultline.Service{Main: func(*faultline.Node) { panic(fmt.Errorf("redis: %s: %w", name, r.Serve(run))) }}
	w.AddService(name+relay.StorageSuffix, func() (faultline.Service, error) { return storage, nil })
	return node
}
