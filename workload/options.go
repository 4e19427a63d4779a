package workload

import (
	"cmp"
	"errors"
	"fmt"
	"time"

	"github.com/hmdsefi/faultline/faultline"
	"github.com/hmdsefi/faultline/workload/internal/ops"
	"github.com/hmdsefi/faultline/workload/internal/spec"
)

// Options says what the system promises. The zero value demands the strongest level and all of its promises.
type Options struct {
	// Level says what reads may return.
	Level Level
	// Without drops promises that every level makes, such as Persistence|Progress.
	Without Promise
	// Survives adds the mishaps that the system also promises to survive, such as EmptyDisk|NewAddress.
	Survives Mishap
	// Quorum is how many servers a write needs, for [Progress]. 0 means a majority. [Needs] sets it for one workload.
	Quorum int
	// Servers are the nodes that clients call. Nil means all servers that the setup has added so far. Without any, it means
	// the ready-made services, such as a database. [Progress] needs a majority of each other group of servers, so it needs a single
	// database behind them.
	Servers []*faultline.Node

	// State returns a digest of one server's own state, such as the index of its last applied entry. It may be nil. After
	// the faults, all servers must return the same text. Set it if followers forward or refuse reads, because such reads
	// hide a follower's damage. It must not change the state.
	State func(c Call) (string, error)

	// LargestValue is the most bytes that a value, or a member of a [Set], has. With 256 or less, all values are short.
	// 0 means 2 MiB, or less if the system keeps copying its values. The section "Large values" of this package has the rules.
	LargestValue int

	// Takeover is how long the other servers need to replace a server that has fallen silent. The pace of the
	// clients, the length of a run and the timeout follow from it. 0 means that the first run measures it.
	// Set it if the setup draws the system's timeouts from the seed.
	Takeover time.Duration
	// Timeout is how long a client waits for a response. 0 means two takeovers, and at least two seconds.
	Timeout time.Duration
	// Within is how long the system may keep a client waiting after the faults: for one call while only a quorum is up, and for
	// recovery and convergence afterward. 0 means 15 minutes. An acquire of a [Lock] gets two leases more.
	Within time.Duration
}

// Level says what reads may return. At every level, a read returns only what a client has written.
type Level uint8

// The levels, from the strongest to the weakest.
const (
	// Linearizable demands that each operation takes effect at one moment between its call and its return.
	Linearizable Level = iota
	// StaleReads requires this only of writes. A read may return any earlier state.
	StaleReads
	// Eventual lets the writes of different servers take effect in any order. A confirmed write must still replace the
	// values that its server had confirmed or returned before.
	Eventual
)

// String returns the name of the constant.
func (l Level) String() string {
	if l > Eventual {
		return fmt.Sprintf("Level(%d)", uint8(l))
	}
	return spec.Level(l).String()
}

// Promise is a set of the promises that every level makes, see [Options.Without].
type Promise uint8

// The promises.
const (
	// Durability promises that confirmed writes last. Only the level [Eventual] can drop it.
	Durability Promise = 1 << iota
	// Persistence promises that they also last through the restart of servers. A store in memory must drop it. The order of
	// operations is then checked up to the first crash, and only the writes after the last restart must last. A lock must still not
	// have two holders between one crash or restart and the next.
	Persistence
	// Convergence promises that all servers return the same values once the faults are over and the clients are silent.
	Convergence
	// Progress promises that writes succeed while a majority of the servers is up and connected, see [Options.Quorum]. That holds
	// for each key, and for each kind of write. [Needs] declares the exceptions. Without it, writes must still succeed after the faults.
	Progress
	// Cleanup promises that no line of the servers piles up goroutines, connections or files with each outage. A pool may fill up.
	Cleanup

	allPromises = Durability | Persistence | Convergence | Progress | Cleanup
)

// Mishap is a set of events that only some systems promise to survive, see [Options.Survives].
type Mishap uint8

