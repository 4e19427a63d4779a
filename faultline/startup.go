package faultline

import (
	"errors"

	"github.com/hmdsefi/faultline/internal/runner/world/startup"
)

// Probe returns nil if the node with that name is ready. It runs repeatedly, as ordinary Go on its own
// node, until it succeeds. It may create what clients need, but must be idempotent. Seeds that reuse
// an earlier start lack what it has kept in a variable, so use a [Step] for a token or a key.
type Probe func(node string) error

// Listens returns a probe that connects to a TCP port.
func Listens(port int) Probe {
	return func(node string) error { return startup.ProbeTCP(node, port) }
}

// Answers returns a probe that gets an HTTP path, such as "/healthz", and needs a status below 400.
func Answers(port int, path string) Probe {
	return func(node string) error { return startup.ProbeHTTP(node, port, path) }
}

// Ready says when nodes are ready. Without nodes the probe is for the whole system: it gets an empty name,
// and runs after the probes of nodes.
//
// Ready gives the run a start-up phase, which ends at the next whole second after all probes have succeeded.
// Clients start then, and Options.Duration, the quiet phase and the times of faults count from then. A system
// that is not ready after Options.ReadyWithin fails with [KindStartup].
//
// Options.ColdStarts percent of the seeds crash a server during the phase. The other seeds skip the work of a
// first start where that is sound: they begin from the disks and the PostgreSQL data of one earlier start.
// It is sound if every [Command] may restart, the start changes no stand-in or other server, and the setup and the
// start time are the same in all seeds. Otherwise the summary says why. What that start has not synced
// is still unsynced.
func (w *World) Ready(probe Probe, nodes ...*Node) {
	if !w.before("Ready") || !w.parts.Programs.Enable() {
		return
	}
	if probe == nil {
		w.Sim().Misuse(errors.New("faultline: Ready is given no readiness check; use one such as faultline.Listens(8080)"))
	}
	if len(nodes) == 0 {
		w.parts.Startup.AddProbe(nil, probe)
	}
	for _, m := range w.machinesFor("Ready", "", nodes) {
		w.parts.Startup.AddProbe(m, probe)
	}
}

// StartAfter delays the first start of a node until other nodes are ready, as depends_on does in a compose
// file. A node without a probe is ready when it has started. See [World.Ready].
//
// A server that has bootstrapped a cluster may need its peers to become ready again. Then the seeds that reuse the disks of
// the first start let the commands start together. They still wait for jobs and services.
func (w *World) StartAfter(n *Node, others ...*Node) {
	if w.before("StartAfter") && w.parts.Programs.Enable() && w.made("StartAfter", "", n) {
		w.parts.Startup.StartAfter(n.machine, w.machinesFor("StartAfter", "", others))
	}
}
