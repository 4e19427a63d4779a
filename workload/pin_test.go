package workload_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/faultline"
	"github.com/hmdsefi/faultline/workload"
)

// release is a version of a store whose second server takes over from its first.
type release struct {
	leader, deputy string
	takeover       time.Duration
	isFixed        bool // otherwise the deputy finds no values
}

func (r release) setup(w *faultline.World) {
	var lastSeen time.Duration
	hasMoved := false
	s := addFronts(w, func(f *front, c command) reply {
		if f.node.Sim().Node(r.leader).Alive() {
			lastSeen = f.now()
		}
		hasMoved = hasMoved || f.now() > lastSeen+r.takeover
		leader := map[bool]string{false: r.leader, true: r.deputy}[hasMoved]
		switch {
		case f.node.Name() != leader:
			return reply{Refusal: "not the leader"}
		case hasMoved && isRead(c) && !r.isFixed && f.now() < lastSeen+r.takeover+time.Second && !f.node.Sim().Node(r.leader).Alive():
			return reply{}
		}
		return f.apply(c)
	})
	w.Faults(nil)
	workload.Add(w, withoutFailover, s.keys())
}

// TestPinSurvivesAnEdit runs its pin in processes of its own.
func TestPinSurvivesAnEdit(t *testing.T) {
	releases := map[string]release{
		"recorded":       {"n1", "n2", 300 * time.Millisecond, false},
		"another leader": {"n3", "n1", 300 * time.Millisecond, false},
		"slow takeover":  {"n1", "n2", 1500 * time.Millisecond, false},
		"both":           {"n2", "n3", 1500 * time.Millisecond, false},
		"fixed":          {"n1", "n2", 300 * time.Millisecond, true},
	}
	if r, isChild := releases[os.Getenv("RELEASE")]; isChild {
		faultline.Run(t, faultline.Options{Seeds: 1}, r.setup)
		return
	}
	kill := killOf("n1")
	kill.ID = "kill#1"
	out, err := faultline.Replay(faultline.Options{}, &fault.Schedule{Seed: 1, Quiet: 4 * time.Second, Duration: 5 * time.Second, Faults: []fault.Fault{kill}}, releases["recorded"].setup)
	if err != nil || out.Failure == nil {
		t.Fatalf("the recorded release must fail: %v", err)
	}
	dir := t.TempDir()
	pins := filepath.Join(dir, "testdata", "faultline", t.Name())
	if err := os.MkdirAll(pins, 0o755); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(filepath.Join(pins, "stale.json"), out.Schedule.Encode(), 0o600); err != nil {
		t.Fatal(err)
	}
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	for name, r := range releases {
		child := exec.Command(self, "-test.v", "-test.run=^"+t.Name()+"$/^pin")
		child.Dir, child.Env = dir, append(os.Environ(), "RELEASE="+name, "FAULTLINE_ARTIFACTS=off", "FAULTLINE_SHRINK=off")
		output, _ := child.CombinedOutput() // the output has the verdict
		want := map[bool]string{false: "FAIL", true: "PASS"}[r.isFixed]
		if !strings.Contains(string(output), "--- "+want+": "+t.Name()+"/pin=stale") {
			t.Errorf("%s: the pin must %s:\n%s", name, want, output)
		}
	}
}
