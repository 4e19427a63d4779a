package workload_test

import (
	"time"

	"github.com/hmdsefi/faultline/faultline"
	"github.com/hmdsefi/faultline/kernel"
)

// front is a callback server that decides what becomes of each command. The data is in a variable that all servers share.
type front struct {
	*store
	node  *faultline.Node
	serve func(f *front, c command) reply

	client string // of the command that it serves
}

// silence is the reply that a front does not send.
var silence = reply{Failure: "silence"}

// addFronts adds three fronts, and returns their client library.
func addFronts(w *faultline.World, serve func(f *front, c command) reply) *store {
	return addManyFronts(w, 3, serve)
}

func addManyFronts(w *faultline.World, count int, serve func(f *front, c command) reply) *store {
	s := &store{world: w, agreed: newState(), replies: map[string]reply{}}
	w.Servers(count, func(n *faultline.Node) kernel.Handler { return &front{store: s, node: n, serve: serve} })
	return s
}

func (f *front) Start() { _ = f.node.Disk().WriteFile("data", []byte("data"), 0o600) }

func (f *front) Timer(*kernel.Timer) {}

func (f *front) Receive(from string, msg any) {
	c := msg.(command)
	r, isRepeat := f.replies[c.ID]
	if !isRepeat {
		f.client = from
		r = f.serve(f, c)
		r.ID = c.ID
		f.replies[c.ID] = r
	}
	if r.Failure != silence.Failure {
		f.node.Send(from, r)
	}
}

// responder returns a function that sends a late reply to the command that the front serves.
func (f *front) responder(c command) func(reply) {
	client, boot := f.client, f.node.Boot()
	return func(r reply) {
		if r.ID = c.ID; f.node.Alive() && f.node.Boot() == boot {
			f.node.AfterFunc(0, func() { f.node.Send(client, r) })
		}
	}
}

func (f *front) now() time.Duration { return f.node.Sim().Now().Sub(0) }

func (f *front) apply(c command) reply { return f.agreed.apply(c) }

// unlessLeader lets n1 serve, and gives the other servers a reply.
func (f *front) unlessLeader(c command, r reply) reply {
	if f.node.Name() == "n1" {
		return f.apply(c)
	}
	return r
}
