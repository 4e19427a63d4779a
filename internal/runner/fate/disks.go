package fate

import (
	"os"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/simdisk"
)

// disks is what a [Follower] knows of the disks.
type disks struct {
	callers  map[*kernel.Node]*kernel.Code // of each node's latest call to a file
	begun    map[operation]*kernel.Code    // of the operations that take time
	loadings map[*kernel.Node]*loading     // of each node's latest start
	isKeeper map[string]bool               // some value has shown on the disk of that node
}

// showsValues reports whether some value has shown on a disk.
func (d *disks) showsValues() bool { return len(d.isKeeper) > 0 }

// operation identifies a change of a disk from its start to its end.
type operation struct {
	node *kernel.Node
	kind simdisk.Kind
	path string
}

// copies says where one disk has a value.
type copies struct {
	cached, durable simdisk.Spot
	isExpected      bool // the node has received the value, so a sync can bring it from mapped memory or from several writes
	isOnItsWay      bool // a write with the value has begun
}

// loading says which files of its earlier processes a process has read.
type loading struct {
	unread map[string]bool
	read   []string

	damaged opening // the latest file that it has opened after a power loss had undone changes to it; may be zero
}

// opening says when a process has opened a damaged file.
type opening struct {
	moment
	loss    simdisk.Loss // the latest of that file
	isEmpty bool
}

func (f *Follower) beginLoading(n *kernel.Node) *loading {
	l := &loading{unread: map[string]bool{}}
	if volume := f.machines.Disks.Volume(n); volume != nil {
		for _, file := range volume.Contents() {
			l.unread[file.Path] = true
		}
	}
	f.disks.loadings[n] = l
	return l
}

// noteRead takes a read of a file. l may be nil.
func (l *loading) noteRead(path string) {
	if l != nil && l.unread[path] {
		l.unread[path], l.read = false, append(l.read, path)
	}
}

// noteOpen takes a file that a node is about to open. Only a run with a full trace knows which files are damaged.
func (f *Follower) noteOpen(n *kernel.Node, path string) {
	volume, l := f.machines.Disks.Volume(n), f.disks.loadings[n]
	loss, isDamaged := last(volume.Losses(), func(loss simdisk.Loss) bool { return loss.Path == path })
	if !isDamaged || l == nil {
		return
	}
	if file, exists := first(volume.Contents(), func(file simdisk.Content) bool { return file.Path == path }); exists {
		l.damaged = opening{f.now(), loss, file.Size == 0}
	}
}

func (v *value) copiesAt(node string) *copies {
	if v.copies[node] == nil {
		v.copies[node] = new(copies)
	}
	return v.copies[node]
}

func (f *Follower) watchDisks() {
	f.disks.callers, f.disks.begun = map[*kernel.Node]*kernel.Code{}, map[operation]*kernel.Code{}
	f.disks.loadings, f.disks.isKeeper = map[*kernel.Node]*loading{}, map[string]bool{}
	f.machines.Sim.OnCall(func(site kernel.Site) {
		if site.Call != nil && site.Call.Peer == nil {
			f.disks.callers[site.Node] = site.Call.Code
		}
	})
	for _, volume := range f.machines.Disks.Volumes() {
		if n := volume.Node(); !f.isClient[n.Name()] {
			volume.OnOp(func(op simdisk.Op, when simdisk.When) { f.noteOperation(n, op, when) })
		}
	}
}

func (f *Follower) noteOperation(n *kernel.Node, op simdisk.Op, when simdisk.When) {
	if op.Kind == simdisk.Read {
		f.disks.loadings[n].noteRead(op.Path)
	}
	if op.Kind == simdisk.Open && when == simdisk.Before && op.Flag&os.O_TRUNC == 0 {
		f.noteOpen(n, op.Path)
	}
	isWrite := op.Kind == simdisk.Write || op.Kind == simdisk.Append
	isSync := op.Kind == simdisk.Sync || op.Kind == simdisk.SyncDir
	removes := op.Kind == simdisk.Truncate || op.Kind == simdisk.Rename || op.Kind == simdisk.Remove ||
		op.Kind == simdisk.Open && op.Flag&os.O_TRUNC != 0
	if !isWrite && !isSync && !removes {
		return
	}
	key := operation{n, op.Kind, op.Path}
	if when == simdisk.Before {
		f.beginOperation(key, op.Data)
		return
	}
	f.active(func(v *value) {
		c := v.copiesAt(n.Name())
		hasCopy := c.cached.Path != ""
		if hasCopy && (!isWrite || c.durable.Path != "") || c.isOnItsWay || c.isExpected && isSync {
			f.search(v, n, artifact.ValueRemoved, f.disks.begun[key])
		} else if hasCopy {
			f.searchCache(v, n, artifact.ValueRemoved, f.disks.begun[key])
		}
	})
}

func (f *Follower) beginOperation(key operation, data []byte) {
	if name := key.node.Name(); !f.disks.isKeeper[name] && f.hasControl(data) {
		f.disks.isKeeper[name] = true
	}
	f.noteNeighborsWrite(key.node.Name(), data)
	code := f.disks.callers[key.node]
	f.active(func(v *value) {
		f.noteChanceToStore(v, key.node.Name())
		if code == nil {
			code = callers()
		}
		if c := v.copiesAt(key.node.Name()); c.cached.Path == "" && v.isIn(data) {
			c.isOnItsWay = true
		}
	})
	f.disks.begun[key] = code
}

// searchAllDisks brings all values up to date. A disk also writes back by itself.
func (f *Follower) searchAllDisks() {
	for _, volume := range f.machines.Disks.Volumes() {
		if n := volume.Node(); !f.isClient[n.Name()] {
			f.active(func(v *value) { f.search(v, n, artifact.ValueLost, nil) })
		}
	}
}

// search notes what has changed for a value on a node's disk. gone is the kind of sighting if it has left, and code may be nil.
func (f *Follower) search(v *value, n *kernel.Node, gone artifact.SightingKind, code *kernel.Code) {
	f.searchCache(v, n, gone, code)
	c := v.copiesAt(n.Name())
	if c.cached.Path == "" {
		c.durable = simdisk.Spot{}
		return
	}
	spot := simdisk.Search{Patterns: v.patterns, Durable: true}.In(f.machines.Disks.Volume(n), c.durable)
	if c.durable.Path == "" && spot.Path != "" {
		f.note(v, sighting{kind: artifact.ValueSynced, node: n.Name(), file: spot.Path, code: code})
	}
	c.durable = spot
}

func (f *Follower) searchCache(v *value, n *kernel.Node, gone artifact.SightingKind, code *kernel.Code) {
	volume, c := f.machines.Disks.Volume(n), v.copiesAt(n.Name())
	if volume == nil {
		return
	}
	spot := simdisk.Search{Patterns: v.patterns}.In(volume, c.cached)
	switch {
	case c.cached.Path == "" && spot.Path != "":
		f.note(v, sighting{kind: artifact.ValueWritten, node: n.Name(), file: spot.Path, code: code})
		f.disks.isKeeper[n.Name()], c.isOnItsWay = true, false
	case c.cached.Path != "" && spot.Path == "":
		f.note(v, sighting{kind: gone, node: n.Name(), file: c.cached.Path, code: code})
		c.isExpected = false
	case c.cached.Path != spot.Path:
		v.moves = append(v.moves, sighting{moment: f.now(), node: n.Name(), file: spot.Path})
	}
	c.cached = spot
}
