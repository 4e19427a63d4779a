package traffic

import (
	"slices"

	"github.com/hmdsefi/faultline/history"
	"github.com/hmdsefi/faultline/workload/internal/client"
	"github.com/hmdsefi/faultline/workload/internal/ops"
)

// An increment, a take, a delete and a removal are anonymous: no later read shows whether one of them has taken effect. So each of
// them with an unknown outcome explains one repeated increment or one lost value. Many followers respond to every write with an
// error such as 503, and would hide every such bug. So most runs are careful: they send an anonymous write only to a server that
// accepts it.

// standing says what the latest calls have shown of a server.
type standing int

const (
	untried    standing = iota // it has not served since the run began, or since it last failed to
	responsive                 // it has served or refused a read
	evasive                    // it has responded to its last write, and left the outcome open
	definite                   // it has confirmed or refused its last write
)

// standings are what the clients know of the servers.
type standings struct {
	isCareful bool
	byServer  map[string]standing
	isServing bool // the server that has last confirmed a write has failed none since

	refuses      []bool // for each server, whether it has refused its last write, as a follower does
	refusesReads []bool // the same for its last read

	servesReads map[string]bool // has the servers that have done so since they were last away
}

func (t *Traffic) drawCare() {
	t.isCareful, t.byServer = t.Parts.Sim.Stream("workload/care").Below(0, 4) > 0, map[string]standing{}
	t.refuses, t.refusesReads = make([]bool, len(t.Servers)), make([]bool, len(t.Servers))
	t.servesReads = map[string]bool{}
}

// noteStanding takes a call that has ended.
func (t *Traffic) noteStanding(op ops.Operation, r client.Result) {
	node, isWrite := ops.NodeOf(r.Operation), op.Function.IsWrite || op.Function.IsAnonymous
	if isWrite && node == t.History.Confirmer {
		t.isServing = r.Err == nil
	}
	switch was := t.byServer[node]; {
	case r.Err != nil && !r.IsAnswered:
		t.byServer[node] = untried
	case isWrite && r.Status == history.Unknown:
		t.byServer[node] = evasive
	case isWrite:
		t.byServer[node] = definite
	case r.Status != history.Unknown && (was == untried || was == evasive && !t.isServing):
		t.byServer[node] = responsive
	}
}

// forgiveEvasions gives each server a new chance, because its role may have changed.
func (t *Traffic) forgiveEvasions() {
	for _, node := range t.Names {
		if t.byServer[node] == evasive {
			t.byServer[node] = untried
		}
	}
}

// accepts reports whether a server is likely to give a definite answer to a write.
func (t *Traffic) accepts(node string) bool {
	return t.byServer[node] == definite || t.byServer[node] == responsive && !t.HasOpenWrites
}

// mayTry reports whether the client that looks for a leader may risk a write at a server.
func (t *Traffic) mayTry(node string) bool { return !t.isServing && t.byServer[node] == responsive }

// carefully returns an operation, or its substitute if it is anonymous and the server may leave its outcome open.
func (t *Traffic) carefully(op ops.Operation, node string) ops.Operation {
	if op.Function.IsAnonymous && t.isCareful && !t.accepts(node) {
		return *op.Substitute
	}
	return op
}

// TurnsWritesAway reports whether a server has done so with its last write.
func (t *Traffic) TurnsWritesAway(node string) bool {
	return t.refuses[slices.Index(t.Names, node)] || t.byServer[node] == evasive
}

// A follower that redirects or refuses goes on doing so until its role changes, and its responses show nothing. So clients
// call such servers seldom. A server that is away keeps its full load, because it may serve although it must not.

// noteRead takes a read that has ended.
func (t *Traffic) noteRead(r client.Result) {
	if server := slices.Index(t.Names, ops.NodeOf(r.Operation)); server >= 0 { // a redirect may name another host
		t.refusesReads[server] = r.IsAnswered && (r.Status == history.Fail || r.IsIdle)
		if r.IsOK() && !t.away[server] {
			t.servesReads[t.Names[server]] = true
		}
	}
}

// isFollower reports whether a server turns every call away, although it is in touch with a majority.
func (t *Traffic) isFollower(server int) bool {
	return t.refuses[server] && t.refusesReads[server] && !t.away[server]
}

// isIdleFollower reports whether it does so while another server works.
func (t *Traffic) isIdleFollower(server int) bool {
	return t.isFollower(server) && t.hasWritten && t.Now()-t.confirmedAt < t.Pace.Takeover
}

// BusiestCluster is the number of serving servers beyond which a cluster gets no more calls. Each write goes to all servers, so
// the cost of a run would grow with the square of their number.
const BusiestCluster = 5

// Watched returns the servers for a client that costs too much at all of them: the first leader, and some others.
func (t *Traffic) Watched() []string {
	servers := client.BeginningWith(t.FirstConfirmer, t.Names)
	if len(servers) <= BusiestCluster {
		return servers
	}
	others := servers[1:]
	first := others[t.Parts.Sim.Stream("workload/watched").Below(0, uint64(len(others)))]
	return append(client.BeginningWith(first, others)[:BusiestCluster-1], servers[0])
}

// IsAway reports whether a server is out of touch with a majority.
func (t *Traffic) IsAway(node string) bool { return t.away[slices.Index(t.Names, node)] }

// slowdownAt returns by which factor the client of a server slows down. During an election, all followers together get
// the calls of two servers. Otherwise they get a quarter of the calls of one server.
func (t *Traffic) slowdownAt(server int) int64 {
	followers := int64(len(t.Servers) - 1)
	switch {
	case t.isIdleFollower(server):
		return max(4*followers, 1)
	case t.isFollower(server):
		return max(followers/2, 1)
	case !t.away[server]:
		return max(t.serving()/BusiestCluster, 1)
	}
	return 1
}

// serving returns how many servers are no followers.
func (t *Traffic) serving() (count int64) {
	for server := range t.Servers {
		if !t.isFollower(server) {
			count++
		}
	}
	return count
}
