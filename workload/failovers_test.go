package workload_test

import (
	"strings"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/faultline"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/workload"
)

// The run without faults ends halfway. The probe that follows it still gets the whole fault phase.
func TestOnlyTheRunWithoutFaultsIsHalved(t *testing.T) {
	t.Setenv("FAULTLINE_BUDGET", "200ms")
	t.Setenv("FAULTLINE_PARALLEL", "1")
	var worlds []*faultline.World
	firstProbe := 0
	faultline.Run(t, faultline.Options{}, func(w *faultline.World) {
		worlds = append(worlds, w)
		w.Invariant("notes the first probe", func(*faultline.Node) error {
			if active := w.Active(); firstProbe == 0 && len(active) > 0 && strings.HasPrefix(active[0].ID, "failover/") {
				firstProbe = len(worlds) - 1
			}
			return nil
		})
		workload.Add(w, workload.Options{}, newStore(w, design{}).counter())
		w.Faults(fault.Default().Only(fault.Pause))
	})
	if firstProbe == 0 {
		t.Fatal("the search has made no probe")
	}
	const phase = kernel.Time(10 * time.Second) // of a store that fails over at once
	withoutFaults, probe := worlds[firstProbe-1].Sim().Now(), worlds[firstProbe].Sim().Now()
	if withoutFaults > phase*3/4 || probe < phase {
		t.Errorf("the run without faults lasts %v and the probe %v, want a half and the whole of %v", withoutFaults, probe, phase)
	}
}

// The first election takes longer than the six takeovers that follow it. The faults must still meet a server that leads.
func TestFailoversWaitForASlowElection(t *testing.T) {
	const election = 15 * time.Second
	t.Setenv("FAULTLINE_BUDGET", "200ms")
	t.Setenv("FAULTLINE_PARALLEL", "1")
	var firstProbe time.Duration
	faultline.Run(t, faultline.Options{}, func(w *faultline.World) {
		store := addFronts(w, func(f *front, c command) reply {
			if f.now() < election {
				return reply{Refusal: "there is no leader"}
			}
			return f.apply(c)
		})
		w.Invariant("notes the first probe", func(*faultline.Node) error {
			if active := w.Active(); firstProbe == 0 && len(active) > 0 && strings.HasPrefix(active[0].ID, "failover/") {
				firstProbe = active[0].At
			}
			return nil
		})
		workload.Add(w, workload.Options{}, store.counter())
		w.Faults(fault.Default().Only(fault.Pause))
	})
	if firstProbe < election {
		t.Errorf("the first probe begins at %v, and the first election ends at %v", firstProbe, election)
	}
}
