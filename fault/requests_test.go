package fault

import (
	"testing"

	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/simnet"
)

// The dialer sends the same bytes for two seconds, so only the first request is new.
func TestNewRequestIsNoPoll(t *testing.T) {
	for _, c := range []struct {
		when Trigger
		want Outcome
	}{
		{Trigger{Op: opSend, Message: NewRequest}, Fired},
		{Trigger{Op: opReceive, Message: NewRequest, Node: "n2"}, Fired},
		{Trigger{Op: opSend, Message: NewRequest, Nth: 2}, ""},
		{Trigger{Op: opSend, Message: "data", Nth: 2}, Fired},
	} {
		if _, in := streamScript(t, Fault{Kind: Kill, When: c.when}); in.Faults()[0].Outcome != c.want {
			t.Errorf("a fault at %+v is %q, want %q", c.when, in.Faults()[0].Outcome, c.want)
		}
	}
}

func TestRecoveryRequestNeedsARestart(t *testing.T) {
	second := Fault{Kind: PowerLoss, At: at(300), When: Trigger{Op: opSend, Message: RecoveryRequest}}
	for _, c := range []struct {
		name  string
		first Fault
		want  Outcome
	}{
		{"the dialer restarts", Fault{Kind: Kill, At: at(500), For: at(10), Target: Target{Nodes: []string{"n1"}}}, Fired},
		{"it has restarted before", Fault{Kind: Kill, At: at(280), For: at(10), Target: Target{Nodes: []string{"n1"}}}, ""},
		{"another node restarts", Fault{Kind: Kill, At: at(500), For: at(10), Target: n2}, ""},
	} {
		if _, in := streamScript(t, c.first, second); in.Faults()[1].Outcome != c.want {
			t.Errorf("%s: the second crash is %q, want %q", c.name, in.Faults()[1].Outcome, c.want)
		}
	}
}

// data is what a connection carries.
type data struct{ request, response string }

func (d data) Request() []byte  { return []byte(d.request) }
func (d data) Response() []byte { return []byte(d.response) }

// One server serves requests, and later begins to work in the background.
func TestSortsOfRequests(t *testing.T) {
	n, r := newSystem(t, kernel.Config{Seed: 1}, 1).sim.Nodes()[0], newRequests()
	for _, step := range []struct {
		name              string
		op                simnet.Operation
		data              data
		isNew, background bool
	}{
		{"it gets a request, and has shown no background work", simnet.Receiving, data{request: "GET /"}, true, true},
		{"it answers", simnet.Sending, data{response: "200"}, true, true},
		{"it gets the same request", simnet.Receiving, data{request: "GET /"}, false, false},
		{"it answers that", simnet.Sending, data{response: "200"}, false, false},
		{"a timer sends a statement", simnet.Sending, data{request: "DELETE"}, true, true},
		{"it gets another request", simnet.Receiving, data{request: "PUT /"}, true, false},
		{"it sends a statement for it", simnet.Sending, data{request: "INSERT"}, true, false},
		{"the database answers", simnet.Receiving, data{response: "1 row"}, false, false},
		{"it answers the other request", simnet.Sending, data{response: "200"}, true, false},
	} {
		for _, when := range []simnet.When{simnet.Before, simnet.After} {
			r.current = r.observe(n, step.op, when, simnet.Message{Content: step.data})
			for message, want := range map[string]bool{NewRequest: step.isNew, BackgroundRequest: step.background} {
				if got := r.fits(n, &Fault{When: Trigger{Message: message}}); got != want {
					t.Errorf("%s: %s matches: %t", step.name, message, got)
				}
			}
		}
	}
}

func TestTriggerAfterReceivingASegment(t *testing.T) {
	for message, want := range map[string]Outcome{
		"*":        Fired,
		"data":     Fired,
		NewRequest: Fired,
		"":         "",
	} {
		when := Trigger{Op: opReceive, After: true, Message: message, Node: "n2"}
		if _, in := streamScript(t, Fault{Kind: Kill, When: when}); in.Faults()[0].Outcome != want {
			t.Errorf("the fault after %q is %q, want %q", message, in.Faults()[0].Outcome, want)
		}
	}
}

func TestScriptsAndRulesWaitForPacketsToo(t *testing.T) {
	when := Trigger{Op: opReceive, After: true}
	s := newSystem(t, kernel.Config{Seed: 1}, 1)
	if err := s.in.Arm(nil, Options{Script: []Fault{{Kind: Kill, When: when}}}); err != nil {
		t.Fatal(err)
	}
	planned, _ := thin(t, 1, Rules{{Kind: Kill, Every: sec, Target: n2, Whens: []Trigger{when}}})
	for _, f := range []Fault{s.in.Faults()[0], planned[0]} {
		if f.When.Message != "*" {
			t.Errorf("%s waits for the message %q", f.ID, f.When.Message)
		}
	}
}
