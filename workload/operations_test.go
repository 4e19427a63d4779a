package workload_test

import (
	"cmp"
	"os"
	"os/exec"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/faultline"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/workload"
)

// fleetTest is a test of a fleet. check names the check that must fail, and is empty for a correct fleet.
type fleetTest struct {
	name     string
	fleet    blueprint
	promises workload.Options
	check    string
}

const (
	progresses = "a connected majority makes progress"
	recovers   = "the servers recover"
	converges  = "the replicas converge"
)

func survives(m workload.Mishap) workload.Options { return workload.Options{Survives: m} }

// operationTests are for callback nodes and for ordinary programs.
var operationTests = []fleetTest{
	{"hung disk", blueprint{}, survives(workload.HungDisk), ""},
	{"hung disk stops writes", blueprint{waitsForHungLeader: true}, survives(workload.HungDisk), progresses},
	{"full restart loses data", blueprint{dropsAtFullRestart: true}, workload.Options{}, "confirmed writes last"},
	{"upgrade", blueprint{hasV2: true}, workload.Options{}, ""},
	{"upgrade changes the format", blueprint{hasV2: true, changesFormat: true}, workload.Options{}, converges},
	{"empty disk", blueprint{}, survives(workload.EmptyDisk), ""},
	{"empty disk founds a cluster", blueprint{foundsAnew: true}, survives(workload.EmptyDisk), converges},
	{"empty disk is refused", blueprint{onDamage: refuses}, survives(workload.EmptyDisk), recovers},
	{"damage stops a server", blueprint{onDamage: panics}, survives(workload.DamagedFiles), ""},
	{"damage is refused", blueprint{onDamage: refuses}, survives(workload.DamagedFiles), ""},
	{"damage is dropped", blueprint{onDamage: startsAnew}, survives(workload.DamagedFiles), converges},
	{"members", blueprint{spares: 2}, workload.Options{}, ""},
	{"spare joins empty", blueprint{spares: 1, joinsEmpty: true}, workload.Options{}, converges},
	{"removal never ends", blueprint{spares: 1, sticksWhenAway: true}, workload.Options{}, recovers},
}

// needs declares the shards and the coordinator of a fleet.
func (b blueprint) needs() (lines []workload.Workload) {
	if b.copies > 0 { // a shard does without a minority of its copies
		lines = append(lines, workload.Needs{Quorum: cmp.Or(b.servers, 3) - (b.copies-1)/2})
	}
	if b.needsCoordinator {
		lines = append(lines, workload.Needs{Servers: []string{"coordinator"}})
	}
	return lines
}

// run searches the fleet. The faults are few, so that only the operation can break it.
func (c fleetTest) run(t *testing.T, seeds int, add func(*faultline.World, blueprint) []workload.Workload) {
	t.Helper()
	if os.Getenv("THOROUGH") != "" {
		seeds *= 10
	}
	c.promises.Takeover = 4 * time.Second // clients then wake up less often, so an outage of minutes is cheap
	setup := func(w *faultline.World) {
		workload.Add(w, c.promises, append(add(w, c.fleet), c.fleet.needs()...)...)
		w.Faults(slices.Concat(fault.Default().Only(fault.Kill, fault.Isolate, fault.Pause), fault.Operations()))
	}
	if c.check == "" {
		faultline.Run(t, faultline.Options{Seeds: seeds}, setup)
	} else {
		faultline.ExpectFailure(t, faultline.Options{}, c.check, setup)
	}
}

func TestOperations(t *testing.T) {
	skipIfShort(t)
	for _, c := range slices.Concat(operationTests, []fleetTest{
		{"members of a fixed number", blueprint{spares: 1, keepsSize: true}, workload.Options{Level: workload.StaleReads}, ""},
		{"members and damage", blueprint{spares: 2, onDamage: panics}, survives(workload.DamagedFiles), ""},
		{"five servers and damage", blueprint{servers: 5, onDamage: panics}, survives(workload.DamagedFiles), ""},
		{"shards and damage", blueprint{servers: 5, copies: 3, onDamage: panics}, survives(workload.DamagedFiles), ""},
		{"removed servers count", blueprint{spares: 2, countsRemoved: true}, workload.Options{}, progresses},
	}) {
		t.Run(c.name, func(t *testing.T) { c.run(t, 30, addCallbackFleet) })
	}
}

// Clients do not call the coordinator, so it is no part of the majority that a removal changes.
func TestMembersAndACoordinator(t *testing.T) {
	faultline.Run(t, faultline.Options{Seeds: 30}, func(w *faultline.World) {
		called, workloads := addCallbackServers(w, blueprint{spares: 1, needsCoordinator: true})
		workload.Add(w, workload.Options{Takeover: 4 * time.Second, Servers: called}, workloads...)
		w.Faults(slices.Concat(fault.Default().Only(fault.Kill, fault.Isolate, fault.Pause), fault.Operations()))
	})
}

