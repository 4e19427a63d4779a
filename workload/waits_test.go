package workload_test

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/faultline"
	"github.com/hmdsefi/faultline/internal/protocol"
	"github.com/hmdsefi/faultline/workload"
)

// The forms of a system after n3 has restarted.
const (
	staysBehind = iota // n2 never sees another increment
	staysDown          // n2 never serves again
	returnsLate        // n3 needs a minute to serve again
)

// addUnsteadyStore adds a store whose form the seed draws, and returns that form.
func addUnsteadyStore(w *faultline.World) (form int) {
	form = w.Draw("form", staysBehind, returnsLate)
	s := addFronts(w, func(f *front, c command) reply {
		switch name := f.node.Name(); {
		case f.node.Sim().Node("n3").Boot() == 1:
		case form == staysBehind && name == "n2" && isRead(c):
			return reply{}
		case form == staysDown && name == "n2":
			return reply{Failure: "no file"}
		case form == returnsLate && name == "n3" && f.now() < time.Minute:
			return reply{Failure: "still starting"}
		}
		return f.apply(c)
	})
	var tick func()
	tick = func() { w.Sim().After(2*time.Millisecond, tick) } // waiting costs something
	tick()
	workload.Add(w, workload.Options{Level: workload.Eventual, Without: workload.Progress, Takeover: time.Second}, s.counter())
	w.Faults(nil)
	w.Script(fault.Fault{Kind: fault.Kill, At: 2 * time.Second, For: time.Millisecond, Target: fault.Target{Nodes: []string{"n3"}}})
	return form
}

// searchUnsteadyStore prints the form and the length of each run that this process makes.
func searchUnsteadyStore(t *testing.T) {
	t.Helper()
	printLast := func() {}
	faultline.Run(t, faultline.Options{}, func(w *faultline.World) {
		printLast()
		form := addUnsteadyStore(w)
		printLast = func() { fmt.Printf("form %d ran for %d minutes\n", form, w.Sim().Now().Sub(0)/time.Minute) }
	})
}

func TestOnlyNewCausesGetTheWholeWait(t *testing.T) {
	if os.Getenv("IS_CHILD") != "" {
		searchUnsteadyStore(t)
		return
	}
	search := func(workers string) (output, summary string) {
		child := exec.Command(os.Args[0], "-test.run=^"+t.Name()+"$")
		child.Env = append(child.Environ(), "IS_CHILD=1", "FAULTLINE_ARTIFACTS=off", "FAULTLINE_SHRINK=off", "FAULTLINE_BUDGET=8s", "FAULTLINE_PARALLEL="+workers)
		printed, _ := child.CombinedOutput() // it fails
		return string(printed), regexp.MustCompile(`2 findings in \d+ runs`).FindString(string(printed))
	}
	output, summary := search("1")
	for form, want := range map[int]int{staysBehind: 1, staysDown: 1, returnsLate: 0} {
		if got := strings.Count(output, fmt.Sprintf("form %d ran for 15 minutes", form)); got != want {
			t.Errorf("%d runs of the form %d have waited to the end, want %d\n%s", got, form, want, output)
		}
	}
	if passed := regexp.MustCompile(fmt.Sprintf(`form %d ran for 1 minutes`, returnsLate)); !passed.MatchString(output) {
		t.Errorf("want slow runs that recover\n%s", output)
	}
	if _, other := search("2"); summary == "" || other != summary {
		t.Errorf("one worker gives %q, and two workers give %q", summary, other)
	}
}

// After a restart, each seed has the same error. The even seeds have it for good, and the odd seeds only for five minutes.
func TestRunThatEndsEarlyIsNoFailure(t *testing.T) {
	if os.Getenv("IS_CHILD") != "" {
		faultline.Run(t, faultline.Options{}, func(w *faultline.World) {
			s := addFronts(w, func(f *front, c command) reply {
				if w.Sim().Node("n3").Boot() > 1 && (w.Seed()%2 == 0 || f.now() < 5*time.Minute) {
					return reply{Failure: "no file"}
				}
				return f.apply(c)
			})
			workload.Add(w, withoutFailover, s.counter())
			w.Faults(nil)
			w.Script(fault.Fault{Kind: fault.Kill, At: 2 * time.Second, For: time.Millisecond, Target: fault.Target{Nodes: []string{"n3"}}})
		})
		return
	}
	path := filepath.Join(t.TempDir(), "results")
	output := childOutput("^"+t.Name()+"$", "FAULTLINE_BUDGET=500ms", "FAULTLINE_RESULTS="+path)
	wantOutput(t, output, ": 1 finding in ", "has ended early, so it does not count as failed")
	results, _, err := protocol.ReadLines[protocol.Result](path, 0)
	if err != nil || len(results) < 6 {
		t.Fatalf("want several results, got %d and %v", len(results), err)
	}
	if !slices.ContainsFunc(results, func(r protocol.Result) bool { return r.Result == protocol.Undecided }) {
		t.Errorf("no result is undecided: %+v", results)
	}
	for _, r := range results {
		if seed, _ := strconv.ParseUint(r.Seed, 0, 64); r.Result == "fail" && seed%2 == 1 {
			t.Errorf("the seed %s counts as failed, but it recovers", r.Seed)
		}
	}
}
