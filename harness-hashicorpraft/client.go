package hashicorpraft

import (
	"fmt"
	"time"

	"github.com/hmdsefi/faultline/faultline"
	"github.com/hmdsefi/faultline/workload"
)

// addWorkload adds the clients, the operators and their checks.
func addWorkload(w *faultline.World, members []*faultline.Node, drawn settings, planted bugs) {
	api := workload.HTTP{Refusals: []int{statusUnchanged}}
	post := func(what string) func(workload.Call, string) error {
		return func(c workload.Call, member string) error {
			_, err := api.Send(c, fmt.Sprintf("POST /%s/%s", what, member))
			return err
		}
	}
	work := []workload.Workload{
		api.Keys("PUT /kv/{key}", "GET /kv/{key}", "", "PUT /kv/{key}?old={old}"),
		workload.Admin{Name: "snapshot", Do: func(c workload.Call, member string) error {
			c.Node = member
			return post("snapshot")(c, member)
		}},
	}
	if drawn.Transfers {
		work = append(work, workload.Admin{Name: "transfer", Do: post("transfer")})
	}
	if drawn.Demoted > 0 { // always the same member, see TestNoLeaderAfterTwoDemotions
		change, member := "demote", peers[drawn.Demoted-1]
		if drawn.Remove {
			change = "remove"
		}
		work = append(work, workload.Admin{
			Name: change,
			Do:   func(c workload.Call, _ string) error { return post(change)(c, member) },
			Undo: func(c workload.Call, _ string) error { return post("promote")(c, member) },
		})
	}
	var within time.Duration
	if !planted.avoids(snapshotLoop) { // the default wait of 15 minutes takes long, because that loop is never idle
		within = time.Minute // raft retries at least every ten seconds
	}
	workload.Add(w, workload.Options{
		Within:   within,
		Servers:  members,
		State:    func(c workload.Call) (string, error) { return api.Send(c, "GET /state") },
		Takeover: 3 * drawn.HeartbeatTimeout, // a follower waits up to two timeouts, and then holds an election
	}, work...)
}
