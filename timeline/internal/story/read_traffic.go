package story

import (
	"cmp"
	"slices"
	"strings"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/kernel/fact"
	"github.com/hmdsefi/faultline/timeline/internal/draw"
	"github.com/hmdsefi/faultline/timeline/internal/mention"
	"github.com/hmdsefi/faultline/timeline/internal/phrase"
)

// maxPending is how many requests without a response are followed.
const maxPending = 256

const noResponse = "no response"

// trafficReader reads messages, requests and responses.
type trafficReader struct {
	*cursor
	faults *faultReader

	flying  recent[messageKey, []*entry]    // by number on their link
	sent    recent[onConnection, *entry]    // by serial number, to recognize retransmissions
	asked   recent[onConnection, *entry]    // requests, by exchange
	writers recent[fact.Connection, thread] // who has written the dialer's latest packet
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
	hasTask   bool // see cursor.flowOf
	command   bool // it is a request of Redis or SMTP
	callback  bool // it is a message of a callback node
	dialed    bool // it is undecoded data from the end that has dialed
	timed     bool // nothing but a timer led to it
	first     bool // no other message lies between that timer and it
	segment   bool // it is a TCP segment of which the trace has no words
	delayed   bool // by a fault, or by a loss that TCP makes up for
	arrived   bool
	duplicate bool   // it has arrived before
	spoiled   bool   // see faultReader.strikeCall
	toNobody  bool   // it was lost because its receiver was down
	request   *entry // of a response
	response  *entry // of a request
}

func (rd *trafficReader) readMessage(r *kernel.Record) {
	l := route{cmp.Or(phrase.Attr(r, "from"), phrase.Shown(r.Node)), cmp.Or(phrase.Attr(r, "to"), phrase.Shown(r.Node))}
	key := messageKey{l, phrase.Attr(r, "id")}
	switch r.Kind {
	case "net/send":
		if list := rd.send(r, l); list != nil {
			rd.flying.set(key, list)
		}
	case "net/deliver":
		for _, e := range rd.flying.get(key) {
			rd.deliver(r, e)
		}
	case "net/drop", "net/delay", "net/dup", "net/corrupt":
		fault, list := rd.faults.blame(r), rd.flying.get(key)
		if list == nil && fault == nil && phrase.Attr(r, "reason") == "loss" { // a segment without data
			list = []*entry{rd.addMessage(r, l, detail, "TCP "+phrase.Attr(r, "kind"))}
		}
		for _, e := range list {
			rd.disturb(r, e, fault)
		}
	}
}

func (rd *trafficReader) addMessage(r *kernel.Record, l route, role role, text string) *entry {
	e := rd.add(r, artifact.StepRequest, role, text)
	e.Node, e.To, e.timed, e.first = l.from, l.to, rd.now.timed || rd.now.flow.timed, rd.now.timed
	e.background = rd.inBackground(l.from)
	if f, _ := rd.faults.recordedFault(r); f != nil {
		e.slowedBy = f.entry
	}
	return e
}

// send returns the entries for what a message carries.
func (rd *trafficReader) send(r *kernel.Record, l route) []*entry {
	if !fact.IsPacket(r) {
		return []*entry{rd.sendMessage(r, l)}
	}
	packet, _ := fact.Sent.Of(r)
	defer rd.actAs(r, packet.Writer, packet.For)()
	rd.now.lines = packet.Lines
	if packet.Dialer == r.Node {
		rd.writers.set(packet.Connection, rd.now)
	}
	switch kind := phrase.Attr(r, "kind"); {
	case len(packet.Messages) > 0:
		return rd.sendPacket(r, l, packet)
	case rd.repeats():
	case kind == "syn":
		e := rd.addMessage(r, l, attached, "connect") // a step only if it is lost
		e.segment, rd.dials[l] = true, true
		return []*entry{e}
	case kind == "data" && !rd.spoken[l]:
		e := rd.addMessage(r, l, detail, "TCP data")
		e.segment, e.dialed = true, rd.dials[l]
		return []*entry{e}
	}
	return nil
}

