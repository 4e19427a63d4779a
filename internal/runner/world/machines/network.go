package machines

import (
	"errors"
	"time"

	"github.com/hmdsefi/faultline/simnet"
	"github.com/hmdsefi/faultline/simnet/stream"
)

// SetLink sets the link from one machine to another.
func (s *Set) SetLink(from, to string, l simnet.Link) {
	if s.noJitter {
		l = withoutJitter(l)
	}
	if err := s.Net.SetLink(from, to, l); err != nil {
		s.Sim.Misuse(err)
	}
}

// withoutJitter removes the jitter of a link.
func withoutJitter(l simnet.Link) simnet.Link {
	if l.Latency == 0 {
		l.Latency = simnet.DefaultLatency
		if l.Jitter != 0 {
			l.Latency = time.Nanosecond // as little as the link can take
		}
	}
	l.Jitter = 0
	return l
}

// AddStreams gives byte streams to all machines, including those that are added later.
func (s *Set) AddStreams(cfg stream.Config) {
	if s.Streams != nil {
		s.Sim.Misuse(errors.New("faultline: World.Streams was called twice; call it once"))
		return
	}
	streams, err := stream.New(s.Net, cfg)
	if err != nil {
		s.Sim.Misuse(err)
		return
	}
	s.Streams = streams
	s.Injector.SetStreams(streams)
	for _, node := range s.Sim.Nodes() {
		if m := s.Of(node); m != nil {
			s.connect(m)
		}
	}
}

// connect gives a machine streams, if the set has them.
func (s *Set) connect(m *Machine) {
	if s.Streams == nil || m.Port == nil {
		return
	}
	if _, err := s.Streams.Attach(m.Port); err != nil {
		s.Sim.Misuse(err)
	}
}
