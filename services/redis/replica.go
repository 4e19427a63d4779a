package redis

import (
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hmdsefi/faultline/kernel"
)

// replica models asynchronous replication as a snapshot of all keys. A crash within the lag after the
// snapshot returns to it. After that time the replica has caught up, and the next command takes a new snapshot.
// The synced part of an append-only file lags in the same way, but only a power loss returns to it.
type replica struct {
	sim    *kernel.Sim
	lag    time.Duration
	isFile bool

	mu          sync.Mutex   // held while a snapshot is taken
	behindUntil atomic.Int64 // virtual time until which the replica has only the snapshot
	lost        atomic.Bool  // the server has crashed before that time
}

// snapshotScript copies the keys of each database to its counterpart. A script is atomic.
const snapshotScript = `
for db = 0, ARGV[1] - 1 do
	redis.call('SELECT', db)
	for _, key in ipairs(redis.call('KEYS', '*')) do redis.call('COPY', key, key, 'DB', db + ARGV[1]) end
end`

// beforeCommands takes a snapshot if the replica has caught up.
func (r *replica) beforeCommands(s *instance) {
	if r.lag == 0 {
		return
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	now := r.sim.Now()
	if int64(now) < r.behindUntil.Load() || r.lost.Load() {
		return
	}
	r.behindUntil.Store(int64(now.Add(r.lag))) // first, so that it cannot undo a concurrent WAIT
	for db := range databases {
		s.DB(databases + db).FlushDB()
	}
	s.run("EVAL", snapshotScript, "0", strconv.Itoa(databases))
}

// catchUp gives the replica all writes so far.
func (r *replica) catchUp() { r.behindUntil.Store(0) }

// NodeChanged notes whether the server crashes while the replica is behind.
func (r *replica) NodeChanged(n *kernel.Node, change kernel.Change) {
	fallsBack := change == kernel.PowerLost || !r.isFile && !n.Alive()
	if fallsBack && int64(r.sim.Now()) < r.behindUntil.Load() {
		r.lost.Store(true)
	}
}

// promote makes the replica's keys those of the server.
func (r *replica) promote(s *instance) {
	if r.catchUp(); r.lost.Swap(false) {
		for db := range databases {
			s.SwapDB(db, databases+db)
		}
	}
}