// The coordinator has no vote. So if clients call it, the quorum is three of the four servers, also after a removal.
func TestMembersAndACalledCoordinator(t *testing.T) {
	faultline.Run(t, faultline.Options{Seeds: 15}, func(w *faultline.World) {
		_, workloads := addCallbackServers(w, blueprint{spares: 1, needsCoordinator: true})
		needs := workload.Needs{Servers: []string{"coordinator"}, Quorum: 3}
		workload.Add(w, workload.Options{Takeover: 4 * time.Second}, append(workloads, needs)...)
		w.Faults(slices.Concat(fault.Default().Only(fault.Kill, fault.Isolate, fault.Pause), fault.Operations()))
	})
}

// TestOperatorKeepsASpareWaiting has no fault that could delay the operator.
func TestOperatorKeepsASpareWaiting(t *testing.T) {
	faultline.ExpectFailure(t, faultline.Options{Seeds: 30}, converges, func(w *faultline.World) {
		workload.Add(w, workload.Options{Takeover: 4 * time.Second}, addCallbackFleet(w, blueprint{spares: 1, foundsIfKeptWaiting: true})...)
		w.Faults(fault.Default().Only(fault.ClockDrift))
	})
}

func TestProgressOfUnequalServers(t *testing.T) {
	skipIfShort(t)
	for _, c := range []fleetTest{
		{"shards", blueprint{servers: 5, copies: 3}, workload.Options{}, ""},
		{"one shard has no failover", blueprint{servers: 5, copies: 3, fixedLeader: true}, workload.Options{}, progresses},
		{"nine servers", blueprint{servers: 9}, workload.Options{}, ""},
		{"nine servers with shards", blueprint{servers: 9, copies: 3}, workload.Options{}, ""},
		{"nine servers with one fixed leader", blueprint{servers: 9, fixedLeader: true}, workload.Options{}, progresses},
		{"shards without replicas", blueprint{copies: 1}, workload.Options{}, ""},
		{"shards without replicas that forward", blueprint{copies: 1, forwards: true}, workload.Options{}, ""},
		{"one fixed leader", blueprint{fixedLeader: true}, workload.Options{}, progresses},
		{"coordinator", blueprint{servers: 5, needsCoordinator: true}, workload.Options{}, ""},
		{"coordinator without failover", blueprint{needsCoordinator: true, fixedLeader: true}, workload.Options{}, progresses},
		{"large quorum", blueprint{servers: 5, quorum: 4}, workload.Options{Quorum: 4}, ""},
		{"quorum is no majority", blueprint{servers: 5, quorum: 4}, workload.Options{}, progresses},
		{"small quorum", blueprint{quorum: 1}, workload.Options{Quorum: 1}, ""},
		{"quorum is larger than promised", blueprint{}, workload.Options{Quorum: 1}, progresses},
	} {
		t.Run(c.name, func(t *testing.T) { c.run(t, 30, addCallbackFleet) })
	}
}

// TestFailurePrintsItsDeclaration has systems that need more than a majority by design, in tests that do not say so.
func TestFailurePrintsItsDeclaration(t *testing.T) {
	for line, b := range map[string]blueprint{
		`workload.Needs{Servers: []string{"n1"}}`: {fixedLeader: true},
		`workload.Needs{Quorum: 3}`:               {copies: 1},
		`workload.Needs{Quorum: 4}`:               {servers: 5, copies: 3},
	} {
		wantVerdict(t, 1, "if that is by design, pass this to workload.Add: "+line, func(w *faultline.World) {
			workload.Add(w, workload.Options{Within: 3 * time.Second, Takeover: time.Second}, addCallbackFleet(w, b)...)
			w.Faults(fault.Default().Only(fault.Pause))
		})
	}
}

// TestEachGroupNeedsItsOwnMajority has a coordinator that clients do not call. It is a majority of its own group, so no core lacks it.
func TestEachGroupNeedsItsOwnMajority(t *testing.T) {
	for hasFixedLeader, want := range map[bool]string{false: "", true: "although enough servers are connected"} {
		wantVerdict(t, 3, want, func(w *faultline.World) {
			called, workloads := addCallbackServers(w, blueprint{servers: 5, needsCoordinator: true, fixedLeader: hasFixedLeader})
			workload.Add(w, workload.Options{Within: 3 * time.Second, Takeover: time.Second, Servers: called}, workloads...)
			w.Faults(fault.Default().Only(fault.Kill))
		})
	}
}

