package pins

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/internal/runner/choice"
	"github.com/hmdsefi/faultline/internal/runner/gotest"
	"github.com/hmdsefi/faultline/kernel"
)

// packageWith makes the folder of a package with one pinned failure, and a test file with
// the test functions TestKV and TestÜ.
func packageWith(t *testing.T, pin string) gotest.Test {
	t.Helper()
	p := gotest.Test{Dir: t.TempDir(), Name: "TestKV"}
	schedule := fault.Schedule{Seed: 7, Duration: time.Second}
	text := schedule.Encode()
	if strings.Contains(pin, ".seed") {
		text = []byte("1\n2\n")
	}
	path := filepath.Join(p.Dir, "testdata", "faultline", pin)
	for name, data := range map[string][]byte{
		path:                               text,
		filepath.Join(p.Dir, "kv_test.go"): []byte("package kv\n\nfunc TestKV(t *testing.T) {}\n\nfunc TestÜ(t *testing.T) {}\n"),
	} {
		if err := os.MkdirAll(filepath.Dir(name), 0o755); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(name, data, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	return p
}

// A list of seeds can have guided runs.
func TestPinnedRuns(t *testing.T) {
	p := packageWith(t, "TestKV/lost.seed")
	const run = "0x0000000000000001@1.5s+0x0000000000000002"
	if err := os.WriteFile(filepath.Join(p.Dir, "testdata", "faultline", "TestKV", "lost.seed"), []byte("# lost\n"+run+"\n1\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	jobs, err := Load(p)
	if err != nil || len(jobs) != 2 || jobs[0].Run.String() != run || jobs[0].Name != "pin=lost,"+run || jobs[1].Run.Guided() != "" {
		t.Errorf("the pins are %+v (%v)", jobs, err)
	}
}

// Every file below testdata/faultline is used or reported.
func TestNoPinIsLost(t *testing.T) {
	long := "TestKV/" + strings.Repeat("x", 200)
	for _, c := range []struct {
		pin    string
		jobs   int
		report string // part of what is reported
	}{
		{"TestKV/lost.json", 1, ""},
		{"TestKV/lost.JSON", 1, ""},
		{"TestKV/lost.seed", 2, ""},
		{"TestKV/lost.seeds", 2, ""},
		{"TestKV/lost.json.txt", 0, "lost.json.txt is not used as a pin, because of its name"},
		{"TestKV/lost", 0, "lost is not used as a pin"},
		{"TestKV/old/lost.json", 0, "old is not used as a pin"},
		{"TestKV/.old/lost.json", 0, ".old is not used as a pin"},
		{"TestKV/x.md/lost.json", 0, "x.md is not used as a pin"},
		{".old/lost.json", 0, ".old is of a test that"},
		{"x.md/lost.json", 0, "x.md is of a test that"},
		{"README.md", 0, ""},
		{"TestKV/README.md", 0, ""},
		{"TestKV/.DS_Store", 0, ""},
		{"lost.json", 0, "lost.json is in no test's folder"},
		{"TestStore/lost.json", 0, "TestStore is of a test that the package does not have"},
		{"TestKV2/lost.json", 0, "TestKV2 is of a test that"},
		{"testkv/lost.json", 0, "testkv is of a test that"},
		{filepath.Base(artifact.PinDir("TestKV/3 nodes")) + "/lost.json", 0, ""},
		{filepath.Base(artifact.PinDir(long)) + "/lost.json", 0, ""},
		{filepath.Base(artifact.PinDir("TestÜ")) + "/lost.json", 0, ""},
		{filepath.Base(artifact.PinDir("TestÜ/b")) + "/lost.json", 0, ""},
		{filepath.Base(artifact.PinDir("TestStore/b")) + "/lost.json", 0, "is of a test that"},
	} {
		t.Run(c.pin[:min(len(c.pin), 40)], func(t *testing.T) {
			p := packageWith(t, filepath.FromSlash(c.pin))
			jobs, err := Load(p)
			orphans, other := Orphans(p)
			if other != nil {
				t.Fatal(other)
			}
			if err != nil {
				orphans = append(orphans, err.Error())
			}
			report := strings.Join(orphans, "\n")
			if len(jobs) != c.jobs || !strings.Contains(report, c.report) || c.report == "" && report != "" {
				t.Errorf("%d runs and the report %q, want %d and %q", len(jobs), report, c.jobs, c.report)
			}
		})
	}
}

// Near a pin are schedules with the same faults at the same times: of full
// length, with other fates, seeds and targets.
func TestNeighbours(t *testing.T) {
	pin := &fault.Schedule{Seed: 7, Duration: 3 * time.Second, Quiet: time.Second,
		Faults: []fault.Fault{{ID: "kill#1", Kind: fault.Kill, At: 900 * time.Millisecond, Target: fault.Target{Group: "servers"}, Nodes: []string{"n1"}, Outcome: fault.Fired}},
		Choices: []kernel.Choice{{Point: choice.Jitter, Value: 1}, {Point: choice.Clients, Value: int64(choice.LoadListed)}, {Point: "setup/servers", Value: 2},
			{Point: "net/a>b/drop", N: 5, Value: 1}, {Point: "work/c/op", N: 3, Value: 1e6}}}
	var hits, seeds, anew int
	n := 0
	numbers := map[uint64]bool{}
	for s, how := range Similar(pin, 10*time.Second, 7500*time.Millisecond) {
		n++
		if len(s.Faults) != 1 || s.Faults[0].At != pin.Faults[0].At || s.Duration != 10*time.Second || s.Quiet != 7500*time.Millisecond || choice.LoadModeOf(s) != choice.LoadFree {
			t.Errorf("%s: it is %+v", how, s)
		}
		if len(s.Faults[0].Nodes) == 0 {
			anew++
		}
		if s.Seed != pin.Seed {
			seeds++
		}
		for _, c := range s.Choices {
			switch c.Point {
			case "net/a>b/drop":
				numbers[c.N] = true
				hits++
			case "setup/servers":
				if c.Value != 2 || c.N != 0 {
					t.Errorf("%s: the setup is another: %+v", how, c)
				}
			default:
				t.Errorf("%s: it has the choice %+v", how, c)
			}
		}
	}
	if n != maxPinSearch || seeds < n/3 || anew < n/5 || len(numbers) < 8 || hits < n/2 {
		t.Errorf("%d schedules, %d with other seeds, %d aimed anew, %d numbers of the lost message", n, seeds, anew, len(numbers))
	}
	draws := map[uint64]bool{}
	for s, how := range Similar(&fault.Schedule{Seed: 7, Faults: pin.Faults}, 10*time.Second, 7500*time.Millisecond) {
		if strings.Contains(how, "fates") {
			t.Errorf("%s, where there are none", how)
		}
		draws[s.Seed] = true
	}
	if len(draws) != maxPinSearch {
		t.Errorf("without fates there are %d seeds in %d schedules", len(draws), maxPinSearch)
	}
	if pin.Faults[0].Nodes == nil || pin.Choices[3].N != 5 {
		t.Error("the pin was changed")
	}
}

// A folder of pins that cannot be read is no reason to look for a free name forever.
func TestPinLineWithUnreadableFolder(t *testing.T) {
	p := gotest.Test{Dir: t.TempDir(), Name: "TestKV"}
	folder := filepath.Join(p.Dir, artifact.PinDir(p.Name))
	if err := errors.Join(os.MkdirAll(filepath.Dir(folder), 0o755), os.WriteFile(folder, nil, 0o600)); err != nil {
		t.Fatal(err)
	}
	got := make(chan string, 1)
	go func() {
		got <- FileFor(p, artifact.Run{Seed: 7}, &kernel.Failure{Kind: "invariant", Check: "x"})
	}()
	select {
	case path := <-got:
		if want := filepath.Join(folder, artifact.PinName("x", 7)+".json"); path != want {
			t.Errorf("the failure is to be pinned as %s, want %s", path, want)
		}
	case <-time.After(2 * time.Minute):
		t.Fatal("it looks for a free name forever")
	}
}
