package workload_test

import (
	"strings"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/faultline"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/workload"
)

// callsOfStayingClients counts the calls that each server gets from its own client, in a run without faults. It also counts
// the calls of the roaming client.
func callsOfStayingClients(t *testing.T, servers int, serve func(*front, command) reply) map[string]int {
	t.Helper()
	out, err := faultline.Once(faultline.Options{Duration: 5 * time.Second, QuietFor: time.Second}, 1, func(w *faultline.World) {
		s := &store{world: w, agreed: newState(), replies: map[string]reply{}}
		w.Servers(servers, func(n *faultline.Node) kernel.Handler { return &front{store: s, node: n, serve: serve} })
		w.Faults(nil)
		workload.Add(w, withoutFailover, s.keysWithoutDeletes())
	})
	if err != nil || out.Failure != nil {
		t.Fatal(err, out.Failure)
	}
	calls := map[string]int{}
	for op := range out.World.History().All() {
		if parts := strings.Split(op.Process, "-"); parts[0] == "client" && strings.HasPrefix(parts[1], "n") {
			calls[parts[1]]++
			calls["all"]++
		} else if strings.HasPrefix(op.Process, "client-roaming") {
			calls["roaming"]++
		}
	}
	return calls
}

func TestFollowersThatRefuseGetFewCalls(t *testing.T) {
	calls := callsOfStayingClients(t, 3, func(f *front, c command) reply { return f.unlessLeader(c, reply{Refusal: "no leader"}) })
	if calls["n2"] == 0 || 2*calls["n2"] > calls["n1"] {
		t.Errorf("the calls are %v; want some at the follower n2, but less than half of those at n1", calls)
	}
}

func TestLargeClusterGetsNoMoreCalls(t *testing.T) {
	small, large := callsOfStayingClients(t, 5, (*front).apply), callsOfStayingClients(t, 30, (*front).apply)
	for _, clients := range []string{"all", "roaming"} {
		if large[clients] < small[clients]/2 || large[clients] > 2*small[clients] {
			t.Errorf("30 servers get %d calls of the kind %s, and 5 servers %d", large[clients], clients, small[clients])
		}
	}
}

func TestOnlyLeaderOfALargeClusterKeepsItsCalls(t *testing.T) {
	serve := func(f *front, c command) reply { return f.unlessLeader(c, reply{Refusal: "no leader"}) }
	small, large := callsOfStayingClients(t, 3, serve)["n1"], callsOfStayingClients(t, 30, serve)["n1"]
	if large < small/3 {
		t.Errorf("the leader of 30 servers gets %d calls, and that of 3 servers %d", large, small)
	}
}
