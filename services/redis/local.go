package redis

import (
	"fmt"
	"time"

	"github.com/hmdsefi/faultline/faultline"
	"github.com/hmdsefi/faultline/internal/local"
	"github.com/hmdsefi/faultline/internal/protocol"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/simgo"
)

// The command faultline test links this package into a test binary for --with redis.
func init() {
	for _, server := range protocol.CurrentSuite().ServersOf(local.Redis) {
		local.Linked[server] = Local(server.Address())
	}
}

// Local returns a private, empty server for an ordinary test, whose search then tries the orders of the commands:
//
//	faultline.TestWith(t, faultline.Options{With: redis.Local("")}, func(t *testing.T) { … })
//
// The test dials the server at the address. Its host defaults to localhost, and its port to 6379. The server accepts
// every password.
func Local(address string) *faultline.LocalServer {
	open := func(_ *faultline.World, host *local.Host) (faultline.Service, error) {
		server := &localServer{Host: host}
		return faultline.Service{NewHandler: server.listen, Work: func() time.Duration { return server.work }}, nil
	}
	return &faultline.LocalServer{Kind: local.Redis, Address: address, Open: open}
}

// localServer is such a server in one run.
type localServer struct {
	*local.Host
	work time.Duration // estimated CPU time that its goroutines' switches do not show
	gaps []string      // the commands that it has refused although Redis may have them, with its replies
}

// Typical CPU times of the stand-in.
const (
	startWork   = time.Millisecond
	commandWork = 50 * time.Microsecond
	scriptWork  = 500 * time.Microsecond
)

// listen returns the program of a local server. The listener is there at once, even if the program is slow to start.
func (host *localServer) listen(n *faultline.Node) kernel.Handler {
	host.work += startWork
	listener, err := n.Streams().Listen("6379", nil)
	if err != nil {
		n.Sim().Misuse(fmt.Errorf("redis: %w", err))
		return kernel.Idle{}
	}
	var dialed signal
	listener.OnReady(dialed.wake)
	accept := func(s *instance) *orderedConn {
		for {
			if client, err := listener.Accept(); err == nil {
				return newOrderedConn(client, s, host)
			}
			dialed.wait()
		}
	}
	return host.Program(func() {
		s, err := start(Options{}, &replica{}, n.Node, time.Now) //faultline:allow wall-clock ordinary Go reads the virtual clock
		if err != nil {
			panic(fmt.Errorf("redis: %w", err))
		}
		for {
			var conn *orderedConn
			inSimulator(func() { conn = accept(s) })
			s.Server().ServeConn(conn)
		}
	})(n.Node)
}

// inSimulator calls f as a part of the simulator.
func inSimulator(f func()) { simgo.Current().Call(f) }

// signal lets one goroutine of the server wait inside the simulator for a callback.
type signal struct{ waiting chan struct{} }

func (s *signal) wait() {
	s.waiting = make(chan struct{})
	<-s.waiting //faultline:allow blocking a goroutine of ordinary Go waits here
}

func (s *signal) wake() {
	if s.waiting != nil {
		close(s.waiting)
		s.waiting = nil
	}
}
