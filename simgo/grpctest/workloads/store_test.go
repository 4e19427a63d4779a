package workloads

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/faultline"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/workload"
)

// bug is planted in a store.
type bug int

const (
	none bug = iota

	// A server has these bugs once it has restarted.
	cachesReads
	repeatsIncrements
	dropsEntries
	keepsTakenItems
	forgetsHolder
	skipsAfterCursor
	resumesLate
	commitsStepByStep
	forgetsRequests
	cutsLargeValues

	waitsForHungLeader // nobody takes over from n1 while its disk hangs
	dropsAtFullRestart // the data is lost if all servers are down at once
	changesFormat      // the second version takes a file of the first for an empty disk
	foundsAnew         // a server with an empty disk founds a cluster of its own
	dropsDamagedFile   // so does a server whose file is damaged
	keepsAddresses     // a server looks its peers up only when it starts
	joinsEmpty         // a spare that has joined while a server was away serves its own data
	sticksWhenAway     // the removal of a server that is away never ends
)

// store is a cluster. A variable stands in for its consensus, and a member may use it while it reaches a majority.
type store struct {
	bug   bug
	world *faultline.World

	mu       sync.Mutex
	agreed   *data
	applied  map[string]bool // by the ID of the request
	members  []string
	isStuck  bool
	own      map[string]*data // of the servers that have left the consensus
	hasSaved map[string]bool  // the server's file has been durable
}

func newStore(w *faultline.World, planted bug, servers int) *store {
	s := &store{
		bug:      planted,
		world:    w,
		agreed:   newData(),
		applied:  map[string]bool{},
		own:      map[string]*data{},
		hasSaved: map[string]bool{},
	}
	for i := range servers {
		s.members = append(s.members, fmt.Sprint("n", i+1))
	}
	return s
}

// addStore adds three servers.
func addStore(w *faultline.World, planted bug) (*store, []*faultline.Node) {
	s := newStore(w, planted, 3)
	nodes := w.GoServers(len(s.members), s.program("v1"))
	for _, n := range nodes {
		n.Watch(s)
	}
	return s, nodes
}

// NodeChanged implements [kernel.Lifecycle].
func (s *store) NodeChanged(n *kernel.Node, _ kernel.Change) {
	if s.bug == dropsAtFullRestart && !slices.ContainsFunc(s.members, func(member string) bool { return n.Sim().Node(member).Alive() }) {
		s.agreed = newData()
	}
}

// server is one process.
type server struct {
	*store
	name         string
	hasRestarted bool
	addresses    map[string]string // of the first members, at the start
	cache        map[string]string
	seen         map[string]bool // the IDs of the requests that this process has applied
}

func (s *store) program(version string) func(*faultline.Node) {
	return func(n *faultline.Node) {
		me := &server{store: s, name: n.Name(), hasRestarted: n.Boot() > 1, cache: map[string]string{}, seen: map[string]bool{}}
		me.addresses = map[string]string{"n1": addressOf("n1"), "n2": addressOf("n2"), "n3": addressOf("n3")}
		if me.load(version) == nil {
			_ = listenAndServe(me)
		}
	}
}

func addressOf(name string) string {
	found, _ := net.LookupHost(name)
	return strings.Join(found, " ")
}

// fileOf returns the only file of a server. It stands in for all of its data.
func fileOf(version string) string { return strings.Repeat(version, 200) }

