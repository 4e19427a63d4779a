package timeline

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/human"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/kernel/fact"
)

const (
	lateAfter  = 50 * time.Millisecond // a message that takes this long is shown as late
	maxPending = 256                   // requests without a response that are followed
)

const notAnswered = "not answered"

// traffic is what the story follows of messages and requests.
type traffic struct {
	flying  recent[messageKey, []*entry]    // by number on their link
	sent    recent[onConnection, *entry]    // by serial number, to recognize retransmissions
	asked   recent[onConnection, *entry]    // requests, by exchange
	closed  recent[fact.Connection, bool]   // at the end that has dialed
	writers recent[fact.Connection, thread] // of the latest packet from the end that has dialed
	pending []*entry                        // requests whose response has not arrived
	spoken  map[route]bool                  // links whose protocol the trace has words for
	dials   map[route]bool                  // links on which connections were asked for
}

// route is one direction of a link.
type route struct{ from, to string }

type messageKey struct {
	route
	name string
}

// onConnection identifies a message by a number that is unique in one direction of a connection.
type onConnection struct {
	route
	connection fact.Connection
	number     uint64
}

// exchange is what an entry knows of its message.
type exchange struct {
	connection fact.Connection // zero if it is not known
	lines      []string        // that have sent it
	slowedBy   *entry          // the fault that slowed its link when it was sent

	isHTTP    bool // it is a request of HTTP
	hasTask   bool // see story.flowOf
	command   bool // it is a request of Redis or SMTP
	callback  bool // it is a message of a callback node
	dialed    bool // it is undecoded data from the end that has dialed
	timed     bool // nothing but a timer led to it
	first     bool // no other message lies between that timer and it
	segment   bool // it is a TCP segment of which the trace has no words
	delayed   bool // by a fault, or by a loss that TCP makes up for
	arrived   bool
	duplicate bool   // it has arrived before
	spoiled   bool   // see story.strikeCall
	toNobody  bool   // it was lost because its receiver was down
	request   *entry // of a response
	response  *entry // of a request
}

func (s *story) readMessage(r *kernel.Record) {
	l := route{cmp.Or(get(r, "from"), shown(r.Node)), cmp.Or(get(r, "to"), shown(r.Node))}
	key := messageKey{l, get(r, "id")}
	switch r.Kind {
	case "net/send":
		if list := s.send(r, l); list != nil {
			s.flying.set(key, list)
		}
	case "net/deliver":
		for _, e := range s.flying.get(key) {
			s.deliver(r, e)
		}
	case "net/drop", "net/delay", "net/dup", "net/corrupt":
		fault, list := s.blame(r), s.flying.get(key)
		if list == nil && fault == nil && get(r, "reason") == "loss" { // a segment without data
			list = []*entry{s.addMessage(r, l, detail, "TCP "+get(r, "kind"))}
		}
		for _, e := range list {
			s.disturb(r, e, fault)
		}
	}
}

func (s *story) addMessage(r *kernel.Record, l route, role role, text string) *entry {
	e := s.add(r, artifact.StepRequest, role, text)
	e.Node, e.To, e.timed, e.first = l.from, l.to, s.now.timed || s.now.flow.timed, s.now.timed
	e.background = s.inBackground(l.from)
	if f, _ := s.recordedFault(r); f != nil {
		e.slowedBy = f.entry
	}
	return e
}

// send returns the entries for what a message carries.
func (s *story) send(r *kernel.Record, l route) []*entry {
	if !fact.IsPacket(r) {
		return []*entry{s.sendMessage(r, l)}
	}
	packet := factOr(fact.Sent, r, s.oldPacket)
	defer s.actAs(r, packet.Writer, packet.For)()
	s.now.lines = packet.Lines
	if packet.Dialer == r.Node {
		s.writers.set(packet.Connection, s.now)
	}
	switch kind := get(r, "kind"); {
	case len(packet.Messages) > 0:
		return s.sendPacket(r, l, packet)
	case s.repeats():
	case kind == "syn":
		e := s.addMessage(r, l, attached, "connect") // a step only if it is lost
		e.segment, s.dials[l] = true, true
		return []*entry{e}
	case kind == "data" && !s.spoken[l]:
		e := s.addMessage(r, l, detail, "TCP data")
		e.segment, e.dialed = true, s.dials[l]
		return []*entry{e}
	}
	return nil
}

