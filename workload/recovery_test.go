package workload_test

import (
	"fmt"
	"hash/crc32"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/faultline"
	"github.com/hmdsefi/faultline/workload"
)

func ownerOf(key string) string { return fmt.Sprint("n", 1+crc32.ChecksumIEEE([]byte(key))%3) }

func killOf(node string) fault.Fault {
	return fault.Fault{Kind: fault.Kill, Target: fault.Target{Nodes: []string{node}}, At: 2 * time.Second, For: time.Second}
}

var withoutFailover = workload.Options{Without: workload.Progress, Takeover: time.Second}

// failureOf returns the check and the message of the first of some seeds that fails, or "".
func failureOf(t *testing.T, seeds uint64, setup func(*faultline.World)) string {
	t.Helper()
	for seed := range seeds {
		out, err := faultline.Once(faultline.Options{}, seed+1, setup)
		if err != nil {
			t.Fatalf("seed %d: %v", seed+1, err)
		}
		if f := out.Failure; f != nil {
			return fmt.Sprintf("%s: %s", f.Check, f.Message)
		}
	}
	return ""
}

// wantVerdict demands that some seed fails with a text, or that all pass if the text is empty.
func wantVerdict(t *testing.T, seeds uint64, text string, setup func(*faultline.World)) {
	t.Helper()
	if got := failureOf(t, seeds, setup); !strings.Contains(got, text) || text == "" && got != "" {
		t.Errorf("the failure is %q; want %q", got, text)
	}
}

func TestEachServerMustRecover(t *testing.T) {
	redirect := reply{Leader: "n1"}
	// afterRestart returns a follower that redirects, and gives another reply once it has been killed.
	afterRestart := func(r reply) func(*front, command) reply {
		return func(f *front, c command) reply {
			if f.node.Boot() > 1 && f.node.Name() == "n3" {
				return r
			}
			return f.unlessLeader(c, redirect)
		}
	}
	shards := func(turnAway func(owner string) reply) func(*front, command) reply {
		return func(f *front, c command) reply {
			if ownerOf(c.Key) != f.node.Name() {
				return turnAway(ownerOf(c.Key))
			}
			return f.apply(c)
		}
	}
	failsAfterRestart := func(do string, r reply) func(*front, command) reply {
		return func(f *front, c command) reply {
			if c.Do == do && f.node.Sim().Node("n3").Boot() > 1 {
				return r
			}
			return f.apply(c)
		}
	}
	const lost = "a server does not serve reads"
	for name, c := range map[string]struct {
		serve func(*front, command) reply
		want  string
	}{
		"redirects again":      {afterRestart(redirect), ""},
		"falls silent":         {afterRestart(silence), lost},
		"fails for good":       {afterRestart(reply{Failure: "internal error"}), lost},
		"redirects to itself":  {afterRestart(reply{Leader: "n3"}), lost},
		"shards that redirect": {shards(func(owner string) reply { return reply{Leader: owner} }), ""},
		"shards that refuse":   {shards(func(string) reply { return reply{Refusal: "another shard"} }), ""},
		"standbys": {func(f *front, c command) reply {
			if hasMoved := f.node.Sim().Node("n3").Boot() > 1; f.node.Name() != map[bool]string{false: "n3", true: "n1"}[hasMoved] {
				return silence
			}
			return f.apply(c)
		}, ""},
		"forwards only reads": {func(f *front, c command) reply {
			if f.node.Boot() > 1 && !isRead(c) {
				return reply{Failure: "bad gateway"}
			}
			return f.apply(c)
		}, "a server does not serve writes"},
		"deletes fail": {failsAfterRestart("delete", reply{Failure: "internal error"}), "no server confirms a write"},
		"swaps fail":   {failsAfterRestart("cas", reply{Failure: "internal error"}), "no server confirms a write"},
		"one key stays locked": {func(f *front, c command) reply {
			if c.Do == "put" && c.Key == "k1" && f.node.Sim().Node("n3").Boot() > 1 {
				return reply{Refusal: "locked"}
			}
			return f.apply(c)
		}, "no server confirms a write"},
	} {
		t.Run(name, func(t *testing.T) {
			wantVerdict(t, 3, c.want, func(w *faultline.World) {
				workload.Add(w, withoutFailover, addFronts(w, c.serve).keys())
				w.Faults(nil)
				w.Script(killOf("n3"))
			})
		})
	}
}

