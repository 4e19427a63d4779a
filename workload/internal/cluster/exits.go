package cluster

import (
	"fmt"
	"slices"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/simgo"
	"github.com/hmdsefi/faultline/workload/internal/ops"
)

// terminated is the exit code of a process that has raised SIGTERM again after its shutdown.
const terminated = 143

// judgeExit takes a server whose own code has just ended it.
func (c *Cluster) judgeExit(server *kernel.Node) {
	if !c.Spec.StaysUp || !c.isSurelyMember(server) {
		return
	}
	harm, started := "a server exits", time.Duration(0)
	message := server.Name() + " has killed itself"
	if !c.isCallback(c.Parts.Machines.Of(server)) {
		exit, hasFailed := c.failedExit(server)
		if !hasFailed {
			return
		}
		message, started = fmt.Sprintf("%s has exited with code %d", server.Name(), exit.Code), exit.Started.Sub(0)
		if exit.At != "" {
			harm, message = harm+" at "+exit.At, message+" at "+exit.At
		}
	}
	if !c.hasDiskFailed(server, started) {
		c.OnExit(harm, message+", although its disk has not failed\nif that is by design, remove StaysUp from Options.Survives")
	}
}

// failedExit returns the exit with which the program of a server has just failed. A signal or the code 0 is no failure.
func (c *Cluster) failedExit(server *kernel.Node) (_ simgo.Exit, ok bool) {
	for _, exit := range c.Parts.Programs.Exits() {
		if exit.Node == server.Name() && exit.Last == c.Parts.Sim.Now() && exit.Code != 0 && exit.Code != terminated {
			return exit, true
		}
	}
	return simgo.Exit{}, false
}

// isSurelyMember reports whether a server belongs to the system, and no operator has tried to remove it.
func (c *Cluster) isSurelyMember(server *kernel.Node) bool {
	m := &c.Members
	isTarget := func(undo ops.Operation) bool { return undo.Args == ops.Target(server.Name()) }
	return slices.Contains(c.All(), server) && (m.Pending == nil || m.Pending.Server != server) && !slices.ContainsFunc(m.Undos, isTarget)
}

// hasDiskFailed reports whether the disk of a server has lost data, or has failed or hung since some time.
func (c *Cluster) hasDiskFailed(server *kernel.Node, since time.Duration) bool {
	if slices.Contains(c.cramped, server) || c.Parts.Machines.Of(server).Disk.Free() == 0 {
		return true
	}
	return slices.ContainsFunc(c.Injector().Faults(), func(f fault.Fault) bool {
		info, _ := f.Kind.Info()
		fails := info.Effects&(fault.FailsSyncs|fault.FailsWrites|fault.FailsReads) != 0 || f.Kind == fault.FileError || IsDiskHang(f)
		wasOver := f.When == fault.Trigger{} && f.For > 0 && f.At+f.For < since
		destroys := f.Kind.DestroysData() && (f.Kind != fault.WipeDisk || !c.Spec.EmptyDisk)
		return f.Outcome == fault.Fired && slices.Contains(f.Nodes, server.Name()) && (destroys || fails && !wasOver)
	})
}
