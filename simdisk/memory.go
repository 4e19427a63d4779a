package simdisk

import (
	"cmp"
	"fmt"
	"slices"
)

// maxMemory is how many bytes the files of a run may take. All of them are in real memory.
const maxMemory = 4 << 30

// memory limits what the files of a run take. Counting visits every file, so it waits until
// enough has been written to reach the limit.
type memory struct {
	limit int64 // 0 means maxMemory
	bound int64 // the last count, and all that writes have taken since
}

// checkMemory returns an error if n more bytes cannot be written to a file, and fails the run with it.
func (d *disk) checkMemory(x *inode, n int) error {
	m := &d.all.memory
	limit := cmp.Or(m.limit, maxMemory)
	most := limit - 2*int64(n) // a write is kept twice until it is synced
	if m.bound > most {
		m.bound = d.all.taken()
	}
	if m.bound <= most {
		return nil
	}
	err := fmt.Errorf("simdisk: %s cannot write %d more bytes to %s: the files of a run may take %d MiB of memory, "+
		"and unsynced writes count twice; write less, sync sooner, remove files and sync their directory, or shorten the run", d.node.Name(), n, x.path(), limit>>20)
	d.sim.Misuse(err)
	return err
}

// taken returns how many bytes the pages and the pending writes of all files take.
func (d *Disks) taken() (bytes int64) {
	count := func(x *inode) {
		bytes += int64(len(x.data.pieces)) * pageSize
		for i := range x.pending {
			bytes += x.pending[i].n
		}
	}
	for _, v := range d.list {
		v.d.root.each(count)
		for _, x := range v.d.open {
			count(x)
		}
		for i := range v.d.names { // a power loss can bring back a removed file
			if x := v.d.names[i].gone; x != nil && !slices.Contains(v.d.open, x) {
				count(x)
			}
		}
	}
	return bytes
}
