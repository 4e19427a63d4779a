package hashicorpraft

import (
	"errors"
	"fmt"
	"io"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/raft"
	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/faultline"
)

// TestNoLeaderAfterTwoDemotions lets two leaders each demote a member without committing the change.
// No member can win an election after that, although all are connected again.
func TestNoLeaderAfterTwoDemotions(t *testing.T) {
	simulate(t)
	for _, c := range []struct {
		name           string
		preVote, twice bool
	}{
		{"two demotions without pre-vote", false, true},
		{"two demotions with pre-vote", true, true},
		{"one demotion without pre-vote", false, false},
		{"one demotion with pre-vote", true, false},
	} {
		scenario{
			name:      c.name,
			fails:     c.twice,
			configure: func(cfg *raft.Config) { setPreVote(cfg, c.preVote) },
			faults: []fault.Fault{{
				Kind: fault.Isolate, Target: fault.Target{Nodes: []string{"n1"}},
				At: elected - 100*time.Millisecond, For: 10 * time.Second,
			}},
			act: func(name string, r *raft.Raft) error {
				switch {
				case name == "n1":
					return demoteWithoutQuorum(r, "n3")
				case name == "n2":
					time.Sleep(7 * time.Second)
					if r.State() == raft.Leader { // n3 must lead next, whoever has won the election
						return r.LeadershipTransferToServer("n3", "n3"+raftPort).Error()
					}
				case name == "n3" && c.twice:
					time.Sleep(8 * time.Second)
					return demoteWithoutQuorum(r, "n2")
				}
				return nil
			},
			check: "every member knows a leader",
			holds: func(_ string, r *raft.Raft) bool { _, leader := r.LeaderWithID(); return leader != "" },
		}.run(t)
	}
}

// demoteWithoutQuorum expects the leader to lose its leadership before it commits the demotion.
func demoteWithoutQuorum(r *raft.Raft, id raft.ServerID) error {
	if err := r.DemoteVoter(id, 0, 0).Error(); !errors.Is(err, raft.ErrLeadershipLost) {
		return errors.Join(errors.New("the demotion did not end with a lost leadership"), err)
	}
	return nil
}

// TestNoLeaderAfterMissedPromotion promotes n2 while n3 is away, and then takes the leader away. n2 and n3 are a majority,
// and elect no leader.
func TestNoLeaderAfterMissedPromotion(t *testing.T) {
	simulate(t)
	for _, c := range []struct {
		name      string
		awayFrom  time.Duration
		isAvoided bool
		fails     bool
	}{
		{"n3 misses the promotion", 1900 * time.Millisecond, false, true},
		{"n3 leaves after the promotion", 3 * time.Second, false, false},
		{"the workaround", 1900 * time.Millisecond, true, false},
	} {
		s := scenario{
			name:  c.name,
			fails: c.fails,
			faults: []fault.Fault{
				{Kind: fault.Isolate, Target: fault.Target{Nodes: []string{"n3"}}, At: elected + c.awayFrom, For: 4*time.Second - c.awayFrom},
				{Kind: fault.Isolate, Target: fault.Target{Nodes: []string{"n1"}}, At: elected + 4*time.Second, For: observed},
			},
			act: func(name string, r *raft.Raft) error {
				if name != "n1" {
					return nil
				}
				err := r.DemoteVoter("n2", 0, 0).Error()
				time.Sleep(2 * time.Second)
				if err != nil {
					return err
				}
				return r.AddVoter("n2", "n2"+raftPort, 0, 0).Error()
			},
			check: "the majority knows a leader",
			holds: func(name string, r *raft.Raft) bool {
				_, leader := r.LeaderWithID()
				return name == "n1" || leader != ""
			},
		}
		if c.isAvoided {
			s.voter = "n1"
		}
		s.run(t)
	}
}

// TestTransferToNonvoter moves the leadership to a member without a vote. The transfer returns no
// error, and its target does not lead.
func TestTransferToNonvoter(t *testing.T) {
	simulate(t)
	for _, demoted := range []raft.ServerID{"n3", "n2"} {
		scenario{
			name:  fmt.Sprintf("transfer to n3 while %s has no vote", demoted),
			fails: demoted == "n3",
			act: func(name string, r *raft.Raft) error {
				if name != "n1" {
					return nil
				}
				if err := r.DemoteVoter(demoted, 0, 0).Error(); err != nil {
					return err
				}
				return r.LeadershipTransferToServer("n3", "n3"+raftPort).Error()
			},
			check: transferred,
			holds: func(_ string, r *raft.Raft) bool { _, leader := r.LeaderWithID(); return leader == "n3" },
		}.run(t)
	}
}

