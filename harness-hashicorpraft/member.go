package hashicorpraft

import (
	"encoding/json"
	"errors"
	"io"
	"net/http"
	"os"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"
	boltdb "github.com/hashicorp/raft-boltdb/v2"
	wal "github.com/hashicorp/raft-wal"
	"github.com/hmdsefi/faultline/check/register"
)

const (
	dir      = "/data/raft"
	boltFile = dir + "/raft.db"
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

	exposed []knownBug // that the member does not work around
}

// member is the program of a server, as it would run in production.
type member struct {
	name     string
	settings settings
	bugs     bugs
	audit    *audit
	raft     *raft.Raft
	machine  *registers

	transfers sync.Map // has a transferAttempt for each transfer that has begun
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
	var snapshots raft.SnapshotStore
	snapshots, err = raft.NewFileSnapshotStore(dir, 2, io.Discard)
	check(err)
	if m.bugs.avoids(lateSnapshot) {
		snapshots = newerSnapshots{snapshots}
	}
	var started atomic.Pointer[raft.Raft]
	if m.bugs.avoids(stuckCandidate) {
		snapshots = candidateGuard{snapshots, &started}
	}
	port := raftPort
	if known, err := snapshots.List(); m.bugs.newPort && err == nil && len(known) > 0 {
		port = ":7001"
	}
	network, err := newTransport(m.name+port, m.settings, m.bugs)
	check(err)
	m.machine = &registers{member: m.name, bugs: m.bugs, audit: m.audit, state: state{Values: map[string]string{}}}
	var log raft.LogStore = store
	if m.bugs.avoids(snapshotLoop) {
		log = tail{store, snapshots}
		check(tail{store, snapshots}.discardIfStale())
	}
	m.raft, err = raft.NewRaft(m.settings.config(m.name), m.machine, log, store, snapshots, network)
	check(err)
	started.Store(m.raft)
	if m.bugs.avoids(snapshotLoop) {
		m.machine.beforeInstall.Store(new(tail{store, snapshots}.restartIfStale))
	}
	var cluster raft.Configuration
	for _, p := range peers {
		cluster.Servers = append(cluster.Servers, raft.Server{ID: raft.ServerID(p), Address: raft.ServerAddress(p + raftPort)})
	}
	if err := m.raft.BootstrapCluster(cluster).Error(); !errors.Is(err, raft.ErrCantBootstrap) { // else it has started before
		check(err)
	}
	http.HandleFunc("/kv/{key}", m.serve)
	http.HandleFunc("GET /state", m.machine.serveState)
	for _, what := range []string{"promote", "demote", "remove", "transfer", "snapshot"} {
		http.HandleFunc("POST /"+what+"/{member}", func(w http.ResponseWriter, r *http.Request) { m.administer(w, r, what) })
	}
	check(http.ListenAndServe(":80", nil))
}

// logStore has the log, and the term and vote of the member.
type logStore interface {
	raft.LogStore
	raft.StableStore
}

func (m *member) open() (logStore, error) {
	if !m.settings.WAL {
		return boltdb.New(boltdb.Options{Path: boltFile, NoSync: m.bugs.noSync})
	}
	if err := os.MkdirAll(dir+"/wal", 0o755); err != nil {
		return nil, err
	}
	log, err := wal.Open(dir+"/wal", wal.WithSegmentSize(m.settings.SegmentSize), wal.WithLogger(hclog.NewNullLogger()))
	if err != nil || !m.bugs.avoids(sealedLog) {
		return log, err
	}
	return replaceIfSealed(log)
}

// serve puts a command into the log, reads too, and responds with its result.
func (m *member) serve(w http.ResponseWriter, r *http.Request) {
	value, err := io.ReadAll(r.Body)
	if err != nil {
		http.Error(w, err.Error(), statusUnchanged)
		return
	}
	c := register.Command{Do: "set", Key: r.PathValue("key"), Value: string(value), Old: r.URL.Query().Get("old")}
	switch {
	case r.Method == http.MethodGet && m.bugs.localReads:
		_, _ = io.WriteString(w, m.machine.current().Values[c.Key])
		return
	case r.Method == http.MethodGet:
		c.Do = "get"
	case c.Old != "":
		c.Do = "cas"
	}
	data, _ := json.Marshal(c) // it has only strings
	applied := m.raft.Apply(data, enqueue)
	if err := applied.Error(); err != nil {
		m.refuse(w, r, err)
		return
	}
	answer := applied.Response().(register.Answer)
	if c.Do == "cas" && !answer.Done {
		w.WriteHeader(http.StatusConflict)
	}
	_, _ = io.WriteString(w, answer.Value)
}

// statusUnchanged says that a request has changed nothing.
const statusUnchanged = http.StatusMisdirectedRequest

// refuse responds to a request that has failed. It redirects the client if another member leads.
func (m *member) refuse(w http.ResponseWriter, r *http.Request, err error) {
	switch _, leader := m.raft.LeaderWithID(); {
	case errors.Is(err, raft.ErrNotLeader) && leader != "":
		http.Redirect(w, r, "http://"+string(leader)+r.RequestURI, http.StatusTemporaryRedirect)
	case errors.Is(err, raft.ErrNotLeader), errors.Is(err, raft.ErrEnqueueTimeout), errors.Is(err, raft.ErrLeadershipTransferInProgress):
		http.Error(w, err.Error(), statusUnchanged)
	default:
		http.Error(w, err.Error(), http.StatusInternalServerError)
	}
}
