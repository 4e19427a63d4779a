package simdisk

import "bytes"

// The values of a choice about data. A write that is scattered brings any of its
// sectors, and its size apart from them; what it does not bring reads as before,
// where the file is longer than before as zeros or as stale bytes.
const (
	lostValue  = 0
	keptValue  = 1
	tornValue  = 2 // + the sectors that are there
	scattered  = 1 << 40
	sizeKept   = 1 << 39 // scattered: the file is as long as the write made it
	staleBytes = 1 << 38 // scattered: what is missing at the end reads as stale
	maxRuns    = 30      // bits of the mask of a scattered write
	runMask    = 1<<maxRuns - 1
	maxValue   = 2*scattered - 1
)

// stale is what a block reads as that was given to a file and never written.
const stale = 0xDB

// aftermath is what a crash makes of one file, operation by operation.
//
// The device is given sectors, not calls. A write that is kept carries its
// sectors as the page cache held them at that moment, with what earlier writes
// had put into them; what it does not reach is left to them. A change of size
// that is lost takes all later operations on the file with it, because those
// were made for blocks that the change gave or took. Scattered operations are
// free of that: they are for devices and file systems that promise nothing.
type aftermath struct {
	sector int64
	disk   sparse // the device so far
	cache  sparse // the page cache as it was after the operation
	whole  bool   // no change of size was lost
	kept   []span // what was written, for heal
}

func (d *disk) newAftermath(x *inode) *aftermath {
	return &aftermath{
		sector: int64(d.cfg.SectorSize), whole: true,
		disk: x.disk.clone(), cache: x.disk.clone(),
	}
}

// advance brings the page cache to where it was after op.
func (a *aftermath) advance(op *dataOp) {
	if op.resize {
		a.cache.resize(op.off)
	} else {
		a.cache.write(op.off, op.data)
	}
}

// sectors returns how many sectors an operation touches.
func (d *disk) sectors(op *dataOp) int64 { return op.sectors(int64(d.cfg.SectorSize)) }

func (op *dataOp) sectors(size int64) int64 {
	if op.resize {
		return 1
	}
	return (op.off+op.n-1)/size - op.off/size + 1
}

// settle does to the device what the value of a choice says about op, and
// returns the fate and how many bytes of a write are there.
func (a *aftermath) settle(op *dataOp, v int64) (fate, int64) {
	if v&scattered != 0 {
		return a.scatter(op, v)
	}
	if !a.whole {
		v = lostValue
	}
	sectors, k := op.sectors(a.sector), v-tornValue
	f, n := keptFate, op.n
	switch {
	case v <= lostValue || v == tornValue: // torn after none of them: a size without content, lost
		a.whole = a.whole && !op.resize
		return lostFate, 0
	case v == keptValue || op.resize || k >= sectors:
	default:
		f, n = tornFate, (op.off/a.sector+k)*a.sector-op.off
	}
	if op.resize {
		a.resize(op.off)
		return f, n
	}
	a.disk.resize(max(a.disk.size, op.off+n))
	a.carry(op.off, op.off+n)
	a.kept = append(a.kept, span{op.off, n})
	return f, n
}

func (a *aftermath) resize(size int64) {
	a.disk.resize(size)
	a.kept = append(a.kept, span{size, maxFile})
}

// carry copies the sectors from one offset to another from the page cache, as
// far as the file reaches.
func (a *aftermath) carry(from, to int64) {
	from = from / a.sector * a.sector
	to = min((to+a.sector-1)/a.sector*a.sector, a.disk.size, a.cache.size)
	if from < to {
		a.disk.take(&a.cache, from, to)
	}
}

// scatter is settle for an operation whose sectors and size are apart.
func (a *aftermath) scatter(op *dataOp, v int64) (fate, int64) {
	if op.resize {
		if v&sizeKept == 0 {
			return lostFate, 0
		}
		a.resize(op.off)
		return keptFate, 0
	}
	end := op.off + op.n
	if old := a.disk.size; v&sizeKept != 0 && old < end {
		a.disk.resize(end)
		if v&staleBytes != 0 {
			from := max(old, op.off)
			a.disk.write(from, bytes.Repeat([]byte{stale}, int(end-from)))
		}
	}
	sectors, left := op.sectors(a.sector), int64(0)
	for i := range sectors {
		if v>>runOf(i, sectors)&1 == 0 {
			continue
		}
		from := (op.off/a.sector + i) * a.sector
		a.carry(from, from+a.sector)
		from, to := max(from, op.off), min(from+a.sector, end, a.disk.size)
		if from < to {
			left += to - from
			a.kept = append(a.kept, span{from, to - from})
		}
	}
	if left == 0 && v&sizeKept == 0 {
		return lostFate, 0
	}
	return scatteredFate, left
}

// runOf returns the bit of sector i in the mask of a scattered write: its own,
// or in a write of more than maxRuns sectors that of a run of them.
func runOf(i, sectors int64) int64 {
	if sectors <= maxRuns {
		return i
	}
	return i * maxRuns / sectors
}
