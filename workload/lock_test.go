package workload_test

import (
	"cmp"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/faultline"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/workload"
)

// TestHoldOutlastsAnOutage has a store that forgets only a hold that is older than the whole outage of a server.
func TestHoldOutlastsAnOutage(t *testing.T) {
	const killedAt, returnsAt = 2 * time.Second, 5 * time.Second
	wantVerdict(t, 20, "the lock was held twice", func(w *faultline.World) {
		var acquiredAt time.Duration
		store := addFronts(w, func(f *front, c command) reply {
			if acquiredAt < killedAt && f.now() > returnsAt {
				f.agreed.holder = ""
			}
			r := f.apply(c)
			if c.Do == "acquire" && r.Refusal == "" {
				acquiredAt = f.now()
			}
			return r
		})
		workload.Add(w, workload.Options{}, store.workloads("lock-without-tokens")...)
		w.Faults(fault.None())
		w.Script(fault.Fault{Kind: fault.Kill, At: killedAt, For: returnsAt - killedAt, Target: fault.Target{Nodes: []string{"n3"}}})
	})
}

// TestLostReleaseNeedsNoSearch has a violation that the search for an order would find too, but slowly.
func TestLostReleaseNeedsNoSearch(t *testing.T) {
	wantVerdict(t, 1, "holds the lock after its release", func(w *faultline.World) {
		workload.Add(w, withoutFailover, addFronts(w, showsOldOwner(10*time.Second)).lock())
		w.Faults(nil)
		w.Script(killOf("n3"))
	})
}

func TestHeadlineSaysWhatHasBecomeOfTheLock(t *testing.T) {
	// changing returns servers that change their state before each command of one kind.
	changing := func(do string, change func(*state)) func(*front, command) reply {
		return afterKill(func(f *front, c command) reply {
			if c.Do == do {
				change(&f.agreed)
			}
			return f.apply(c)
		})
	}
	// replying returns servers that give one reply to each command of one kind.
	replying := func(do string, r reply) func(*front, command) reply {
		return afterKill(func(f *front, c command) reply {
			if c.Do == do {
				return r
			}
			return f.apply(c)
		})
	}
	for _, c := range []struct {
		says, workload string
		opt            workload.Options
		serve          func(*front, command) reply
	}{
		{"two owners hold the lock at once", "lock-alone", withoutFailover, changing("acquire", func(s *state) { s.holder = "" })},
		{"the fencing token does not grow", "lock-alone", withoutFailover, changing("acquire", func(s *state) { s.token = 0 })},
		{"one hold of the lock has two tokens", "lock", withoutFailover, changing("holder", func(s *state) { s.token++ })},
		{"an owner holds the lock after its release", "lock", withoutFailover, showsOldOwner(0)},
		{"the lock is free, although its owner has not released it", "lock", withoutFailover, replying("holder", reply{})},
		{"no server grants the lock", "lock-alone", withoutFailover, replying("release", reply{})},
		{"no server grants the lock, although enough servers are connected", "lock-alone", workload.Options{Within: 2 * time.Second}, replying("release", reply{})},
	} {
		t.Run(c.says, func(t *testing.T) {
			wantStory(t, "faultline: "+c.says+": n", func(w *faultline.World) {
				workload.Add(w, c.opt, addFronts(w, c.serve).workloads(c.workload)...)
				w.Faults(nil)
				w.Script(killOf("n3"))
			})
		})
	}
}

// afterKill returns servers that are correct until n3 has been killed.
func afterKill(serve func(*front, command) reply) func(*front, command) reply {
	return func(f *front, c command) reply {
		if f.node.Sim().Node("n3").Boot() > 1 {
			return serve(f, c)
		}
		return f.apply(c)
	}
}

// showsOldOwner returns servers whose reads show the first owner of the run again, from some time after the kill of n3 on.
func showsOldOwner(from time.Duration) func(*front, command) reply {
	return func(f *front, c command) reply {
		memory := f.agreed.values
		if c.Do == "holder" && f.now() > from && f.node.Sim().Node("n3").Boot() > 1 {
			return reply{Text: memory["first owner"], Number: 1}
		}
		r := f.apply(c)
		memory["first owner"] = cmp.Or(memory["first owner"], f.agreed.holder)
		return r
	}
}

