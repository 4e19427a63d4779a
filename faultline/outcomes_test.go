package faultline

import (
	"testing"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/kernel"
)

// A schedule can keep a rename and lose the creation that the rename builds on. The disk then loses
// both, and the report must not say that the rename survives.
func TestReportSaysWhatTheDiskDid(t *testing.T) {
	s := &fault.Schedule{Duration: time.Second,
		Faults:  []fault.Fault{{Kind: fault.CrashRecovery, At: 100 * time.Millisecond, For: 50 * time.Millisecond, Profile: "torn", Target: fault.Target{Nodes: []string{"n1"}}}},
		Choices: []kernel.Choice{{Point: "disk/n1/crash/name/log", N: 1, Value: 1}}}
	out, err := Replay(Options{QuietFor: -1}, s, func(w *World) {
		w.Server("n1", func(n *Node) kernel.Handler {
			if n.Boot() == 1 {
				f, err := n.Disk().Create("new")
				if err != nil || f.Close() != nil || n.Disk().Rename("new", "log") != nil {
					t.Error("the file cannot be created and renamed")
				}
			}
			return kernel.Idle{}
		})
	})
	if err != nil {
		t.Fatal(err)
	}
	sys := out.system
	if got, want := sys.DescribeChoice(s.Choices[0]), "n1's unsynced directory change 1, of log, is lost"; got != want {
		t.Errorf("the choice is described as %q, want %q", got, want)
	}
	f := sys.Injector.Faults()[0]
	if got, want := sys.DescribeFault(&f), "0.1s crash-recovery on n1 for 50ms: it loses 2 of 2 unsynced disk operations (new)"; got != want || f.Outcome != fault.Fired {
		t.Errorf("the fault is %v and described as %q, want %q", f.Outcome, got, want)
	}
}
