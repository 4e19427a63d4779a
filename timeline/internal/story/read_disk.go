package story

import (
	"cmp"
	"slices"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/human"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/kernel/fact"
	"github.com/hmdsefi/faultline/timeline/internal/phrase"
)

// maxChanges is how many of the last changes to a disk a power loss is compared with.
const maxChanges = 4096

// diskReader reads the operations on files, and what a power loss does to them.
type diskReader struct {
	*cursor
	faults    *faultReader
	lostFiles []fileLoss
}

// diskState is what the story follows of a node's disk.
type diskState struct {
	files   map[string]*file // by each name that they have had
	changes []change         // since the last power loss
	write   *entry           // the last entry, if it is a write: further writes are added to it
	written int              // bytes of that entry
	fates   []*kernel.Record // of the power loss in this event
}

// file is a file or a directory.
type file struct {
	name   string
	served *flow  // the last flow that has changed it for a client
	lostBy *entry // the fault that has undone its creation

	removedBy *entry // the step with which the program has removed it
	sought    bool   // the program has looked for it since a power loss has changed it
}

// fileLoss is a power loss that has undone changes to files.
type fileLoss struct {
	fault *entry
	node  string
	files []*file
}

// change is a change to a disk, in the terms of the record disk/fate.
type change struct {
	*entry
	op, name string // "write", "link", "unlink" or "rename", and the name of the file at that time
	file     *file
	offset   int
}

func (d *diskState) file(name string) *file {
	if d.files == nil || len(d.files) > maxEntries {
		d.files = map[string]*file{}
	}
	if d.files[name] == nil {
		d.files[name] = &file{name: name}
	}
	return d.files[name]
}

// diskOps maps the kinds of records to what disk/fate calls them.
var diskOps = map[string]string{"disk/write": "write", "disk/append": "write", "disk/open": "link", "disk/mkdir": "link",
	"disk/remove": "unlink", "disk/rename": "rename", "disk/truncate": "resize"}

func (rd *diskReader) readDisk(r *kernel.Record) {
	d, name, outcome := &rd.node(r.Node).disk, phrase.Attr(r, "file"), phrase.Attr(r, "outcome")
	f := d.file(name)
	by, _ := fact.By.Of(r)
	task, _ := fact.For.Of(r)
	defer rd.actAs(r, by, task)()
	// A client may wait for a batch of writes that a timer starts. In a race, the timer's job is a party of its own.
	if rd.now.flow.timed && rd.unfinished(r.Node, rd.now.flow) == nil && !rd.isRace {
		rd.now.flow = cmp.Or(rd.unfinished(r.Node, nil), rd.now.flow)
	}
	if r.Kind == "disk/open" || r.Kind == "disk/read" || r.Kind == "disk/stat" {
		f.sought = true
		u := use{object: object{phrase.Shown(r.Node), fact.Object{Name: name, Part: phrase.Attr(r, "off")}}, by: by}
		if flow := rd.now.flow; len(flow.read) < maxUses && !slices.Contains(flow.read, u) {
			flow.read = append(flow.read, u)
		}
	}
	isRead := r.Kind == "disk/read" || outcome == "not-exist" || outcome == "exist"
	if isRead && (rd.blamesSteps || rd.isRace) { // a job can read before the blamed step is sent
		rd.addFileRead(r)
	}
	switch {
	case r.Kind == "disk/fate":
		d.fates = append(d.fates, r)
	case r.Kind == "disk/crash":
		rd.losePower(r, d)
	case outcome == "not-exist":
		if f.lostBy != nil && f.served != nil {
			f.lostBy.with = append(f.lostBy.with, rd.addDisk(r, attached, "does not find "+name))
			f.lostBy = nil
		}
		if removal := f.removedBy; removal != nil && len(removal.with) == 0 && !isOfDatabase(r) && removal.goroutine != by {
			text := diskText(r)
			if r.Kind == "disk/stat" {
				text = "does not find " + name
			}
			removal.with = append(removal.with, rd.addDisk(r, attached, text))
		}
	case outcome == "eof", outcome == "exist":
	case outcome != "", r.Kind == "disk/corrupt", r.Kind == "disk/wipe", r.Kind == "disk/swap":
		e := rd.addDisk(r, detail, diskText(r))
		if by := cmp.Or(rd.faults.blame(r), rd.faults.latest(fault.AreaDisk, e.Node)); by != nil {
			e.role = remark
			e.struck(by)
		}
	case r.Kind == "disk/sync", r.Kind == "disk/sync-dir":
		if phrase.Number(r, "len") > 0 {
			rd.addDisk(r, detail, "has synced "+f.name)
		}
	case diskOps[r.Kind] != "" && (r.Kind != "disk/open" || phrase.Attr(r, "created") != "" || phrase.Empties(r)):
		rd.change(r, d, f)
	}
}

