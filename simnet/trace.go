package simnet

import (
	"time"

	"github.com/hmdsefi/faultline/kernel"
)

// symbols are the network's words in the trace.
type symbols struct {
	send, deliver, drop, dup, delay kernel.Sym // kinds of messages' records
	cutting, degrade, heal, link    kernel.Sym // kinds of changes' records
	inert, sending                  kernel.Sym
	from, to, id, copy, typ, kind   kernel.Sym
	digest, took, by, reason        kernel.Sym
	what, effect, met               kernel.Sym
	reasons                         [reasons]kernel.Sym
	plain, kinded                   layouts // of messages without and with a kind
}

func (y *symbols) init(s *kernel.Sim) {
	for _, w := range []struct {
		sym  *kernel.Sym
		name string
	}{
		{&y.send, "net/send"}, {&y.deliver, "net/deliver"}, {&y.drop, "net/drop"}, {&y.dup, "net/dup"}, {&y.delay, "net/delay"},
		{&y.cutting, "net/cut"}, {&y.degrade, "net/degrade"}, {&y.heal, "net/heal"}, {&y.link, "net/link"},
		{&y.inert, "inert"}, {&y.sending, "send"},
		{&y.from, "from"}, {&y.to, "to"}, {&y.id, "id"}, {&y.copy, "copy"}, {&y.typ, "type"}, {&y.kind, "kind"},
		{&y.digest, "digest"}, {&y.took, "took"}, {&y.by, "by"}, {&y.reason, "reason"},
		{&y.what, "what"}, {&y.effect, "effect"}, {&y.met, "met"},
	} {
		*w.sym = s.Sym(w.name)
	}
	for r := range firstRare {
		y.reasons[r] = s.Sym(r.String())
	}
	y.plain.init(s, y)
	y.kinded.init(s, y, kernel.Field{Key: y.kind, Type: kernel.AttrString})
}

// layouts are those of the most frequent records. They save time; a record that is
// written without one is the same.
type layouts struct{ send, deliver *kernel.Form }

// init makes the layouts of messages that have these fields after their type.
func (f *layouts) init(s *kernel.Sim, y *symbols, more ...kernel.Field) {
	layout := func(kind, peer kernel.Sym, last kernel.Field) *kernel.Form {
		fields := []kernel.Field{{Key: peer, Type: kernel.AttrString}, {Key: y.id, Type: kernel.AttrUint}, {Key: y.typ, Type: kernel.AttrString}}
		return s.Form(kind, append(append(fields, more...), last)...)
	}
	f.send = layout(y.send, y.to, kernel.Field{Key: y.digest, Type: kernel.AttrHash})
	f.deliver = layout(y.deliver, y.from, kernel.Field{Key: y.took, Type: kernel.AttrDur})
}

// reasonSym returns the word for a reason. Words of what few runs do are not in
// the traces of all the others.
func (y *symbols) reasonSym(s *kernel.Sim, r Reason) kernel.Sym {
	if r >= firstRare {
		return s.Sym(r.String())
	}
	return y.reasons[r]
}

func (d *delivery) recordSend() {
	l := d.link
	y := &l.net.syms
	switch {
	case l.net.types.noDigest:
		e := l.net.sim.Emit(y.send).On(l.from.node).Sym(y.to, l.to.sym)
		d.identify(e).Done()
	case d.typ.kinder:
		y.kinded.send.Emit(l.from.node, uint64(l.to.sym), d.number, uint64(d.typ.sym), uint64(d.kind), d.digest)
	default:
		y.plain.send.Emit(l.from.node, uint64(l.to.sym), d.number, uint64(d.typ.sym), d.digest)
	}
	if l.net.types.contents {
		d.note()
		d.addFacts()
	}
}

func (d *delivery) recordDeliver() {
	l := d.link
	y := &l.net.syms
	took := l.net.sim.Now().Sub(d.sent)
	switch {
	case d.copy > 0:
		e := l.net.sim.Emit(y.deliver).Sym(y.from, l.from.sym)
		d.identify(e).Dur(y.took, took).Done()
	case d.typ.kinder:
		y.kinded.deliver.Emit(l.to.node, uint64(l.from.sym), d.number, uint64(d.typ.sym), uint64(d.kind), uint64(took))
	default:
		y.plain.deliver.Emit(l.to.node, uint64(l.from.sym), d.number, uint64(d.typ.sym), uint64(took))
	}
	d.note()
}

func (d *delivery) recordDrop(why Reason) {
	l := d.link
	at := l.to
	if why.atSender() {
		at = l.from
	}
	y := &l.net.syms
	e := l.net.sim.Emit(y.drop).On(at.node).Sym(y.from, l.from.sym).Sym(y.to, l.to.sym)
	d.identify(e).Sym(y.reason, y.reasonSym(l.net.sim, why)).Done()
	d.note()
	d.blame(func(e *Effect) bool { return e.drops(why) })
}

func (d *delivery) recordDelay(by time.Duration, cause func(*Effect) bool) {
	l := d.link
	y := &l.net.syms
	e := l.net.sim.Emit(y.delay).On(l.from.node).Sym(y.to, l.to.sym)
	d.identify(e).Dur(y.by, by).Done()
	d.note()
	d.blame(cause)
}

func (d *delivery) recordDuplicate() {
	l := d.link
	y := &l.net.syms
	e := l.net.sim.Emit(y.dup).On(l.from.node).Sym(y.to, l.to.sym)
	d.identify(e).Done()
	d.note()
	d.blame(func(e *Effect) bool { return e.repeats(d.copy) })
}

func (d *delivery) recordCorrupt(bits int) {
	l := d.link
	sim, y := l.net.sim, &l.net.syms
	e := sim.Emit(sim.Sym("net/corrupt")).On(l.from.node).Sym(y.to, l.to.sym)
	d.identify(e).Uint(sim.Sym("bits"), uint64(bits)).Done()
	d.note()
	d.blame((*Effect).corrupts)
}

// identify adds what says which message it is.
func (d *delivery) identify(e kernel.Emit) kernel.Emit {
	y := &d.link.net.syms
	e = e.Uint(y.id, d.number)
	if d.copy > 0 {
		e = e.Uint(y.copy, uint64(d.copy))
	}
	e = e.Sym(y.typ, d.typ.sym)
	if d.typ.kinder {
		e = e.Sym(y.kind, d.kind)
	}
	return e
}

// annotate adds the content of a readable message to the record that was
// written last.
func (d *delivery) annotate() { d.link.net.sim.Annotate(contentKey, contentOf(d.msg)) }

// note adds to the record that was written last what a segment says about itself.
func (d *delivery) note() {
	if d.typ.noted {
		d.addNote()
	}
}

func (d *delivery) addNote() {
	if key, text := d.msg.(Noted).Note(); text != "" {
		d.link.net.sim.Annotate(key, text)
	}
	if s, ok := d.msg.(interface{ Content() string }); ok && s.Content() != "" {
		d.link.net.sim.Annotate(contentKey, s.Content())
	}
}
