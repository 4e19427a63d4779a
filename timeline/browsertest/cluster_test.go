package browsertest

import (
	"fmt"
	"slices"
	"time"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/history"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/kernel/fact"
	"github.com/hmdsefi/faultline/timeline"
)

const missedValue = "k4-c3-11z"

// cluster records a run of a workload, one event at a time.
type cluster struct {
	records []kernel.Record
	ops     []history.Operation
	now     history.Point
	cause   uint64
	sent    int64
}

// event begins an event that the event before has caused.
func (c *cluster) event(ms time.Duration) {
	c.cause = c.now.Event
	c.now = history.Point{Time: ms * time.Millisecond, Event: c.now.Event + 1}
}

func (c *cluster) say(node, kind string, attrs ...kernel.Attr) uint64 {
	index := uint64(len(c.records))
	c.records = append(c.records, kernel.Record{Index: index, Time: kernel.Time(c.now.Time), Event: c.now.Event, Cause: c.cause,
		Node: node, Boot: 1, Kind: kind, Attrs: attrs})
	return index
}

func (c *cluster) invoke(client, function, input string) int {
	id := len(c.ops)
	c.ops = append(c.ops, history.Operation{ID: id, Process: client, Function: function, Input: input, Invoke: c.now})
	c.say(client, "op/invoke", kernel.Int("op", int64(id)), kernel.Str("function", function), kernel.Str("input", input))
	return id
}

func (c *cluster) answer(id int, output string) uint64 {
	op := &c.ops[id]
	op.Status, op.Output, op.Return = history.OK, output, c.now
	return c.say(op.Process, "op/return", kernel.Int("op", int64(id)), kernel.Str("status", "ok"), kernel.Str("output", output))
}

// send sends an HTTP message, and returns its record and what delivers it.
func (c *cluster) send(from, to string, m fact.Message) (record uint64, deliver func()) {
	c.sent++
	m.HTTP, m.Serial = true, uint64(c.sent)
	dialer := map[fact.MessageKind]string{fact.Request: from, fact.Response: to}[m.Kind]
	packet := fact.Packet{Connection: fact.Connection{Dialer: dialer, Number: m.Exchange}, Messages: []fact.Message{m}}
	common := []kernel.Attr{kernel.Int("id", c.sent), kernel.Str("type", "*stream.segment"), kernel.Str("kind", "data"), kernel.Str("http", m.Text)}
	record = c.say(from, "net/send", slices.Concat([]kernel.Attr{kernel.Str("to", to)}, common, []kernel.Attr{fact.Sent.Attr(packet)})...)
	return record, func() { c.say(to, "net/deliver", append([]kernel.Attr{kernel.Str("from", from)}, common...)...) }
}

// call makes an operation whose response main.go:85 sends, and returns the record of that response.
func (c *cluster) call(ms time.Duration, server, function, input, output string) uint64 {
	c.event(ms)
	id := c.invoke("client", function, input)
	_, deliver := c.send("client", server, fact.Message{Kind: fact.Request, Exchange: uint64(id + 1), Text: function + " /" + input})
	c.event(ms + 2)
	deliver()
	c.say(server, "disk/open", kernel.Str("file", "db"))
	response, deliver := c.send(server, "client", fact.Message{Kind: fact.Response, Exchange: uint64(id + 1), Text: "200 OK", Body: output, Lines: []string{"main.go:85"}})
	c.event(ms + 4)
	deliver()
	c.answer(id, output)
	return response
}

func role(node string, has bool) kernel.Attr {
	return fact.Roles.Attr([]fact.RoleChange{{Node: node, Role: "leader", Has: has}})
}

// staleRead is a run in which kv-0 is paused, kv-1 takes over and confirms a write, and kv-0 then serves an old value.
// The final check comes much later.
func staleRead() *artifact.Artifact {
	c := &cluster{}
	servers, clients := []string{"kv-0", "kv-1", "kv-2"}, []string{"client", "burst"}
	for i := range 11 {
		clients = append(clients, fmt.Sprint("idle-", i))
	}
	c.event(0)
	for _, node := range slices.Concat(servers, clients) {
		c.say(node, "node/boot")
	}
	c.event(10)
	c.say("kv-0", "timer", role("kv-0", true))
	c.call(20, "kv-0", "get", "k1", "nothing")
	c.event(100)
	c.say("", "fault/fire", kernel.Str("fault", "pause#1"), kernel.Str("kind", "pause"), kernel.Str("nodes", "kv-0"), kernel.Dur("for", 22612*time.Millisecond))
	c.say("kv-0", "node/pause")
	c.event(200)
	c.say("kv-1", "timer", role("kv-1", true))
	c.call(210, "kv-1", "put", "k4="+missedValue, "done")
	c.event(216)
	written := c.say("kv-2", "disk/write", kernel.Str("file", "db"), kernel.Int("off", 0), kernel.Int("len", 8))
	c.event(220)
	first := len(c.ops)
	for i := range 5 {
		c.invoke("burst", "put", fmt.Sprint("b", i))
	}
	c.event(280)
	for i := range 5 {
		c.answer(first+i, "done")
	}
	c.event(300)
	c.say("", "fault/quiet")
	c.say("kv-0", "node/resume")
	response := c.call(302, "kv-0", "get", "k4", "nothing")
	c.event(320)
	c.say("kv-0", "timer", role("kv-0", false))
	c.say("burst", "go/exit", kernel.Int("code", 0))
	c.event(37_000)
	write, read := &c.ops[1], &c.ops[len(c.ops)-1]
	message := fmt.Sprintf("a read is stale\n%v\n%v", read, write)
	c.say("", "fail", kernel.Str("kind", "final"), kernel.Str("check", "linearizable"), kernel.Str("message", message))

	source := &artifact.Source{Place: "main.go:85", File: "/src/main.go", Code: "\tw.Write(value)"}
	fate := artifact.Fate{
		Headline:   "a read is stale: kv-0 returned nothing for k4",
		Operations: []int{write.ID, read.ID},
		Steps: []artifact.FateStep{
			{Time: artifact.Duration(write.Return.Time), Text: "kv-1 confirmed k4 = " + missedValue},
			{Time: artifact.Duration(304 * time.Millisecond), Record: response, Text: "kv-0 responded without it", Place: source.Place, Source: source},
		},
		Values: []artifact.Trail{{Value: missedValue, Sightings: []artifact.Sighting{
			{Kind: artifact.ValueWritten, Time: artifact.Duration(216 * time.Millisecond), Record: written, Node: "kv-2", File: "db"},
		}}},
	}
	report := &artifact.Report{
		Result:  artifact.Failed,
		Test:    "TestStore",
		Failure: &artifact.Failure{Kind: "final", Check: "linearizable", Message: message, Time: artifact.Duration(c.now.Time), Event: c.now.Event},
		Fates:   []artifact.Fate{fate},
		Groups:  []artifact.Group{{Name: "servers", Nodes: servers}, {Name: "clients", Nodes: clients}},
		Run:     artifact.RunStats{Time: artifact.Duration(c.now.Time), Events: c.now.Event},
	}
	a := artifact.InMemory(report, nil, c.ops, slices.Values(c.records))
	a.Logs = []artifact.LogLine{{Event: 2, Node: "kv-0", Text: "election won"}, {Event: 7, Node: "kv-1", Text: "election won"}}
	report.Steps = timeline.StorySteps(a, timeline.StoryOptions{})
	for i, s := range report.Steps {
		if s.Sender != nil {
			report.Steps[i].Sender = source
		}
	}
	return a
}
