package run

import (
	"testing"
	"time"

	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/simnet"
)

// request is a segment with an HTTP request.
type request struct{ text string }

func (request) Segment()                   {}
func (r request) Note() (key, text string) { return "http", r.text }

// TestRequestsOfChoices loses every message of a network: those with a request are described by it.
func TestRequestsOfChoices(t *testing.T) {
	sim := kernel.New(kernel.Config{Level: kernel.LevelFull})
	net, err := simnet.New(sim, simnet.Config{Contents: true, Link: simnet.Link{Loss: 1_000_000}})
	if err != nil {
		t.Fatal(err)
	}
	idle := func(*kernel.Node) kernel.Handler { return kernel.Idle{} }
	client, err := net.Attach(sim.AddNode("c1", idle))
	if err != nil {
		t.Fatal(err)
	}
	if _, err := net.Attach(sim.AddNode("n1", idle)); err != nil {
		t.Fatal(err)
	}
	sim.After(time.Millisecond, func() {
		for _, m := range []simnet.Segment{request{"GET /x"}, request{}} {
			if err := client.Transmit("n1", m); err != nil {
				t.Error(err)
			}
		}
		if err := client.Send("n1", "GET /y"); err != nil { // between callback nodes
			t.Error(err)
		}
	})
	sim.RunFor(time.Second)
	s := &System{Sim: sim}
	want := []string{"message 1 from c1 to n1 (GET /x) is lost", "message 2 from c1 to n1 is lost", "message 3 from c1 to n1 is lost"}
	choices := sim.Choices()
	if len(choices) != len(want) {
		t.Fatalf("there are %d choices, want %d", len(choices), len(want))
	}
	for i, c := range choices {
		if got := s.DescribeChoice(c); got != want[i] {
			t.Errorf("got %s, want %s", got, want[i])
		}
		c.Time++
		if got := s.DescribeChoice(c); got == want[0] {
			t.Errorf("%s, which was sent at another time", got)
		}
	}
}
