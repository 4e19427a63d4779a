package faultline

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/internal/local"
	"github.com/hmdsefi/faultline/internal/protocol"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/simnet"
	"github.com/hmdsefi/faultline/simnet/stream"
)

// LocalServer is a private database for an ordinary test, see Options.With. The functions Local of the modules
// services/postgres and services/redis return one, and only they need its fields.
type LocalServer struct {
	Kind    local.Kind
	Address string // that the test dials; it may lack its host or its port
	// Open is called in the setup of each run. The service starts when the test first dials it.
	Open func(*World, *local.Host) (Service, error)

	others []*LocalServer
}

// And returns a value for Options.With that has this server and another server.
func (s *LocalServer) And(other *LocalServer) *LocalServer {
	if s == nil {
		return other
	}
	both := *s
	both.others = slices.Concat(s.others, other.all())
	return &both
}

func (s *LocalServer) all() []*LocalServer {
	if s == nil {
		return nil
	}
	return append([]*LocalServer{s}, s.others...)
}

// localServersOf returns the servers that faultline test was asked for. It has linked their packages.
func localServersOf(suite *protocol.Suite) (servers *LocalServer) {
	for _, wanted := range suite.With {
		server := *local.Linked[wanted.Kind].(*LocalServer)
		server.Address = wanted.Address()
		servers = servers.And(&server)
	}
	return servers
}

// addLocalServers adds the servers of an ordinary test, after its node.
func (w *World) addLocalServers(servers *LocalServer) {
	if servers == nil || w.test == nil {
		return
	}
	host := &local.Host{Order: local.NewOrder(w.sim), Outside: w.callOutside, Program: w.programs.runtime.Fork, Versions: map[string]string{}}
	w.test.Machine.Servers, host.Order.Varies = host, w.test.Varies
	host.Order.SetLoopbackDelay = w.streams.Host(w.test.Machine.Node.Name()).SetLoopbackDelay
	var taken []string
	for _, s := range servers.all() {
		server, err := s.Kind.At(s.Address)
		if err == nil && slices.Contains(taken, server.Address()) {
			err = fmt.Errorf("two servers have the address %s; give each its own address", server.Address())
		}
		if err != nil {
			w.sim.Misuse(fmt.Errorf("faultline: Options.With: %w", err))
			return
		}
		taken = append(taken, server.Address())
		name := fmt.Sprint(s.Kind, "-", len(taken))
		if service, ok := w.openService(name, func() (Service, error) { return s.Open(w, host) }); ok {
			w.programs.net.Forward(server.Host, server.Port, w.addLocalNode(name, service, host), s.Kind.Port())
		}
	}
	if w.sim.Level() == kernel.LevelFull {
		w.sim.OnCall(func(site kernel.Site) { noteSource(host.Order, site) })
	}
}

// addLocalNode adds a machine that is as close to the test as its own, and has not started.
func (w *World) addLocalNode(name string, service Service, host *local.Host) *kernel.Node {
	n, test := &Node{world: w}, w.test.Machine.Node.Name()
	w.attach(n, w.sim.AddMachine(name, func(*kernel.Node) kernel.Handler {
		host.Used = true
		return service.NewHandler(n)
	}))
	link := simnet.Link{Latency: local.Latency, FIFO: true}
	if err := errors.Join(w.net.SetLink(test, name, link), w.net.SetLink(name, test, link)); err != nil {
		w.sim.Misuse(err)
	}
	return n.Node
}

// describeLocalServers adds the local servers to what a run has left.
func (w *World) describeLocalServers(x *run.Result) {
	if w.test == nil || w.test.Machine.Servers == nil {
		return
	}
	host, evidence := w.test.Machine.Servers, &x.System.Evidence
	x.System.Statements, x.SetupErr = host.Order, cmp.Or(x.SetupErr, host.Err)
	for _, product := range slices.Sorted(maps.Keys(host.Versions)) {
		evidence.Versions = append(evidence.Versions, artifact.Setting{Name: product, Value: host.Versions[product]})
	}
}

// noteSource tells the order of statements which lines have written to a connection.
func noteSource(order *local.Order, site kernel.Site) {
	const mostLines = 3
	conn, isConn := site.Call.Conn.(*stream.Conn)
	if !isConn || site.Op != kernel.OpRequest {
		return
	}
	var lines []string
	for _, frame := range site.Call.Code.Stack[:min(len(site.Call.Code.Stack), mostLines)] {
		lines = append(lines, frame.String())
	}
	order.NoteSource(conn.Origin(), strings.Join(lines, " ← "))
}
