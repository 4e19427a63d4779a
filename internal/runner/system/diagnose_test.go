package system

import (
	"strings"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/internal/runner/failure"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/kernel"
)

var (
	kill       = fault.Fault{ID: "kill#1", Kind: fault.Kill, Nodes: []string{"n1"}, For: time.Second, Outcome: fault.Fired}
	lostAnswer = fault.Fault{ID: "lose#1", Kind: fault.LoseAnswer, Nodes: []string{"n1"}, Outcome: fault.Fired}
	partition  = fault.Fault{ID: "cut#1", Kind: fault.Partition, Nodes: []string{"n1"}, Peers: []string{"n2"}, Outcome: fault.Fired}
	call       = fault.Place{Node: "n1", Op: "write", Lines: []string{"pay.go:7", "main.go:9"}}
)

func TestFaultsInAFewWords(t *testing.T) {
	four := []fault.Fault{kill, kill, kill, partition}
	for want, n := range map[string]needs{
		"without faults":                             {isShrunk: true},
		"in a soak run":                              {isOfSoak: true},
		"in an unusual order of goroutines":          {isShrunk: true, isOfOrder: true},
		"after partition on n1 from n2":              {faults: []fault.Fault{partition}},
		"after kill on n1 and a lost message":        {isShrunk: true, faults: four[:1], hits: []fault.Kind{"message-drop"}},
		"after kill on n1 and kill on n1 and 2 more": {isShrunk: true, faults: four},
		"after 4 faults, not shrunk":                 {faults: four},
		"when n1 is killed before the write at pay":  {faults: four[:1], place: call},
	} {
		if got := n.String(); !strings.HasPrefix(got, want) {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestLineNeedsEvidence(t *testing.T) {
	x := &run.Result{System: new(run.System)}
	x.System.Evidence.Groups = []artifact.Group{{Name: "clients", Nodes: []string{"c1"}}}
	ofClient := call
	ofClient.Node = "c1"
	for name, c := range map[string]struct {
		needs needs
		want  string
	}{
		"a failed call":     {needs{faults: []fault.Fault{lostAnswer}, place: call}, "pay.go:7"},
		"a crash at a call": {needs{faults: []fault.Fault{kill}, place: call}, ""},
		"a client's call":   {needs{faults: []fault.Fault{lostAnswer}, place: ofClient}, ""},
		"a partition":       {needs{faults: []fault.Fault{partition}}, ""},
	} {
		if got := locate(x, &kernel.Failure{Kind: failure.KindUser}, c.needs).At.Place; got != c.want {
			t.Errorf("%s has the line %q, want %q", name, got, c.want)
		}
	}
}

func TestWhatARetryKeeps(t *testing.T) {
	scripted, later := kill, fault.Fault{ID: "power#1", Kind: fault.PowerLoss}
	scripted.ID = "restart"
	s, n := &fault.Schedule{Faults: []fault.Fault{kill, scripted, partition, later}}, needs{faults: []fault.Fault{kill}}
	for alsoLater, want := range map[bool]string{false: "restart cut#1 power#1", true: "restart cut#1"} {
		var kept []string
		for _, f := range n.removeFrom(s, []string{scripted.ID}, alsoLater).Faults {
			kept = append(kept, f.ID)
		}
		if got := strings.Join(kept, " "); got != want {
			t.Errorf("kept %q, want %q", got, want)
		}
	}
	if rest := (needs{}).removeFrom(s, nil, true); rest != nil {
		t.Errorf("a failure that needs no fault leaves %v", rest)
	}
}

func TestRunHasTheNeededFaults(t *testing.T) {
	duplicate, powerLoss := fault.Fault{Kind: fault.Duplicate}, fault.Fault{Kind: fault.PowerLoss}
	faults := func(list ...fault.Fault) []fault.Fault { return list }
	for name, c := range map[string]struct {
		needs needs
		fired []fault.Fault
		want  bool
	}{
		"no need":               {needs{isShrunk: true}, faults(kill), true},
		"a hit with its fault":  {needs{isShrunk: true, hits: []fault.Kind{"message-dup"}}, faults(kill, duplicate), true},
		"a hit without":         {needs{isShrunk: true, hits: []fault.Kind{"message-dup"}}, faults(partition), false},
		"a hit of no fault":     {needs{isShrunk: true, hits: []fault.Kind{"buggify slow"}}, nil, true},
		"one of two":            {needs{isShrunk: true, faults: faults(kill, duplicate)}, faults(kill), false},
		"one of two, unshrunk":  {needs{faults: faults(kill, duplicate)}, faults(kill), true},
		"none of two, unshrunk": {needs{faults: faults(kill, duplicate)}, nil, false},
		"a harsher crash":       {needs{isShrunk: true, faults: faults(kill)}, faults(powerLoss), true},
		"a milder crash":        {needs{isShrunk: true, faults: faults(powerLoss)}, faults(kill), false},
	} {
		if got := c.needs.areAmong(c.fired); got != c.want {
			t.Errorf("%s: got %t, want %t", name, got, c.want)
		}
	}
}
