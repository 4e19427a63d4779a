package baseline

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/hmdsefi/faultline/human"
	"github.com/hmdsefi/faultline/internal/runner/world/machines"
	"github.com/hmdsefi/faultline/workload/internal/anomaly"
	"github.com/hmdsefi/faultline/workload/internal/ops"
	"github.com/hmdsefi/faultline/workload/internal/spec"
)

// The other runs get their room back when the faults end. So only this run can show that a failed operation keeps a disk full.

// trySmallDisk lets each administrative operation run out of room, at each server that accepts it.
func (r *Run) trySmallDisk() {
	if !r.Spec.SmallDisk || r.found != nil {
		return
	}
	for _, a := range r.Admins {
		for _, node := range r.Called() {
			if a.Undo != nil || r.found != nil {
				break
			}
			if server, need := r.measureRoom(a.Do(node), node); need > 0 {
				r.starve(a.Do(node), node, server, need/2)
				r.recover()
			}
		}
	}
}

// measureRoom makes an operation at a server. It returns the server that has written the most meanwhile, and those bytes.
// They are 0 if the operation fails.
func (r *Run) measureRoom(op ops.Operation, node string) (busiest *machines.Machine, most int64) {
	written := func() (bytes map[*machines.Machine]int64, servers []*machines.Machine) {
		bytes = map[*machines.Machine]int64{}
		r.Simulator(func() {
			for _, n := range r.All() {
				server := r.Parts.Machines.Of(n)
				bytes[server], servers = int64(server.Disk.Stats().BytesWritten), append(servers, server)
			}
		})
		return bytes, servers
	}
	_ = r.tryWrites() // they only give the operation something to do
	before, servers := written()
	if !r.Call(0, op, node).IsOK() {
		return nil, 0
	}
	after, _ := written()
	for _, server := range servers {
		if bytes := after[server] - before[server]; bytes > most {
			busiest, most = server, bytes
		}
	}
	return busiest, most
}

// starve makes an operation while one server has only some room. If the operation fails, its files must go, or writes must fit beside them.
func (r *Run) starve(op ops.Operation, node string, server *machines.Machine, room int64) {
	_ = r.tryWrites()
	var known []string
	var refusals func() uint64
	var lift func()
	r.Simulator(func() {
		known, _ = filesOf(server, nil)
		refusals, lift = r.LimitDisk(server.Node, room)
	})
	defer func() { r.Simulator(lift) }()
	got := r.Call(0, op, node)
	if got.IsOK() || refusals() == 0 {
		return
	}
	for began := r.Now(); ; r.Sleep(max(time.Second, (r.Now()-began)/2)) {
		var left []string
		var size int64
		var isSteady bool
		r.Simulator(func() {
			left, size = filesOf(server, known)
			isSteady = r.IsSteady(server.Node)
		})
		if size*spec.RoomPerLeftover <= room {
			return
		}
		before, isLate := refusals(), r.Now()-began >= r.Spec.Deadline()
		stall := r.tryWrites()
		if stall == nil && refusals() == before || isLate && !isSteady { // a server that cannot start cannot clean up
			return
		}
		if isLate {
			const harm = "a failed operation keeps a disk full"
			err := fmt.Errorf("%s\n%s had %d bytes of room, and %v later the operation's files still take %d: %s\n%w",
				harm, server.Name(), room, (r.Now() - began).Round(time.Second), size, human.List(left, 4), errors.Join(anomaly.Failed(got.Operation), stall))
			r.Find(&anomaly.Anomaly{Check: anomaly.Recovery, Harm: harm, Err: err})
			return
		}
	}
}

// tryWrites makes each kind of write, without patience. It returns the calls of the first one that fails.
func (r *Run) tryWrites() error {
	p := r.stage.NewPatient(r.Client)
	p.Deadline = r.Pace.Timeout
	defer r.Simulator(func() { r.stage.Note(nil) })
	for _, w := range r.Workloads {
		if found := p.Write(w); found != nil {
			return errors.Unwrap(found.Err)
		}
	}
	return nil
}

// filesOf returns the files of a server, apart from some, and their total size.
func filesOf(server *machines.Machine, except []string) (paths []string, size int64) {
	for _, file := range server.Disk.Contents() {
		if path := "/" + file.Path; !slices.Contains(except, path) {
			paths, size = append(paths, path), size+file.Size
		}
	}
	return paths, size
}
