package world

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/internal/local"
	"github.com/hmdsefi/faultline/internal/runner/gotest"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/internal/runner/unit"
	"github.com/hmdsefi/faultline/internal/runner/world/machines"
	"github.com/hmdsefi/faultline/internal/runner/world/services"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/simnet"
	"github.com/hmdsefi/faultline/simnet/stream"
)

// AddTest adds the node that runs an ordinary test.
func (w *World) AddTest(test unit.Test) {
	p := w.Programs
	if !p.Enable() {
		return
	}
	w.Start.DefaultTo2026()
	w.Plan.End = test.Limit // shrinking must not shorten it
	p.Files.Show(gotest.Directories())
	if test.SeesRealFiles {
		p.Files.Reveal()
	}
	test.MayGiveUp = w.Plan.Replay == nil
	test.OnFail = w.Debugger.Fail
	p.Test = &test
	m := w.Machines.Add(unit.Node, machines.Callback, test.Program(w.Sim, p.Runtime))
	test.Machine = unit.Machine{Node: m.Node, Files: p.Files, Net: p.Net, Work: w.work}
	w.Machines.Streams.Host(unit.Node).WidenLoopback() // tests rely on reading a few kilobytes with one call
}

// work returns the work of the run so far.
func (w *World) work() time.Duration {
	return time.Duration(w.Sim.Event())*run.EventWork + w.Programs.Runtime.Work() + w.Programs.Files.Work() + w.Services.Work()
}

// LocalServer is a private database for an ordinary test. faultline.LocalServer documents the fields.
type LocalServer struct {
	Kind    local.Kind
	Address string
	Open    func(*local.Host) (services.Service, error)
}

// AddLocalServers adds the servers of an ordinary test, after its node.
func (w *World) AddLocalServers(servers []LocalServer) {
	test := w.Programs.Test
	if len(servers) == 0 || test == nil {
		return
	}
	host := &local.Host{
		Order:    local.NewOrder(w.Sim),
		Outside:  w.Services.CallOutside,
		Program:  w.Programs.Runtime.Fork,
		Versions: map[string]string{},
	}
	test.Machine.Servers, host.Order.Varies = host, test.Varies
	host.Order.SetLoopbackDelay = w.Machines.Streams.Host(test.Machine.Node.Name()).SetLoopbackDelay
	host.Order.Suspend = func(d time.Duration) { w.Programs.Runtime.Suspend(test.Machine.Node, d) }
	var taken []string
	for _, s := range servers {
		server, err := s.Kind.At(s.Address)
		if err == nil && slices.Contains(taken, server.Address()) {
			err = fmt.Errorf("two servers have the address %s; give each its own address", server.Address())
		}
		if err != nil {
			w.Sim.Misuse(fmt.Errorf("faultline: Options.With: %w", err))
			return
		}
		taken = append(taken, server.Address())
		name := fmt.Sprint(s.Kind, "-", len(taken))
		if service, ok := w.Services.Open(name, func() (services.Service, error) { return s.Open(host) }); ok {
			w.Programs.Net.Forward(server.Host, server.Port, w.addLocalNode(name, service, host), s.Kind.Port())
		}
	}
	if w.Sim.Level() == kernel.LevelFull {
		w.Sim.OnCall(func(site kernel.Site) { noteSource(host.Order, site) })
	}
}

// addLocalNode adds a machine that is as close to the test as its own, and has not started.
func (w *World) addLocalNode(name string, service services.Service, host *local.Host) *kernel.Node {
	m := w.Machines.AddStopped(name, machines.Callback, func(n *kernel.Node) kernel.Handler {
		host.Used = true
		return service.NewHandler(n)
	})
	network, link := w.Machines.Net, simnet.Link{Latency: local.Latency, FIFO: true}
	if err := errors.Join(network.SetLink(unit.Node, name, link), network.SetLink(name, unit.Node, link)); err != nil {
		w.Sim.Misuse(err)
	}
	return m.Node
}

// describeLocalServers adds the local servers to what the run of an ordinary test has left.
func (w *World) describeLocalServers(x *run.Result) {
	host, evidence := w.Programs.Test.Machine.Servers, &x.System.Evidence
	if host == nil {
		return
	}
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
