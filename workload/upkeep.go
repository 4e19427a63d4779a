package workload

import (
	"math"
	"time"
)

// Some systems copy a large value again and again, because they gossip their whole state or return it with each read. A run
// with megabytes would then be a hundred times slower, or reach its limit of events. The first run looks for such copies.

// telltaleBytes is how much an object must store before its copies stand out from its other traffic.
const telltaleBytes = 64 << 10

// upkeep is how many bytes a system moves through its network and its disks.
type upkeep struct {
	idle uint64 // in a few seconds without calls
	busy uint64 // for one short write, and a read of it
}

func (r *rehearsal) measureUpkeep(o object) upkeep {
	// A B-tree rewrites a large value with its next few neighbors, so the cheapest write counts.
	const writes, idleFor = 8, 4 * time.Second
	u := upkeep{busy: math.MaxUint64}
	for range writes {
		u.busy = min(u.busy, r.bytesDuring(func() {
			write := r.nextWrite(o)
			if r.callAny(0, write); write.readBack != nil {
				r.callAny(0, *write.readBack)
			}
			r.client.Sleep(time.Second / 4) // for a rate limit, and for the followers
		}))
	}
	u.idle = r.bytesDuring(func() { r.client.Sleep(idleFor) })
	return u
}

func (r *rehearsal) bytesDuring(f func()) uint64 {
	moved := func() (bytes uint64) {
		r.simulator(func() {
			bytes = r.traffic.bytes
			for _, server := range r.servers {
				bytes += r.parts.Machines.Of(server).Disk.Stats().BytesWritten
			}
		})
		return bytes
	}
	before := moved()
	f()
	return moved() - before
}

// showsCopies reports whether one part of the upkeep has grown with the large values, and by more than noise.
func showsCopies(before, after uint64) bool { return after > 2*before+telltaleBytes/2 }
