package nats

import (
	"errors"
	"fmt"
	"iter"
	"slices"
	"sync/atomic"
	"time"

	"github.com/hmdsefi/faultline/faultline"
	"github.com/hmdsefi/faultline/history"
	"github.com/nats-io/nats-server/v2/server"
)

// affectedVersion is the release of nats-server in which [knownBug] was found.
const affectedVersion = "2.14.4"

// knownBug is the check for an upstream bug that the README describes: a new cluster elects a metadata
// leader that is not a member. It tolerates the bug in the affected release, so that long sweeps go on
// to find other bugs. The summary of the sweep counts these runs.
type knownBug struct {
	world  *faultline.World
	leader atomic.Pointer[string] // name of the leader that is not a member; nil if there is none
}

var _ faultline.ExcusingCheck = (*knownBug)(nil)

// watch asks a server about its membership shortly before the cluster must be live.
func (k *knownBug) watch(s *server.Server) {
	quiet, _ := k.world.QuietAt()
	time.Sleep(quiet + Liveness - 3*time.Second - time.Duration(k.world.Sim().Now()))
	if name := s.Name(); s.JetStreamIsLeader() && !slices.Contains(s.JetStreamClusterPeers(), name) {
		k.leader.Store(&name)
	}
}

// Check returns an error if the bug has occurred.
func (k *knownBug) Check(iter.Seq[*history.Operation]) error {
	if leader := k.leader.Load(); leader != nil {
		return errors.New(*leader + " leads the cluster and is not a member, so no stream with three replicas can be created")
	}
	return nil
}

// CheckExcusing is Check, but it tolerates the bug in the affected release.
func (k *knownBug) CheckExcusing(ops iter.Seq[*history.Operation], excused func(reason string)) error {
	err := k.Check(ops)
	if err == nil || server.VERSION != affectedVersion {
		return err
	}
	excused(fmt.Sprintf("known bug of nats-server v%s: %v", affectedVersion, err))
	return nil
}