// readLookup reads a failed stat as if it had a record. turns is the record that lists it.
func (rd *diskReader) readLookup(turns *kernel.Record, l fact.Lookup) {
	stat := *turns
	stat.Kind, stat.Node = "disk/stat", l.Node
	stat.Attrs = []kernel.Attr{
		kernel.Str("file", l.File), kernel.Str("outcome", "not-exist"), kernel.Str("by", l.At),
		fact.By.Attr(l.By), fact.For.Attr(l.For),
	}
	if l.From != nil {
		stat.Attrs = append(stat.Attrs, fact.From.Attr(*l.From))
	}
	rd.readDisk(&stat)
}

// addFileRead notes what a program has learned about a file, for the story of a race.
func (rd *diskReader) addFileRead(r *kernel.Record) {
	if isOfDatabase(r) || len(rd.fileReads) == maxEntries {
		return
	}
	name, text := phrase.Attr(r, "file"), diskText(r)
	switch {
	case r.Kind == "disk/read":
		text = "reads " + name
	case r.Kind == "disk/stat", r.Kind == "disk/open" && phrase.Attr(r, "outcome") == "not-exist":
		text = "does not find " + name
	}
	e := rd.newEntry(r, artifact.StepAction, detail, text)
	from, _ := fact.From.Of(r)
	e.setLines(from.Lines)
	e.access.Objects = []fact.Object{{Name: name}}
	rd.fileReads = append(rd.fileReads, e)
}

func isOfDatabase(r *kernel.Record) bool {
	from, _ := fact.From.Of(r)
	return from.InDatabase
}

// diskText describes an operation on a file, without its source line.
func diskText(r *kernel.Record) string {
	plain := *r
	plain.Attrs = slices.DeleteFunc(slices.Clone(r.Attrs), func(a kernel.Attr) bool { return a.Key == "by" })
	return phrase.Terse(&plain)
}

func (rd *diskReader) addDisk(r *kernel.Record, role role, text string) *entry {
	e := rd.add(r, artifact.StepAction, role, text)
	if by := phrase.Attr(r, "by"); by != "" {
		e.Source = &artifact.Source{Place: by}
	}
	from, _ := fact.From.Of(r)
	e.setLines(from.Lines)
	if role == detail && (e.flow.boot > 0 || r.Time == 0 || from.InDatabase) {
		e.role = attached // a boot is one step, and so are the setup and a statement
	}
	if slows := rd.faults.latest(fault.AreaDisk, e.Node); slows != nil && e.role == detail && e.flow.served {
		e.struck(slows)
	}
	rd.node(r.Node).disk.write = nil
	return e
}

// change adds a change to a file. Writes that follow each other are one entry.
func (rd *diskReader) change(r *kernel.Record, d *diskState, f *file) {
	c := change{op: diskOps[r.Kind], name: phrase.Attr(r, "file"), file: f, offset: phrase.Number(r, "off")}
	switch {
	case c.op == "write" && phrase.Number(r, "len") == 0:
		return
	case c.op == "write":
		c.entry = d.write
		continues := c.entry != nil && c.flow == rd.now.flow && c.goroutine == rd.now.goroutine
		if !continues || d.changes[len(d.changes)-1].file != f {
			c.entry, d.written = rd.addDisk(r, detail, ""), 0
		}
		d.write, d.written = c.entry, d.written+phrase.Number(r, "len")
		c.Text, c.topic = "writes "+human.Plural(d.written, "byte")+" to "+f.name, "write "+f.name
	case phrase.Empties(r):
		c.op, c.entry = "resize", rd.addDisk(r, detail, diskText(r))
	case c.op == "link":
		c.file = &file{name: c.name}
		d.files[c.name] = c.file
		fallthrough
	default:
		c.entry = rd.addDisk(r, detail, diskText(r))
	}
	switch c.op {
	case "unlink":
		f.removedBy = c.entry
	case "rename":
		c.renamed, f.name = c.name, phrase.Attr(r, "to")
		d.files[f.name] = f
	}
	if !c.access.Changes {
		changed := fact.Object{Name: cmp.Or(phrase.Attr(r, "to"), c.name), Part: phrase.Attr(r, "off")}
		c.access = fact.Access{Objects: []fact.Object{changed}, Changes: true}
	}
	switch {
	case c.flow.served:
		c.file.served = c.flow
	case c.flow.boot > 0 && f.served != nil && (c.op == "unlink" || c.op == "resize"): // recovery discards it
		c.role = primary
	}
	d.changes = append(d.changes[max(len(d.changes)-maxChanges, 0):], c)
}

