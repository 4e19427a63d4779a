package baseline

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/hmdsefi/faultline/history"
	"github.com/hmdsefi/faultline/human"
	"github.com/hmdsefi/faultline/workload/internal/anomaly"
	"github.com/hmdsefi/faultline/workload/internal/liveness"
	"github.com/hmdsefi/faultline/workload/internal/ops"
	"github.com/hmdsefi/faultline/workload/internal/spec"
)

// A system may refuse a large value. But a value that it has confirmed must be readable.

// Sizable is a workload whose values can be large.
type Sizable interface {
	liveness.Workload
	// WriteLarge returns a write whose ID comes from [ops.Sized].
	WriteLarge(id string) ops.Operation
}

// Accumulating is a sizable workload of which one read returns all large values.
type Accumulating interface {
	// HasRoomFor reports whether the functions of the test can pass on a value, which has not been written yet.
	HasRoomFor(r *Run, value string) bool
}

// Subscribed is a sizable workload whose values only a subscriber gets.
type Subscribed interface {
	// Deliver returns an anomaly unless a subscriber gets a value.
	Deliver(r *Run, value string) *anomaly.Anomaly
}

func (r *Run) trySizes() {
	for _, w := range r.Sizables {
		if r.found == nil || r.found.Check == anomaly.Progress {
			r.result.Capacities[w.Name()] = r.findCapacity(w)
		}
	}
	if len(r.Sizables) > 0 && r.found == nil {
		r.recoverFromSizes()
	}
}

// findCapacity finds the largest value that a workload accepts.
func (r *Run) findCapacity(w Sizable) (room ops.Capacity) {
	// The exact limit matters, because a server can accept a value that its peers refuse. But each try costs time.
	enoughBytes := 8 << 20
	most := cmp.Or(r.Spec.LargestValue, ops.DefaultLargestValue)
	if _, accumulates := w.(Accumulating); accumulates { // the total stays below twice the largest value
		enoughBytes = most
	}
	var usual upkeep
	seeksCopies := r.Spec.LargestValue == 0 && !r.HasCallbacks // a callback's message has no bytes
	if seeksCopies {
		usual = r.measureUpkeep(w)
	}
	for size, refused := min(4*ops.SmallestLargeValue, most), 0; size > max(room.Largest, ops.SmallestLargeValue); {
		value, isConfirmed := r.writeLarge(w, size)
		if !isConfirmed {
			refused = size
		} else if found := r.read(w, value); found != nil {
			blameSize(found, size, room.Largest)
			r.Find(found)
			return room
		} else {
			room.Largest, room.Total = size, room.Total+size
		}
		if seeksCopies && room.Total >= telltaleBytes {
			now := r.measureUpkeep(w)
			room.IsCopiedByCalls, room.IsCopiedWhileIdle = showsCopies(usual.busy, now.busy), showsCopies(usual.idle, now.idle)
			seeksCopies = false
		}
		switch {
		case room.IsCopiedWhileIdle: // a run may wait for minutes
			size = 0
		case refused == 0:
			size = min(4*size, most)
		case room.Total < enoughBytes:
			size = (room.Largest + refused) / 2
		default:
			size = 0
		}
	}
	if _, accumulates := w.(Accumulating); accumulates { // another run may have all of its large values in one response
		room.Total = room.Largest
	}
	return room
}

// blameSize adds the limit that would keep a size out of the test. The system has coped with the size tolerated.
func blameSize(found *anomaly.Anomaly, size, tolerated int) {
	found.Err = anomaly.Advised{
		Err:    fmt.Errorf("%w\nthe system has confirmed a value of %s bytes before", found.Err, human.Grouped(size)),
		Advice: fmt.Sprint("add this to workload.Options: LargestValue: ", max(tolerated, ops.SmallestLargeValue)),
	}
}

// recoverFromSizes repeats the last step of the liveness rule. That step has passed before the large values, so they explain a failure.
func (r *Run) recoverFromSizes() {
	if r.recover(); r.found == nil {
		return
	}
	size := 0
	for _, room := range r.result.Capacities {
		size = max(size, room.Largest)
	}
	var largest []int // of each call that the failure names
	for _, op := range r.found.Blamed() {
		largest = append(largest, largestIn(op))
	}
	switch slices.Sort(largest); {
	case len(largest) > 0 && largest[0] < largest[len(largest)-1]: // some server has only the smaller values
		blameSize(r.found, largest[len(largest)-1], largest[0])
	case size > 0: // nothing shows which of the sizes it takes
		blameSize(r.found, size, 0)
	}
}