// sendMessage adds the message of a callback node. It is a detail, unless it is part of a client's operation.
func (s *story) sendMessage(r *kernel.Record, l route) *entry {
	name := cmp.Or(get(r, "kind"), get(r, "type"), "message")
	name = name[strings.LastIndexByte(name, '.')+1:]
	e := s.addMessage(r, l, detail, strings.TrimSpace(name+" "+get(r, "content")))
	calls := slices.Concat(s.node(l.from).calls, s.node(l.to).calls)
	e.callback, e.timed = true, e.timed && len(calls) == 0
	if slices.ContainsFunc(calls, func(c *call) bool { return c.flow == e.flow }) {
		e.role = primary
	} else {
		e.topic = name
	}
	return e
}

// sendPacket returns the entries for the messages in a packet. It adds those that TCP sends for the first time.
func (s *story) sendPacket(r *kernel.Record, l route, p fact.Packet) (list []*entry) {
	back := route{l.to, l.from}
	for _, m := range p.Messages {
		s.spoken[l], s.spoken[back] = true, s.spoken[back] || !m.HTTP
		serial := onConnection{l, p.Connection, m.Serial}
		if m.Kind == fact.Response && l == back { // both ends are on one node
			serial.to = ""
		}
		e := s.sent.get(serial)
		if e != nil {
			list = append(list, e)
			continue
		}
		if m.Kind == fact.Response {
			e = s.respond(r, l, m, s.asked.get(onConnection{back, p.Connection, m.Exchange}))
		} else {
			e = s.ask(r, l, m)
			s.asked.set(onConnection{l, p.Connection, m.Exchange}, e)
		}
		e.connection, e.lines, e.access = p.Connection, m.Lines, m.Access
		s.strikeCall(e)
		s.sent.set(serial, e)
		list = append(list, e)
	}
	return list
}

// readMail adds a mail that a mail server has accepted, unless it is a request that was decoded on the wire.
func (s *story) readMail(r *kernel.Record) {
	l := route{get(r, "client"), shown(r.Node)}
	if slices.ContainsFunc(s.pending, func(e *entry) bool { return e.Node == l.from && e.servedBy(l.to) }) {
		return
	}
	s.spoken[l], s.spoken[route{l.to, l.from}] = true, true
	s.addMessage(r, l, primary, fill("mail to {to}[: {subject}]", r, get)).Note = "accepted"
}

// repeats reports whether TCP sends by itself in this event, without a program, as when it repeats a segment.
func (s *story) repeats() bool {
	return !slices.ContainsFunc(s.event, func(r kernel.Record) bool { return !strings.HasPrefix(r.Kind, "net/") })
}

// ask adds a request.
func (s *story) ask(r *kernel.Record, l route, m fact.Message) *entry {
	text := shown(m.Text)
	if m.HTTP {
		text = strings.TrimSpace(strings.TrimSuffix(text, "?") + " " + shown(m.Body))
	}
	e := s.addMessage(r, l, primary, text)
	if m.Kind == fact.Line {
		return e
	}
	e.command, e.isHTTP = !m.HTTP, m.HTTP
	n := s.node(r.Node)
	e.timed = e.timed && !n.client && len(n.calls) == 0
	e.flow.served = e.flow.served || n.client
	for _, c := range n.calls {
		if c.flow == e.flow && !slices.ContainsFunc(wordsOf(c.input), func(word string) bool { return !strings.Contains(text, strings.Trim(word, "-")) }) {
			c.role = attached // the request says it all
		}
	}
	s.pending = append(s.pending[max(len(s.pending)-maxPending, 0):], e)
	return e
}

// servedBy reports whether an entry is a request that a node has got and not answered.
func (e *entry) servedBy(node string) bool { return e.To == node && e.arrived && e.response == nil }

// respond adds the response to a request, which is nil if the trace does not have it.
func (s *story) respond(r *kernel.Record, l route, m fact.Message, request *entry) *entry {
	e := s.addMessage(r, l, attached, shown(strings.TrimSuffix(m.Text+": "+m.Body, ": ")))
	e.Kind, e.request = artifact.StepResponse, request
	if request == nil {
		if !m.HTTP { // such as a message for a subscriber
			e.role, e.Text = primary, strings.TrimSuffix(e.Text+" to "+shown(m.Asked), " to ")
		}
		return e
	}
	if strings.HasPrefix(m.Text, "NOSCRIPT") {
		request.role = attached // a client of Redis sends the same command again, with its script
	}
	e.flow, request.response, request.named = request.flow, e, request.named || e.named
	request.foundNothing = m.Empty
	request.withdraw(notAnswered) // the process has written the answer just before its crash
	e.flow.answered = e.flow.answered || s.node(l.to).client
	e.join(request)
	return e
}

