package workload_test

import (
	"testing"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/faultline"
	"github.com/hmdsefi/faultline/workload"
)

// These tests show that a pass has tested each promise.

func TestUntestablePromiseIsAMistake(t *testing.T) {
	for name, c := range map[string]struct {
		opt    workload.Options
		faults fault.Rules
		want   string
	}{
		"a wipe":      {survives(workload.EmptyDisk), nil, "EmptyDisk"},
		"a hung disk": {survives(workload.HungDisk), fault.Default().Only(fault.Kill), "HungDisk"},
	} {
		t.Run(name, func(t *testing.T) {
			wantSetupError(t, faultline.Options{}, func(w *faultline.World) {
				workload.Add(w, c.opt, addFronts(w, (*front).apply).counter())
				w.Faults(c.faults)
			}, c.want)
		})
	}
}

// The store remembers the ID of a request for some time. Only a repeat after that time takes effect again.
func TestIDsLastForTheirWindow(t *testing.T) {
	for _, c := range []struct {
		promised, remembered time.Duration
		want                 string
	}{
		{time.Hour, time.Hour, ""},
		{time.Hour, 55 * time.Minute, "twice"},
		{2 * time.Minute, 2 * time.Minute, ""},
		{2 * time.Minute, 110 * time.Second, "twice"},
		{5 * time.Second, 5 * time.Second, ""},
		{5 * time.Second, 4 * time.Second, "twice"},
	} {
		promised, remembered := c.promised, c.remembered
		wantVerdict(t, 1, c.want, func(w *faultline.World) {
			seenAt := map[string]time.Duration{}
			s := addFronts(w, func(f *front, c command) reply {
				if at, isSeen := seenAt[c.Value]; isSeen && c.Do == "append" && f.now()-at <= remembered {
					return reply{}
				}
				seenAt[c.Value] = f.now()
				return f.apply(c)
			})
			workload.Add(w, quick, workload.Deduplicated(s.log(), promised))
			w.Faults(oneBriefPause)
		})
	}
}

// No run with faults lasts long enough for these limits, and none makes enough writes.
func TestRetentionIsTestedUpToItsLimits(t *testing.T) {
	for name, c := range map[string]struct {
		promised workload.Retention
		changes  int64
		age      time.Duration
		want     string
	}{
		"all changes":    {promised: workload.Retention{Changes: 2000}, changes: 2000},
		"ten too few":    {promised: workload.Retention{Changes: 2000}, changes: 1990, want: "Retention.Changes is 2000, and n1 keeps only"},
		"the whole hour": {promised: workload.Retention{Age: time.Hour}, age: time.Hour},
		"50 minutes":     {promised: workload.Retention{Age: time.Hour}, age: 50 * time.Minute, want: "Retention.Age is 1h0m0s, and n1 keeps only"},
	} {
		t.Run(name, func(t *testing.T) {
			wantVerdict(t, 1, c.want, func(w *faultline.World) {
				writtenAt := map[int64]time.Duration{}
				s := addFronts(w, func(f *front, command command) reply {
					for at, written := range writtenAt {
						if c.changes > 0 && at <= f.agreed.position()-c.changes || c.age > 0 && f.now()-written > c.age {
							f.agreed.compacted = max(f.agreed.compacted, at)
							delete(writtenAt, at)
						}
					}
					if isAway(f, "n2") && command.Do == "publish" && f.node.Name() == "n1" {
						return reply{Failure: "try n3"} // so the history has writes that may take effect at any time
					}
					r := f.apply(command)
					if command.Do == "publish" {
						writtenAt[r.Number] = f.now()
					}
					return r
				})
				workload.Add(w, quick, s.stream(), c.promised)
				w.Faults(oneBriefPause)
			})
		})
	}
}

func TestUntestableRetentionIsAMistake(t *testing.T) {
	for want, promised := range map[string]workload.Retention{
		"no run can test more than 10000":                       {Changes: 10_001},
		"Retention.Age is 1h0m0s, and no run can test that":     {Age: time.Hour},
		`Retention.Until is "trim", and no Admin has that name`: {Until: "trim"},
	} {
		wantSetupError(t, faultline.Options{}, func(w *faultline.World) {
			workload.Add(w, quick, addFronts(w, (*front).apply).stream(), promised)
			w.Faults(nil)
		}, want)
	}
}

// The store loses each put while n3 is down. Later writes hide that at the keys that clients overwrite.
func TestWritesOfAnOutageAreReadBack(t *testing.T) {
	wantVerdict(t, 4, "a confirmed write is lost", func(w *faultline.World) {
		s := addFronts(w, func(f *front, c command) reply {
			if c.Do == "put" && isAway(f, "n3") {
				return reply{}
			}
			return f.apply(c)
		})
		workload.Add(w, workload.Options{Level: workload.Eventual, Without: workload.Progress, Takeover: time.Second, Within: 5 * time.Second}, s.keys())
		w.Faults(nil)
		w.Script(killOf("n3"))
	})
}
