package hashicorpraft

import (
	"errors"
	"io"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/raft"
	wal "github.com/hashicorp/raft-wal"
	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/faultline"
)

// TestKnownBugs searches the cluster without the workarounds that RAFT_EXPOSE lists, so it fails.
func TestKnownBugs(t *testing.T) {
	known := []knownBug{fastHeartbeats, stuckTransfer, snapshotLoop, compactedPeer, stuckPipeline, lateSnapshot, stuckCandidate, missedPromotion, sealedLog}
	var exposed []knownBug
	for name := range strings.FieldsFuncSeq(os.Getenv("RAFT_EXPOSE"), func(r rune) bool { return r == ',' }) {
		if exposed = append(exposed, knownBug(name)); !slices.Contains(known, knownBug(name)) {
			t.Fatalf("RAFT_EXPOSE has %q; list some of %v, with commas between them", name, known)
		}
	}
	if len(exposed) == 0 {
		t.Skipf("fails on purpose; set RAFT_EXPOSE to some of %v", known)
	}
	opt := options()
	opt.Seeds = 0
	faultline.Run(t, opt, func(w *faultline.World) {
		setup(w, draw(w), bugs{exposed: exposed})
		w.Faults(Faults())
	})
}

func TestOlderSnapshotIsRefused(t *testing.T) {
	store := newerSnapshots{raft.NewInmemSnapshotStore()}
	for _, c := range []struct {
		index     uint64
		isRefused bool
	}{{159, false}, {105, true}, {159, false}, {160, false}} {
		if _, err := store.Create(raft.SnapshotVersionMax, c.index, 2, raft.Configuration{}, 1, nil); (err != nil) != c.isRefused {
			t.Errorf("the snapshot at %d gets %v; want a refusal: %v", c.index, err, c.isRefused)
		}
	}
}

// TestCandidateVotesAfterSnapshot sends a snapshot to a member that has no leader, and then asks for its vote.
func TestCandidateVotesAfterSnapshot(t *testing.T) {
	simulate(t)
	for _, exposed := range [][]knownBug{{stuckCandidate}, nil} {
		var vote raft.RequestVoteResponse
		var voteErr error
		out, err := faultline.Once(faultline.Options{Duration: 20 * time.Second}, 1, func(w *faultline.World) {
			drawn := settings{PreVote: true, HeartbeatTimeout: time.Second, MaxAppendEntries: 1, SnapshotThreshold: 100}
			audit := &audit{World: w, restored: func() {}, digests: map[uint64]uint64{}}
			w.GoServer("n1", func(*faultline.Node) {
				m := &member{name: "n1", settings: drawn, bugs: bugs{exposed: exposed}, audit: audit}
				m.main()
			})
			w.GoServer("n2", func(*faultline.Node) {
				voteErr = askAfterSnapshot(&vote)
				select {}
			})
			w.Faults(nil)
		})
		if err = errors.Join(err, voteErr); err != nil || out.Failure != nil {
			t.Fatal(err, out.Failure)
		}
		if want := exposed == nil; vote.Granted != want {
			t.Errorf("with %v exposed, the vote is granted: %v; want %v", exposed, vote.Granted, want)
		}
	}
}

// askAfterSnapshot waits until n1 is a candidate. It then sends a snapshot as n3, and asks for a vote as n2.
func askAfterSnapshot(vote *raft.RequestVoteResponse) error {
	const target, state = "n1" + raftPort, "{}"
	network, err := raft.NewTCPTransport("n2:7001", nil, 0, time.Second, io.Discard)
	if err != nil {
		return err
	}
	var cluster raft.Configuration
	for _, p := range peers {
		cluster.Servers = append(cluster.Servers, raft.Server{ID: raft.ServerID(p), Address: raft.ServerAddress(p + raftPort)})
	}
	header := raft.RPCHeader{ProtocolVersion: raft.ProtocolVersionMax}
	time.Sleep(5 * time.Second)
	_ = network.InstallSnapshot("n1", target, &raft.InstallSnapshotRequest{ // the workaround ends n1 before it responds
		RPCHeader: header, SnapshotVersion: raft.SnapshotVersionMax, Term: 1, Leader: []byte("n3" + raftPort),
		LastLogIndex: 5, LastLogTerm: 1, Configuration: raft.EncodeConfiguration(cluster), ConfigurationIndex: 1, Size: int64(len(state)),
	}, &raft.InstallSnapshotResponse{}, strings.NewReader(state))
	time.Sleep(10 * time.Second)
	header.Addr = []byte("n2" + raftPort)
	request := &raft.RequestVoteRequest{RPCHeader: header, Term: 2, LastLogIndex: 5, LastLogTerm: 1}
	return network.RequestVote("n1", target, request, vote)
}