// load reads the file of a server, and writes it anew. A correct server repairs its data from its peers.
func (s *server) load(version string) error {
	found, _ := os.ReadFile("/data")
	isEmpty, isOther := len(found) == 0, string(found) != fileOf(version)
	s.mu.Lock()
	if s.hasSaved[s.name] && (s.bug == foundsAnew && isEmpty || (s.bug == changesFormat || s.bug == dropsDamagedFile) && isOther) {
		s.own[s.name] = newData()
	}
	s.mu.Unlock()
	if err := save(fileOf(version)); err != nil {
		return err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.hasSaved[s.name] = true
	return nil
}

// save replaces the file of a server in one step.
func save(content string) error {
	file, err := os.Create("/new")
	if err != nil {
		return err
	}
	_, err = file.WriteString(content)
	err = errors.Join(err, file.Sync(), os.Rename("/new", "/data"))
	return errors.Join(err, file.Sync(), file.Close()) // the second sync commits the new name
}

// isAway reports whether the server cannot work with a member.
func (s *server) isAway(member string) bool {
	network := s.world.Net()
	isCutOff := member != s.name && (!network.Open(s.name, member) || !network.Open(member, s.name))
	return isCutOff || s.world.Sim().Node(member).State() != kernel.Up
}

// isElsewhere reports whether a server that keeps addresses has an old one for a member.
func (s *server) isElsewhere(member string) bool {
	return s.bug == keepsAddresses && s.addresses[member] != addressOf(member)
}

func (s *server) hasLeader() bool {
	isHang := func(f fault.Fault) bool { return f.Kind == fault.StallDisk && slices.Contains(f.Nodes, "n1") }
	if !slices.Contains(s.members, s.name) || s.bug == waitsForHungLeader && slices.ContainsFunc(s.world.Active(), isHang) {
		return false
	}
	return len(slices.DeleteFunc(slices.Clone(s.members), s.isAway)) > len(s.members)/2
}

func (s *server) has(b bug) bool { return s.bug == b && s.hasRestarted }

func (s *server) handle(r request) (response, error) {
	if s.isElsewhere("n1") || s.isElsewhere("n2") || s.isElsewhere("n3") {
		return response{}, refusal("a peer does not respond")
	}
	if s.has(commitsStepByStep) && len(r.Steps) > 1 {
		return s.commitStepByStep(r.Steps), nil
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	switch {
	case s.own[s.name] != nil:
		return s.own[s.name].apply(r)
	case !s.hasLeader():
		return response{}, refusal("no leader")
	case r.Do == "add-member" || r.Do == "remove-member":
		return response{}, s.changeMembers(r)
	case s.seen[r.ID], s.applied[r.ID] && !s.has(forgetsRequests):
		return response{}, nil
	case r.ID != "":
		s.seen[r.ID], s.applied[r.ID] = true, true
	}
	return s.apply(r)
}

// apply applies a request to the agreed data, with the bugs of the workloads.
func (s *server) apply(r request) (response, error) {
	d := s.agreed
	switch {
	case s.has(cachesReads) && r.Do == "get" && s.cache[r.Key] != "":
		return response{Text: take(s.cache, r.Key)}, nil
	case s.has(cachesReads) && r.Do == "get":
		s.cache[r.Key] = d.texts[r.Key]
	case s.has(repeatsIncrements) && r.Do == "increment":
		d.count++
	case s.has(dropsEntries) && r.Do == "append":
		return response{}, nil
	case s.has(keepsTakenItems) && r.Do == "dequeue" && len(d.queue) > 0:
		return response{Text: d.queue[0]}, nil
	case s.has(forgetsHolder) && r.Do == "acquire":
		d.holder, d.token = "", 0
	case s.has(skipsAfterCursor) && r.Do == "list" && r.Value != "":
		r.Value += "\x00"
	case s.has(cutsLargeValues):
		r.Value = r.Value[:min(len(r.Value), 200)]
	}
	return d.apply(r)
}

func take(cache map[string]string, key string) string {
	defer delete(cache, key)
	return cache[key]
}

func (s *server) commitStepByStep(steps []workload.Step) response {
	for i := range steps {
		s.mu.Lock()
		s.agreed.transact(steps[i : i+1])
		s.mu.Unlock()
		time.Sleep(10 * time.Millisecond)
	}
	return response{Steps: steps}
}

func (s *server) changeMembers(r request) error {
	isMember := slices.Contains(s.members, r.Value)
	s.isStuck = s.isStuck || s.bug == sticksWhenAway && r.Do == "remove-member" && s.isAway(r.Value)
	switch {
	case s.isStuck:
		return refusal("a change is in progress")
	case r.Do == "remove-member":
		s.members = slices.DeleteFunc(s.members, func(member string) bool { return member == r.Value })
	case !isMember:
		if s.bug == joinsEmpty && slices.ContainsFunc(s.members, s.isAway) {
			s.own[r.Value] = newData()
		}
		s.members = append(s.members, r.Value)
	}
	return nil
}

// watch sends the changes from a position on, until its subscriber leaves.
func (s *server) watch(ctx context.Context, from int64, send func(workload.Change) error) error {
	if s.has(resumesLate) && from > 1 {
		from++
	}
	for pause := time.Millisecond; ctx.Err() == nil; pause = min(2*pause, time.Second/2) {
		s.mu.Lock()
		changes := s.agreed.changes[min(int(from-1), len(s.agreed.changes)):]
		s.mu.Unlock()
		for _, change := range changes {
			if err := send(change); err != nil {
				return err
			}
			from, pause = from+1, 10*time.Millisecond
		}
		time.Sleep(pause)
	}
	return ctx.Err()
}
