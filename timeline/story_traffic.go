package timeline

import (
	"cmp"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/history"
	"github.com/hmdsefi/faultline/kernel"
)

const (
	lateAfter  = 50 * time.Millisecond // a message that takes this long is shown as late
	maxPending = 256                   // requests without a response that are followed
)

const aDuplicate = "a duplicate" // the note of a message that arrives again

// traffic is what the story follows of messages, requests and SQL statements.
type traffic struct {
	flying       recent[messageKey, []*entry] // by number on their link
	sent         recent[messageKey, *entry]   // by text, to recognize retransmissions
	transactions recent[messageKey, *transaction]
	pending      []*entry       // requests whose response has not arrived
	spoken       map[route]bool // links whose protocol the trace has words for
}

// route is one direction of a link.
type route struct{ from, to string }

type messageKey struct {
	route
	name string
}

// exchange is what an entry knows of its message.
type exchange struct {
	topic       string // the same for the repeats of a request
	timed       bool   // nothing but a timer led to it
	first       bool   // no other message lies between that timer and it
	segment     bool   // it is a TCP segment of which the trace has no words
	delayed     bool   // by a fault, or by a loss that TCP makes up for
	arrived     bool
	request     *entry // of a response
	response    *entry // of a request
	transaction *transaction
}

// transaction is a SQL transaction.
type transaction struct {
	flow    *flow
	timed   bool
	last    *entry // statement
	changes bool   // it has written, waited or failed
}

// call is an operation of a client that is in progress.
type call struct {
	*entry
	response    *entry // the last one that has arrived
	id          int
	name, input string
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
	e.Node, e.To, e.topic, e.timed = l.from, l.to, text, s.now.timed || s.now.flow.timed
	e.first = s.now.timed
	return e
}

// send returns the entries for what a message carries.
func (s *story) send(r *kernel.Record, l route) (list []*entry) {
	if get(r, "type") != "*stream.segment" {
		name := cmp.Or(get(r, "kind"), get(r, "type"), "message")
		e := s.addMessage(r, l, detail, strings.TrimSpace(name[strings.LastIndexByte(name, '.')+1:]+" "+get(r, "content")))
		e.topic = name
		if calls := slices.Concat(s.node(l.from).calls, s.node(l.to).calls); len(calls) > 0 {
			e.role, e.timed = primary, false
			if !slices.ContainsFunc(calls, func(c *call) bool { return c.flow == e.flow }) {
				e.role = detail // another flow led to it
			}
		}
		return []*entry{e}
	}
	repeats := s.repeats()
	words, _ := r.Get("http")
	if get(r, "kind") == "syn" && !repeats && (!s.now.timed && !s.now.flow.timed || s.node(r.Node).client) {
		e := s.addMessage(r, l, attached, "connect") // a step only if it is lost
		e.segment = true
		return []*entry{e}
	}
	if words.Text == "" && get(r, "kind") == "data" && !repeats && !s.spoken[l] {
		e := s.addMessage(r, l, detail, "TCP data")
		e.segment = true
		return []*entry{e}
	}
	for text := range strings.SplitSeq(words.Text, "; ") {
		e := s.sent.get(messageKey{l, text})
		switch {
		case text == "":
			continue
		case e != nil && repeats:
		case answerTo.MatchString(text) || text[0] >= '0' && text[0] <= '9':
			e = s.respond(r, l, text)
		default:
			e = s.ask(r, l, shown(text))
		}
		s.spoken[l] = true
		s.sent.set(messageKey{l, text}, e)
		list = append(list, e)
	}
	return list
}

// repeats reports whether TCP sends by itself in this event, without a program, as when it repeats a segment.
func (s *story) repeats() bool {
	return !slices.ContainsFunc(s.event, func(r kernel.Record) bool { return !strings.HasPrefix(r.Kind, "net/") })
}

