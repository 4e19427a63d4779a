package timeline_test

import (
	"errors"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/history"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/kernel/fact"
	"github.com/hmdsefi/faultline/timeline"
)

// tale makes an artifact of records, one event each unless they have a number.
type tale struct {
	records []kernel.Record
	logs    []artifact.LogLine
	shrunk  bool
	waited  time.Duration // besides the millisecond of each record

	old        bool                   // the records have no facts
	stored     *testing.T             // if it is set, the artifact is written and read again, so that it gets facts for its sentences
	connection uint64                 // the number of the connection that the next requests use
	requests   map[string]fact.Packet // the last request with each text
	goroutine  fact.Goroutine         // that runs in the next events; zero for none
}

// now returns the time of the next record.
func (t *tale) now() time.Duration { return time.Duration(len(t.records))*time.Millisecond + t.waited }

func (t *tale) say(node, kind string, attrs ...kernel.Attr) {
	if t.old {
		attrs = fact.Without(attrs)
	}
	n := uint64(len(t.records))
	t.records = append(t.records, kernel.Record{Index: n, Event: n + 1, Cause: n, Time: kernel.Time(t.now()), Node: node, Boot: 1, Kind: kind, Attrs: attrs})
}

// also says something in the same event.
func (t *tale) also(node, kind string, attrs ...kernel.Attr) {
	t.say(node, kind, attrs...)
	last := &t.records[len(t.records)-1]
	last.Event, last.Time = t.records[len(t.records)-2].Event, t.records[len(t.records)-2].Time
}

func (t *tale) fault(id, kind, nodes string) {
	t.say("", "fault/fire", kernel.Str("fault", id), kernel.Str("kind", kind), kernel.Str("nodes", nodes))
}

// log prints a line in the last event.
func (t *tale) log(node string, boot int, text string) {
	last := t.records[len(t.records)-1]
	t.logs = append(t.logs, artifact.LogLine{Time: last.Time, Event: last.Event, Node: node, Boot: boot, Text: text})
}

func (t *tale) boot(node string, number int) {
	t.say(node, "node/boot")
	t.records[len(t.records)-1].Boot = number
}

// wait lets virtual time pass.
func (t *tale) wait(d time.Duration) { t.waited += d }

// turns ends an event in which the tale's goroutine has run.
func (t *tale) turns(node string) {
	if t.goroutine.Number == 0 {
		t.also(node, "go/turns")
		return
	}
	t.also(node, "go/turns", fact.Ran.Attr([]fact.Goroutine{t.goroutine}))
}

// transmit sends a segment with a message, and with the words that describe it. A response answers the last request
// that has the text m.Asked. The segment arrives, unless there is a reason to drop it.
func (t *tale) transmit(from, to string, m fact.Message, words kernel.Attr, reason ...string) {
	m.Serial = uint64(len(t.records) + 1)
	p := fact.Packet{Connection: fact.Connection{Dialer: from, Number: t.connection}, Writer: t.goroutine}
	if m.Kind == fact.Response {
		asked := t.requests[to+from+m.Asked]
		p.Connection, m.Exchange = asked.Connection, asked.Messages[0].Exchange
	} else {
		m.Exchange, m.Access = m.Serial, accessOf(m.Text)
	}
	p.Messages = []fact.Message{m}
	if t.requests == nil {
		t.requests = map[string]fact.Packet{}
	}
	t.requests[from+to+m.Text] = p
	segment := []kernel.Attr{
		str("from", from), str("to", to), num("id", int64(len(t.records))),
		str("type", "*stream.segment"), str("kind", "data"), words,
	}
	t.say(from, "net/send", append(slices.Clip(segment), fact.Sent.Attr(p))...)
	t.turns(from)
	if len(reason) > 0 {
		t.also(from, "net/drop", append(segment, str("reason", reason[0]))...)
		return
	}
	t.say(to, "net/deliver", segment...)
}

// objectOf matches the table of a statement, or else the second word of a request, and a value in quotes.
var objectOf = regexp.MustCompile(`^(\w+) (?:INTO |(?:\S+ )?FROM )?([^\s?]+)(?:.*'(\w+)')?`)