func TestRateLimitPasses(t *testing.T) {
	for _, limited := range []reply{{Refusal: "too many requests"}, {Failure: "too many requests"}} {
		wantVerdict(t, 3, "", func(w *faultline.World) {
			var next time.Duration
			s := addFronts(w, func(f *front, c command) reply {
				if f.now() < next {
					return limited
				}
				next = f.now() + 100*time.Millisecond
				return f.apply(c)
			})
			workload.Add(w, withoutFailover, s.workloads("keys", "counter", "queue", "lock")...)
			w.Faults(nil)
		})
	}
}

func TestDrawnSetupsPass(t *testing.T) {
	faultline.Run(t, faultline.Options{Seeds: 12}, func(w *faultline.World) {
		mode := w.Draw("followers", 0, 2)
		s := addFronts(w, func(f *front, c command) reply {
			if mode == 0 {
				return f.apply(c)
			}
			return f.unlessLeader(c, []reply{{Leader: "n1"}, {Failure: "not the leader"}}[mode-1])
		})
		workload.Add(w, withoutFailover, s.workloads([]string{"keys", "queue"}[w.Draw("workload", 0, 1)])...)
		w.Faults(fault.Default().Only(fault.Kill))
	})
}

func TestEachDrawnWorkloadIsTried(t *testing.T) {
	stopped := 0
	for seed := range uint64(8) {
		isWrong := false
		_, err := faultline.Once(faultline.Options{}, seed+1, func(w *faultline.World) {
			keys := addFronts(w, (*front).apply).keys()
			keys.Delete = func(workload.Call, string) error { return nil }
			if isWrong = w.Draw("deletes", 0, 1) == 1; !isWrong {
				keys.Delete = nil
			}
			workload.Add(w, withoutFailover, keys)
			w.Faults(nil)
		})
		if isWrong != (err != nil) {
			t.Errorf("seed %d has a wrong function: %v; the error is %v", seed+1, isWrong, err)
		}
		if err != nil {
			stopped++
		}
	}
	if stopped == 0 || stopped == 8 {
		t.Errorf("%d of 8 seeds are stopped; want some", stopped)
	}
}

func TestServerMayStopOnDestroyedData(t *testing.T) {
	corruption := fault.Fault{Kind: fault.WipeDisk, Target: fault.Target{Nodes: []string{"n3"}}, At: 2 * time.Second, For: time.Second}
	for _, c := range []struct {
		script     fault.Fault
		n2IsBehind bool
		want       string
	}{
		{corruption, false, ""},
		{corruption, true, "the replicas converge"},
		{killOf("n3"), false, "a server does not serve reads"},
	} {
		wantVerdict(t, 1, c.want, func(w *faultline.World) {
			s := addFronts(w, func(f *front, cmd command) reply {
				hasRestarted := f.node.Sim().Node("n3").Boot() > 1
				if hasRestarted && f.node.Name() == "n3" {
					panic("no data")
				}
				if hasRestarted && c.n2IsBehind && f.node.Name() == "n2" && isRead(cmd) {
					return reply{}
				}
				return f.apply(cmd)
			})
			w.FailStop(func(_ *faultline.Node, message string) bool { return message == "no data" })
			workload.Add(w, workload.Options{Level: workload.StaleReads, Takeover: time.Second}, s.counter())
			w.Faults(nil)
			w.Script(c.script)
		})
	}
}