// The mishaps. Only a minority of the servers loses data in one run, so a majority always has all of its own.
const (
	// EmptyDisk lets a server return with an empty disk, under its old name. It must serve again, and catch up.
	EmptyDisk Mishap = 1 << iota
	// NewAddress lets a server return with another IP address, as a rescheduled pod does. It keeps its name and its disk.
	// Callback nodes have no addresses.
	NewAddress
	// DamagedFiles flips bits in the files that a server has synced, zeroes their sectors, or cuts off their ends. That server may
	// exit, panic or refuse every call. But confirmed writes must last, and no server may return a wrong value.
	DamagedFiles
	// HungDisk extends [Progress] to the time in which the disk of one server hangs, so the others must replace that server.
	// Disks hang in any case, and the other promises must hold.
	HungDisk
	// WrongClocks sets the wall clock of one server up to twelve hours ahead or behind. That clock jumps there and back, or it is
	// wrong from a start of the server on. All other promises must hold.
	WrongClocks
	// SmallDisk leaves little room on the disk of one server. That server may refuse writes or exit. It loses nothing, and serves
	// again once there is room. The first run gives each [Admin] half of the room that it needs. If it then fails, its new files must
	// not keep the disk full.
	SmallDisk
	// StaysUp promises that no mishap ends a server. An exit with a code other than 0 fails the run, unless that server's own
	// disk has failed, or it is no member. A server may end with the code 143 of SIGTERM. A callback node must not kill itself.
	StaysUp

	allMishaps = EmptyDisk | NewAddress | DamagedFiles | HungDisk | WrongClocks | SmallDisk | StaysUp
)

func (o Options) promises(p Promise) bool { return o.Without&p == 0 }

func (o Options) survives(m Mishap) bool { return o.Survives&m != 0 }

// spec returns what the options declare.
func (o Options) spec() *spec.Spec {
	return &spec.Spec{
		Level:        spec.Level(o.Level),
		Durability:   o.promises(Durability),
		Persistence:  o.promises(Persistence),
		Convergence:  o.promises(Convergence),
		Progress:     o.promises(Progress),
		Cleanup:      o.promises(Cleanup),
		EmptyDisk:    o.survives(EmptyDisk),
		NewAddress:   o.survives(NewAddress),
		DamagedFiles: o.survives(DamagedFiles),
		HungDisk:     o.survives(HungDisk),
		WrongClocks:  o.survives(WrongClocks),
		SmallDisk:    o.survives(SmallDisk),
		StaysUp:      o.survives(StaysUp),
		Quorum:       o.Quorum,
		Windows:      map[string]time.Duration{},
		LargestValue: o.LargestValue,
		Takeover:     o.Takeover,
		Timeout:      o.Timeout,
		Within:       o.Within,
	}
}

func (o Options) validate() error {
	switch {
	case o.Level > Eventual:
		return fmt.Errorf("Options.Level is %d; use Linearizable, StaleReads or Eventual", o.Level)
	case o.Without&^allPromises != 0:
		return fmt.Errorf("Options.Without is %d; combine Durability, Persistence, Convergence, Progress and Cleanup", o.Without)
	case o.LargestValue < 0 || o.LargestValue > ops.MostLargestValue:
		return fmt.Errorf("Options.LargestValue is %d; it must be from 0 to %d", o.LargestValue, ops.MostLargestValue)
	case o.Survives&^allMishaps != 0:
		return fmt.Errorf("Options.Survives is %d; combine EmptyDisk, NewAddress, DamagedFiles, HungDisk, WrongClocks, SmallDisk and StaysUp", o.Survives)
	case !o.promises(Progress) && (o.survives(HungDisk) || o.Quorum != 0):
		return errors.New("Options.Without drops Progress, so HungDisk and Options.Quorum would have no effect; remove them, or promise Progress")
	case !o.promises(Durability) && o.Level != Eventual:
		return fmt.Errorf("Options.Without drops Durability, but the level %v lets no confirmed write get lost; "+
			"drop Persistence for a store in memory, or use the level Eventual", o.Level)
	case o.Level == Eventual && !o.promises(Convergence) && o.promises(Durability):
		return errors.New("Options.Without drops Convergence, so at the level Eventual no server needs to have all writes; drop Durability too")
	case !o.promises(Convergence) && o.State != nil:
		return errors.New("Options.Without drops Convergence, so Options.State would never be compared; remove one of them")
	}
	return cmp.Or(
		checkDuration("Options.Takeover", o.Takeover, spec.DefaultDeadline),
		checkDuration("Options.Timeout", o.Timeout, longestOption),
		checkDuration("Options.Within", o.Within, longestOption),
	)
}

const longestOption = 24 * time.Hour

func checkDuration(field string, d, longest time.Duration) error {
	switch {
	case d < 0 || d > longest:
		return fmt.Errorf("%s is %v; it must be from 0 to %v", field, d, longest)
	case d > 0 && d < time.Millisecond:
		return fmt.Errorf("%s is %v; it must be at least 1ms, so give it a unit, as in 2 * time.Second", field, d)
	}
	return nil
}
