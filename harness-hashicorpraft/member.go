package hashicorpraft

import (
	"encoding/json"
	"errors"
	"io"
	"net/http"
	"os"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"
	boltdb "github.com/hashicorp/raft-boltdb/v2"
	wal "github.com/hashicorp/raft-wal"
	"github.com/hmdsefi/faultline/check/register"
)

const (
	dir      = "/data/raft"
	raftPort = ":7000"
	enqueue  = 500 * time.Millisecond // how long a request waits for its turn
)

// bugs are mistakes that tests plant, to see that each check finds what it is for.
type bugs struct {
	noSync     bool // acknowledge entries that are not on disk
	localReads bool // read from any member, without asking the leader
	ignoreOld  bool // replace values on n1 that the others keep
	newPort    bool // listen at another port after a restart
	anyTarget  bool // move the leadership to another member than was asked for
	noCluster  bool // hang before the cluster is formed
}

// member is the program of a server, as it would run in production.
type member struct {
	name     string
	settings settings
	bugs     bugs
	audit    *audit
	raft     *raft.Raft
	machine  *registers
}

// main opens what is on disk, joins the cluster, and serves clients until the process is killed.
func (m *member) main() {
	check := func(err error) {
		if err != nil {
			panic("the member cannot start: " + err.Error())
		}
	}
	check(os.MkdirAll(dir, 0o755))
	store, err := m.open()
	check(err)
	snapshots, err := raft.NewFileSnapshotStore(dir, 2, io.Discard)
	check(err)
	port := raftPort
	if known, err := snapshots.List(); m.bugs.newPort && err == nil && len(known) > 0 {
		port = ":7001"
	}
	tcp, err := raft.NewTCPTransport(m.name+port, nil, 3, time.Second, io.Discard)
	check(err)
	network := &transport{NetworkTransport: tcp}
	m.machine = &registers{member: m.name, bugs: m.bugs, audit: m.audit, state: state{Values: map[string]string{}}}
	m.raft, err = raft.NewRaft(m.settings.config(m.name), m.machine, store, store, snapshots, network)
	check(err)
	var cluster raft.Configuration
	for _, p := range peers {
		cluster.Servers = append(cluster.Servers, raft.Server{ID: raft.ServerID(p), Address: raft.ServerAddress(p + raftPort)})
	}
	if m.bugs.noCluster {
		select {}
	}
	if err := m.raft.BootstrapCluster(cluster).Error(); !errors.Is(err, raft.ErrCantBootstrap) { // else it has started before
		check(err)
	}
	http.HandleFunc("POST /{$}", m.serve)
	http.HandleFunc("POST /{what}/{member}", m.administer)
	http.HandleFunc("POST /missed-votes", network.serveMissedVotes)
	check(http.ListenAndServe(":80", nil))
}

// logStore has the log, and the term and vote of the member.
type logStore interface {
	raft.LogStore
	raft.StableStore
}

func (m *member) open() (logStore, error) {
	if !m.settings.WAL {
		return boltdb.New(boltdb.Options{Path: dir + "/raft.db", NoSync: m.bugs.noSync})
	}
	if err := os.MkdirAll(dir+"/wal", 0o755); err != nil {
		return nil, err
	}
	log, err := wal.Open(dir+"/wal", wal.WithSegmentSize(m.settings.SegmentSize), wal.WithLogger(hclog.NewNullLogger()))
	return watchedLog{log, m.audit}, err
}

// serve puts a command into the log, reads too, and answers with its result.
func (m *member) serve(w http.ResponseWriter, r *http.Request) {
	data, err := io.ReadAll(r.Body)
	if err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	}
	if c := (register.Command{}); m.bugs.localReads && json.Unmarshal(data, &c) == nil && c.Do == "get" {
		_ = json.NewEncoder(w).Encode(register.Answer{Value: m.machine.state.Values[c.Key]})
		return
	}
	applied := m.raft.Apply(data, enqueue)
	if err := applied.Error(); err != nil {
		m.refuse(w, err)
		return
	}
	_ = json.NewEncoder(w).Encode(applied.Response())
}

// refuse answers a request that has failed. The status 421 says that nothing was changed; the
// body then names the leader, if another member may be it.
func (m *member) refuse(w http.ResponseWriter, err error) {
	switch {
	case errors.Is(err, raft.ErrNotLeader), errors.Is(err, raft.ErrEnqueueTimeout):
		_, leader := m.raft.LeaderWithID()
		w.WriteHeader(http.StatusMisdirectedRequest)
		_, _ = io.WriteString(w, string(leader))
	case errors.Is(err, raft.ErrLeadershipTransferInProgress):
		w.WriteHeader(http.StatusMisdirectedRequest)
	default:
		http.Error(w, err.Error(), http.StatusInternalServerError)
	}
}
