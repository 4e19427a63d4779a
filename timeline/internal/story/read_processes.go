package story

import (
	"slices"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/kernel/fact"
	"github.com/hmdsefi/faultline/timeline/internal/phrase"
)

// processReader reads boots, signals, exits and crashes.
type processReader struct {
	*cursor
	faults *faultReader
	sql    *sqlReader
}

// readProcess follows what happens to the process of a node.
func (rd *processReader) readProcess(r *kernel.Record) {
	n, name := rd.node(r.Node), phrase.Shown(r.Node)
	cause := rd.faults.latest(fault.AreaProcess, name)
	if last := len(rd.faults.active) - 1; last >= 0 && rd.faults.active[last].Event == r.Event {
		cause = rd.faults.active[last].entry
	}
	tell := func(kind artifact.StepKind) *entry {
		e := rd.add(r, kind, remark, predicate(r))
		if e.by = cause; cause != nil {
			e.role, cause.with = attached, append(cause.with, e)
		}
		return e
	}
	switch r.Kind {
	case "node/boot":
		down := n.down
		*n = actorState{client: n.client, database: n.database, crashed: n.crashed, disk: n.disk, output: outputState{banners: n.output.banners}}
		if down != nil {
			n.boot = rd.add(r, artifact.StepBoot, attached, predicate(r))
			n.boot.topic, n.boot.endsByExit = down.topic, down.endsByExit
			n.boot.by, down.with = down.by, append(down.with, n.boot)
		}
	case "node/kill", "node/power-loss":
		if n.down == nil && (cause != nil || n.signaled || !n.exited) {
			n.down = tell(artifact.StepCrash)
			if cause != nil && r.Kind == "node/kill" && cause != rd.faults.latest(fault.AreaProcess, name) { // its name does not say so
				cause.note("kills " + name)
			}
			rd.crash(r, cause)
		}
	case "go/exit":
		rd.exit(r, tell)
	case "go/signal":
		n.signaled = true
		if e := tell(artifact.StepAction); cause == nil && len(rd.looks) > 0 {
			rd.probes = append(rd.probes, e.order)
		}
		rd.faults.interrupt(name, cause)
	case "dns/fail", "dns/hang", "dns/stale":
		e := rd.add(r, artifact.StepAction, primary, phrase.Terse(r))
		e.struck(rd.faults.latest(fault.AreaStreams, name))
		n.troubled = e.by
	case "go/upgrade": // the stop before it was no mere check
		rd.upgrade, rd.probes = rd.add(r, artifact.StepAction, required, predicate(r)), nil
	case "node/resume", "dns/move", "go/grace-expired":
		tell(artifact.StepAction)
	}
}

// probeNode runs the readiness probes.
const probeNode = "readiness"

// exit adds the end of a program. A client, a probe or a test that ends in good order is no news.
func (rd *processReader) exit(r *kernel.Record, tell func(artifact.StepKind) *entry) {
	n, failed := rd.node(r.Node), phrase.Number(r, "code") != 0
	f := rd.a.Report.Failure
	endsTest := rd.a.Report.Run.Nodes == 1 && (!failed || f != nil && r.Time == kernel.Time(f.Time))
	if n.exited, n.succeeded = true, !failed; !n.signaled && (endsTest || !failed && (n.client || r.Node == probeNode || rd.now.flow.served)) {
		return
	}
	if n.signaled && !failed {
		n.down = tell(artifact.StepCrash)
	} else {
		n.down = rd.add(r, artifact.StepCrash, required, predicate(r))
		n.down.endsByExit, n.down.topic, n.down.with = true, "", slices.Clone(n.output.last)
		for _, line := range n.output.last {
			line.final, n.down.topic = true, line.shape() // exits are similar if their last lines are
		}
		if n.troubled != nil {
			n.down.with = append(n.down.with, n.troubled)
		}
	}
	rd.crash(r, n.down.by)
}

// crash ends the requests of a node whose process is gone.
func (rd *processReader) crash(r *kernel.Record, fault *entry) {
	node := phrase.Shown(r.Node)
	rd.node(node).crashed = rd.added
	rd.sql.breakSessions(r, fault, func(e *entry) bool { return e.To == node })
	rd.pending = slices.DeleteFunc(rd.pending, func(e *entry) bool {
		serving := e.servedBy(node)
		if serving && !e.Lost {
			e.note(noResponse)
		}
		if fault != nil && (serving || e.Node == node) {
			e.struck(fault)
		}
		return serving || e.Node == node && e.response != nil
	})
}

// keyLoss is a crash of Redis that has lost keys.
type keyLoss struct {
	fact.KeyLoss
	boot *entry // after the crash
}

// readLostKeys adds to a crash of Redis which keys it has lost. They are known when the node is back.
func (rd *processReader) readLostKeys(r *kernel.Record) {
	boot := rd.node(r.Node).boot
	if boot == nil || boot.by == nil {
		rd.add(r, artifact.StepAction, required, predicate(r))
		return
	}
	boot.by.note(phrase.Sentence(r))
	loss, _ := fact.LostKeys.Of(r)
	rd.losses = append(rd.losses, keyLoss{loss, boot})
	lost := map[string]bool{}
	for _, key := range slices.Concat(loss.Named, loss.Others) {
		lost[key] = true
	}
	isLost := func(key fact.Object) bool { return lost[key.Name] }
	for _, e := range slices.Backward(rd.entries) {
		if e.Kind == artifact.StepBoot && e.Node == boot.Node && e != boot {
			break
		}
		e.forgotten = e.forgotten || e.To == boot.Node && slices.ContainsFunc(e.access.Objects, isLost)
	}
}