func (s *story) deliver(r *kernel.Record, e *entry) {
	if e.arrived {
		if !fact.IsPacket(r) {
			again := s.addMessage(r, route{e.Node, e.To}, min(e.role, detail), e.Text)
			again.flow, again.Note, again.topic, again.hit, again.by = e.flow, "a duplicate", e.topic, true, e.by
			again.duplicate, again.callback, again.timed, again.background = true, true, e.timed, e.background
			again.join(e)
		}
		return
	}
	e.arrived = true
	if !e.segment {
		s.now = thread{flow: e.flow}
	}
	if e.Kind == artifact.StepRequest && !e.segment {
		s.node(r.Node).serving, s.now.unreadAt = true, r.Node
	}
	if e.request != nil {
		s.pending = slices.DeleteFunc(s.pending, func(p *entry) bool { return p == e.request })
	}
	if e.spoiled {
		return
	}
	if !e.segment && slices.ContainsFunc(s.event, func(r kernel.Record) bool { return r.Kind == "net/send" && get(&r, "kind") == "reset" }) {
		e.Lost, e.Note = true, cmp.Or(e.Note, "its connection is closed")
		return
	}
	if e.Lost { // TCP has sent it again
		e.Lost, e.Note = false, ""
	}
	switch took := r.Time.Sub(kernel.Time(e.Time)); {
	case took < lateAfter && !e.delayed:
	case e.Kind == artifact.StepResponse || s.node(e.Node).crashed > e.order:
		e.note("arrives " + rounded(took).String() + " later")
	default: // what the receiver has done meanwhile matters
		s.added++
		e.Time, e.Event, e.order = artifact.Duration(r.Time), r.Event, s.added
		e.note("sent " + rounded(took).String() + " earlier")
		e.struck(cmp.Or(e.slowedBy, s.slowing(e.Node, e.To)))
	}
	for _, c := range s.node(r.Node).calls {
		if e.Kind == artifact.StepResponse {
			c.response = e
		}
	}
}

// disturb applies a record that says what the network did to a message.
func (s *story) disturb(r *kernel.Record, e *entry, fault *entry) {
	if e.arrived {
		return
	}
	e.delayed, e.toNobody = r.Kind != "net/dup", false
	switch reason := get(r, "reason"); {
	case r.Kind == "net/corrupt":
		e.note("corrupted")
	case r.Kind != "net/drop":
	case reason == "cut":
		e.Lost, e.Note = true, "lost: the link is cut"
	case fault == nil && reason != "loss" && s.node(e.To).down != nil:
		e.toNobody = true
		e.Lost, e.Note, fault = true, "lost: "+e.To+" is down", s.node(e.To).down.by
	default:
		e.Lost, e.Note = true, "lost"
	}
	if e.struck(fault); fault == nil && !slices.Contains(s.strays, e) && len(s.strays) <= maxDecisions {
		s.strays = append(s.strays, e)
	}
}

// interrupt records that a fault has hit the requests that a node was serving or waiting for.
func (s *story) interrupt(node string, fault *entry) {
	for _, e := range s.pending {
		if e.To == node && e.response == nil || e.Node == node {
			e.struck(fault)
		}
	}
}

// finishTraffic says which requests have no response, where replies stand, and which TCP segments can be steps.
func (s *story) finishTraffic() {
	for _, e := range s.pending {
		if e.arrived && !e.Lost && e.response == nil {
			e.note(notAnswered)
		}
	}
	for _, e := range s.entries {
		switch r := e.response; {
		case e.command && r != nil && r.arrived && r.Note == "" && !e.isLongBefore(r):
			r.Time, r.order = e.Time, e.order // a prompt reply is part of its command, whatever lies between
		case !e.segment:
		case e.Lost && e.role == attached:
			e.role = primary
		case s.spoken[route{e.Node, e.To}] && (!e.Lost || e.toNobody):
			e.role = attached
		}
	}
}

// numberExchanges gives each request of a story the same number as its response. A response names its request if
// another request on the same link lies between them.
func numberExchanges(chosen []*entry) {
	last, count := map[route]*entry{}, 0
	for _, e := range chosen {
		switch {
		case e.Kind == artifact.StepRequest:
			count++
			e.Exchange, last[route{e.Node, e.To}] = count, e
		case e.request != nil:
			if e.Exchange = e.request.Exchange; last[route{e.To, e.Node}] != e.request && e.request.transaction == nil {
				e.note(answersNote(e.request))
			}
		}
	}
}

func answersNote(request *entry) string { return "answers " + human.Shorten(request.Text, maxPollText) }
