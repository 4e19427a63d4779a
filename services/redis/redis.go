// Package redis adds a stand-in for Redis to a simulation:
//
//	redis.Add(w, "cache", redis.Options{})
//	w.Command("api", "../cmd/api").Env("REDIS_URL=redis://cache:6379")
//
// The node runs [miniredis]. Keys expire in virtual time. The README says what survives a crash, and how
// the stand-in differs from Redis.
package redis

import (
	"fmt"

	"github.com/alicebob/miniredis/v2"
	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/faultline"
)

// Options configures a server. The zero value is a cache without a password.
type Options struct {
	// Password is the password that clients must send. Empty means none.
	Password string
	// Persistent stands for a server that syncs every write: random faults never restart it, so it keeps
	// its keys. Its clients still lose their connections. By default a restart loses all keys.
	Persistent bool
	// Reliable turns off the node's random faults, see [fault.Dependency].
	Reliable bool
}

// Add adds a node with a server on port 6379.
func Add(w *faultline.World, name string, opt Options) *faultline.Node {
	s := faultline.Service{Main: func(*faultline.Node) { panic(fmt.Errorf("redis: %s: %w", name, serve(opt))) }}
	switch {
	case opt.Reliable:
	case opt.Persistent:
		s.Faults = fault.Dependency(name).Without(fault.Kill)
	default:
		s.Faults = fault.Dependency(name)
	}
	return w.AddService(name, func() (faultline.Service, error) { return s, nil })
}

// serve returns only if the server cannot start.
func serve(opt Options) error {
	server := miniredis.NewMiniRedis()
	server.ClockTTL(true)
	if opt.Password != "" {
		server.RequireAuth(opt.Password)
	}
	if err := server.StartAddr(":6379"); err != nil {
		return err
	}
	select {}
}