// ask adds an HTTP request.
func (s *story) ask(r *kernel.Record, l route, text string) *entry {
	e := s.addMessage(r, l, primary, strings.TrimSuffix(text, "?"))
	values := valuesOf(text)
	for _, served := range s.pending { // a shared value says more than the order of events
		if served.To == l.from && served.arrived && served.response == nil && served.flow != e.flow && (served.Text == e.Text ||
			shares(values, served.Text) && !slices.ContainsFunc(s.pending, func(p *entry) bool { return p.To == l.from && p.flow == e.flow })) {
			e.flow, e.timed = served.flow, served.timed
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

// respond adds an HTTP response.
func (s *story) respond(r *kernel.Record, l route, text string) *entry {
	status, asked := text, ""
	if m := answerTo.FindStringSubmatch(text); m != nil {
		status, asked = m[1], strings.TrimSuffix(shown(m[2]), "?")
	}
	e := s.addMessage(r, l, attached, shown(status))
	e.Kind, e.named = artifact.StepResponse, false
	for _, request := range slices.Backward(s.pending) {
		same := request.Node == l.to && request.To == l.from && request.Text == asked && request.arrived && request.response == nil
		if same && (e.request == nil || e.request.flow != s.now.flow) {
			e.request = request
		}
	}
	if request := e.request; request != nil {
		e.flow, request.response = request.flow, e
		e.join(request)
	}
	return e
}

func (s *story) deliver(r *kernel.Record, e *entry) {
	if e.arrived {
		if get(r, "type") != "*stream.segment" {
			again := s.addMessage(r, route{e.Node, e.To}, primary, e.Text)
			again.flow, again.Note, again.timed, again.hit, again.by = e.flow, aDuplicate, false, true, e.by
			again.with = []*entry{e}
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

// readConnection follows connections that are refused, reset, forgotten or cut short.
func (s *story) readConnection(r *kernel.Record) {
	l := route{get(r, "from"), get(r, "to")}
	fault := s.blame(r)
	switch {
	case r.Kind == "stream/short":
		s.add(r, artifact.StepAction, primary, fill("a {what} is cut short: {moved} of {@of bytes}", r, get)).struck(fault)
	case r.Kind == "stream/refuse":
		e := s.addMessage(r, l, primary, "connect to port "+get(r, "service"))
		e.Lost, e.Note, e.by = true, "refused", fault
	case (r.Kind == "stream/reset" || r.Kind == "stream/lost") && get(r, "by") == "fault":
		for _, e := range s.pending {
			if e.Node == l.from && e.To == l.to && !e.hit {
				e.struck(fault)
				e.note("its connection breaks")
			}
		}
		if t := s.transactions.get(messageKey{route: l}); t != nil && t.flow == s.now.flow && s.has("sql/reply") && t.last.response == nil {
			reply := s.answerStatement(r, t, "response")
			reply.Lost, reply.Note = true, "lost: the connection breaks"
			reply.struck(fault)
		}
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
		if e.To == node && e.arrived && !e.Lost && e.response == nil {
			return e.flow
		}
	}
	return nil
}

var transactionNumber = regexp.MustCompile(`transaction (\d+) of \S+`)

func (s *story) readSQL(r *kernel.Record) {
	l, number := route{get(r, "client"), shown(r.Node)}, get(r, "transaction")
	s.node(r.Node).database = true
	if l.from == "" {
		return
	}
	s.spoken[l], s.spoken[route{l.to, l.from}] = true, true
	t := s.transactions.get(messageKey{l, number})
	if t == nil || number == "" {
		t = &transaction{flow: s.now.flow, timed: s.now.timed || s.now.flow.timed}
		if s.now.timed && !t.flow.timed && !s.serves(handler{l.from, t.flow}) {
			t.flow = &flow{timed: true}
		}
		s.transactions.set(messageKey{l, number}, t)
	}
	s.now.flow = t.flow
	s.transactions.set(messageKey{route: l}, t) // the last one of its client
	t.changes = t.changes || r.Kind != "sql/statement"
	name := ""
	if number != "" {
		name = "T" + number + ": "
	}
	switch text := get(r, "text"); {
	case r.Kind == "sql/statement":
		t.last = s.addMessage(r, l, primary, name+statementOf(r))
		t.last.topic, t.last.transaction, t.last.timed = t.last.Text[len(name):], t, t.timed
		if lower := strings.ToLower(text); lower == "begin" || lower == "begin isolation level read committed" {
			t.last.role = attached // the number of the transaction says it
		}
	case t.last == nil: // the connection is refused
		t.last = s.addMessage(r, l, primary, "connect")
		s.answerStatement(r, t, "ERROR: "+text)
	case r.Kind == "sql/error":
		s.answerStatement(r, t, name+"ERROR: "+text)
	case r.Kind == "sql/commit":
		t.last.note("committed")
	case r.Kind == "sql/wait":
		t.last.note("waits for a lock held by " + transactionNumber.ReplaceAllString(cmp.Or(get(r, "holder"), "another session"), "T$1"))
	}
}

var (
	withArguments = regexp.MustCompile(`^(.*\$\d.*?) \[(.*)\]$`)
	argument      = regexp.MustCompile(`'(?:[^']|'')*'…?|[^,\s]+`)
	placeholder   = regexp.MustCompile(`\$\d+`)
)

// statementOf returns a SQL statement in one line, with its arguments in place of $1, $2 and so on.
func statementOf(r *kernel.Record) string {
	a, _ := r.Get("text")
	text := strings.Join(strings.Fields(a.Text), " ")
	m := withArguments.FindStringSubmatch(text)
	if m == nil {
		return shown(text)
	}
	arguments := argument.FindAllString(m[2], -1)
	return shown(placeholder.ReplaceAllStringFunc(m[1], func(name string) string {
		if n, _ := strconv.Atoi(name[1:]); n >= 1 && n <= len(arguments) {
			return arguments[n-1]
		}
		return name
	}))
}

// answerStatement adds the response to the last statement of a transaction.
func (s *story) answerStatement(r *kernel.Record, t *transaction, text string) *entry {
	e := s.addMessage(r, route{t.last.To, t.last.Node}, attached, text)
	e.Kind, e.request, t.last.response = artifact.StepResponse, t.last, e
	e.join(t.last)
	return e
}

func (s *story) readOperation(r *kernel.Record) {
	n, id := s.node(r.Node), count(r, "op")
	switch i := slices.IndexFunc(n.calls, func(c *call) bool { return c.id == id }); {
	case r.Kind == "op/invoke":
		if last := len(n.calls) - 1; last < 0 || n.calls[last].Event != r.Event { // calls of one event go together
			s.now = thread{flow: &flow{operation: true, served: true}}
		}
		s.now.flow.about = s.now.flow.about || slices.Contains(s.about, id)
		c := &call{id: id}
		if !isNil(r, "input") {
			c.input = get(r, "input")
		}
		c.name = get(r, "function") + "(" + c.input + ")"
		c.entry = s.add(r, artifact.StepAction, primary, "calls "+c.name)
		n.calls = append(n.calls[max(len(n.calls)-maxPending, 0):], c)
	case r.Kind == "op/return" && i >= 0:
		s.now.flow = n.calls[i].flow
		s.finishCall(r, n.calls[i])
		n.calls = slices.Delete(n.calls, i, i+1)
	}
}

// finishCall adds the result of an operation, to its response if that has just arrived.
func (s *story) finishCall(r *kernel.Record, c *call) {
	output := ""
	if !isNil(r, "output") {
		output = get(r, "output")
	}
	ops := s.a.Operations
	if i, ok := slices.BinarySearchFunc(ops, c.id, func(op history.Operation, id int) int { return cmp.Compare(op.ID, id) }); ok {
		output = cmp.Or(shown(ops[i].Reason), output)
	}
	status := history.Status(get(r, "status"))
	text := c.name + " returns " + cmp.Or(output, "ok")
	if c.flow.failed = status != history.OK; c.flow.failed {
		verb := " has no result: "
		if status == history.Fail {
			verb = " fails: "
		}
		text = strings.TrimSuffix(c.name+verb+requestInError.ReplaceAllString(output, ""), ": ")
	}
	switch response := c.response; {
	case response == nil || response.flow != c.flow:
		e := s.add(r, artifact.StepAction, primary, text)
		if c.role == primary {
			e.join(c.entry)
		}
	case output != "" && !strings.Contains(" "+response.Text+" ", " "+output+" "):
		response.note(text)
	}
}

// requestInError is how an error of package net/http repeats its request.
var requestInError = regexp.MustCompile(`^[A-Z][a-z]+ "[^"]*": `)

// finishTraffic says which requests have no response, and which TCP segments can be steps.
func (s *story) finishTraffic() {
	for _, e := range s.pending {
		if e.arrived && !e.Lost && e.response == nil {
			e.note("not answered")
		}
	}
	for _, e := range s.entries {
		switch {
		case !e.segment:
		case e.Lost && e.role == attached:
			e.role = primary
		case !e.Lost && s.spoken[route{e.Node, e.To}]:
			e.role = attached
		}
	}
}
