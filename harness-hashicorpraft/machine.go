package hashicorpraft

import (
	"encoding/json"
	"errors"
	"fmt"
	"hash/fnv"
	"io"
	"maps"
	"net/http"
	"sync"
	"sync/atomic"

	"github.com/hashicorp/raft"
	"github.com/hmdsefi/faultline/check/register"
)

// registers is the state machine. Its log has commands as JSON, which raft gives it one by one.
type registers struct {
	member string
	bugs   bugs
	audit  *audit

	beforeInstall atomic.Pointer[func()] // is called before a snapshot from the leader is restored; may be nil

	mu    sync.Mutex // guards state from the handlers that read it
	state state
}

// state is what a snapshot holds.
type state struct {
	Index  uint64 // of the last command
	Digest uint64 // of all commands and what they did
	Values map[string]string
}

// Apply implements [raft.FSM].
func (r *registers) Apply(entry *raft.Log) any {
	var c register.Command
	if err := json.Unmarshal(entry.Data, &c); err != nil {
		panic(fmt.Sprintf("entry %d of the log is no command: %v", entry.Index, err))
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	old := r.state.Values[c.Key]
	done := c.Do == "set" || c.Do == "cas" && old == c.Old
	if r.bugs.ignoreOld && c.Do == "cas" && r.member == "n1" {
		done = true
	}
	if done {
		r.state.Values[c.Key] = c.Value
	}
	sum := fnv.New64a()
	_, _ = fmt.Fprintln(sum, r.state.Digest, entry.Index, c, done)
	r.state.Index, r.state.Digest = entry.Index, sum.Sum64()
	r.audit.reached(r.member, r.state)
	return register.Answer{Value: r.state.Values[c.Key], Done: done}
}

// current returns a copy of the state.
func (r *registers) current() state {
	r.mu.Lock()
	defer r.mu.Unlock()
	s := r.state
	s.Values = maps.Clone(s.Values)
	return s
}

// serveState responds with how far this member has come. It does not use the log.
func (r *registers) serveState(w http.ResponseWriter, _ *http.Request) {
	s := r.current()
	_, _ = fmt.Fprintf(w, "index %d with digest %x", s.Index, s.Digest)
}

// Snapshot implements [raft.FSM].
func (r *registers) Snapshot() (raft.FSMSnapshot, error) {
	data, err := json.Marshal(r.state)
	return snapshot(data), err
}

// Restore implements [raft.FSM].
func (r *registers) Restore(from io.ReadCloser) error {
	if f := r.beforeInstall.Load(); f != nil {
		(*f)()
	}
	restored := state{}
	err := json.NewDecoder(from).Decode(&restored)
	if err = errors.Join(err, from.Close()); err != nil {
		return err
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.state = restored
	r.audit.restored()
	r.audit.reached(r.member, r.state)
	return nil
}

// snapshot is a state as JSON.
type snapshot []byte

// Persist implements [raft.FSMSnapshot].
func (s snapshot) Persist(to raft.SnapshotSink) error {
	if _, err := to.Write(s); err != nil {
		return errors.Join(err, to.Cancel())
	}
	return to.Close()
}

// Release implements [raft.FSMSnapshot].
func (s snapshot) Release() {}
