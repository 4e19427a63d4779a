package startup

import (
	"cmp"
	"errors"
	"net"
	"slices"
	"strconv"
	"time"

	"github.com/hmdsefi/faultline/internal/runner/world/machines"
	"github.com/hmdsefi/faultline/internal/runner/world/programs"
	"github.com/hmdsefi/faultline/kernel"
)

type nodeProbe struct {
	node     *machines.Machine
	ofSystem bool // the probe has no node
	probe    func(node string) error
	boot     int   // of the node when the probe succeeded; 0 before
	err      error // why it has not succeeded
}

func (p *nodeProbe) run(name string, boot int) {
	p.err = cmp.Or(p.err, errors.New("its readiness check has not returned"))
	if p.err = p.probe(name); p.err == nil {
		p.boot = boot
	}
}

// probeUntilReady is the program of the node of the probes.
func (s *Phase) probeUntilReady(*kernel.Node) {
	s.runProbes()
	if !s.First.done {
		s.First.took = s.Machines.Sim.Now().Sub(0)
	}
	defer programs.Leave(s.Programs.Enter())
	s.Plan.EndSurvey() // a later crash would reach the clients
}

// runProbes runs the probes until the system is ready. It asks often at first, so that a short start is measured well.
func (s *Phase) runProbes() {
	for pause := time.Millisecond; !s.ready; pause = min(pause+pause/4, 100*time.Millisecond) {
		time.Sleep(pause) //faultline:allow wall-clock ordinary Go sleeps in virtual time
		s.probeNodes()
		s.ready = s.startWaiting() && s.probeSystem()
	}
}

// probeNodes runs the probes of the nodes whose current process is not known to be ready.
func (s *Phase) probeNodes() {
	for _, p := range s.probes {
		switch {
		case p.ofSystem || !p.node.Alive() || p.boot == p.node.Boot():
		case p.node.IsVacant:
			p.boot = p.node.Boot()
		default:
			p.run(p.node.Name(), p.node.Boot())
		}
	}
}

// probeSystem runs the probes of the whole system, and reports whether all have succeeded.
func (s *Phase) probeSystem() bool {
	return !slices.ContainsFunc(s.probes, func(p *nodeProbe) bool {
		if p.ofSystem && p.boot == 0 {
			p.run("", 1)
		}
		return p.boot == 0
	})
}

const probeTimeout = 2 * time.Second

// ProbeTCP connects to a port of a node. It runs in a simulated program.
func ProbeTCP(node string, port int) error {
	conn, err := net.DialTimeout("tcp", net.JoinHostPort(node, strconv.Itoa(port)), probeTimeout)
	if err != nil {
		return err
	}
	return conn.Close()
}
