package workload

import (
	"slices"

	"github.com/hmdsefi/faultline/history"
)

// A follower that redirects or refuses goes on doing so until its role changes, and its responses show nothing. So clients
// call such servers seldom. A server that is away keeps its full load, because it may serve although it must not.

// noteRead takes a read that has ended. o is nil in the rehearsal.
func (o *outages) noteRead(r result) {
	if o == nil {
		return
	}
	if server := slices.Index(o.names, inputOf(r.Operation).Node); server >= 0 { // a redirect may name another host
		o.refusesReads[server] = r.isAnswered && (r.Status == history.Fail || r.isIdle)
	}
}

// isFollower reports whether a server turns every call away, although it is in touch with a majority.
func (o *outages) isFollower(server int) bool {
	return o.refuses[server] && o.refusesReads[server] && !o.away[server]
}

// isIdleFollower reports whether it does so while another server works.
func (o *outages) isIdleFollower(server int) bool {
	return o.isFollower(server) && o.hasWritten && o.now()-o.confirmedAt < o.times.takeover
}

// busiestCluster is the number of serving servers beyond which a cluster gets no more calls. Each write goes to all servers, so
// the cost of a run would grow with the square of their number.
const busiestCluster = 5

// slowdownAt returns by which factor the client of a server slows down. During an election, all followers together get
// the calls of two servers. Otherwise they get a quarter of the calls of one server.
func (o *outages) slowdownAt(server int) int64 {
	followers := int64(len(o.servers) - 1)
	switch {
	case o.isIdleFollower(server):
		return max(4*followers, 1)
	case o.isFollower(server):
		return max(followers/2, 1)
	case !o.away[server]:
		return max(o.serving()/busiestCluster, 1)
	}
	return 1
}

// serving returns how many servers are no followers.
func (o *outages) serving() (count int64) {
	for server := range o.servers {
		if !o.isFollower(server) {
			count++
		}
	}
	return count
}
