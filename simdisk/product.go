package simdisk

import (
	"crypto/sha256"
	"encoding/binary"
	"hash"
	"maps"
	"slices"
)

// product is for profiles under which names, and each file's content, are
// decided apart: it combines the outcomes of each.
func (e *enumeration) product() {
	trees := e.trees()
	files := map[*inode][]verdicts{}
	for _, x := range e.base.dirty {
		files[x] = e.contents(x)
	}
	total := 0
	for i := range trees {
		t := &trees[i]
		t.count = 1
		for _, x := range t.dirty {
			t.count = min(t.count*len(files[x]), e.limit+1)
		}
		total = min(total+t.count, e.limit+1)
	}
	p := picker{e: e, trees: trees, files: files, seen: map[string]bool{}}
	if total <= e.limit {
		for t := range trees {
			for i := range trees[t].count {
				p.pick(t, p.digits(t, i))
			}
		}
		return
	}
	e.all = false
	p.extremes()
	for n := uint64(0); len(e.out) < e.limit && n < 8*uint64(e.limit); n++ {
		t := int(e.stream.Derive("tree").Below(n, uint64(len(trees))))
		digits := make([]int, len(trees[t].dirty))
		for i, x := range trees[t].dirty {
			digits[i] = int(e.stream.Derive("file").Below(n<<16+uint64(i), uint64(len(files[x]))))
		}
		p.pick(t, digits)
	}
}

// tree is an outcome of the directory operations.
type tree struct {
	names []bool
	dirty []*inode // files with pending operations that have a name in it
	count int      // states with it
}

// picker adds combinations, each once.
type picker struct {
	e     *enumeration
	trees []tree
	files map[*inode][]verdicts
	seen  map[string]bool
}

// digits reads i as one outcome for each file of a tree.
func (p *picker) digits(t, i int) []int {
	out := make([]int, len(p.trees[t].dirty))
	for k, x := range p.trees[t].dirty {
		out[k] = i % len(p.files[x])
		i /= len(p.files[x])
	}
	return out
}

func (p *picker) pick(t int, digits []int) {
	key := string(binary.AppendUvarint(nil, uint64(t)))
	for _, n := range digits {
		key = string(binary.AppendUvarint([]byte(key), uint64(n)))
	}
	if p.seen[key] || len(p.e.out) == p.e.limit {
		return
	}
	p.seen[key] = true
	values := verdicts{}
	for i, x := range p.trees[t].dirty {
		maps.Copy(values, p.files[x][digits[i]])
	}
	p.e.add(p.trees[t].names, values)
}

// extremes picks the corners, and what is one step away from them.
func (p *picker) extremes() {
	all := func(t, which int) []int {
		out := make([]int, len(p.trees[t].dirty))
		for i, x := range p.trees[t].dirty {
			out[i] = min(which, len(p.files[x])-1)
		}
		return out
	}
	for which := range 2 {
		for t := range min(2, len(p.trees)) {
			p.pick(t, all(t, which))
		}
	}
	kept := min(1, len(p.trees)-1)
	for which := range 2 {
		for t := range p.trees {
			p.pick(t, all(t, which))
		}
		for i, x := range p.trees[kept].dirty {
			for n := range p.files[x] {
				digits := all(kept, which)
				digits[i] = n
				p.pick(kept, digits)
			}
		}
	}
}

// trees lists the outcomes of the directory operations that differ: first the
// one that loses all, then the one that keeps all.
func (e *enumeration) trees() []tree {
	d := e.base
	sets := [][]bool{make([]bool, len(d.names))}
	if len(d.names) > 0 {
		every := slices.Repeat([]bool{true}, len(d.names))
		sets = append(sets, every)
	}
	if e.profile == Ordered {
		for _, n := range e.sample(len(d.names) + 1) {
			set := make([]bool, len(d.names))
			for i := range n {
				set[i] = true
			}
			sets = append(sets, set)
		}
	} else {
		sets = append(sets, e.legalSets()...)
	}
	var out []tree
	seen := map[string]bool{}
	for _, set := range sets {
		t, key := e.tree(set)
		if !seen[key] {
			seen[key] = true
			out = append(out, t)
		}
	}
	return out
}

// tree looks at what a set of directory operations gives, and describes it.
func (e *enumeration) tree(set []bool) (tree, string) {
	f := e.base.fork(e.bay)
	for i := range f.names {
		if set[i] {
			f.names[i].apply()
		}
	}
	there := map[uint64]bool{} // by the number of the file, which a fork keeps
	h := hasher{}
	var walk func(dir *inode)
	walk = func(dir *inode) {
		for _, name := range sortedNames(dir.dur) {
			x := dir.dur[name]
			h.str(name)
			if x.isDir() {
				h.num(-1)
				walk(x)
				h.num(-2)
				continue
			}
			there[x.number] = true
			h.num(int64(x.number))
		}
	}
	t := tree{names: set}
	walk(f.root)
	for _, x := range e.base.dirty {
		if there[x.number] {
			t.dirty = append(t.dirty, x)
		}
	}
	return t, h.text()
}

// legalSets lists the legal sets of directory operations, or some of them.
func (e *enumeration) legalSets() [][]bool {
	d := e.base
	var out [][]bool
	set := make([]bool, len(d.names))
	var rec func(i int, lost builds)
	rec = func(i int, lost builds) {
		switch {
		case len(out) > e.limit:
			return
		case i == len(d.names):
			out = append(out, slices.Clone(set))
			return
		}
		op := &d.names[i]
		if !lost.blocks(op) {
			set[i] = true
			rec(i+1, lost)
		}
		set[i] = false
		without := lost.clone()
		without.changes(op)
		rec(i+1, without)
	}
	rec(0, newBuilds())
	if len(out) <= e.limit {
		return out
	}
	e.all = false
	out = nil
	add := func(in func(i int) bool) {
		values := verdicts{}
		for i := range d.names {
			if in(i) {
				values[d.names[i].seq] = keptValue
			}
		}
		out = append(out, d.legalNames(values))
	}
	for k := range d.names {
		add(func(i int) bool { return i < k })
		add(func(i int) bool { return i != k })
	}
	for n := range uint64(e.limit) {
		add(func(i int) bool { return e.stream.Derive("name").At(n<<16+uint64(i))&1 != 0 })
	}
	return out[:min(len(out), e.limit)]
}

// hasher hashes a list of strings and numbers.
type hasher struct{ h hash.Hash }

func (h *hasher) num(n int64) {
	if h.h == nil {
		h.h = sha256.New()
	}
	h.h.Write(binary.LittleEndian.AppendUint64(nil, uint64(n)))
}

func (h *hasher) str(s string) {
	h.num(int64(len(s)))
	h.h.Write([]byte(s))
}

func (h *hasher) text() string {
	h.num(0)
	return string(h.h.Sum(nil))
}

// sum hashes the files below a directory.
func (x *inode) sum(h *hasher) {
	for _, name := range sortedNames(x.dur) {
		c := x.dur[name]
		h.str(name)
		if c.isDir() {
			h.num(-1)
			c.sum(h)
			h.num(-2)
			continue
		}
		disk := c.onDisk()
		h.str(c.target + disk.key())
	}
}