// largestIn returns the size of the largest value in the output of a call.
func largestIn(op *history.Operation) (size int) {
	for _, value := range ops.ValuesOf(op.Output) {
		size = max(size, ops.SizeOf(value))
	}
	return size
}

// writeLarge tries to write a value of some size. The other runs must be able to do that in time, so it has half of their timeout.
func (r *Run) writeLarge(w Sizable, size int) (value string, isConfirmed bool) {
	defer func(timeout time.Duration) { r.Timeout = timeout }(r.Timeout)
	r.Timeout = r.Pace.Timeout / 2
	r.Sleep(time.Second / 4) // for a rate limit
	next := func() ops.Operation {
		return r.Make(func(id string) ops.Operation { return w.WriteLarge(ops.Sized(id, size)) })
	}
	if all, accumulates := w.(Accumulating); accumulates && !all.HasRoomFor(r, next().Value()) {
		return "", false
	}
	got := r.CallInTurn(0, next)
	return ops.ValuesIn(got.Operation)[0], got.IsOK()
}

// read demands that a workload can still be read after the write of a value.
func (r *Run) read(w liveness.Workload, value string) *anomaly.Anomaly {
	stream, isSubscribed := w.(Subscribed)
	if !isSubscribed {
		return r.look(w, r.Spec.Deadline())
	}
	for began := r.Now(); ; r.Sleep(max(time.Second, (r.Now()-began)/2)) {
		isLast := r.Now()-began >= r.Spec.Deadline()
		if found := stream.Deliver(r, value); found.IsDecided() || isLast {
			return found
		}
	}
}

// DescribeCapacity returns the line of the summary that states the size of a workload's values. It may be empty.
func DescribeCapacity(workload string, room ops.Capacity, declared *spec.Spec) string {
	text := fmt.Sprintf("the values of %s may have up to %s bytes", workload, human.Grouped(room.Largest))
	switch {
	case declared.LargestValue > 0 && declared.LargestValue <= ops.SmallestLargeValue:
		return ""
	case room.Largest == 0:
		return fmt.Sprintf("the values of %s are short, because the first run could not write a large one", workload)
	case room.IsCopiedWhileIdle:
		return text + ", because idle servers keep copying them; Options.LargestValue allows more"
	case room.Largest < cmp.Or(declared.LargestValue, ops.DefaultLargestValue):
		return text + ", because the first run could not write a larger one"
	}
	return text
}

// Some systems copy a large value again and again, because they gossip their whole state or return it with each read. A run
// with megabytes would then be a hundred times slower, or reach its limit of events. The baseline looks for such copies.

// telltaleBytes is how much a workload must store before its copies stand out from its other traffic.
const telltaleBytes = 64 << 10

// upkeep is how many bytes a system moves through its network and its disks.
type upkeep struct {
	idle uint64 // in a few seconds without calls
	busy uint64 // for one short write, and a read of it
}

func (r *Run) measureUpkeep(w Sizable) upkeep {
	// A B-tree rewrites a large value with its next few neighbors, so the cheapest write counts.
	const writes, idleFor = 8, 4 * time.Second
	u := upkeep{busy: math.MaxUint64}
	for range writes {
		u.busy = min(u.busy, r.bytesDuring(func() {
			var write ops.Operation
			r.CallInTurn(0, func() ops.Operation {
				write = r.Make(w.Touch)
				return write
			})
			if write.ReadBack != nil {
				r.CallAny(0, *write.ReadBack)
			}
			r.Sleep(time.Second / 4) // for a rate limit, and for the followers
		}))
	}
	u.idle = r.bytesDuring(func() { r.Sleep(idleFor) })
	return u
}

func (r *Run) bytesDuring(f func()) uint64 {
	var before, after uint64
	r.Simulator(func() { before = r.BytesMoved() })
	f()
	r.Simulator(func() { after = r.BytesMoved() })
	return after - before
}

// showsCopies reports whether one part of the upkeep has grown with the large values, and by more than noise.
func showsCopies(before, after uint64) bool { return after > 2*before+telltaleBytes/2 }
