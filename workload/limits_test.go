package workload_test

import (
	"slices"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/faultline"
	"github.com/hmdsefi/faultline/workload"
)

func TestTightLimitsPass(t *testing.T) {
	oneReadPerSecond := func() func(*front, command) reply {
		next := map[string]time.Duration{}
		return func(f *front, c command) reply {
			if isRead(c) && f.now() < next[f.node.Name()] {
				return reply{Refusal: "too many requests"}
			} else if isRead(c) {
				next[f.node.Name()] = f.now() + time.Second
			}
			return f.apply(c)
		}
	}
	keepsOneChange := func() func(*front, command) reply {
		return func(f *front, c command) reply {
			f.agreed.compacted = max(f.agreed.position()-1, 0)
			return f.apply(c)
		}
	}
	expiresBeforeN3Serves := func() func(*front, command) reply {
		var written time.Duration
		return func(f *front, c command) reply {
			if f.now() > written+5*time.Second {
				f.agreed.compacted = f.agreed.position()
			}
			if c.Do == "publish" {
				written = f.now()
			} else if f.node.Name() == "n3" && f.now() < 7*time.Second {
				return reply{}
			}
			return f.apply(c)
		}
	}
	for _, c := range []struct {
		name, workload string
		servers        func() func(*front, command) reply
	}{
		{"a rate limit between pages", "set", oneReadPerSecond},
		{"a rate limit between polls", "stream", oneReadPerSecond},
		{"retention by count", "stream", keepsOneChange},
		{"retention by time", "blind-stream", expiresBeforeN3Serves},
	} {
		t.Run(c.name, func(t *testing.T) {
			wantVerdict(t, 1, "", func(w *faultline.World) {
				workload.Add(w, withoutFailover, addFronts(w, c.servers()).workloads(c.workload)...)
				w.Faults(nil)
				w.Script(killOf("n3"))
			})
		})
	}
}

func TestFewUnluckyWritesAreNoStall(t *testing.T) {
	faultline.Run(t, faultline.Options{Seeds: 6, Duration: 12 * time.Minute}, func(w *faultline.World) {
		s := addFronts(w, func(f *front, c command) reply {
			isOnN3 := func(step workload.Step) bool { return ownerOf(step.Key) == "n3" }
			if slices.ContainsFunc(c.Steps, isOnN3) && !w.Sim().Node("n3").Alive() {
				return reply{Refusal: "a shard is away"}
			}
			return f.apply(c)
		})
		workload.Add(w, workload.Options{Takeover: time.Second / 2}, s.workloads("lists")...)
		w.Faults(nil)
		w.Script(fault.Fault{Kind: fault.Kill, Target: fault.Target{Nodes: []string{"n3"}}, At: time.Second, For: 8 * time.Minute})
	})
}
