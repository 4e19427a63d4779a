package simdisk

// Snapshot is what a volume held at one moment: on the device, and in the page cache.
type Snapshot struct{ d *disk }

// Snapshot returns what a kill of the node would leave now. It takes no time, no fault applies, and it outlives the run.
func (v *Volume) Snapshot() *Snapshot {
	if o := v.d.observer; o != nil {
		o.WriteBack()
	}
	return &Snapshot{v.d.fork(newBay(Config{}))}
}

// Restore replaces all files of the volume by those of a snapshot, which may be of another run. What was not synced
// then is not synced now, so a power loss can take it. Open handles become stale. Runs that restore one snapshot
// must not be concurrent.
func (v *Volume) Restore(s *Snapshot) {
	d := v.d
	d.closeAll()
	d.cycle++
	d.root, d.names, d.dirty, d.used = newDir(), nil, nil, 0
	s.d.copyTo(d)
	d.all.memory.bound += d.used
}
