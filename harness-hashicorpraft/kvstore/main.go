// Kvstore is a small key-value store on hashicorp/raft. It is the program of the tutorial "Test a cluster", and has
// bugs that the tutorial finds.
package main

import (
	"cmp"
	"encoding/json"
	"errors"
	"flag"
	"io"
	"log"
	"net/http"
	"os"
	"strings"
	"time"

	"github.com/hashicorp/raft"
	boltdb "github.com/hashicorp/raft-boltdb/v2"
)

type server struct {
	raft   *raft.Raft
	values *values
}

func main() {
	name := flag.String("name", "", "the host name of this member")
	peers := flag.String("peers", "", "the first members, with commas between them; by default only this server")
	flag.Parse()

	s := &server{values: &values{ByKey: map[string]string{}}}
	if err := s.start(*name); err != nil {
		log.Fatal(err)
	}
	s.bootstrap(strings.Split(cmp.Or(*peers, *name), ","))
	http.HandleFunc("PUT /kv/{key}", s.put)
	http.HandleFunc("GET /kv/{key}", s.get)
	log.Fatal(http.ListenAndServe(":8080", nil))
}

func (s *server) start(name string) error {
	snapshots := raft.NewInmemSnapshotStore()
	store, err := boltdb.NewBoltStore("raft.db")
	if err != nil {
		return err
	}
	transport, err := raft.NewTCPTransport(name+":7000", nil, 3, 2*time.Second, io.Discard)
	if err != nil {
		return err
	}
	config := raft.DefaultConfig()
	config.LocalID, config.LogOutput, config.LogLevel = raft.ServerID(name), os.Stderr, "info"
	s.raft, err = raft.NewRaft(config, s.values, store, store, snapshots, transport)
	return err
}

// bootstrap founds a cluster, unless this member already belongs to one.
func (s *server) bootstrap(peers []string) {
	var members raft.Configuration
	for _, peer := range peers {
		members.Servers = append(members.Servers, raft.Server{ID: raft.ServerID(peer), Address: raft.ServerAddress(peer + ":7000")})
	}
	if err := s.raft.BootstrapCluster(members).Error(); err != nil && !errors.Is(err, raft.ErrCantBootstrap) {
		log.Fatal(err)
	}
}

func (s *server) put(w http.ResponseWriter, r *http.Request) {
	value, err := io.ReadAll(r.Body)
	if err == nil {
		err = s.commit(entry{Writes: []write{{Key: r.PathValue("key"), Value: string(value)}}})
	}
	if err != nil {
		s.fail(w, r, err)
	}
}

func (s *server) get(w http.ResponseWriter, r *http.Request) {
	if s.raft.State() != raft.Leader {
		s.fail(w, r, raft.ErrNotLeader)
		return
	}
	_, _ = io.WriteString(w, s.values.get(r.PathValue("key")))
}

// commit adds an entry to the log, and waits until this member has applied it.
func (s *server) commit(e entry) error {
	data, _ := json.Marshal(e) // it has only strings
	applied := s.raft.Apply(data, time.Second)
	if err := applied.Error(); err != nil {
		return err
	}
	err, _ := applied.Response().(error)
	return err
}

// fail redirects the client if another member leads, and reports the error otherwise.
func (s *server) fail(w http.ResponseWriter, r *http.Request, err error) {
	if _, leader := s.raft.LeaderWithID(); errors.Is(err, raft.ErrNotLeader) && leader != "" {
		http.Redirect(w, r, "http://"+string(leader)+":8080"+r.URL.Path, http.StatusTemporaryRedirect)
		return
	}
	http.Error(w, err.Error(), http.StatusServiceUnavailable)
}
