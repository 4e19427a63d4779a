package simnet

import (
	"slices"

	"github.com/hmdsefi/faultline/kernel/fact"
)

// SetFault names the fault that the effect is part of. In a run with [Config.Contents], the records of the messages
// that the effect disturbs then have that name as [fact.Fault].
func (e *Effect) SetFault(id string) { e.fault = id }

// addFacts adds to the record of a send what the message carries, and which fault slows its link.
func (d *delivery) addFacts() {
	if s, ok := d.msg.(interface{ Packet() *fact.Packet }); ok && s.Packet() != nil {
		fact.Sent.Add(d.link.net.sim, *s.Packet())
	}
	if slices.ContainsFunc(d.link.active, (*Effect).slows) {
		d.blame((*Effect).slows)
	}
}

// blame adds to the last record the fault of the link's latest effect that has caused the record.
func (d *delivery) blame(causes func(*Effect) bool) {
	if !d.link.net.types.contents {
		return
	}
	id := ""
	for _, e := range d.link.active {
		if causes(e) {
			id = e.fault
		}
	}
	fact.Fault.Add(d.link.net.sim, id)
}

func (e *Effect) drops(why Reason) bool {
	switch why {
	case DropCut:
		return e.cut
	case DropIntercepted:
		return e.hasIntercepted() && e.intercept.Hold == 0
	case DropLoss:
		return e.change.Loss > 0
	case DropQueue:
		return e.change.Bandwidth > 0
	case DropChecksum:
		return e.corrupts()
	}
	return false
}

// repeats reports whether the effect makes copies with this number.
func (e *Effect) repeats(number uint8) bool {
	if number == MaxCopies {
		return e.change.Late > 0
	}
	return e.change.Duplicate > 0
}

func (e *Effect) slows() bool {
	return e.clog || e.change.Latency > 0 || e.change.Tail > 0 || e.change.Bandwidth > 0
}

func (e *Effect) hasIntercepted() bool { return e.intercept != nil && e.intercept.hit }

func (e *Effect) delays() bool { return e.change.Delay > 0 }

func (e *Effect) corrupts() bool { return e.change.Corrupt > 0 }
