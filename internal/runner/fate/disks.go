package fate

import (
	"os"
	"slices"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/simdisk"
	"github.com/hmdsefi/faultline/simgo"
)

// disks is what a [Follower] knows of the disks.
type disks struct {
	callers  map[*kernel.Node]*kernel.Code // of each node's latest call to a file
	begun    map[operation]*action         // the operations that have begun and not ended
	latest   map[*kernel.Node]*action      // the last of those on each node, unless it is a sync
	loadings map[string]*loading           // of each node's latest start
	files    files
	isKeeper map[string]bool // some value has shown in the storage of that node; only after the run
}

// showsValues reports whether some value has shown on a disk.
func (d *disks) showsValues() bool { return len(d.isKeeper) > 0 }

// operation identifies a change of a disk from its start to its end.
type operation struct {
	node *kernel.Node
	kind simdisk.Kind
	path string
}

// action is what has changed a disk. It is an operation of a program, or else a fault.
type action struct {
	moment               // with the record of that operation or fault
	code    *kernel.Code // may be nil
	isFault bool
}

// copies says where one disk has a value.
type copies struct {
	holdings []holding // a new one for each change

	isExpected bool     // the node has received the value, so a sync can bring it from mapped memory or from several writes
	synced     []string // the files whose syncs have been searched since then
	write      *action  // a write with the value that has begun; may be nil
	passedOver moment   // when the node has first written something after it had received the value; may be zero
}

// holding says which files of a disk have a value from some moment on.
type holding struct {
	moment
	cached, durable []simdisk.Spot
	wrote, by       *action // wrote has written the new copies, and by has made the other changes
}

func (c *copies) expect() { c.isExpected, c.synced = true, nil }

func (c *copies) current() holding {
	if len(c.holdings) == 0 {
		return holding{}
	}
	return c.holdings[len(c.holdings)-1]
}

// loading says which files of its earlier processes a process has read.
type loading struct {
	unread    map[string]bool
	read      []string
	inherited []string // those that were not empty; only until it serves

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
			if l.unread[file.Path] = true; file.Size > 0 {
				l.inherited = append(l.inherited, file.Path)
			}
		}
	}
	f.disks.loadings[n.Name()] = l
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
	volume, l := f.machines.Disks.Volume(n), f.disks.loadings[n.Name()]
	loss, isDamaged := last(volume.Losses(), func(loss simdisk.Loss) bool { return loss.Path == path })
	if !isDamaged || l == nil {
		return
	}
	if file, exists := first(volume.Contents(), func(file simdisk.Content) bool { return file.Path == path }); exists {
		l.damaged = opening{f.now().atNext(n.Name(), "disk/open"), loss, file.Size == 0}
	}
}

func (v *value) copiesAt(node string) *copies {
	if v.copies[node] == nil {
		v.copies[node] = new(copies)
	}
	return v.copies[node]
}

func (f *Follower) watchDisks() {
	d := &f.disks
	d.callers, d.begun, d.latest = map[*kernel.Node]*kernel.Code{}, map[operation]*action{}, map[*kernel.Node]*action{}
	d.loadings, d.files = map[string]*loading{}, newFiles()
	f.machines.Sim.OnCall(func(site kernel.Site) {
		if site.Call == nil || site.Call.Peer != nil {
			return
		}
		if d.callers[site.Node] = site.Call.Code; site.Op == simdisk.Stat.String() {
			d.files.note(simdisk.Op{Kind: simdisk.Stat, Path: site.Name})
		}
		if p := simgo.Current(); p != nil && p.Position().IsStart { // the library's own line says more
			d.callers[site.Node] = callers()
		}
	})
	for _, volume := range f.machines.Disks.Volumes() {
		if n := volume.Node(); !f.isClient[n.Name()] {
			volume.OnOp(func(op simdisk.Op, when simdisk.When) { f.noteOperation(n, op, when) })
		}
	}
}