// sendMessage adds the message of a callback node. It is a detail, unless it is part of a client's operation.
func (rd *trafficReader) sendMessage(r *kernel.Record, l route) *entry {
	name := cmp.Or(phrase.Attr(r, "kind"), phrase.Attr(r, "type"), "message")
	name = name[strings.LastIndexByte(name, '.')+1:]
	e := rd.addMessage(r, l, detail, strings.TrimSpace(name+" "+phrase.Attr(r, "content")))
	calls := slices.Concat(rd.node(l.from).calls, rd.node(l.to).calls)
	e.callback, e.timed = true, e.timed && len(calls) == 0
	if slices.ContainsFunc(calls, func(c *call) bool { return c.flow == e.flow }) {
		e.role = primary
	} else {
		e.topic = name
	}
	return e
}

// sendPacket returns the entries for the messages in a packet. It adds those that TCP sends for the first time.
func (rd *trafficReader) sendPacket(r *kernel.Record, l route, p fact.Packet) (list []*entry) {
	back := route{l.to, l.from}
	for _, m := range p.Messages {
		rd.spoken[l], rd.spoken[back] = true, rd.spoken[back] || !m.HTTP
		serial := onConnection{l, p.Connection, m.Serial}
		if m.Kind == fact.Response && l == back { // both ends are on one node
			serial.to = ""
		}
		e := rd.sent.get(serial)
		if e != nil {
			list = append(list, e)
			continue
		}
		if m.Kind == fact.Response {
			e = rd.respond(r, l, m, rd.asked.get(onConnection{back, p.Connection, m.Exchange}))
		} else {
			e = rd.ask(r, l, m)
			rd.asked.set(onConnection{l, p.Connection, m.Exchange}, e)
		}
		e.connection, e.lines, e.access = p.Connection, m.Lines, m.Access
		rd.faults.strikeCall(e)
		rd.sent.set(serial, e)
		list = append(list, e)
	}
	return list
}

// readMail adds a mail that a mail server has accepted, unless it is a request that was decoded on the wire.
func (rd *trafficReader) readMail(r *kernel.Record) {
	l := route{phrase.Attr(r, "client"), phrase.Shown(r.Node)}
	if slices.ContainsFunc(rd.pending, func(e *entry) bool { return e.Node == l.from && e.servedBy(l.to) }) {
		return
	}
	rd.spoken[l], rd.spoken[route{l.to, l.from}] = true, true
	rd.addMessage(r, l, primary, phrase.Fill("mail to {to}[: {subject}]", r, phrase.Attr)).Note = "accepted"
}

// repeats reports whether TCP sends by itself in this event, without a program, as when it repeats a segment.
func (rd *trafficReader) repeats() bool {
	return !slices.ContainsFunc(rd.event, func(r kernel.Record) bool { return !strings.HasPrefix(r.Kind, "net/") })
}

// ask adds a request.
func (rd *trafficReader) ask(r *kernel.Record, l route, m fact.Message) *entry {
	text := phrase.Shown(m.Text)
	if m.HTTP {
		text = strings.TrimSpace(strings.TrimSuffix(text, "?") + " " + phrase.Shown(m.Body))
	}
	e := rd.addMessage(r, l, primary, text)
	if m.Kind == fact.Line {
		return e
	}
	e.command, e.isHTTP = !m.HTTP, m.HTTP
	n := rd.node(r.Node)
	e.timed = e.timed && !n.client && len(n.calls) == 0
	e.flow.served = e.flow.served || n.client
	for _, c := range n.calls {
		if c.flow == e.flow && !slices.ContainsFunc(mention.Words(c.input), func(word string) bool { return !strings.Contains(text, strings.Trim(word, "-")) }) {
			c.role = attached // the request says it all
		}
	}
	rd.pending = append(rd.pending[max(len(rd.pending)-maxPending, 0):], e)
	return e
}

// servedBy reports whether an entry is a request that a node has got and not answered.
func (e *entry) servedBy(node string) bool { return e.To == node && e.arrived && e.response == nil }

// respond adds the response to a request, which is nil if the trace does not have it.
func (rd *trafficReader) respond(r *kernel.Record, l route, m fact.Message, request *entry) *entry {
	e := rd.addMessage(r, l, attached, phrase.Shown(strings.TrimSuffix(m.Text+": "+m.Body, ": ")))
	e.Kind, e.request = artifact.StepResponse, request
	if request == nil {
		if !m.HTTP { // such as a message for a subscriber
			e.role, e.Text = primary, strings.TrimSuffix(e.Text+" to "+phrase.Shown(m.Asked), " to ")
		}
		return e
	}
	if strings.HasPrefix(m.Text, "NOSCRIPT") {
		request.role = attached // a client of Redis sends the same command again, with its script
	}
	e.flow, request.response, request.named = request.flow, e, request.named || e.named
	request.foundNothing = m.Empty
	request.withdraw(noResponse) // the process has written the answer just before its crash
	e.flow.answered = e.flow.answered || rd.node(l.to).client
	e.join(request)
	return e
}

