// Package ackbeforewal is a server that answers while its log is still being
// written.
//
// In an etcd cluster of one member, an entry is committed as soon as it is
// proposed: there is nobody to wait for. It was handed to be written and to be
// applied at the same time, and was applied and answered while the write to the
// log ran in parallel. A crash right after the answer lost it. Reported as
// https://github.com/etcd-io/etcd/issues/14370 and dealt with in
// https://github.com/etcd-io/etcd/pull/14394.
//
// Here one server answers puts, before or after the write. A sync takes 20 ms;
// on a fast disk the window is small and the crash has to be lucky. What to look
// at in the story: the put was acknowledged at a time when its sync had not
// ended, and the power went before it did.
package ackbeforewal

import (
	"github.com/hmdsefi/faultline/docs/examples/bugs"
	"github.com/hmdsefi/faultline/faultline"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/simdisk"
)

// server is the program of the only member.
type server struct {
	*bugs.Server
	node  *faultline.Node
	fixed bool // answer after the write

	wal     *bugs.Log
	applied []string
}

func newServer(n *faultline.Node, fixed bool) *server {
	s := &server{node: n, fixed: fixed}
	s.Server = bugs.NewServer(n, s.recover, s.handle)
	return s
}

func (s *server) recover(disk *simdisk.Volume) (err error) {
	if s.wal, err = bugs.OpenLog(disk); err != nil {
		return err
	}
	s.applied = s.wal.Records
	return nil
}

func (s *server) handle(_ *kernel.Proc, from string, r bugs.Request) error {
	if !s.fixed {
		s.apply(from, r)
	}
	if err := s.wal.Append(r.Body.(string)); err != nil {
		return err
	}
	if err := s.wal.Sync(); err != nil {
		return err
	}
	if s.fixed {
		s.apply(from, r)
	}
	return nil
}

// apply gives an entry its effect, which the client may rely on.
func (s *server) apply(from string, r bugs.Request) {
	s.applied = append(s.applied, r.Body.(string))
	s.node.Send(from, bugs.Reply{ID: r.ID})
	s.node.Point("answered")
}
