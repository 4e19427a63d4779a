//go:build linux && (amd64 || arm64)

package gonet

import (
	"fmt"
	"net/netip"
	"syscall"

	"github.com/hmdsefi/faultline/simgo"
	"github.com/hmdsefi/faultline/simgo/internal/linux"
)

// refusal is why a system call has failed, when its error number does not say enough.
type refusal struct {
	errno  syscall.Errno
	reason string
}

// refuse returns an error for the caller, and keeps the reason for package net to add.
func (p *process) refuse(errno syscall.Errno, format string, args ...any) syscall.Errno {
	why := fmt.Sprintf(format, args...)
	p.refusal = refusal{errno, "not simulated: " + why}
	p.net.count(why, "")
	s := p.node.Sim()
	s.Emit(s.Sym("socket/refused")).On(p.node).Str(s.Sym("why"), p.refusal.reason).Done()
	return errno
}

// count counts a refusal of the calling program.
func (n *Net) count(why, server string) {
	n.outsideTries++
	for i := range n.refused {
		if r := &n.refused[i]; r.Why == why {
			r.Times++
			return
		}
	}
	const most = 20 // of different ones
	if len(n.refused) < most {
		n.refused = append(n.refused, Refusal{Why: why, At: simgo.Caller(), Times: 1, Server: server})
	}
}

// noteRealServer counts a refused connection to a loopback address at which somebody listens on
// the real machine: often that is a server of the test. The program must not notice, because its
// run would depend on the machine.
func (p *process) noteRealServer(to netip.AddrPort) {
	if p.net.listensOutside(to.Port()) {
		p.net.count(fmt.Sprintf("the server at %s, which runs outside of the simulation, such as one of httptest; run it on a node with World.GoServer, and dial that", to), to.String())
	}
}

// reason returns the reason of an error that the caller was just given.
func reason(errno uintptr) string {
	caller := linux.Enter()
	defer caller.Leave()
	p := processOf(caller)
	r := p.refusal
	p.refusal = refusal{}
	if uintptr(r.errno) != errno {
		return ""
	}
	return r.reason
}
