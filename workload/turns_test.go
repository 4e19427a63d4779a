package workload_test

import (
	"testing"
	"time"

	"github.com/hmdsefi/faultline/faultline"
	"github.com/hmdsefi/faultline/workload"
)

// These tests are about servers that confirm some writes and turn others away. Other servers would serve those.

// turnsAway returns the setup of a store whose server n3 gives some commands another reply. That server restarts once.
func turnsAway(name string, matches func(*front, command) bool, r reply) func(*faultline.World) {
	return func(w *faultline.World) {
		s := addFronts(w, func(f *front, c command) reply {
			if f.node.Name() == "n3" && matches(f, c) {
				return r
			}
			return f.apply(c)
		})
		opt := quick
		opt.Without = workload.Progress
		workload.Add(w, opt, s.workloads(name)...)
		w.Faults(nil)
		w.Script(killOf("n3"))
	}
}

func TestEachServerMustServeEachWrite(t *testing.T) {
	const want = "a server does not serve" // a take is the read of a queue
	for _, c := range writesOf {
		for _, kind := range c.kinds {
			t.Run(c.workload+"/"+kind, func(t *testing.T) {
				isStalled := func(f *front, c command) bool { return f.node.Boot() > 1 && kindOfWrite(c) == kind }
				wantVerdict(t, 12, want, turnsAway(c.workload, isStalled, reply{Refusal: "busy"}))
			})
		}
	}
	for _, key := range []string{"k7", "k100"} { // the second one is written only once during the faults
		isStalled := func(f *front, c command) bool { return f.node.Boot() > 1 && c.Do == "put" && c.Key == key }
		wantVerdict(t, 12, want, turnsAway("keys", isStalled, reply{Failure: "locked"}))
	}
}

func TestServerMayNeverServeOneKindOfWrite(t *testing.T) {
	for _, r := range []reply{{Refusal: "ask the leader"}, {Failure: "ask the leader"}, {Leader: "n1"}, silence} {
		wantVerdict(t, 3, "", turnsAway("keys", func(_ *front, c command) bool { return c.Do == "cas" }, r))
		wantVerdict(t, 3, "", turnsAway("lock", func(_ *front, c command) bool { return c.Do == "acquire" }, r))
	}
}

func TestRateLimitHidesNoStalledWrite(t *testing.T) {
	wantVerdict(t, 6, "a server does not serve writes", func(w *faultline.World) {
		limited := rateLimited(time.Second/5, reply{Refusal: "slow down"})
		s := addFronts(w, func(f *front, c command) reply {
			if f.node.Boot() > 1 && c.Do == "delete" {
				return reply{Refusal: "read-only"}
			}
			return limited(f, c)
		})
		workload.Add(w, withoutFailover, s.keys())
		w.Faults(nil)
		w.Script(killOf("n3"))
	})
}

// A new version may redirect where the old one has forwarded.
func TestRedirectToAServerThatServesIsAlwaysRight(t *testing.T) {
	hasRestarted := func(f *front, _ command) bool { return f.node.Boot() > 1 }
	wantVerdict(t, 3, "", turnsAway("keys", hasRestarted, reply{Leader: "n1"}))
	wantVerdict(t, 3, "", turnsAway("stream", hasRestarted, reply{Leader: "n1"}))
	wantVerdict(t, 3, "a server does not serve reads", turnsAway("keys", hasRestarted, reply{Leader: "n3"}))
}

func TestFollowerMustAnswerEachKindOfWrite(t *testing.T) {
	for _, usual := range []reply{{Leader: "n1"}, {Refusal: "ask the leader"}} {
		for want, afterRestart := range map[string]reply{"": usual, "a server does not serve writes": silence} {
			wantVerdict(t, 12, want, func(w *faultline.World) {
				s := addFronts(w, func(f *front, c command) reply {
					if f.node.Boot() > 1 && c.Do == "delete" {
						return afterRestart
					}
					return f.unlessLeader(c, usual)
				})
				workload.Add(w, withoutFailover, s.keys())
				w.Faults(nil)
				w.Script(killOf("n3"))
			})
		}
	}
}