func TestHungDiskMayStopWrites(t *testing.T) {
	faultline.Run(t, faultline.Options{Seeds: 20}, func(w *faultline.World) {
		b := blueprint{waitsForHungLeader: true, needsCoordinator: true, hasV2: true}
		workload.Add(w, workload.Options{Takeover: 4 * time.Second}, append(addCallbackFleet(w, b), b.needs()...)...)
		w.Faults(fault.Operations().Only(fault.StallDisk))
	})
}

func TestPassSaysWhatItLacks(t *testing.T) {
	out, err := exec.Command(os.Args[0], "-test.v", "-test.run=^TestHungDiskMayStopWrites$").CombinedOutput()
	for _, want := range []string{
		"not tried: a failover (fault.Default), writes while a disk hangs (Survives: HungDisk), a kill of all servers (fault.Operations), " +
			"an empty disk (Survives: EmptyDisk), damaged files (Survives: DamagedFiles), wrong clocks (Survives: WrongClocks), " +
			"a small disk (Survives: SmallDisk), new and removed members (workload.Members), that no server exits (Survives: StaysUp);",
		"the slowest recovery took ",
	} {
		if err != nil || !strings.Contains(string(out), want) {
			t.Errorf("want %q in the output (%v):\n%s", want, err, out)
		}
	}
}

// TestOneMinorityLosesData has a rule that would wipe each server in turn.
func TestOneMinorityLosesData(t *testing.T) {
	for servers, want := range map[int]int{3: 1, 5: 2} {
		out, err := faultline.Once(faultline.Options{}, 1, func(w *faultline.World) {
			workload.Add(w, survives(workload.EmptyDisk), addCallbackFleet(w, blueprint{servers: servers})...)
			briefly := fault.Span{Min: time.Millisecond, Max: 2 * time.Millisecond}
			w.Faults(fault.Rules{{Kind: fault.WipeDisk, Every: 100 * time.Millisecond, For: briefly, Target: fault.Target{Group: "servers"}}})
		})
		if err != nil || out.Failure != nil {
			t.Fatal(err, out.Failure)
		}
		wiped := slices.DeleteFunc(slices.Clone(out.World.Sim().Nodes()), func(n *kernel.Node) bool { return n.Boot() < 2 })
		if len(wiped) != want {
			t.Errorf("%d of %d servers have lost their disks, want %d", len(wiped), servers, want)
		}
	}
}

// TestDeadShardFails has a key that stops for some time after a restart, while all other keys go on.
func TestDeadShardFails(t *testing.T) {
	for within, want := range map[time.Duration]string{2 * time.Second: "get(k7 at n1) fail", time.Minute: ""} {
		wantVerdict(t, 2, want, func(w *faultline.World) {
			s := addFronts(w, func(f *front, c command) reply {
				if c.Key == "k7" && f.node.Sim().Node("n3").Boot() > 1 && f.now() < 19*time.Second {
					return reply{Refusal: "no leader"}
				}
				return f.apply(c)
			})
			workload.Add(w, workload.Options{Within: within}, s.keys())
			w.Faults(nil)
			w.Script(fault.Fault{Kind: fault.Kill, At: time.Second, For: time.Millisecond, Target: fault.Target{Nodes: []string{"n3"}}})
		})
	}
}

func TestMistakesInOperations(t *testing.T) {
	never := func(workload.Call, string) error { return workload.Refused(os.ErrPermission) }
	for want, c := range map[string]struct {
		promises workload.Options
		spares   int
		members  *workload.Members
	}{
		"callback nodes have no addresses":  {promises: survives(workload.NewAddress)},
		"Options.Survives is 128":           {promises: survives(128)},
		"Options.Quorum is 4":               {promises: workload.Options{Quorum: 4}},
		"would have no effect":              {promises: workload.Options{Survives: workload.HungDisk, Without: workload.Progress}},
		"Members.Add has no server to add":  {members: &workload.Members{Add: never}},
		"it is required for the spare s1":   {spares: 1, members: &workload.Members{Remove: never}},
		"Members.Add fails at every server": {spares: 1, members: &workload.Members{Add: never}},
	} {
		t.Run(strings.Fields(want)[0], func(t *testing.T) {
			wantSetupError(t, faultline.Options{}, func(w *faultline.World) {
				workloads := addCallbackFleet(w, blueprint{spares: c.spares})[:1]
				if c.members != nil {
					workloads = append(workloads, *c.members)
				}
				workload.Add(w, c.promises, workloads...)
			}, want)
		})
	}
}
