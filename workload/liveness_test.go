package workload_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/faultline"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/workload"
)

// These tests are the property test of liveness. Each plants a stall in a store that is otherwise correct.

// addElected adds servers of which the first that runs leads, while a majority runs. That leader passes its commands to serve.
func addElected(w *faultline.World, servers int, followers string, serve func(*front, command) reply) *store {
	return addManyFronts(w, servers, func(f *front, c command) reply {
		var up []string
		for i := range servers {
			if name := fmt.Sprint("n", i+1); !isAway(f, name) {
				up = append(up, name)
			}
		}
		switch {
		case len(up) <= servers/2:
			return reply{Refusal: "no leader"}
		case f.node.Name() == up[0] || followers == "forward":
			return serve(f, c)
		case followers == "redirect":
			return reply{Leader: up[0]}
		}
		return reply{Refusal: "not the leader"}
	})
}

// isAway reports whether all of some servers are paused or down.
func isAway(f *front, servers ...string) bool {
	return !slices.ContainsFunc(servers, func(name string) bool { return f.node.Sim().Node(name).State() == kernel.Up })
}

// kindOfWrite returns the name of a command that changes the state, and "" for a read.
func kindOfWrite(c command) string {
	switch {
	case c.Do == "publish" && c.Value == "":
		return "retract"
	case c.Do == "transact" && !slices.ContainsFunc(c.Steps, func(s workload.Step) bool { return s.Do != workload.Read }):
		return ""
	case slices.Contains([]string{"get", "count", "read", "holder", "list", "fetch"}, c.Do):
		return ""
	}
	return c.Do
}

func hasKey(c command, key string) bool {
	return c.Key == key || slices.ContainsFunc(c.Steps, func(s workload.Step) bool { return s.Key == key })
}

// writesOf has the kinds of write of each workload, and one of its keys.
var writesOf = []struct {
	workload, key string
	kinds         []string
}{
	{"keys", "k7", []string{"put", "delete", "cas"}},
	{"counter", "", []string{"increment"}},
	{"log", "", []string{"append"}},
	{"queue", "", []string{"enqueue", "dequeue"}},
	{"lock", "", []string{"acquire", "release"}},
	{"set", "", []string{"insert", "discard"}},
	{"stream", "w2", []string{"publish", "retract"}},
	{"lists", "t2", []string{"transact"}},
}

var kindsOfFollower = []string{"forward", "redirect", "refuse"}

// stall says which commands a leader refuses.
type stall func(*front, command) bool

func stallsOf(key string, kinds []string) map[string]stall {
	stalls := map[string]stall{
		"one server": func(f *front, c command) bool { return isAway(f, "n4") && kindOfWrite(c) != "" },
		"one pair":   func(f *front, c command) bool { return isAway(f, "n2", "n5") && kindOfWrite(c) != "" },
	}
	if key != "" {
		stalls["one key"] = func(f *front, c command) bool { return isAway(f, "n3") && kindOfWrite(c) != "" && hasKey(c, key) }
	}
	for _, kind := range kinds {
		stalls["each "+kind] = func(f *front, c command) bool { return isAway(f, "n3") && kindOfWrite(c) == kind }
	}
	return stalls
}

func (stalls stall) serve(f *front, c command) reply {
	if stalls(f, c) {
		return reply{Failure: "a server that this write needs is away"}
	}
	return f.apply(c)
}

// quick has a bound that keeps the failing runs short.
var quick = workload.Options{Takeover: time.Second, Within: 2 * time.Second, LargestValue: 256}

// oneBriefPause is a test's only fault. It lets the core step pause servers.
var oneBriefPause = fault.Rules{{
	Kind:   fault.Pause,
	Every:  time.Hour,
	For:    fault.Span{Min: time.Millisecond, Max: 2 * time.Millisecond},
	Target: fault.Target{Group: "servers"},
}}

