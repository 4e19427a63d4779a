package simdisk

import (
	"maps"

	"github.com/hmdsefi/faultline/kernel"
)

// fate is what became of a pending operation.
type fate uint8

const (
	lostFate fate = iota
	keptFate
	tornFate
	scatteredFate
	fates
)

var fateNames = [fates]string{"lost", "kept", "torn", "scattered"}

// powerLoss decides what is left of the pending operations and makes that the
// state of the volume, in the page cache and on the device alike.
//
// A sync in flight adds nothing to it: what it was about to write is pending,
// and may be there or not.
func (d *disk) powerLoss() {
	was := d.stats
	j := d.newJudge()
	d.stats.Crashes++
	d.drawNames(&j)
	clear(d.dirty)
	d.dirty = d.dirty[:0]
	d.used = 0
	d.reload(d.root, "", func(x *inode, path string) {
		if len(x.pending) > 0 {
			d.drawData(&j, x, path)
		}
		x.own()
		x.data = x.disk.clone()
		d.used += x.data.size
	})
	d.remount()
	y := d.syms
	d.sim.Emit(y.crash).On(d.node).
		Uint(y.kept, d.stats.Kept-was.Kept).
		Uint(y.lost, d.stats.Lost-was.Lost).
		Uint(y.torn, d.stats.Torn-was.Torn).
		Int(y.bytes, d.used).Done()
}

// drawNames decides the pending directory operations. One that builds on a
// lost one is lost too, whatever is drawn or given.
func (d *disk) drawNames(j *judge) {
	lost := newBuilds()
	for i := range d.names {
		op := &d.names[i]
		legal := !lost.blocks(op) && (!d.journaled || len(lost.slots) == 0)
		drawn := int64(0)
		if legal {
			drawn = min(j.draw(d, op.id, op.num, op.seq, 0, true), 1)
		}
		f := lostFate
		chosen := op.id.at(d.sim).SettleWithin(op.num, drawn, 1)
		if chosen != 0 && legal {
			f = keptFate
			op.apply()
		} else {
			lost.changes(op)
		}
		d.compare(operationID{op.id.name(), op.num}, chosen, f)
		d.noteLoss(op.id, op.num, d.slotPath(op.at), f)
		d.tally(f)
		e := d.sim.Emit(d.syms.fate).On(d.node).Str(d.syms.op, nameKindWords[op.kind])
		if op.kind == renameName {
			e = e.Str(d.syms.file, d.slotPath(op.from)).Str(d.syms.to, d.slotPath(op.at))
		} else {
			e = e.Str(d.syms.file, d.slotPath(op.at))
		}
		e.Sym(d.syms.outcome, d.fateSym(f)).Done()
	}
	clear(d.names)
	d.names = d.names[:0]
}

// operationID is the choice that decides the fate of a pending operation.
type operationID struct {
	point string
	n     uint64
}

// compare notes the fate of an operation, if the value of its choice says something else.
func (d *disk) compare(id operationID, chosen int64, f fate) {
	if chosen == lostValue || f != lostFate && (chosen == keptValue) == (f == keptFate) {
		return
	}
	if d.overruled == nil {
		d.overruled = map[operationID]fate{}
	}
	d.overruled[id] = f
}

// Overruled returns what a power loss did to a pending operation, if the choice c asked for something
// that the file system does not allow: "lost", "kept", "torn" or "scattered". Otherwise it returns "".
func (d *Disks) Overruled(c kernel.Choice) string {
	for _, v := range d.list {
		if f, ok := v.d.overruled[operationID{c.Point, c.N}]; ok {
			return fateNames[f]
		}
	}
	return ""
}

// slotPath returns the path of a slot, for the trace.
func (d *disk) slotPath(s slot) string {
	if s.dir == d.root {
		return s.name
	}
	return s.dir.pathOf(s.name)
}

func (d *disk) tally(f fate) {
	switch f {
	case keptFate:
		d.stats.Kept++
	case tornFate, scatteredFate:
		d.stats.Torn++
	default:
		d.stats.Lost++
	}
}

// reload makes the page cache show the names on the device, below a directory whose entries have
// been decided. It calls file once for each file, to decide its data.
func (d *disk) reload(dir *inode, at string, file func(x *inode, path string)) {
	dir.cur = maps.Clone(dir.dur)
	for _, name := range sortedNames(dir.dur) {
		x := dir.dur[name]
		switch first := x.found(d.cycle, slot{dir, name}); {
		case x.isDir():
			d.reload(x, at+name+"/", file)
		case first:
			file(x, at+name)
		}
	}
}

// drawData decides the pending operations of a file.
func (d *disk) drawData(j *judge, x *inode, path string) {
	x.own()
	a, log := d.newAftermath(x), d.newJournal(x)
	for i := range x.pending {
		op := &x.pending[i]
		drawn := j.draw(d, x.id, op.num, op.seq, d.sectors(op), a.whole)
		chosen := x.id.at(d.sim).SettleWithin(op.num, drawn, maxValue)
		v := log.value(i, op, d.sectors(op), chosen)
		if len(d.strays) > 0 && d.strays[op.seq] != nil && v != lostValue {
			v = scattered | sizeKept // the device has not written it
		}
		a.advance(op)
		f, n := a.settle(op, v)
		d.compare(operationID{x.id.name(), op.num}, chosen, f)
		d.noteLoss(x.id, op.num, path, f)
		d.recordFate(op, path, f, n)
	}
	x.disk = a.disk
	for _, s := range a.kept {
		x.heal(s)
	}
	x.pending, x.payload = x.pending[:0], x.payload[:0]
}

func (d *disk) recordFate(op *dataOp, path string, f fate, n int64) {
	d.tally(f)
	y := d.syms
	if op.resize {
		d.sim.Emit(y.fate).On(d.node).Str(y.op, "resize").Str(y.file, path).Int(y.size, op.off).
			Sym(y.outcome, d.fateSym(f)).Done()
		return
	}
	e := d.sim.Emit(y.fate).On(d.node).Str(y.op, "write").Str(y.file, path).Int(y.off, op.off).Int(y.n, op.n).
		Sym(y.outcome, d.fateSym(f))
	if f == tornFate || f == scatteredFate {
		e = e.Int(y.left, n)
	}
	e.Done()
}