// TestStandInIsNeverStored passes the last entry of a snapshot from one log to another, as a leader does with a batch.
func TestStandInIsNeverStored(t *testing.T) {
	simulate(t)
	const index = 5
	for _, isCompacted := range []bool{false, true} {
		var wasRead, wasStored bool
		_, err := faultline.Once(faultline.Options{Duration: 500 * time.Millisecond}, 1, func(w *faultline.World) {
			w.GoServer("n1", func(*faultline.Node) {
				leader := tail{raft.NewInmemStore(), raft.NewInmemSnapshotStore()}
				_, _ = leader.snapshots.Create(raft.SnapshotVersionMax, index, 2, raft.Configuration{}, 1, nil)
				if !isCompacted {
					_ = leader.StoreLog(&raft.Log{Index: index, Term: 2})
				}
				var entry raft.Log
				wasRead = leader.GetLog(index, &entry) == nil && entry.Term == 2
				wasStored = tail{LogStore: raft.NewInmemStore()}.StoreLogs([]*raft.Log{&entry}) == nil
			})
		})
		if err != nil || !wasRead || wasStored == isCompacted {
			t.Errorf("compacted: %v; read: %v, stored: %v, error: %v", isCompacted, wasRead, wasStored, err)
		}
	}
}

// TestLogStaysSealed kills a program that appends to a log of raft-wal, when the log is about to record that a
// segment is full. After the restart, the log refuses every entry. One control kills at a write to a segment,
// and the other control has the harness's workaround.
func TestLogStaysSealed(t *testing.T) {
	simulate(t)
	for _, c := range []struct {
		file       string
		exposed    []knownBug
		wantSealed bool
	}{
		{"wal-meta.db", []knownBug{sealedLog}, true},
		{"*.wal", []knownBug{sealedLog}, false},
		{"wal-meta.db", nil, false},
	} {
		var appended uint64
		out, err := faultline.Once(faultline.Options{Duration: 10 * time.Second}, 1, func(w *faultline.World) {
			w.GoServer("n1", func(*faultline.Node) {
				m := &member{settings: settings{WAL: true, SegmentSize: 4096}, bugs: bugs{exposed: c.exposed}}
				w.Fail("the log takes entries", "%v", m.appendForever(&appended))
			})
			w.Script(fault.Fault{
				Kind: fault.Kill, At: time.Second, For: 100 * time.Millisecond,
				When: fault.Trigger{Op: "write", File: dir + "/wal/" + c.file},
			})
		})
		if err != nil {
			t.Fatal(err)
		}
		sealed := out.Failure != nil && strings.Contains(out.Failure.Message, wal.ErrSealed.Error())
		if sealed != c.wantSealed || !sealed && (out.Failure != nil || appended < 50) {
			t.Errorf("%+v: the failure is %v after %d entries", c, out.Failure, appended)
		}
	}
}

// appendForever opens the member's log, and appends ten entries a second. It returns the first error.
func (m *member) appendForever(appended *uint64) error {
	log, err := m.open()
	if err != nil {
		return err
	}
	index, err := log.LastIndex()
	if index < *appended {
		return os.ErrNotExist
	}
	for ; err == nil; index++ {
		*appended = index
		time.Sleep(100 * time.Millisecond)
		err = log.StoreLog(&raft.Log{Index: index + 1, Data: make([]byte, 1000)})
	}
	return err
}