func TestEachStallFails(t *testing.T) {
	skipIfShort(t)
	for _, c := range writesOf {
		for name, stalls := range stallsOf(c.key, c.kinds) {
			for _, followers := range kindsOfFollower {
				out, err := faultline.Once(faultline.Options{Duration: time.Second}, 1, func(w *faultline.World) {
					workload.Add(w, quick, addElected(w, 5, followers, stalls.serve).workloads(c.workload)...)
					w.Faults(oneBriefPause)
				})
				if err != nil || out.Failure == nil || out.Failure.Check != progresses {
					t.Errorf("%s, a stall of %s, followers that %s: got %v, %v", c.workload, name, followers, out.Failure, err)
				}
			}
		}
	}
}

// The first run has no restart, so only the core of a later run can show these stalls.
func TestStallAfterARestartFails(t *testing.T) {
	skipIfShort(t)
	for i, c := range writesOf {
		t.Run(c.workload, func(t *testing.T) {
			var stalls stall = func(f *front, command command) bool {
				return f.node.Sim().Node("n2").Boot() > 1 && isAway(f, "n3") && kindOfWrite(command) == c.kinds[len(c.kinds)-1]
			}
			faultline.ExpectFailure(t, faultline.Options{Duration: time.Second}, progresses, func(w *faultline.World) {
				workload.Add(w, quick, addElected(w, 3, kindsOfFollower[i%3], stalls.serve).workloads(c.workload)...)
				w.Faults(oneBriefPause)
				w.Script(fault.Fault{Kind: fault.Kill, At: time.Second / 4, For: time.Millisecond, Target: fault.Target{Nodes: []string{"n2"}}})
			})
		})
	}
}

// rateLimited admits one call in some time, and refuses the others. It counts reads only if its refusal is definite.
func rateLimited(every time.Duration, refusal reply) func(*front, command) reply {
	var next time.Duration
	return func(f *front, c command) reply {
		if kindOfWrite(c) != "" || refusal.Refusal != "" {
			if f.now() < next {
				return refusal
			}
			next = f.now() + every
		}
		return f.apply(c)
	}
}

func TestRateLimitIsNoStall(t *testing.T) {
	skipIfShort(t)
	for i, c := range writesOf {
		for k, refusal := range []reply{{Refusal: "slow down"}, {Failure: "unavailable"}} {
			t.Run(fmt.Sprint(c.workload, "/", refusal.Refusal, refusal.Failure), func(t *testing.T) {
				// A step of the liveness rule has many more calls than the bound has room for.
				opt := workload.Options{Takeover: 10 * time.Second, Within: 20 * time.Second, LargestValue: 256}
				if c.workload == "stream" { // four subscribers must each get the last write
					opt.Within = 10 * time.Minute
				}
				wantVerdict(t, 1, "", func(w *faultline.World) {
					workload.Add(w, opt, addElected(w, 3, kindsOfFollower[(i+k)%3], rateLimited(15*time.Second, refusal)).workloads(c.workload)...)
					w.Faults(fault.Default().Only(fault.Pause))
				})
			})
		}
	}
}

// queued lets an acquire wait for ten minutes, even if its client has left. pick chooses the next of that many waiters.
func queued(pick func(waiters int) int) func(*front, command) reply {
	type waiter struct {
		command
		respond func(reply)
		since   time.Duration
	}
	var waiters []waiter
	return func(f *front, c command) reply {
		waiters = slices.DeleteFunc(waiters, func(w waiter) bool { return f.now()-w.since > 10*time.Minute })
		if c.Do == "acquire" && f.agreed.holder != "" {
			waiters = append(waiters, waiter{c, f.responder(c), f.now()})
			return silence
		}
		r := f.apply(c)
		if f.agreed.holder == "" && len(waiters) > 0 {
			i := pick(len(waiters))
			waiters[i].respond(f.apply(waiters[i].command))
			waiters = slices.Delete(waiters, i, i+1)
		}
		return r
	}
}

func TestLongQueueIsNoStall(t *testing.T) {
	for name, pick := range map[string]func(int) int{
		"first in, first out": func(int) int { return 0 },
		"last in, first out":  func(waiters int) int { return waiters - 1 },
		"from the middle":     func(waiters int) int { return waiters / 2 },
	} {
		t.Run(name, func(t *testing.T) {
			wantVerdict(t, 4, "", func(w *faultline.World) {
				workload.Add(w, workload.Options{}, addElected(w, 3, "forward", queued(pick)).workloads("lock-alone")...)
				w.Faults(fault.Default().Only(fault.Pause))
			})
		})
	}
}