// TestSlowIsNotBroken has servers whose copies are refreshed every five minutes.
func TestSlowIsNotBroken(t *testing.T) {
	const period = 5 * time.Minute
	for within, want := range map[time.Duration]string{0: "", 6 * time.Minute: "", time.Minute: "the replicas converge"} {
		wantVerdict(t, 1, want, func(w *faultline.World) {
			var copied int64
			var copiedAt time.Duration
			s := addFronts(w, func(f *front, c command) reply {
				if f.now() >= copiedAt+period {
					copied, copiedAt = f.agreed.count, f.now().Truncate(period)
				}
				if f.node.Name() != "n1" && isRead(c) {
					return reply{Number: copied}
				}
				return f.apply(c)
			})
			state := func(c workload.Call) (string, error) {
				count, err := s.counter().Get(c)
				return fmt.Sprint(count), err
			}
			workload.Add(w, workload.Options{Level: workload.StaleReads, Within: within, State: state}, s.counter())
			w.Faults(nil)
		})
	}
}

func TestLeases(t *testing.T) {
	const promised = time.Minute
	for granted, want := range map[time.Duration]string{
		promised + time.Second: "",
		5 * promised:           "",
		promised - time.Second: "the lock was held twice",
		24 * time.Hour:         "no server grants the lock",
	} {
		wantVerdict(t, 6, want, func(w *faultline.World) {
			var ends time.Duration
			lease := addFronts(w, func(f *front, c command) reply {
				if f.now() >= ends {
					f.agreed.holder = ""
				}
				r := f.apply(c)
				if c.Do == "acquire" && r.Refusal == "" {
					ends = f.now() + granted
				}
				return r
			}).lock()
			lease.Holder, lease.Lease = nil, promised
			workload.Add(w, workload.Options{}, lease)
			w.Faults(nil)
		})
	}
}

// TestLockInMemory has a lock that is forgotten at a restart. With the bug, it then lets everybody in.
func TestLockInMemory(t *testing.T) {
	for hasBug, want := range map[bool]string{false: "", true: "the lock was held twice"} {
		wantVerdict(t, 3, want, func(w *faultline.World) {
			boot := 1
			s := addFronts(w, func(f *front, c command) reply {
				if now := f.node.Sim().Node("n1").Boot(); now != boot || hasBug && now > 1 {
					boot, f.agreed.holder = now, ""
				}
				return f.apply(c)
			})
			workload.Add(w, workload.Options{Without: workload.Persistence | workload.Progress}, s.workloads("lock-alone")...)
			w.Faults(nil)
			w.Script(killOf("n1"))
		})
	}
}

// TestLostSwapIsARead has followers that reject a swap because of a stale copy.
func TestLostSwapIsARead(t *testing.T) {
	for level, want := range map[workload.Level]string{workload.StaleReads: "", workload.Linearizable: "a read is stale"} {
		wantVerdict(t, 3, want, func(w *faultline.World) {
			s := addFronts(w, func(f *front, c command) reply {
				if c.Do == "cas" && f.node.Name() == "n3" {
					return reply{}
				}
				return f.apply(c)
			})
			workload.Add(w, workload.Options{Level: level}, s.keys())
			w.Faults(nil)
		})
	}
}

func TestSwapWithoutAValueFails(t *testing.T) {
	wantVerdict(t, 3, "not linearizable", func(w *faultline.World) {
		s := addFronts(w, func(f *front, c command) reply {
			if c.Do == "cas" && f.agreed.values[c.Key] == "" {
				c.Old = ""
			}
			return f.apply(c)
		})
		keys := s.keys()
		keys.Delete = nil
		workload.Add(w, workload.Options{}, keys)
		w.Faults(nil)
	})
}

