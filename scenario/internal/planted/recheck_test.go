package planted

import (
	"cmp"
	"errors"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/internal/recheck"
	"github.com/hmdsefi/faultline/scenario"
)

// wallet loses an update. The variable EDIT stands for an edit of its code and of its step's body
// that fixes nothing.
var wallet = service{
	routes: func(a *app) {
		total := 0
		get := func() (n int) { a.locked(func() { n = total }); return n }
		set := func(n int) { a.locked(func() { total = n }) }
		a.HandleFunc("POST /", func(http.ResponseWriter, *http.Request) {
			switch {
			case !a.hasBug:
				a.locked(func() { total++ })
			case walletEdit == "" || get()+get() >= 0:
				set(get() + 1)
			}
		})
		a.show("GET /", func() any { return object{"total": total, "isUsed": total > 0} })
	},
	steps: func(s *scenario.Scenario, api *scenario.API) {
		if walletEdit == "ignore" {
			s.Ignore("total")
		}
		api.Step("POST /", "rent"+walletEdit)
		api.Read("GET /")
	},
}

var walletEdit = os.Getenv("EDIT")

func TestRecheckTellsAFixFromAnEdit(t *testing.T) {
	if wallet.searchesHere(t) {
		return
	}
	dir := t.TempDir()
	output, _ := accepting(t, "", "bug", "FAULTLINE_SITES=all", "FAULTLINE_ARTIFACTS="+dir).CombinedOutput()
	lists, _ := filepath.Glob(filepath.Join(dir, "*", "*", "recheck.json"))
	if len(lists) != 1 {
		t.Fatalf("the search has left the lists %q, want one:\n%s", lists, output)
	}
	list, err := recheck.Read(lists[0])
	must(err)
	// The form and the variable stand for another program.
	list.Program.Binary, list.Program.Variables = "another", map[string]string{"EDIT": ""}
	must(list.Write(lists[0]))
	for _, c := range []struct{ form, edit, want string }{
		{"bug", "1", `1: still there: it fails in another run.*\n.*the failure is: two POST / at once .*, at recheck_test.go`},
		{"fixed", "1", "1: fixed"},
		{"bug", "ignore", "1: unclear: .* no longer has .*total in GET /"},
	} {
		output, err := accepting(t, "", c.form, "EDIT="+c.edit, "FAULTLINE_RECHECK="+lists[0]).CombinedOutput()
		if (err != nil) != (c.form == "bug") || !regexp.MustCompile(c.want).Match(output) {
			t.Errorf("%+v has ended with the error %v:\n%s", c, err, output)
		}
	}

	evidence, _ := filepath.Glob(filepath.Join(dir, "*", "*", "*", recheck.EvidenceFile))
	if own, err := recheck.Read(cmp.Or(evidence...)); err != nil || own.Program.Tests == "" || own.Findings[0].Place == "" ||
		!slices.Contains(own.Findings[0].Means, `the operation "POST /"`) {
		t.Errorf("the evidence of the artifact is %+v, with the error %v", own, err)
	}

	list.Program = nil // as in an earlier release
	must(list.Write(lists[0]))
	output, _ = accepting(t, "", "fixed", "FAULTLINE_RECHECK="+lists[0]).CombinedOutput()
	if !strings.Contains(string(output), "1: unclear: its runs pass, but its record has no evidence") {
		t.Errorf("a list without evidence gets another verdict:\n%s", output)
	}
}

// The bug stays in both cases, and the test only loses the rule that has shown it.
func TestRecheckMissesTheRuleOfAFinding(t *testing.T) {
	for name, s := range map[string]service{"hang-up": sharedCall(), "file errors": droppedFileError()} {
		t.Run(name, func(t *testing.T) {
			if os.Getenv("RULE") == "gone" {
				s.hasDefaultFaults, s.faults = s.faults[0] == fault.FileError, nil
			}
			if s.searchesHere(t) {
				return
			}
			dir := t.TempDir()
			expect(t, "bug", s.bug, "FAULTLINE_ARTIFACTS="+dir)
			lists, _ := filepath.Glob(filepath.Join(dir, "*", "*", recheck.FileName))
			expect(t, "bug", `1: unclear: .* no longer has a rule .*`+name, "FAULTLINE_RECHECK="+cmp.Or(lists...), "RULE=gone")
		})
	}
}

// The pin of a fixed bug tries its fault at today's calls. The search of call sites has the same runs.
func TestSearchSharesTheRunsOfAPin(t *testing.T) {
	setups := 0
	twoWrites := service{
		faults: kills,
		routes: func(a *app) {
			a.change("POST /", func() {
				count := load[int]()
				interim := count
				if a.hasBug {
					interim = -5
				}
				save(interim)
				save(count + 1)
			})
			a.show("GET /", func() any { return object{"count": load[int]()} })
		},
		steps: func(s *scenario.Scenario, api *scenario.API) {
			setups++
			postAndGet(s, api)
		},
	}
	if twoWrites.searchesHere(t) {
		t.Logf("%d setups", setups)
		return
	}
	artifacts := t.TempDir()
	expect(t, "bug", "partial write", "FAULTLINE_ARTIFACTS="+artifacts, "FAULTLINE_SHRINK=")
	shrunk, _ := filepath.Glob(filepath.Join(artifacts, "*", "*", "*", "schedule.min.json"))
	if len(shrunk) == 0 {
		t.Fatal("the search has left no schedule")
	}
	simulations := func(pins ...string) (n int) {
		cmd := accepting(t, "", "fixed", "FAULTLINE_SITES=all")
		dir := filepath.Join(cmd.Dir, "testdata", "faultline", t.Name())
		for _, pin := range pins {
			must(errors.Join(os.MkdirAll(dir, 0o700), os.Rename(pin, filepath.Join(dir, "half.json"))))
		}
		output, err := cmd.CombinedOutput()
		if _, _ = fmt.Sscan(string(regexp.MustCompile(`\d+ setups`).Find(output)), &n); err != nil {
			t.Fatalf("the fixed form fails:\n%s", output)
		}
		return n
	}
	const replays = 2 // The second replay shows whether the pin still applies as recorded.
	if withoutPin, withPin := simulations(), simulations(shrunk[0]); withPin != withoutPin+replays {
		t.Errorf("the test makes %d simulations without the pin, and %d with it; want %d more", withoutPin, withPin, replays)
	}
}