// TestDemotedLeaderShutsDown lets a leader demote itself. With ShutdownOnRemove it shuts down,
// although it is still a member.
func TestDemotedLeaderShutsDown(t *testing.T) {
	simulate(t)
	for _, shutdown := range []bool{true, false} {
		scenario{
			name:      fmt.Sprint("ShutdownOnRemove=", shutdown),
			fails:     shutdown,
			configure: func(cfg *raft.Config) { cfg.ShutdownOnRemove = shutdown },
			act: func(name string, r *raft.Raft) error {
				if name != "n1" {
					return nil
				}
				return r.DemoteVoter("n1", 0, 0).Error()
			},
			check: "every member runs",
			holds: func(_ string, r *raft.Raft) bool { return r.State() != raft.Shutdown },
		}.run(t)
	}
}

func simulate(t *testing.T) {
	t.Helper()
	if testing.Short() {
		t.Skip("builds a test binary with the simulated runtime")
	}
	faultline.ContinueSimulated(t)
}

// The times of a scenario.
const (
	elected  = 3 * time.Second  // n1 leads, and the members act
	observed = 25 * time.Second // the members are checked
)

// scenario is one run of three members with raft's default configuration and stores in memory.
type scenario struct {
	name      string
	fails     bool               // the check must fail; false for a control
	configure func(*raft.Config) // may be nil
	voter     string             // of the transport
	faults    []fault.Fault
	act       func(name string, r *raft.Raft) error // runs on each member, and must succeed
	check     string                                // name of the check
	holds     func(name string, r *raft.Raft) bool  // runs on each member at the end
}

// run runs the scenario with seed 1, and logs how each member ends up.
func (s scenario) run(t *testing.T) {
	t.Helper()
	var states [3]string
	var holds [3]bool
	out, err := faultline.Once(faultline.Options{Duration: observed + time.Second, QuietFor: time.Second}, 1, func(w *faultline.World) {
		for i, name := range peers {
			w.GoServer(name, func(*faultline.Node) {
				end := time.After(observed)
				r, err := s.start(name)
				if err == nil {
					time.Sleep(elected)
					err = s.act(name, r)
				}
				if err != nil {
					panic(err)
				}
				<-end
				holds[i] = s.holds(name, r)
				states[i] = fmt.Sprintf("%s: %v in %v", name, r.State(), r.GetConfiguration().Configuration().Servers)
				select {}
			})
		}
		w.Script(s.faults...)
	})
	if err != nil {
		t.Fatal(err)
	}
	if out.Failure != nil || slices.Contains(states[:], "") {
		t.Fatalf("%s: not all members reach the end: %v", s.name, out.Failure)
	}
	fails := slices.Contains(holds[:], false)
	t.Logf("%s: %q is %t\n%s", s.name, s.check, !fails, strings.Join(states[:], "\n"))
	if fails != s.fails {
		t.Errorf("%s: %q is %t; want %t", s.name, s.check, !fails, !s.fails)
	}
}

// start starts a member. Only n1 bootstraps the cluster, so it is the first leader.
func (s scenario) start(name string) (*raft.Raft, error) {
	cfg := raft.DefaultConfig()
	cfg.LocalID, cfg.LogOutput = raft.ServerID(name), io.Discard
	if s.configure != nil {
		s.configure(cfg)
	}
	tcp, err := raft.NewTCPTransport(name+raftPort, nil, 3, time.Second, io.Discard)
	if err != nil {
		return nil, err
	}
	store := raft.NewInmemStore()
	r, err := raft.NewRaft(cfg, &raft.MockFSM{}, store, store, raft.NewInmemSnapshotStore(), &transport{NetworkTransport: tcp, voter: s.voter})
	if err != nil || name != "n1" {
		return r, err
	}
	var cluster raft.Configuration
	for _, p := range peers {
		cluster.Servers = append(cluster.Servers, raft.Server{ID: raft.ServerID(p), Address: raft.ServerAddress(p + raftPort)})
	}
	return r, r.BootstrapCluster(cluster).Error()
}

// setPreVote uses reflection, so that the tests also compile with raft before v1.7.0.
func setPreVote(cfg *raft.Config, on bool) {
	if f := reflect.ValueOf(cfg).Elem().FieldByName("PreVoteDisabled"); f.IsValid() {
		f.SetBool(!on)
	}
}
