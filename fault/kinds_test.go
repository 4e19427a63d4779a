package fault

import (
	"testing"
	"time"

	"github.com/hmdsefi/faultline/kernel"
)

// shown returns the effect that a record is of, or 0.
func shown(r *kernel.Record) Effects {
	_, failed := r.Get("outcome")
	reason, _ := r.Get("reason")
	switch r.Kind {
	case "net/drop":
		return map[string]Effects{"cut": CutsLinks, "loss": LosesMessages, "aimed": DropsMessage, "queue": FillsQueues}[reason.Value()]
	case "disk/sync":
		if failed {
			return FailsSyncs
		}
	case "disk/append":
		if failed {
			return FailsWrites
		}
	}
	return map[string]Effects{
		"net/corrupt": CorruptsMessages, "net/dup": RepeatsMessages, "net/delay": DelaysMessages, "disk/corrupt": DamagesFiles,
		"disk/wipe": EmptiesDisk, "disk/swap": ExchangesDisks, "node/power-loss": CutsPower | CutsPowerAgain, "clock/step": MovesClock,
	}[r.Kind]
}

// The table says what each kind does. A run with a fault of the kind shows that, and
// nothing else.
func TestEffectsAreThoseOfARun(t *testing.T) {
	tested := 0
	for _, info := range kinds {
		if info.Area == AreaStreams || info.Effects == FailsReads || info.Kind == Upgrade || info.Kind == Signal || info.Kind == NewAddress {
			continue // the system has no streams or programs, reads nothing, and has one version
		}
		f := Fault{Kind: info.Kind, At: 100 * time.Millisecond, For: 300 * time.Millisecond, Target: Target{Group: "servers", Pick: All}}
		switch {
		case info.Area == AreaCall:
			continue // it needs an ordinary Go program
		case info.Kind == Bandwidth:
			f.Rate, f.Count = 1000, 100
		case info.Kind == SlowDisk:
			f.Rate = 10
		case info.Kind == CorruptMessage:
			f.Rate, f.Profile = 500_000, "deliver"
		case info.allLinks:
			f.Rate, f.Amount = 500_000, 20*time.Millisecond
		case info.Area == AreaClock || info.Kind == HoldMessage || info.Kind == SlowNode:
			f.Amount = 20 * time.Millisecond
		}
		s := newSystemAnd(t, kernel.Config{Seed: 1, Level: kernel.LevelFull}, 3, 1)
		if err := s.in.Arm([]Fault{f}, Options{Quiet: time.Second}); err != nil {
			t.Fatal(err)
		}
		s.run(t, time.Second)
		var seen Effects
		for r := range s.sim.Records() {
			seen |= shown(&r)
		}
		if seen&^info.Effects&^(CutsPower|CutsPowerAgain) != 0 || (seen == 0) != (info.Effects == 0) ||
			(seen&CutsPower != 0) != (info.Effects&(CutsPower|CutsPowerAgain) != 0) {
			t.Errorf("%s: a run shows the effects %b, the table has %b", info.Kind, seen, info.Effects)
		}
		tested++
	}
	if tested < 45 {
		t.Errorf("only %d kinds are tested", tested)
	}
}