// TestProgressCanFail has a store that stalls while a fault of one kind hits n1.
func TestProgressCanFail(t *testing.T) {
	short := fault.Span{Min: 100 * time.Millisecond, Max: time.Second}
	for name, c := range map[string]struct {
		rules fault.Rules
		opt   workload.Options
		kind  fault.Kind
	}{
		"deaf":         {fault.Default(), workload.Options{}, fault.Clog},
		"one way":      {fault.Default().Only(fault.OneWay), workload.Options{}, fault.OneWay},
		"short faults": {fault.Rules{{Kind: fault.Kill, Every: 5 * time.Second, For: short, Target: fault.Target{Group: "servers"}}}, workload.Options{}, fault.Kill},
		"long bound":   {fault.Default().Only(fault.Pause), workload.Options{Takeover: 20 * time.Second}, fault.Pause},
	} {
		t.Run(name, func(t *testing.T) {
			faultline.ExpectFailure(t, faultline.Options{}, "a connected majority makes progress", func(w *faultline.World) {
				s := addFronts(w, func(f *front, cmd command) reply {
					for _, active := range w.Active() {
						if active.Kind == c.kind && len(active.Nodes) == 1 && active.Nodes[0] == "n1" {
							return reply{Refusal: "no leader"}
						}
					}
					return f.apply(cmd)
				})
				workload.Add(w, c.opt, s.counter())
				w.Faults(c.rules.Without(fault.CorruptMessage))
			})
		})
	}
}

func TestStallFailsAtItsDeadline(t *testing.T) {
	wantVerdict(t, 1, "no server serves reads 10s after the faults", func(w *faultline.World) {
		s := addFronts(w, func(f *front, c command) reply {
			if f.now() > 3*time.Second && f.node.Sim().Node("client") == nil { // not in the first run
				return reply{Refusal: "no leader"}
			}
			return f.apply(c)
		})
		workload.Add(w, workload.Options{Within: 10 * time.Second}, s.counter())
		w.Faults(nil)
	})
}

func TestLimitOfEventsSaysWhatHasNotRecovered(t *testing.T) {
	out, err := faultline.Once(faultline.Options{MaxEvents: 20_000}, 1, func(w *faultline.World) {
		workload.Add(w, eventual, newStore(w, design{gossips: true, pushesOnce: true}).counter())
		w.Faults(nil)
		w.Script(killOf("n3"))
	})
	if err != nil || out.Failure == nil || !regexp.MustCompile(`(?s)return different values.*Options.MaxEvents`).MatchString(out.Failure.Message) {
		t.Errorf("the run ends with %v, %v", out.Failure, err)
	}
}

// TestSheddingExcusesNothing has a leader that turns one call in 20 away, with an error that promises nothing.
func TestErrorWithALateEffectIsUnknown(t *testing.T) {
	wantVerdict(t, 2, "", func(w *faultline.World) {
		s := addFronts(w, func(f *front, c command) reply {
			if f.node.Name() != "n1" && !isRead(c) {
				f.node.AfterFunc(30*time.Second, func() { f.apply(c) })
			}
			return f.unlessLeader(c, reply{Failure: "outcome unknown"})
		})
		workload.Add(w, workload.Options{Without: workload.Progress, Takeover: 8 * time.Second}, s.counter())
		w.Faults(nil)
	})
}

// TestFinalWritesHaveUniqueValues has servers that leave the outcome of each write open. The same value at two of them would look
// like a second bug.
func TestFinalWritesHaveUniqueValues(t *testing.T) {
	const noWrite = "no server confirms a write"
	for name, want := range map[string]string{"keys": noWrite, "lock": "no server grants the lock", "log": noWrite, "set": noWrite} {
		var repeated string
		wantVerdict(t, 1, want, func(w *faultline.World) {
			isSent := map[string]bool{}
			workload.Add(w, withoutFailover, addFronts(w, afterKill(func(f *front, c command) reply {
				if !slices.Contains([]string{"put", "acquire", "append", "insert"}, c.Do) {
					return f.apply(c)
				}
				if isSent[c.Value] {
					repeated = c.Value
				}
				isSent[c.Value] = true
				return reply{Failure: "the outcome is unknown"}
			})).workloads(name)...)
			w.Faults(nil)
			w.Script(killOf("n3"))
		})
		if repeated != "" {
			t.Errorf("%s: %s is written twice", name, repeated)
		}
	}
}
