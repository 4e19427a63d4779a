package timeline

import (
	"cmp"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/kernel"
)

const (
	lateAfter  = 50 * time.Millisecond // a message that takes this long is shown as late
	maxPending = 256                   // requests without a response that are followed
)

const aDuplicate = "a duplicate" // the note of a message that arrives again

// traffic is what the story follows of messages and requests.
type traffic struct {
	flying  recent[messageKey, []*entry] // by number on their link
	sent    recent[messageKey, *entry]   // by text, to recognize retransmissions
	pending []*entry                     // requests whose response has not arrived
	spoken  map[route]bool               // links whose protocol the trace has words for
	dials   map[route]bool               // links on which connections were asked for
	dialers map[route]*dialer
}

// route is one direction of a link.
type route struct{ from, to string }

type messageKey struct {
	route
	name string
}

// exchange is what an entry knows of its message.
type exchange struct {
	asked    string // of a request: how its response names it
	command  bool   // it is a request of Redis or SMTP
	callback bool   // it is a message of a callback node
	dialed   bool   // it is undecoded data from the end that has dialed
	timed    bool   // nothing but a timer led to it
	first    bool   // no other message lies between that timer and it
	segment  bool   // it is a TCP segment of which the trace has no words
	delayed  bool   // by a fault, or by a loss that TCP makes up for
	arrived  bool
	request  *entry // of a response
	response *entry // of a request
}

// answerTo splits what the trace says of an HTTP response into the status and the request.
var answerTo = regexp.MustCompile(`^(.*?) to ([A-Za-z]+ /.*)$`)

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
	return e
}