func isWrite(kind simdisk.Kind) bool { return kind == simdisk.Write || kind == simdisk.Append }

func isSync(kind simdisk.Kind) bool { return kind == simdisk.Sync || kind == simdisk.SyncDir }

func (f *Follower) noteOperation(n *kernel.Node, op simdisk.Op, when simdisk.When) {
	empties := op.Kind == simdisk.Open && op.Flag&os.O_TRUNC != 0
	if when == simdisk.Before {
		f.disks.files.note(op)
	}
	if op.Kind == simdisk.Read {
		f.disks.loadings[n.Name()].noteRead(op.Path)
	}
	if op.Kind == simdisk.Open && when == simdisk.Before && !empties {
		f.noteOpen(n, op.Path)
	}
	removes := op.Kind == simdisk.Truncate || op.Kind == simdisk.Rename || op.Kind == simdisk.Remove || empties
	switch key := (operation{n, op.Kind, op.Path}); {
	case !isWrite(op.Kind) && !isSync(op.Kind) && !removes:
	case when == simdisk.Before:
		f.beginOperation(key, op.Data)
	default:
		f.endOperation(key)
	}
}

// beginOperation takes an operation whose record comes next. Only a sync has its record and its effect at its end.
func (f *Follower) beginOperation(key operation, data []byte) {
	name := key.node.Name()
	a := &action{moment: f.now().atNext(name, "disk/"+key.kind.String()), code: f.disks.callers[key.node]}
	if f.disks.begun[key] = a; !isSync(key.kind) {
		f.disks.latest[key.node] = a
	}
	if isWrite(key.kind) {
		f.noteWrite(name, key.path, data)
	}
	f.noteNeighborsWrite(name, key.path, data)
	f.active(func(v *value) {
		f.noteChanceToStore(v, name)
		if a.code == nil {
			a.code = callers()
		}
		c := v.copiesAt(name)
		if c.write == nil && v.isIn(data) {
			c.write = a
		}
		if c.isExpected && c.passedOver.order == 0 {
			c.passedOver = a.moment
		}
	})
}

func (f *Follower) endOperation(key operation) {
	by, isKnown := f.disks.begun[key]
	if !isKnown { // it has begun before the run was followed
		return
	}
	if f.disks.latest[key.node] == by {
		delete(f.disks.latest, key.node)
	}
	if isSync(key.kind) {
		by = &action{moment: f.now().atLatest(key.node.Name(), by.anchor.Kinds...), code: by.code}
	}
	f.active(func(v *value) {
		c := v.copiesAt(key.node.Name())
		hasCopy := len(c.current().cached) > 0
		mayBring := c.isExpected && isSync(key.kind) && (!hasCopy || !slices.Contains(c.synced, key.path))
		if mayBring && hasCopy {
			c.synced = append(c.synced, key.path)
		}
		if hasCopy || mayBring || c.write != nil {
			f.search(v, key.node, by, scope{findsNew: mayBring || c.write != nil, findsSynced: !isWrite(key.kind)})
		}
	})
}

// searchAllDisks brings all values up to date. A disk also writes back by itself.
func (f *Follower) searchAllDisks() {
	for _, volume := range f.machines.Disks.Volumes() {
		if n := volume.Node(); !f.isClient[n.Name()] {
			f.searchDisk(n)
		}
	}
}

// searchAtChange brings a disk up to date at a crash or a start. Only a kill leaves the effect of an operation that is under way.
func (f *Follower) searchAtChange(n *kernel.Node, kind kernel.Change) {
	if kind != kernel.Killed {
		delete(f.disks.latest, n)
	}
	f.searchDisk(n)
	delete(f.disks.latest, n)
}

