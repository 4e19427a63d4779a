package workload

import (
	"cmp"
	"errors"
	"fmt"
	"time"

	"github.com/hmdsefi/faultline/faultline"
)

// Options says what the system promises. The zero value demands the strongest level and all of its promises.
type Options struct {
	// Level says what reads may return.
	Level Level
	// Without drops promises that every level makes, such as Persistence|Progress.
	Without Promise
	// Survives adds the mishaps that the system also promises to survive, such as EmptyDisk|NewAddress.
	Survives Mishap
	// Quorum is how many servers a write needs, for [Progress]. 0 means a majority.
	Quorum int
	// Servers are the nodes that clients call. Nil means all servers that the setup has added so far. Without any, it means
	// the ready-made services, such as a database.
	Servers []*faultline.Node

	// State returns a digest of one server's own state, such as the index of its last applied entry. It may be nil. After
	// the faults, all servers must return the same text. Set it if followers forward or refuse reads, because such reads
	// hide a follower's damage. It must not change the state.
	State func(c Call) (string, error)

	// LargestValue is the most bytes that a value, or a member of a [Set], has. Only a few values are large, and
	// none is larger than the first run can write and read. 0 means 2 MiB, or less if the system keeps copying its values.
	// With 256 or less, all values are short.
	LargestValue int

	// Takeover is how long the other servers need to replace a server that has fallen silent. The pace of the
	// clients, the length of a run and the next two fields follow from it. 0 means that the first run measures it.
	// Set it if the setup draws the system's timeouts from the seed.
	Takeover time.Duration
	// Timeout is how long a client waits for a response. 0 means two takeovers, and at least two seconds.
	Timeout time.Duration
	// Within is how soon a connected majority must confirm a write, and how soon the servers must recover and converge
	// after the faults. With 0, a majority gets 20 seconds, two leases, and the longer of ten takeovers and two first
	// elections. Recovery gets 15 minutes more.
	// Both also grow by the time that the faults have lasted, because an exponential backoff can wait that long.
	// Some outages outlast the bound on progress, so a larger bound makes longer runs.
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
	return [...]string{"Linearizable", "StaleReads", "Eventual"}[l]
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
	// for each key. Without it, writes must still succeed after the faults.
	Progress

	allPromises = Durability | Persistence | Convergence | Progress
)

func (o Options) promises(p Promise) bool { return o.Without&p == 0 }

// demands names each thing that a test promises. A stronger test has all demands of a weaker test, unless a length differs.
func (o Options) demands(lease time.Duration) (names []string) {
	for level := o.Level; level <= Eventual; level++ {
		names = append(names, "the level "+level.String())
	}
	for i, name := range []string{"Durability", "Persistence", "Convergence", "Progress"} {
		if o.promises(1 << i) {
			names = append(names, "the promise "+name)
		}
	}
	for i, name := range mishapNames {
		if o.survives(1 << i) {
			names = append(names, "the promise "+name)
		}
	}
	if o.Quorum > 0 {
		names = append(names, fmt.Sprint("the quorum of ", o.Quorum))
	}
	if o.Within > 0 {
		names = append(names, fmt.Sprint("the bound of ", o.Within))
	}
	if o.LargestValue == 0 || o.LargestValue >= defaultLargestValue {
		names = append(names, "large values")
	}
	if lease > 0 {
		names = append(names, fmt.Sprint("the lease of ", lease))
	}
	return names
}

func (o Options) validate() error {
	switch {
	case o.Level > Eventual:
		return fmt.Errorf("Options.Level is %d; use Linearizable, StaleReads or Eventual", o.Level)
	case o.Without&^allPromises != 0:
		return fmt.Errorf("Options.Without is %d; combine Durability, Persistence, Convergence and Progress", o.Without)
	case o.LargestValue < 0 || o.LargestValue > mostLargestValue:
		return fmt.Errorf("Options.LargestValue is %d; it must be from 0 to %d", o.LargestValue, mostLargestValue)
	case o.Survives&^allMishaps != 0:
		return fmt.Errorf("Options.Survives is %d; combine EmptyDisk, NewAddress, DamagedFiles and HungDisk", o.Survives)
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
		checkDuration("Options.Takeover", o.Takeover, longestTakeover),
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
