package workload_test

import (
	"os"
	"os/exec"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/faultline"
	"github.com/hmdsefi/faultline/workload"
)

func TestDeadlineInTheFirstRoundNamesATimeout(t *testing.T) {
	if os.Getenv("IS_CHILD") != "" {
		deadline, _ := t.Deadline()
		runs := 0
		faultline.Run(t, faultline.Options{}, func(w *faultline.World) {
			if runs++; runs == 8 { // the failovers have begun, and no time is left for another such run
				time.Sleep(time.Until(deadline) * 2 / 5)
			}
			workload.Add(w, workload.Options{}, addFronts(w, (*front).apply).counter())
		})
		return
	}
	child := exec.Command(os.Args[0], "-test.run=^"+t.Name()+"$", "-test.timeout=8s")
	child.Env = append(child.Environ(), "IS_CHILD=1", "FAULTLINE_ARTIFACTS=off", "FAULTLINE_PARALLEL=1", "FAULTLINE_BUDGET=", "FAULTLINE_SEEDS=")
	output, err := child.CombinedOutput()
	if err == nil || !regexp.MustCompile(`first round of the failovers .* go test -timeout=\d+m\n`).Match(output) {
		t.Errorf("want a failure that names a timeout, got %v:\n%s", err, output)
	}
}

func TestFewSeedsSayThatTheFirstRoundIsNotComplete(t *testing.T) {
	if os.Getenv("IS_CHILD") != "" {
		faultline.Run(t, faultline.Options{Seeds: 2}, func(w *faultline.World) {
			workload.Add(w, workload.Options{}, addFronts(w, (*front).apply).counter())
		})
		return
	}
	wantOutput(t, childOutput("^"+t.Name()+"$"), "the first round of the failovers is not complete", "\nPASS\n")
}

func TestDeclaredStallGetsNoWarning(t *testing.T) {
	for name, c := range map[string]struct {
		blueprint blueprint
		needs     workload.Needs
	}{
		"server": {blueprint{fixedLeader: true}, workload.Needs{Servers: []string{"n1"}}},
		"quorum": {blueprint{fixedLeader: true}, workload.Needs{Quorum: 3}},
	} {
		t.Run(name, func(t *testing.T) {
			if os.Getenv("IS_CHILD") != "" {
				faultline.Run(t, faultline.Options{Seeds: 20}, func(w *faultline.World) {
					workload.Add(w, workload.Options{Takeover: time.Second}, append(addCallbackFleet(w, c.blueprint), c.needs)...)
					w.Faults(fault.Default().Only(fault.Pause))
				})
				return
			}
			output := childOutput("^" + t.Name() + "$")
			if wantOutput(t, output, " failovers in ", "\nPASS\n"); strings.Contains(output, "no takeover happened") {
				t.Errorf("the test gets a warning of what it has declared:\n%s", output)
			}
		})
	}
}
