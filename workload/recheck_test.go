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

// TestWeakerTestIsNoFix has a store that loses its log in a restart. It runs that test in processes of its own.
func TestWeakerTestIsNoFix(t *testing.T) {
	if promises, isChild := map[string]workload.Options{"all": eventual, "fewer": inMemory}[os.Getenv("PROMISES")]; isChild {
		faultline.Run(t, faultline.Options{}, func(w *faultline.World) {
			workload.Add(w, promises, newStore(w, design{gossips: true, inMemory: true}).log())
			w.Faults(nil)
			w.Script(fault.Fault{Kind: fault.Outage, Target: fault.Target{Group: "servers", Pick: fault.All}, At: time.Second, For: time.Second})
		})
		return
	}
	root := t.TempDir()
	run := func(env ...string) string {
		child := exec.Command(os.Args[0], "-test.v", "-test.run=^"+t.Name()+"$")
		child.Env = append(child.Environ(), append(env, "FAULTLINE_ARTIFACTS="+root, "FAULTLINE_SHRINK=off", "FAULTLINE_BUDGET=300ms")...)
		output, _ := child.CombinedOutput() // both runs fail
		return string(output)
	}
	output := run("PROMISES=all")
	lists, _ := filepath.Glob(filepath.Join(root, "*", "*", "recheck.json"))
	if len(lists) != 1 {
		t.Fatalf("the search has written %d lists of findings:\n%s", len(lists), output)
	}
	output = run("PROMISES=fewer", "FAULTLINE_RECHECK="+lists[0])
	if !strings.Contains(output, "no longer has the promise Persistence") {
		t.Errorf("recheck does not miss the promise:\n%s", output)
	}
}
