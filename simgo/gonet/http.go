//go:build linux && (amd64 || arm64)

package gonet

import (
	"net/netip"
	_ "unsafe" // for go:linkname

	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/kernel/fact"
	"github.com/hmdsefi/faultline/simgo"
	"github.com/hmdsefi/faultline/simgo/internal/linux"
)

//go:linkname roundTripHook runtime.simRoundTripHook
//faultline:allow package-var net/http has no other way to the run
var roundTripHook func(hostAndPort, method, path string, isFramed bool) (status, cutAfter int)

//go:linkname serveHook runtime.simServeHook
//faultline:allow package-var net/http has no other way to the run
var serveHook func(client, method, target string) (task uint32)

//go:linkname encryptHook runtime.simEncryptHook
//faultline:allow package-var crypto/tls has no other way to the run
var encryptHook func(record, plain []byte)

// noteEncrypted takes a record of package crypto/tls.
func (n *Net) noteEncrypted(record, plain []byte) {
	if n.isFor(simgo.Current()) {
		n.streams.NoteEncrypted(record, plain)
	}
}

// announceRoundTrip announces a request of package net/http. It returns what a fault does to the request.
func announceRoundTrip(hostAndPort, method, path string, isFramed bool) (status, cutAfter int) {
	p := linux.Enter()
	defer p.Leave()
	n, ok := p.System.Network.(*Net)
	if !ok {
		return 0, 0
	}
	call := &kernel.Call{Peer: n.peerAt(p.Node, hostAndPort), Endpoint: method + " " + path, IsFramed: isFramed}
	if call.Peer == nil || call.Peer == p.Node {
		return 0, 0
	}
	if n.sim.WatchesCalls() {
		call.Code = p.Program().CallSite(true)
		p.Announce(kernel.OpHTTP, "", call)
	}
	return call.Status, call.CutAfter
}

// noteClient remembers the connection of a client's address, which is all that a handler knows of it.
func (p *process) noteClient(accepted *tcp) {
	if p.net.sim.Level() != kernel.LevelFull {
		return
	}
	if p.clients == nil {
		p.clients = map[netip.AddrPort]fact.Connection{}
	}
	p.clients[accepted.there] = accepted.conn.ID()
}

// newTask numbers a request that a server of package net/http has received.
func newTask(client, method, target string) uint32 {
	program := simgo.Enter()
	defer program.Leave()
	var connection fact.Connection
	if p := linux.Known(program); p != nil && p.Network != nil {
		address, _ := netip.ParseAddrPort(client) // no connection has the zero address
		connection = processOf(p).clients[address]
	}
	return program.NewTask(method+" "+target, connection)
}