// searchDisk takes the changes of a disk for the work of the operation that is under way, or else of a fault.
func (f *Follower) searchDisk(n *kernel.Node) {
	by := f.disks.latest[n]
	if by == nil {
		by = &action{moment: f.now().atLatest(n.Name(), "disk/crash", "disk/wipe", "disk/swap", "disk/corrupt"), isFault: true}
	}
	f.active(func(v *value) {
		c := v.copiesAt(n.Name())
		f.search(v, n, by, scope{findsNew: len(c.current().cached) == 0 || c.write != nil, findsSynced: true})
	})
}

// scope says what a search looks for, besides the copies that are known. Both take a pass over all files.
type scope struct{ findsNew, findsSynced bool }

// search notes what has changed for a value on a node's disk.
func (f *Follower) search(v *value, n *kernel.Node, by *action, s scope) {
	volume, c := f.machines.Disks.Volume(n), v.copiesAt(n.Name())
	if volume == nil {
		return
	}
	was := c.current()
	now := holding{cached: was.cached, durable: was.durable, wrote: by, by: by}
	if c.write != nil {
		now.wrote, c.write = c.write, nil
	}
	if cache := (simdisk.Search{Patterns: v.patterns}); s.findsNew || !cache.IsAt(volume, was.cached) {
		now.cached = cache.In(volume, was.cached)
	}
	device := simdisk.Search{Patterns: v.patterns, Durable: true}
	if len(now.cached) == 0 {
		now.durable, c.isExpected = nil, c.isExpected && len(was.cached) == 0
	} else if s.findsSynced && !haveSameFiles(was.durable, now.cached) || !device.IsAt(volume, was.durable) {
		now.durable = device.In(volume, was.durable)
	}
	if len(c.holdings) > 0 && haveSameFiles(was.cached, now.cached) && haveSameFiles(was.durable, now.durable) {
		last := &c.holdings[len(c.holdings)-1]
		last.cached, last.durable = now.cached, now.durable
	} else if len(was.cached)+len(now.cached) > 0 {
		now.moment = f.now()
		c.holdings = append(c.holdings, now)
	}
}

func haveSameFiles(a, b []simdisk.Spot) bool {
	return slices.EqualFunc(a, b, func(a, b simdisk.Spot) bool { return a.Path == b.Path })
}

// sightStorage turns what a node's files have held into sightings. It leaves out the files that are no storage.
func (f *Follower) sightStorage(v *value, node string) {
	stored := func(spots []simdisk.Spot) (paths []string) {
		for _, spot := range spots {
			if f.disks.files.isStorage(spot.Path) {
				paths = append(paths, spot.Path)
			}
		}
		return paths
	}
	file, wasSynced := "", false
	for _, h := range v.copies[node].holdings {
		sight := func(kind artifact.SightingKind, file string, by *action) {
			at := h.moment
			if isLoss := kind == artifact.ValueLost; by.isFault == isLoss { // a disk writes back without a record
				at.anchor, at.time = by.anchor, by.time
			}
			v.sightings = append(v.sightings, sighting{moment: at, kind: kind, node: node, file: file, code: by.code})
		}
		cached, durable := stored(h.cached), stored(h.durable)
		switch {
		case slices.Contains(cached, file), file == "" && len(cached) == 0:
		case file == "":
			file, f.disks.isKeeper[node] = cached[0], true
			sight(artifact.ValueWritten, file, h.wrote)
		case len(cached) > 0:
			file = cached[0]
			v.moves = append(v.moves, sighting{moment: h.moment, node: node, file: file})
		case h.by.isFault:
			sight(artifact.ValueLost, file, h.by)
			file = ""
		default:
			sight(artifact.ValueRemoved, file, h.by)
			file = ""
		}
		isSynced := file != "" && len(durable) > 0
		if isSynced && !wasSynced {
			sight(artifact.ValueSynced, durable[0], h.by.ifSync())
		}
		wasSynced = isSynced
	}
}

// ifSync returns an action if it is a sync. Otherwise the disk has written back by itself, and no record shows that.
func (a *action) ifSync() *action {
	if !a.isFault && a.anchor.IsEarlier {
		return a
	}
	return &action{isFault: true}
}
