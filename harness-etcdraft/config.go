package etcdraft

import (
	"cmp"
	"fmt"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/harness-etcdraft/raftcheck"
)

// Config describes the cluster and its workload. The zero value is three
// voters and a few clients of a key-value store.
type Config struct {
	// Nodes is the number of voters that the cluster begins with. 0 means 3.
	Nodes int
	// Spares is how many more servers there are, outside of the configuration
	// at first and with empty disks. 0 means 2 if Membership is set, else none.
	Spares int
	// Membership makes the administrator change the configuration: learners,
	// voters, simple and joint changes, replacements.
	Membership bool
	// NoAdmin disables the administrator, which otherwise transfers leadership,
	// makes nodes forget their leader, and starts elections.
	NoAdmin bool
	// Clients is the number of clients, negative for none. 0 means 3 to 12
	// built-in clients, depending on the seed, or 3 clients with a Workload.
	Clients int
	// Workload is the program of the clients. Nil means puts, gets,
	// compare-and-swaps and deletes of a few keys, which needs the key-value
	// store as Machine.
	Workload func(s *Session)
	// Machine makes the state machine of a node. Nil means the key-value store.
	Machine func() StateMachine
	// Store opens what a node keeps on its disk. Nil means the package wal.
	Store StoreOpener
	// LeaseReads lets seeds draw raft's ReadOnlyLeaseBased. Lease reads can be
	// stale when clocks drift or processes pause, and the default faults cause
	// both. At other times, a stale read fails the run.
	LeaseReads bool
	// Tune, if not nil, changes the mode that was drawn from the seed. Reports
	// show the changed mode.
	Tune func(m *Mode)
	// Faults are the random faults of [Test]. Nil means those of [Faults] and of
	// [Cluster.AimFaults].
	Faults fault.Rules
	// Liveness is how soon after the faults end a leader must exist, writes must
	// succeed and every member must be up to date. 0 means 2 seconds. The quiet
	// phase of the run must be at least that long.
	Liveness time.Duration
	// Off switches checks of raft's properties off. The zero value checks them
	// all.
	Off raftcheck.Set
	// Bugs plants mistakes.
	Bugs Bugs
	// Observers are told of everything that happens on the nodes.
	Observers []Observer

	rests bool // the clients stop at the end
}

const (
	defaultNodes    = 3
	defaultSpares   = 2
	minClients      = 3 // also the default with a Workload
	maxClients      = 12
	defaultLiveness = 2 * time.Second
	maxNodes        = 64
)

// complete fills in the defaults and reports what makes no sense.
func (c Config) complete() (Config, error) {
	c.Nodes = cmp.Or(c.Nodes, defaultNodes)
	c.Liveness = cmp.Or(c.Liveness, defaultLiveness)
	if c.Spares == 0 && c.Membership {
		c.Spares = defaultSpares
	}
	if c.Clients == 0 && c.Workload != nil && !c.rests {
		c.Clients = minClients
	}
	switch {
	case c.Nodes < 1 || c.Nodes > maxNodes:
		return c, fmt.Errorf("etcdraft: Config.Nodes is %d; it must be from 1 to %d", c.Nodes, maxNodes)
	case c.Spares < 0 || c.Spares > maxNodes:
		return c, fmt.Errorf("etcdraft: Config.Spares is %d; it must be from 0 to %d", c.Spares, maxNodes)
	case c.Liveness < 0:
		return c, fmt.Errorf("etcdraft: Config.Liveness is %v; it must not be negative", c.Liveness)
	case c.Machine != nil && c.Workload == nil && c.Clients >= 0:
		return c, fmt.Errorf("etcdraft: Config.Machine is set and Workload is not; the built-in clients speak to the key-value store only: set Workload, or Clients to -1")
	}
	if c.Machine == nil {
		c.Machine = func() StateMachine { return NewKV() }
	}
	if c.Workload == nil {
		c.Workload, c.rests = kvWorkload, c.Clients >= 0
	}
	if c.Faults == nil {
		c.Faults = Faults()
	}
	return c, nil
}