// Each declaration holds for its own workload alone.
func TestNeedsExcusesOnlyItsWorkload(t *testing.T) {
	for stalled, want := range map[string]string{"put": "", "increment": `workload.Needs{Servers: []string{"n3"}, For: workload.Counter{}}`} {
		wantVerdict(t, 3, want, func(w *faultline.World) {
			var stalls stall = func(f *front, c command) bool { return isAway(f, "n3") && (c.Do == "put" || c.Do == stalled) }
			workloads := addElected(w, 3, "forward", stalls.serve).workloads("keys", "counter")
			workload.Add(w, quick, append(workloads, workload.Needs{Servers: []string{"n3"}, For: workload.Keys{}})...)
			w.Faults(fault.Default().Only(fault.Pause))
		})
	}
}

// shrunkFailureOf returns the shrunk schedule of the first seed that fails.
func shrunkFailureOf(t *testing.T, setup func(*faultline.World)) *fault.Schedule {
	t.Helper()
	opt := faultline.Options{Duration: time.Second}
	for seed := range uint64(200) {
		out, err := faultline.Record(opt, seed+1, setup)
		if err != nil {
			t.Fatal(err)
		}
		if out.Failure == nil {
			continue
		}
		small, err := faultline.Shrink(t, opt, out.Schedule, setup)
		if err != nil {
			t.Fatal(err)
		}
		return small.Schedule
	}
	t.Fatal("no seed fails")
	return nil
}

// The schedule has the core, so a replay has it too, and shrinking keeps only the server that matters.
func TestCoreIsPartOfTheSchedule(t *testing.T) {
	var stalls stall = func(f *front, c command) bool {
		return f.node.Sim().Node("n2").Boot() > 1 && isAway(f, "n3") && kindOfWrite(c) != ""
	}
	setup := func(w *faultline.World) {
		workload.Add(w, quick, addElected(w, 5, "forward", stalls.serve).workloads("counter")...)
		w.Faults(oneBriefPause)
		w.Script(fault.Fault{Kind: fault.Kill, At: time.Second / 4, For: time.Millisecond, Target: fault.Target{Nodes: []string{"n2"}}})
	}
	var faults []string
	for _, f := range shrunkFailureOf(t, setup).Faults {
		faults = append(faults, fmt.Sprint(f.Nodes, " outside of the core: ", f.IsOutsideCore()))
	}
	slices.Sort(faults)
	if got, want := strings.Join(faults, ", "), "[n2] outside of the core: false, [n3] outside of the core: true"; got != want {
		t.Errorf("the shrunk schedule has %s; want %s", got, want)
	}
}

// A test's own checks rely on the quiet phase, so its core step comes after them.
func TestOwnChecksSeeNoCore(t *testing.T) {
	hadCore := false
	wantVerdict(t, 8, "", func(w *faultline.World) {
		workload.Add(w, quick, addElected(w, 3, "forward", (*front).apply).workloads("counter")...)
		w.Faults(fault.Default().Only(fault.Pause))
		w.Eventually("all servers run", 100*time.Millisecond, func() error {
			if active := w.Active(); len(active) > 0 {
				return fmt.Errorf("%s is active", active[0].ID)
			}
			return nil
		})
		w.Invariant("notes the core", func(*faultline.Node) error {
			quiet, _ := w.QuietAt()
			isOn := slices.ContainsFunc(w.Active(), func(f fault.Fault) bool { return f.IsOutsideCore() })
			if now := w.Sim().Now().Sub(0); isOn && now > quiet && now < quiet+100*time.Millisecond {
				return fmt.Errorf("the core step has begun at %v", now)
			}
			hadCore = hadCore || isOn && w.Sim().Now().Sub(0) > quiet
			return nil
		})
	})
	if !hadCore {
		t.Error("no run has had a core step")
	}
}