// send returns the entries for what a message carries.
func (s *story) send(r *kernel.Record, l route) []*entry {
	if get(r, "type") != "*stream.segment" {
		return []*entry{s.sendMessage(r, l)}
	}
	http, _ := r.Get("http")
	content, _ := r.Get("content")
	switch kind := get(r, "kind"); {
	case http.Text != "":
		return s.sendWords(l, http.Text, func(text string) *entry { return s.readHTTP(r, l, text, content.Text) })
	case content.Text != "":
		s.spoken[route{l.to, l.from}] = true
		return s.sendWords(l, content.Text, func(text string) *entry { return s.readCommand(r, l, text) })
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

// sendWords returns the entries for the requests and responses that a segment carries. read adds one of
// them, unless TCP sends the segment again.
func (s *story) sendWords(l route, words string, read func(text string) *entry) (list []*entry) {
	s.spoken[l] = true
	for text := range strings.SplitSeq(words, "; ") {
		key := messageKey{l, shown(text)}
		e := s.sent.get(key)
		if text == "" {
			continue
		}
		if e == nil || !s.repeats() {
			e = read(text)
		}
		s.sent.set(key, e)
		list = append(list, e)
	}
	return list
}

// readHTTP adds a request or a response of HTTP, with the beginning of its body.
func (s *story) readHTTP(r *kernel.Record, l route, text, body string) *entry {
	m := answerTo.FindStringSubmatch(text)
	if m == nil && (text[0] < '0' || text[0] > '9') {
		line := strings.TrimSuffix(shown(text), "?")
		return s.ask(r, l, line, strings.TrimSpace(line+" "+shown(body)))
	}
	status, asked := text, ""
	if m != nil {
		status, asked = m[1], strings.TrimSuffix(shown(m[2]), "?")
	}
	return s.respond(r, l, asked, shown(strings.TrimSuffix(status+": "+body, ": ")))
}

// readCommand adds a message of another protocol, such as "LLEN tasks" or "LLEN tasks → 3". A line in quotes
// is of a protocol that is not known, so it may need no reply.
func (s *story) readCommand(r *kernel.Record, l route, text string) *entry {
	asked, reply, isReply := strings.Cut(text, "→ ")
	switch {
	case isReply:
		asked = shown(strings.TrimSpace(asked))
		e := s.respond(r, l, asked, shown(reply))
		if e.request != nil && strings.HasPrefix(reply, "NOSCRIPT") {
			e.request.role = attached // the client sends the same command again, with its script
		}
		if e.request == nil { // such as a message for a subscriber
			e.role, e.Text = primary, strings.TrimSuffix(e.Text+" to "+asked, " to ")
		}
		return e
	case strings.HasPrefix(text, `"`):
		return s.addMessage(r, l, primary, shown(text))
	}
	e := s.ask(r, l, shown(text), shown(text))
	e.command = true
	return e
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

// ask adds a request that needs a response, which will name it as asked.
func (s *story) ask(r *kernel.Record, l route, asked, text string) *entry {
	e := s.addMessage(r, l, primary, text)
	e.asked = asked
	values := valuesOf(text)
	for _, served := range s.pending { // a shared value says more than the order of events
		if !served.servedBy(l.from) || served.flow == e.flow {
			continue
		}
		if served.Text == e.Text || shares(values, served.Text) && !s.serves(handler{l.from, e.flow}) {
			e.flow, e.timed, e.background = served.flow, served.timed, served.background
		}
	}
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

// respond adds the response to a request.
func (s *story) respond(r *kernel.Record, l route, asked, text string) *entry {
	e := s.addMessage(r, l, attached, text)
	e.Kind = artifact.StepResponse
	for _, request := range slices.Backward(s.pending) {
		same := request.Node == l.to && request.servedBy(l.from) && request.asked == asked
		if same && (e.request == nil || e.request.flow != s.now.flow) {
			e.request = request
		}
	}
	if line := s.sent.get(messageKey{route{l.to, l.from}, asked}); e.request == nil && line != nil && line.asked == "" && line.response == nil {
		e.request = line
	}
	request := e.request
	if request == nil {
		return e
	}
	e.flow, request.response, request.named = request.flow, e, request.named || e.named
	e.flow.answered = e.flow.answered || s.node(l.to).client
	e.join(request)
	return e
}

func (s *story) deliver(r *kernel.Record, e *entry) {
	if e.arrived {
		if get(r, "type") != "*stream.segment" {
			again := s.addMessage(r, route{e.Node, e.To}, min(e.role, detail), e.Text)
			again.flow, again.Note, again.topic, again.hit, again.by = e.flow, aDuplicate, e.topic, true, e.by
			again.callback, again.timed, again.background = true, e.timed, e.background
			again.join(e)
		}
		return
	}
	e.arrived = true
	if !e.segment {
		s.now = thread{flow: e.flow}
	}
	if e.Kind == artifact.StepRequest && !e.segment {
		s.node(r.Node).serving = true
	}
	if e.request != nil {
		s.pending = slices.DeleteFunc(s.pending, func(p *entry) bool { return p == e.request })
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
		e.struck(s.slowing(e.Node, e.To))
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
	e.delayed = r.Kind != "net/dup"
	switch reason := get(r, "reason"); {
	case r.Kind == "net/corrupt":
		e.note("corrupted")
	case r.Kind != "net/drop":
	case reason == "cut":
		e.Lost, e.Note = true, "lost: the link is cut"
	case fault == nil && reason != "loss" && s.node(e.To).down != nil:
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

// busyWith returns the flow of the last operation or request that a node has not finished, or nil.
func (s *story) busyWith(node string) *flow {
	if calls := s.node(node).calls; len(calls) > 0 {
		return calls[len(calls)-1].flow
	}
	for _, e := range slices.Backward(s.pending) {
		if e.servedBy(node) && !e.Lost {
			return e.flow
		}
	}
	return nil
}

// finishTraffic says which requests have no response, where replies stand, and which TCP segments can be steps.
func (s *story) finishTraffic() {
	for _, e := range s.pending {
		if e.arrived && !e.Lost && e.response == nil {
			e.note("not answered")
		}
	}
	for _, e := range s.entries {
		switch r := e.response; {
		case e.command && r != nil && r.arrived && r.Note == "" && !e.isLongBefore(r):
			r.Time, r.order = e.Time, e.order // a prompt reply is part of its command, whatever lies between
		case !e.segment:
		case e.Lost && e.role == attached:
			e.role = primary
		case s.spoken[route{e.Node, e.To}] && (!e.Lost || strings.HasSuffix(e.Note, " is down")):
			e.role = attached
		}
	}
}
