package simgo

import (
	"strconv"

	"github.com/hmdsefi/faultline/kernel"
)

// Guest is a process beside the program of a node, like that of docker exec. It shares the files, the sockets and the clocks of
// the node, and has its own variables. Its exit does not affect the node, and it ends with the node's program in a crash.
type Guest struct {
	Main    func() // as for [Runtime.Main]; nil if the guest is a command
	Command string // as for [Runtime.Command]
	Launch  Launch

	// Output, if set, gets what the guest prints, in place of [Runtime.OnOutput]. It must not keep b.
	Output func(stream int, b []byte)
	// Exited, if set, is called in an event of the node after the guest has exited.
	Exited func(code int)
}

// StartGuest starts a guest on a node that is up, in an event of its own. The error is as for [Runtime.Command].
func (r *Runtime) StartGuest(n *kernel.Node, g Guest) error {
	factory := r.Main(g.Main)
	if g.Main == nil {
		var err error
		if factory, err = r.Command(g.Command, func() Launch { return g.Launch }); err != nil {
			return err
		}
	}
	p := factory(n).(*Process)
	p.guest, p.launch = &g, g.Launch
	p.later(p.Start)
	return nil
}

// later calls f in an event of the node's current incarnation.
func (p *Process) later(f func()) {
	sim := p.node.Sim()
	sim.Schedule(sim.Now(), p.node, kernel.ThisBoot, kernel.Func(f))
}

// newIdentity returns the number from which the goroutines of a new process derive their identities.
func (m *machine) newIdentity(p *Process) uint64 {
	name := m.node.Name()
	if p.guest != nil {
		m.guests++
		name += " guest " + strconv.Itoa(m.guests)
	}
	return kernel.KeyOf(name) + uint64(m.node.Boot())
}

// exitAsGuest ends the process of the calling goroutine, which has entered the simulator. It does not return.
func (p *Process) exitAsGuest(code int) {
	door.killProcess(p.number)
	p.over, p.runtime.ended = true, true
	if exited := p.guest.Exited; exited != nil {
		p.later(func() { exited(code) })
	}
	select {}
}