// accessOf stands in for the decoders of requests and statements.
func accessOf(text string) fact.Access {
	m := objectOf.FindStringSubmatch(text)
	switch {
	case m == nil:
		return fact.Access{}
	case m[1] == "POST":
		return fact.Access{Changes: true}
	}
	reads := slices.Contains([]string{"GET", "LLEN", "TYPE", "SELECT"}, m[1])
	return fact.Access{Objects: []fact.Object{{Name: m[2], Part: m[3]}}, Changes: !reads}
}

// send sends HTTP, such as "GET /" or "200 OK to GET /". It arrives, unless there is a reason to drop it.
func (t *tale) send(from, to, http string, reason ...string) {
	m := fact.Message{Kind: fact.Request, HTTP: true, Text: http}
	if status, asked, ok := strings.Cut(http, " to "); ok {
		m.Kind, m.Text, m.Asked = fact.Response, status, asked
	}
	t.transmit(from, to, m, str("http", http), reason...)
}

// ask sends a request after a timer, and its response.
func (t *tale) ask(from, to, request string, reason ...string) {
	t.say(from, "timer")
	t.send(from, to, request)
	t.send(to, from, "200 OK to "+request, reason...)
}

// command sends a request of a protocol other than HTTP after a timer, and its reply if it has one.
func (t *tale) command(from, to, request, reply string) {
	t.say(from, "timer")
	m := fact.Message{Kind: fact.Request, Text: request}
	if strings.HasPrefix(request, `"`) {
		m.Kind = fact.Line
	}
	t.transmit(from, to, m, str("content", request))
	if reply != "" {
		m = fact.Message{Kind: fact.Response, Text: reply, Asked: request}
		t.transmit(to, from, m, str("content", request+" → "+reply))
	}
}

// sql runs a statement of a session of app after a timer. The statement waits if it has no result.
func (t *tale) sql(session, text, result string, commits bool) (transaction []kernel.Attr) {
	transaction = []kernel.Attr{str("client", "app"), num("transaction", int64(len(t.records)))}
	statement := []kernel.Attr{
		str("text", text), str("session", session), str("brief", text),
		fact.Uses.Attr(accessOf(text)), fact.Via.Attr(fact.Connection{Dialer: "app"}),
	}
	t.say("app", "timer")
	t.say("db", "sql/statement", slices.Concat(transaction, statement)...)
	if commits {
		t.say("db", "sql/commit", transaction...)
	}
	if result != "" {
		t.say("db", "sql/reply", str("session", session), str("result", result), fact.NoRows.Attr(result == "no rows"))
	}
	return transaction
}

// crash kills a node and starts it again, in the run that has the fault.
func (t *tale) crash(node string, happens bool) {
	if happens {
		t.fault("k", "kill", node)
		t.also(node, "node/kill")
		t.boot(node, 2)
	}
}

// story returns the story without its times and its alignment, in one line.
func (t *tale) story(node, message string, ops ...history.Operation) string {
	return words(timeline.Story(t.artifact(node, message, ops...)))
}

func (t *tale) artifact(node, message string, ops ...history.Operation) *artifact.Artifact {
	last := t.records[len(t.records)-1].Event
	r := &artifact.Report{Result: artifact.Failed, Test: "T", Failure: &artifact.Failure{Kind: "invariant", Check: "c", Message: message, Event: last, Node: node}}
	if r.Failure.Time = artifact.Duration(t.records[len(t.records)-1].Time); node == "" {
		r.Failure.Kind = "final"
	}
	if t.shrunk {
		r.Variant = artifact.ShrunkVariant
	}
	r.Groups = []artifact.Group{{Name: "clients", Nodes: []string{"c1"}}}
	a := artifact.InMemory(r, nil, ops, slices.Values(t.records))
	if t.stored != nil {
		a = reread(t.stored, r, t.records)
	}
	a.Logs = t.logs
	return a
}

// reread writes an artifact, and returns what is read from it.
func reread(t *testing.T, r *artifact.Report, records []kernel.Record) *artifact.Artifact {
	t.Helper()
	r.Package = "p"
	w, err := artifact.Create(t.TempDir(), artifact.Key{Package: r.Package, Test: r.Test, Variant: r.Variant})
	if err != nil {
		t.Fatal(err)
	}
	if err := errors.Join(w.Trace(slices.Values(records)), w.Report(r)); err != nil {
		t.Fatal(err)
	}
	dir, err := w.Commit()
	if err != nil {
		t.Fatal(err)
	}
	a, err := artifact.Read(dir)
	if err != nil {
		t.Fatal(err)
	}
	return a
}
