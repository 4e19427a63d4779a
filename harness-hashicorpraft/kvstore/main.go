// Kvstore is a small key-value store on hashicorp/raft. It is the program of the tutorial "Test a cluster", and has the
// bug that the tutorial finds.
package main

import (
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
	peers := flag.String("peers", "", "the host names of all members, with commas between them")
	dir := flag.String("dir", "data", "where the log and the snapshots are kept")
	flag.Parse()

	s := &server{values: &values{byKey: map[string]string{}}}
	if err := s.join(*name, strings.Split(*peers, ","), *dir); err != nil {
		log.Fatal(err)
	}
	http.HandleFunc("PUT /kv/{key}", s.put)
	http.HandleFunc("GET /kv/{key}", s.get)
	log.Fatal(http.ListenAndServe(":8080", nil))
}

func (s *server) join(name string, peers []string, dir string) error {
	snapshots, err := raft.NewFileSnapshotStore(dir, 2, io.Discard)
	if err != nil {
		return err
	}
	store, err := boltdb.NewBoltStore(dir + "/raft.db")
	if err != nil {
		return err
	}
	transport, err := raft.NewTCPTransport(name+":7000", nil, 3, 2*time.Second, io.Discard)
	if err != nil {
		return err
	}
	config := raft.DefaultConfig()
	config.LocalID, config.LogOutput, config.LogLevel = raft.ServerID(name), os.Stderr, "info"
	if s.raft, err = raft.NewRaft(config, s.values, store, store, snapshots, transport); err != nil {
		return err
	}
	var members raft.Configuration
	for _, peer := range peers {
		members.Servers = append(members.Servers, raft.Server{ID: raft.ServerID(peer), Address: raft.ServerAddress(peer + ":7000")})
	}
	if err := s.raft.BootstrapCluster(members).Error(); !errors.Is(err, raft.ErrCantBootstrap) { // else it has started before
		return err
	}
	return nil
}

func (s *server) put(w http.ResponseWriter, r *http.Request) {
	value, err := io.ReadAll(r.Body)
	if err != nil {
		s.fail(w, r, err)
		return
	}
	entry, _ := json.Marshal(write{r.PathValue("key"), string(value)}) // it has only strings
	if err := s.raft.Apply(entry, time.Second).Error(); err != nil {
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

// fail redirects the client if another member leads, and reports the error otherwise.
func (s *server) fail(w http.ResponseWriter, r *http.Request, err error) {
	if _, leader := s.raft.LeaderWithID(); errors.Is(err, raft.ErrNotLeader) && leader != "" {
		http.Redirect(w, r, "http://"+string(leader)+":8080"+r.URL.Path, http.StatusTemporaryRedirect)
		return
	}
	http.Error(w, err.Error(), http.StatusServiceUnavailable)
}