// losePower strikes out the changes that a power loss has undone, and notes their files.
func (rd *diskReader) losePower(r *kernel.Record, d *diskState) {
	by := rd.faults.blame(r)
	var files []*file
	for _, fate := range slices.Backward(d.fates) {
		op, name, outcome := phrase.Attr(fate, "op"), phrase.Attr(fate, "file"), phrase.Attr(fate, "outcome")
		f := d.file(name)
		for i, c := range slices.Backward(d.changes) {
			if c.op == op && (c.name == name || c.file == f) && c.offset == phrase.Number(fate, "off") {
				f, d.changes[i].op = c.file, ""
				c.undo(outcome, by)
				break
			}
		}
		if outcome == "kept" {
			continue
		}
		if op == "link" || op == "rename" {
			f.lostBy = by
		}
		f.sought = false
		if op == "link" && f.removedBy != nil && f.name == name { // a scratch file is gone either way
			files = slices.DeleteFunc(files, func(other *file) bool { return other == f })
			d.forget(f)
			continue
		}
		for _, c := range d.changes {
			if op == "link" && c.op == "write" && c.file == f {
				c.undo("lost with its file", by)
			}
		}
		if !slices.ContainsFunc(files, func(other *file) bool { return other.name == f.name }) {
			files = append(files, f)
		}
	}
	if by != nil && len(files) > 0 {
		rd.lostFiles = append(rd.lostFiles, fileLoss{by, phrase.Shown(r.Node), files})
	}
	d.changes, d.fates, d.write = nil, nil, nil
}

// forget keeps the lost changes to a file from being evidence.
func (d *diskState) forget(f *file) {
	f.lostBy = nil
	for _, c := range d.changes {
		if c.file == f {
			c.role, c.hit = attached, false
		}
	}
}

// nameLostFiles lists the files of each power loss in its fault. The files that were changed for a client come
// first, and among them those that a later process looks for.
func (rd *diskReader) nameLostFiles() {
	rank := func(f *file) int {
		return slices.Index([]bool{f.served != nil && f.sought, f.served != nil, f.sought, true}, true)
	}
	for _, loss := range rd.lostFiles {
		slices.SortStableFunc(loss.files, func(a, b *file) int { return rank(a) - rank(b) })
		var names []string
		for _, f := range loss.files {
			names = append(names, f.name)
		}
		loss.fault.note(loss.node + " loses unsynced changes to " + human.List(names, maxNames))
	}
}

// requireDamage requires the last power loss whose damage a node has met, if that node has then panicked or given up. It does so
// even in a run with many faults.
func (rd *diskReader) requireDamage() {
	f := rd.a.Report.Failure
	if f == nil || f.Kind != kernel.KindPanic && f.Kind != kernel.KindFatal {
		return
	}
	for _, loss := range slices.Backward(rd.lostFiles) {
		if loss.node == phrase.Shown(f.Node) && slices.ContainsFunc(loss.files, func(f *file) bool { return f.sought }) {
			loss.fault.role = required
			return
		}
	}
}

// undo applies the outcome of a power loss to a change. The loss is evidence if a client may rely on the change.
func (c change) undo(outcome string, by *entry) {
	if outcome == "kept" || c.Lost {
		return
	}
	c.Lost, c.Note = true, outcome
	if outcome == "lost" {
		c.Note = "not synced, lost"
	}
	switch {
	case c.flow.served:
		c.role = primary
		c.struck(by)
	case c.file.served != nil && c.op != "write": // the name of a file that has such a change
		c.role, c.flow = primary, c.file.served
		c.struck(by)
	case c.op == "write":
		c.undoneBy = by
	}
}