// TestReleaseInVainShowsNoProgress has servers that confirm such a release alone. All other writes need n1, unless the
// others have replaced it.
func TestReleaseInVainShowsNoProgress(t *testing.T) {
	const seeds = 20
	pause := func(node string, at, lasts time.Duration) fault.Fault {
		return fault.Fault{Kind: fault.Pause, At: at, For: lasts, Target: fault.Target{Nodes: []string{node}}}
	}
	for name, c := range map[string]struct {
		takeover time.Duration
		isSilent bool // the outcome of an Acquire without a leader is unknown
		opt      workload.Options
		want     int // seeds that fail
	}{
		"no takeover":                {takeover: time.Hour, opt: workload.Options{Takeover: time.Second}, want: seeds},
		"no takeover, in silence":    {takeover: time.Hour, isSilent: true, opt: workload.Options{Takeover: time.Second}, want: seeds},
		"a slow takeover":            {takeover: 40 * time.Second},
		"a slow and silent takeover": {takeover: 40 * time.Second, isSilent: true},
		"a tight bound":              {takeover: 34 * time.Second, opt: workload.Options{Takeover: time.Second, Within: 40 * time.Second}},
	} {
		setup := func(w *faultline.World) {
			var lastSeen time.Duration // n1
			store := addFronts(w, func(f *front, request command) reply {
				if f.node.Sim().Node("n1").State() == kernel.Up {
					lastSeen = f.now()
				}
				isInVain := request.Do == "release" && request.Value != f.agreed.holder
				switch away := f.now() - lastSeen; {
				case away == 0 || away >= c.takeover || isInVain:
					return f.apply(request)
				case c.isSilent && f.node.Name() == "n2":
					return silence
				}
				return reply{Refusal: "no leader"}
			})
			workload.Add(w, c.opt, store.workloads("lock-alone")...)
			w.Faults(fault.None())
			// After the first pause, an owner may keep the lock until the second begins.
			w.Script(pause("n3", time.Second, time.Second), pause("n1", 10*time.Second, 2*time.Minute))
		}
		failed := 0
		for seed := range uint64(seeds) {
			out, err := faultline.Once(faultline.Options{Duration: 3 * time.Minute}, seed+1, setup)
			if err != nil {
				t.Fatal(err)
			}
			if out.Failure != nil {
				failed++
			}
		}
		if failed != c.want {
			t.Errorf("%s: %d seeds fail, want %d", name, failed, c.want)
		}
	}
}

// TestUnknownOwnerIsNoStall has a correct store that confirms no Acquire for a while. One of the first takes effect much later, when
// clients have already released the lock for each of these owners.
func TestUnknownOwnerIsNoStall(t *testing.T) {
	const from, until, takesEffectAt = time.Second, 9 * time.Second, 30 * time.Second
	setup := func(w *faultline.World) {
		var late []command
		store := addFronts(w, func(f *front, c command) reply {
			if c.Do == "acquire" && from < f.now() && f.now() < until && f.node.Sim().Node("n3").Boot() > 1 {
				late = append(late, c)
				return reply{Failure: "the outcome is unknown"}
			}
			if len(late) > 0 && f.now() > takesEffectAt && f.agreed.holder == "" {
				f.apply(late[len(late)/2])
				late = nil
			}
			return f.apply(c)
		})
		workload.Add(w, workload.Options{Takeover: time.Second, Within: 10 * time.Second}, store.workloads("lock-alone")...)
		w.Faults(fault.None())
		w.Script(fault.Fault{Kind: fault.Kill, At: from, For: time.Millisecond, Target: fault.Target{Nodes: []string{"n3"}}})
	}
	for seed := range uint64(10) {
		out, err := faultline.Once(faultline.Options{Duration: 2 * time.Minute}, seed+1, setup)
		if err != nil || out.Failure != nil {
			t.Fatalf("seed %d: %v, %v", seed+1, err, out.Failure)
		}
	}
}
