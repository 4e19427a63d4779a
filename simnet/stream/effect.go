package stream

import (
	"fmt"
	"slices"
)

// Trouble is the kind of fault that an [Effect] injects.
type Trouble uint8

const (
	// Refusing hosts answer every dial with a reset, as if nobody listened.
	Refusing Trouble = iota
	// Hanging hosts do not answer dials: the dialer waits for its timeout.
	Hanging
	// Short makes reads and writes move fewer bytes than they could.
	Short
)

// String returns the trouble as a word.
func (t Trouble) String() string {
	if t > Short {
		return "unknown"
	}
	return [...]string{"refuse", "hang", "short"}[t]
}

// Effect is an injected fault that lasts until it is undone.
type Effect struct {
	host     *Host
	trouble  Trouble
	affected uint64
}

// Begin starts injecting a fault. An unknown [Trouble] is a misuse and has no
// effect; see [kernel.Sim.Misuse].
func (h *Host) Begin(t Trouble) *Effect {
	e := &Effect{host: h, trouble: t}
	if t > Short {
		h.node.Sim().Misuse(fmt.Errorf("stream: trouble %d is unknown; use Refusing, Hanging or Short", t))
	}
	if !h.node.Sim().Unwinding() {
		h.effects = append(h.effects, e)
		h.note(t.String())
	}
	return e
}

// Undo ends the effect. Undoing it again does nothing.
func (e *Effect) Undo() {
	h := e.host
	if i := slices.Index(h.effects, e); i >= 0 && !h.node.Sim().Unwinding() {
		h.effects = slices.Delete(h.effects, i, i+1)
		h.note("end of " + e.trouble.String())
	}
}

// Affected returns how many dials, reads or writes the effect has changed.
func (e *Effect) Affected() uint64 { return e.affected }

// hit reports whether the host has that trouble, and counts it.
func (h *Host) hit(t Trouble) bool {
	found := false
	for _, e := range h.effects {
		if e.trouble == t {
			e.affected++
			found = true
		}
	}
	return found
}

// ResetAll resets the host's connections, and returns how many there were: both
// ends see [Reset].
func (h *Host) ResetAll() int { return h.endAll("reset", func(c *Conn) { c.abort(Reset, byFault) }) }

// CloseAll closes the host's connections in good order, as a proxy does, and returns their number.
// The peers read what was written and then [io.EOF], and the host's own program sees [Reset].
func (h *Host) CloseAll() int { return h.endAll("close", (*Conn).hangUp) }

// Forget silently drops the host's connections and returns their number. The peers are left
// half-open, and the host's own program sees [Reset].
func (h *Host) Forget() int { return h.endAll("forget", func(c *Conn) { c.vanish(Reset, byOblivion) }) }

func (h *Host) endAll(what string, end func(c *Conn)) int {
	if h.node.Sim().Unwinding() {
		return 0
	}
	list := h.Conns()
	h.note(what)
	for _, c := range list {
		end(c)
	}
	return len(list)
}

// note writes a record.
func (h *Host) note(what string) {
	s := h.node.Sim()
	s.Emit(s.Sym("stream/trouble")).On(h.node).Str(s.Sym("what"), what).Done()
}
