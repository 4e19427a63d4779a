package http

import (
	"net"
	_ "unsafe" // for linkname
)

//go:linkname runtime_simInCallback runtime.simInCallback
func runtime_simInCallback() bool

//go:linkname runtime_simRefusesCallback runtime.simRefusesCallback
func runtime_simRefusesCallback(what string) bool

// simRefusesCallback reports whether a callback of the simulator is about to send a request through a socket. The
// connection may be older than the simulation, and another goroutine writes to it.
func (pc *persistConn) simRefusesCallback() bool {
	if !runtime_simInCallback() { // programs must see no call of their own LocalAddr
		return false
	}
	switch pc.conn.LocalAddr().(type) {
	case *net.TCPAddr, *net.UnixAddr:
		return runtime_simRefusesCallback("sends a request")
	}
	return false
}
