package etcd

import (
	"errors"
	"fmt"
	"iter"
	"slices"
	"strings"
	"time"

	"go.etcd.io/etcd/api/v3/version"

	"github.com/hmdsefi/faultline/faultline"
	"github.com/hmdsefi/faultline/history"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/simnet/stream"
)

// affectedVersion is the release of etcd in which [knownBug] was found.
const affectedVersion = "3.7.4"

// streamsPerPeer is how many connections a member opens to read a peer's messages.
const streamsPerPeer = 2

// knownBug is the check for an upstream bug that the README describes: a member's streams have no read
// timeout. It tolerates the bug in the affected release, so that long sweeps go on to find other
// bugs. The summary of the sweep counts these runs.
type knownBug struct {
	victim string // the member that does not serve because of the bug, if any
}

var _ faultline.ExcusingCheck = (*knownBug)(nil)

// checkProgress adds the check that all members serve again after the faults, and the check for the known bug.
func (a *audit) checkProgress(members []*faultline.Node) *knownBug {
	known := &knownBug{}
	quiet, _ := a.QuietAt()
	a.CheckHistory(streams, known)
	a.Eventually(progress, Liveness, func() error {
		late := a.Sim().Now() >= kernel.Time(quiet+Liveness-time.Second) // a read timeout would have closed dead streams long ago
		for _, n := range members {
			switch err := a.serves(n.Name(), quiet); {
			case err == nil:
			case late && slices.ContainsFunc(members, func(peer *faultline.Node) bool { return a.leader(peer) && halfOpen(n, peer) >= streamsPerPeer }):
				known.victim = n.Name()
			default:
				return err
			}
		}
		return nil
	})
	return known
}

// halfOpen counts a member's connections to a peer that the peer does not know.
func halfOpen(member, peer *faultline.Node) (n int) {
	known := peer.Streams().Conns()
	for _, c := range member.Streams().Conns() {
		otherEnd := func(x *stream.Conn) bool { return x.Remote() == c.Local() && x.Origin() == c.Origin() }
		if c.Connected() && c.Remote() == peer.Name() && strings.HasSuffix(c.Service(), peerPort) && !slices.ContainsFunc(known, otherEnd) {
			n++
		}
	}
	return n
}

// Check returns an error if the bug has occurred.
func (k *knownBug) Check(iter.Seq[*history.Operation]) error {
	if k.victim != "" {
		return errors.New(k.victim + " does not serve, and still reads streams that the leader has lost")
	}
	return nil
}

// CheckExcusing is Check, but it tolerates the bug in the affected release.
func (k *knownBug) CheckExcusing(ops iter.Seq[*history.Operation], excused func(reason string)) error {
	err := k.Check(ops)
	if err == nil || version.Version != affectedVersion {
		return err
	}
	excused(fmt.Sprintf("known bug of etcd v%s: %v", affectedVersion, err))
	return nil
}
