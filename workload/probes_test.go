package workload_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/faultline"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/workload"
)

// election is a store in which n2 takes over from n1. n2 asks all peers in three rounds, as Raft does for its pre-vote, its
// vote and its first commit. It has the bug that it serves reads from an empty state during the last round.
type election struct {
	servers int
	state   state
	round   int  // 0 while n1 leads
	votes   int  // in that round
	isMet   bool // a probe has read during the last round
}

const (
	commitRound = 3
	electionAt  = 2200 * time.Millisecond
)

type (
	ballot struct{ Round int }
	vote   struct{ Round int }
)

type voter struct {
	kernel.Idle
	*election
	node *faultline.Node
}

func (v *voter) Start() {
	_ = v.node.Disk().WriteFile("data", []byte("data"), 0o600)
	if v.node.Name() == "n2" {
		v.node.AfterFunc(electionAt, func() {
			if !v.node.Sim().Node("n1").Alive() {
				v.nextRound()
			}
		})
	}
}

func (v *voter) nextRound() {
	v.round, v.votes = v.round+1, 1
	for peer := 3; peer <= v.servers && v.round <= commitRound; peer++ {
		v.node.Send(fmt.Sprint("n", peer), ballot{v.round})
	}
}

func (v *voter) Receive(from string, msg any) {
	switch m := msg.(type) {
	case ballot:
		const spacing = 10 * time.Millisecond // longer than a read, so that a probe could read after each vote
		v.node.AfterFunc(time.Duration(v.node.Index())*spacing, func() { v.node.Send(from, vote(m)) })
	case vote:
		if m.Round == v.round {
			v.votes++
		}
		if v.votes > v.servers/2 {
			v.nextRound()
		}
	case command:
		v.isMet = v.isMet || v.round == commitRound && isRead(m) && strings.HasPrefix(from, "probe-n2-")
		r := v.serve(m)
		r.ID = m.ID
		v.node.Send(from, r)
	}
}

func (v *voter) serve(c command) reply {
	switch name := v.node.Name(); {
	case name == "n1" && v.round == 0, name == "n2" && v.round > commitRound:
		return v.state.apply(c)
	case name == "n2" && v.round == commitRound && isRead(c):
		return reply{}
	}
	return reply{Refusal: "no leader"}
}

func TestProbeMeetsTheTakeover(t *testing.T) {
	for _, servers := range []int{3, 30} {
		var e *election
		out, err := faultline.Once(faultline.Options{Duration: 4 * time.Second}, 1, func(w *faultline.World) {
			e = &election{servers: servers, state: newState()}
			w.Servers(servers, func(n *faultline.Node) kernel.Handler { return &voter{election: e, node: n} })
			workload.Add(w, workload.Options{Takeover: time.Second, Without: workload.Progress}, new(store).keysWithoutDeletes())
			w.Faults(nil)
			w.Script(fault.Fault{Kind: fault.Kill, Target: fault.Target{Nodes: []string{"n1"}}, At: 2 * time.Second, For: time.Second})
		})
		if err != nil {
			t.Fatal(err)
		}
		if !e.isMet || out.Failure == nil {
			t.Errorf("with %d servers, no probe meets the takeover, or the run passes: %v", servers, out.Failure)
		}
	}
}

// Any server may be the one that takes over, so no server may be left out in every seed.
func TestSeedsProbeEachServerOfALargeCluster(t *testing.T) {
	const servers, seeds = 12, 12
	kill := killOf("n1")
	seedsWith := map[string]int{}
	for seed := range uint64(seeds) {
		var probed map[string]bool
		_, err := faultline.Once(faultline.Options{Duration: 5 * time.Second}, seed+1, func(w *faultline.World) {
			probed = map[string]bool{}
			s := addManyFronts(w, servers, func(f *front, c command) reply {
				if strings.HasPrefix(f.client, "probe-") && f.now() > kill.At && f.now() < kill.At+kill.For {
					probed[f.node.Name()] = true
				}
				return f.apply(c)
			})
			workload.Add(w, withoutFailover, s.keysWithoutDeletes())
			w.Faults(nil)
			w.Script(kill)
		})
		if err != nil {
			t.Fatal(err)
		}
		for server := range probed {
			seedsWith[server]++
		}
	}
	for i := 2; i <= servers; i++ {
		if n := seedsWith[fmt.Sprint("n", i)]; n == 0 || n == seeds {
			t.Errorf("%d of %d seeds probe n%d during the outage; want some of them", n, seeds, i)
		}
	}
}

// Eight cores of twelve servers can leave out each pair, if each lacks five. The baseline may need a few more.
func TestBaselineCoversManyServersWithFewCores(t *testing.T) {
	var seen pauseCounter
	_, err := faultline.Once(faultline.Options{Duration: 2 * time.Second}, 1, func(w *faultline.World) {
		workload.Add(w, workload.Options{}, addCallbackFleet(w, blueprint{servers: 12})...)
		w.Faults(oneBriefPause)
		for _, n := range w.Sim().Nodes() {
			n.Watch(&seen)
		}
	})
	if err != nil || seen.pauses < 8*5 || seen.pauses > 16*5 {
		t.Errorf("the first run makes %d pauses (%v); want 40 to 80", seen.pauses, err)
	}
}

type pauseCounter struct{ pauses int }

// NodeChanged implements [kernel.Lifecycle].
func (l *pauseCounter) NodeChanged(_ *kernel.Node, change kernel.Change) {
	if change == kernel.Resumed {
		l.pauses++
	}
}