func (rd *trafficReader) deliver(r *kernel.Record, e *entry) {
	if e.arrived {
		if !fact.IsPacket(r) {
			again := rd.addMessage(r, route{e.Node, e.To}, min(e.role, detail), e.Text)
			again.flow, again.Note, again.topic, again.hit, again.by = e.flow, "a duplicate", e.topic, true, e.by
			again.duplicate, again.callback, again.timed, again.background = true, true, e.timed, e.background
			again.join(e)
		}
		return
	}
	e.arrived = true
	if !e.segment {
		rd.now = thread{flow: e.flow}
	}
	if e.Kind == artifact.StepRequest && !e.segment {
		rd.node(r.Node).serving, rd.now.unreadAt = true, r.Node
	}
	if e.request != nil {
		rd.pending = slices.DeleteFunc(rd.pending, func(p *entry) bool { return p == e.request })
	}
	if e.spoiled {
		return
	}
	if !e.segment && slices.ContainsFunc(rd.event, func(r kernel.Record) bool { return r.Kind == "net/send" && phrase.Attr(&r, "kind") == "reset" }) {
		e.Lost, e.Note = true, cmp.Or(e.Note, "its connection is closed")
		return
	}
	if e.Lost { // TCP has sent it again
		e.Lost, e.Note = false, ""
	}
	switch took := r.Time.Sub(kernel.Time(e.Time)); {
	case took < draw.LateAfter && !e.delayed:
	case e.Kind == artifact.StepResponse || rd.node(e.Node).crashed > e.order:
		e.note("arrives " + rounded(took).String() + " later")
	default: // what the receiver has done meanwhile matters
		rd.added++
		e.Time, e.Event, e.Record, e.order = artifact.Duration(r.Time), r.Event, r.Index, rd.added
		e.note("sent " + rounded(took).String() + " earlier")
		e.struck(cmp.Or(e.slowedBy, rd.faults.slowing(e.Node, e.To)))
	}
	for _, c := range rd.node(r.Node).calls {
		if e.Kind == artifact.StepResponse {
			c.response = e
		}
	}
}

// disturb applies a record that says what the network did to a message.
func (rd *trafficReader) disturb(r *kernel.Record, e *entry, fault *entry) {
	if e.arrived {
		return
	}
	e.delayed, e.toNobody = r.Kind != "net/dup", false
	switch reason := phrase.Attr(r, "reason"); {
	case r.Kind == "net/corrupt":
		e.note("corrupted")
	case r.Kind != "net/drop":
	case reason == "cut":
		e.Lost, e.Note = true, "lost: the link is cut"
	case fault == nil && reason != "loss" && rd.node(e.To).down != nil:
		e.toNobody = true
		e.Lost, e.Note, fault = true, "lost: "+e.To+" is down", rd.node(e.To).down.by
	default:
		e.Lost, e.Note = true, "lost"
	}
	if e.struck(fault); fault == nil && !slices.Contains(rd.strays, e) && len(rd.strays) <= maxDecisions {
		rd.strays = append(rd.strays, e)
	}
}

// finishTraffic says which requests have no response, where replies stand, and which TCP segments can be steps.
func (rd *trafficReader) finishTraffic() {
	for _, e := range rd.pending {
		if e.arrived && !e.Lost && e.response == nil && !rd.isCut() {
			e.note(noResponse)
		}
	}
	for _, e := range rd.entries {
		switch r := e.response; {
		case e.command && r != nil && r.arrived && r.Note == "" && !e.isLongBefore(r):
			r.Time, r.order = e.Time, e.order // a prompt reply is part of its command, whatever lies between
		case !e.segment:
		case e.Lost && e.role == attached:
			e.role = primary
		case rd.spoken[route{e.Node, e.To}] && (!e.Lost || e.toNobody):
			e.role = attached
		}
	}
}
