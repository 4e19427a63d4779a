package simdisk

import "slices"

// SetJournaled sets whether the volume behaves like a journaling file system such as ext4, XFS or
// btrfs. A new volume does not. With a journal:
//
//   - any sync makes all earlier directory operations durable, including the creation of the file;
//   - power losses leave what [Ordered] can leave, whichever profile is asked for.
//
// Most released programs rely on that, often without knowing.
func (v *Volume) SetJournaled(on bool) {
	if !v.d.sim.Unwinding() {
		v.d.journaled = on
	}
}

// commit makes the directory operations up to seq durable, as a journal does, and
// returns how many there were.
func (d *disk) commit(seq uint64) int {
	n := 0
	for n < len(d.names) && d.names[n].seq <= seq {
		d.hardenName(&d.names[n])
		n++
	}
	d.names = slices.Delete(d.names, 0, n)
	return n
}

// allowed returns the profile that a power loss follows when p is asked for.
func (d *disk) allowed(p Profile) Profile {
	switch p {
	case LoseAll, KeepAll, KeepPrefix:
		return p
	}
	if d.journaled {
		return Ordered
	}
	return p
}

// journal turns the choices about the data of one file into those that a journaling
// file system allows, see [Ordered].
type journal struct {
	ops     []openness
	lost    bool // a change of size; later ones are lost too
	nothing bool // is kept any more
}

// value returns what becomes of operation i when v was chosen.
func (j *journal) value(i int, op *dataOp, sectors, v int64) int64 {
	if j == nil {
		return v
	}
	o := j.ops[i]
	sized := o.sizes && !j.lost && (v == keptValue || v&scattered != 0 && v&sizeKept != 0)
	mask := int64(runMask)
	switch {
	case j.nothing || v == lostValue:
		mask = 0
	case v&scattered != 0:
		mask = v & runMask
	case v >= tornValue:
		mask = int64(1)<<min(v-tornValue, maxRuns) - 1
	}
	j.lost = j.lost || o.sizes && !sized
	j.nothing = j.nothing || op.resize && !sized
	return o.value(op, sectors, mask, sized, !j.lost)
}

// newJournal returns that of a file, or nil if the volume has none.
func (d *disk) newJournal(x *inode) *journal {
	if !d.journaled {
		return nil
	}
	return &journal{ops: d.orderedOps(x)}
}
