package workload_test

import (
	"os"
	"slices"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/faultline"
	"github.com/hmdsefi/faultline/history"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/workload"
)

// timed is a store that serves nothing for a timeout after its leader has crashed or has lost its majority.
type timed struct {
	*store
	timeout time.Duration
	bug     string

	leader  *timedServer
	heardAt time.Duration
	before  state // the latest write
}

// timedServer is one life of a server.
type timedServer struct {
	*timed
	node  *faultline.Node
	leads bool // as far as it knows
	seen  state
}

func addTimed(w *faultline.World, timeout time.Duration, bug string) {
	e := &timed{store: &store{world: w, names: []string{"n1", "n2", "n3"}, agreed: newState(), replies: map[string]reply{}}, timeout: timeout, bug: bug}
	w.Servers(3, func(n *faultline.Node) kernel.Handler { return &timedServer{timed: e, node: n} })
	workload.Add(w, workload.Options{LargestValue: 256}, e.log())
	w.Faults(fault.Default().Without(fault.CorruptMessage, fault.SyncFail, fault.WriteFail))
}

func (c *timedServer) hasMajority() bool { return c.world.Net().CanReachQuorum(c.node.Name(), c.names) }

func (c *timedServer) Start() {
	_ = c.node.Disk().WriteFile("data", []byte("data"), 0o600) // the variables stand in for its contents
	c.tick()
}

func (*timedServer) Timer(*kernel.Timer) {}

func (c *timedServer) tick() {
	c.node.AfterFunc(c.timeout/8, c.tick)
	switch now := c.node.Sim().Now().Sub(0); {
	case !c.hasMajority():
	case c.leader == c:
		c.heardAt = now
	case c.leader == nil || now-c.heardAt > c.timeout:
		if c.bug == "a crash loses a write" && c.leader != nil && c.leader.node.State() == kernel.Down && c.before.values != nil {
			c.agreed = c.before
		}
		c.leader, c.heardAt, c.leads = c, now, true
	default:
		c.leads = false
	}
}

func (c *timedServer) Receive(from string, msg any) {
	request, _ := msg.(command)
	r, isKnown := c.replies[request.ID]
	switch {
	case isKnown:
	case c.leader == c && c.hasMajority():
		if !isRead(request) {
			c.before = c.agreed.clone()
		}
		r, c.seen = c.agreed.apply(request), c.agreed.clone()
	case c.bug == "a former leader reads" && c.leads && isRead(request) && c.seen.values != nil:
		r = c.seen.apply(request)
	case c.leader != nil && c.leader != c:
		r = reply{Leader: c.leader.node.Name()}
	default:
		r = reply{Refusal: "no majority"}
	}
	r.ID = request.ID
	c.replies[r.ID] = r
	c.node.Send(from, r)
}

// wantSameAtEachScale demands that a figure stays within a factor of two, at three time scales that are a factor of ten apart.
func wantSameAtEachScale(t *testing.T, measure func(timeout time.Duration) float64) {
	t.Helper()
	figures := []float64{measure(time.Second), measure(10 * time.Second), measure(100 * time.Second)}
	if t.Logf("%.2f", figures); slices.Max(figures) >= 2*slices.Min(figures) {
		t.Error("those figures differ by a factor of two or more")
	}
}

func TestShareOfSuccessesAtAnyPace(t *testing.T) {
	skipIfShort(t)
	wantSameAtEachScale(t, func(timeout time.Duration) float64 {
		var succeeded, all float64
		for seed := range uint64(10) {
			out, err := faultline.Once(faultline.Options{}, seed+1, func(w *faultline.World) { addTimed(w, timeout, "") })
			if err != nil || out.Failure != nil {
				t.Fatalf("a timeout of %v, seed %d: %v, %v", timeout, seed+1, out.Failure, err)
			}
			for op := range out.World.History().All() {
				if op.Process == "reader-final" {
					continue
				}
				if all++; op.Status == history.OK {
					succeeded++
				}
			}
		}
		return succeeded / all
	})
}

func TestSeedsToABugAtAnyPace(t *testing.T) {
	if os.Getenv("THOROUGH") == "" {
		t.Skip("it needs many seeds; set THOROUGH=1")
	}
	const seeds = 100
	for _, bug := range []string{"a crash loses a write", "a former leader reads"} {
		t.Run(bug, func(t *testing.T) {
			wantSameAtEachScale(t, func(timeout time.Duration) float64 {
				failed := 0.0
				for seed := range uint64(seeds) {
					out, err := faultline.Once(faultline.Options{}, seed+1, func(w *faultline.World) { addTimed(w, timeout, bug) })
					if err != nil {
						t.Fatal(err)
					} else if out.Failure != nil {
						failed++
					}
				}
				return seeds / failed
			})
		})
	}
}
