package system

import "github.com/hmdsefi/faultline/kernel/fact"

// Socket is the client's end of a simulated TCP connection.
type Socket interface {
	ID() fact.Connection
	Remote() string
	IsClosed() bool
}

// Sockets returns the open connections from the client to the servers.
func (s *System) Sockets() (open []Socket) {
	InSimulator(func() {
		for _, c := range s.Machines.Streams.Host(CustomerNode).Conns() {
			if !c.IsClosed() && s.IsServer(s.Sim.Node(c.Remote())) {
				open = append(open, c)
			}
		}
	})
	return open
}

// Clog makes the servers' writes to some sockets of the client wait.
func (s *System) Clog(sockets []Socket) (release func()) {
	var releases []func()
	InSimulator(func() {
		for _, own := range sockets {
			for _, other := range s.Machines.Streams.Host(own.Remote()).Conns() {
				if other.ID() == own.ID() {
					releases = append(releases, other.Clog())
				}
			}
		}
	})
	return func() {
		s.InEvent(func(done func()) {
			for _, release := range releases {
				release()
			}
			done()
		})
	}
}
