package faultline

import (
	"fmt"
	"log"
	"maps"
	"net/http"
	"os"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/history"
	"github.com/hmdsefi/faultline/kernel"
)

// serverRelease is a version of a server in ordinary Go that keeps a number in a file.
type serverRelease struct {
	label   string   // before the number in files that it writes
	reads   []string // labels of files that it can read
	lenient bool     // it begins at 0 if it cannot read its file
}

// serve is the main function of the release.
func (r serverRelease) serve(*Node) {
	const file = "/data/total"
	total := 0
	if text, err := os.ReadFile(file); err == nil {
		if total, err = r.parse(string(text)); err != nil && !r.lenient {
			log.Fatal(err)
		}
	}
	http.HandleFunc("/add", func(w http.ResponseWriter, req *http.Request) { // fails if package variables are not fresh
		add, _ := strconv.Atoi(req.FormValue("n"))
		total += add
		if err := replaceFile(file, fmt.Sprint(r.label, total)); err != nil {
			panic(err)
		}
		_, _ = fmt.Fprintln(w, total)
	})
	panic(http.ListenAndServe(":80", nil))
}

func (r serverRelease) parse(text string) (int, error) {
	for _, label := range r.reads {
		if number, ok := strings.CutPrefix(text, label); ok {
			if n, err := strconv.Atoi(number); err == nil {
				return n, nil
			}
		}
	}
	return 0, fmt.Errorf("no total in %q", text)
}

const (
	totalGrows = "the total grows"
	answers    = "a server answers"
)

// upgrades has a server that is upgraded from one release to another under the default faults,
// and back after a while if the upgrade has an end.
func upgrades(from, to serverRelease, end fault.Span) func(w *World) {
	return func(w *World) {
		servers := w.GoServers(1, from.serve)
		w.GoVersion("v2", to.serve, servers...)
		w.GoClient("c1", adder)
		w.Faults(append(fault.Default().Only(fault.Kill, fault.PowerLoss, fault.Isolate, fault.Delay), fault.Rule{
			Kind: fault.Upgrade, Every: 2 * time.Second, For: end, Target: fault.Target{Group: "servers"}, Profiles: []string{"v2"}}))
		w.Final(totalGrows, func() error { return totalsGrow(w.History()) })
		quiet, _ := w.QuietAt()
		w.Eventually(answers, 2*time.Second, func() error {
			for _, op := range w.History().Operations() {
				if op.Status == history.OK && op.Invoke.Time > quiet {
					return nil
				}
			}
			return fmt.Errorf("no request since %v was answered", quiet)
		})
	}
}

// A release that cannot read the files of another one is found, whether the other one is older
// or newer.
func TestUpgradeOfProgram(t *testing.T) {
	if testing.Short() {
		t.Skip("builds a test binary with the simulated runtime")
	}
	v1, v2 := serverRelease{label: "", reads: []string{"", "total="}}, serverRelease{label: "total=", reads: []string{"", "total="}}
	narrow1, narrow2 := serverRelease{label: "", reads: []string{""}, lenient: true}, serverRelease{label: "total=", reads: []string{"total="}}
	back := fault.Span{Min: 200 * time.Millisecond, Max: time.Second}
	opt := Options{Seeds: 5, Duration: 8 * time.Second}
	t.Run("sound", func(t *testing.T) { Run(t, opt, upgrades(v1, v2, back)) })
	t.Run("new", func(t *testing.T) { ExpectFailure(t, opt, answers, upgrades(v1, narrow2, fault.Span{})) })
	t.Run("old", func(t *testing.T) { ExpectFailure(t, opt, totalGrows, upgrades(narrow1, v2, back)) })
}

// A failure after an upgrade is repeated exactly, and shrunk to the upgrade.
func TestUpgradeOfProgramRepeats(t *testing.T) {
	if testing.Short() {
		t.Skip("builds a test binary with the simulated runtime")
	}
	ContinueSimulated(t)
	opt := Options{Duration: 8 * time.Second}
	setup := upgrades(serverRelease{reads: []string{""}, lenient: true}, serverRelease{label: "total=", reads: []string{"", "total="}}, fault.Span{Min: 200 * time.Millisecond, Max: time.Second})
	var out Outcome
	for seed := uint64(1); out.Failure == nil; seed++ {
		var err error
		if out, err = Record(opt, seed, setup); err != nil || seed > 20 {
			t.Fatal(err, out.Failure)
		}
	}
	again, err := Once(opt, out.Schedule.Seed, setup)
	if err != nil || again.Result.Hash != out.Result.Hash {
		t.Errorf("the second run differs: %v", err)
	}
	replayed, err := Replay(opt, out.Schedule, setup)
	if err != nil || replayed.Failure == nil || replayed.Result.Hash != out.Result.Hash {
		t.Errorf("the replay differs: %v, %v", err, replayed.Failure)
	}
	small, err := Shrink(t, opt, out.Schedule, setup)
	if err != nil || small.Schedule == nil {
		t.Fatal(err, small.Note)
	}
	if f := small.Schedule.Faults; len(f) != 1 || f[0].Kind != fault.Upgrade {
		t.Errorf("the upgrade is not what is left:\n%s", small.Text)
	}
	for range 2 {
		replayed, err = Replay(opt, small.Schedule, setup)
		if err != nil || replayed.Failure == nil || replayed.Failure.Check != totalGrows {
			t.Errorf("the shrunk schedule fails otherwise: %v, %v", err, replayed.Failure)
		}
	}
}

// A spare server in ordinary Go takes the place of one that leaves, with callback nodes beside
// them that are upgraded by the same fault.
func TestSpareProgramReplacesServer(t *testing.T) {
	if testing.Short() {
		t.Skip("builds a test binary with the simulated runtime")
	}
	ContinueSimulated(t)
	starts := map[string]string{}
	note := func(n *Node, version string) { starts[n.Name()] += fmt.Sprint(" ", version, " ", n.Sim().Now()) }
	program := func(version string) func(n *Node) {
		return func(n *Node) {
			note(n, version)
			select {}
		}
	}
	callback := func(version string) func(n *Node) kernel.Handler {
		return func(n *Node) kernel.Handler {
			note(n, version)
			return kernel.Idle{}
		}
	}
	one := func(node string) fault.Target { return fault.Target{Nodes: []string{node}} }
	out, err := Once(Options{Duration: 8 * time.Second}, 1, func(w *World) {
		n1 := w.GoServer("n1", program("v1"))
		spare := w.GoSpare("s1", program("v1"))
		c1 := w.Server("c1", callback("v1"))
		w.GoVersion("v2", program("v2"), n1, spare)
		w.Version("v2", callback("v2"), c1)
		w.Script(
			fault.Fault{Kind: fault.Leave, At: time.Second, Target: one("n1")},
			fault.Fault{Kind: fault.Join, At: time.Second, Target: one("s1")},
			fault.Fault{Kind: fault.Upgrade, At: 2 * time.Second, For: time.Second, Target: fault.Target{Nodes: []string{"n1", "s1", "c1"}}, Profile: "v2"},
			fault.Fault{Kind: fault.Join, At: 2500 * time.Millisecond, Target: one("n1")},
		)
	})
	if err != nil || out.Failure != nil {
		t.Fatal(err, out.Failure)
	}
	want := map[string]string{"n1": " v1 0s v2 2.5s v1 3s", "s1": " v1 1s v2 2.1s v1 3s", "c1": " v1 0s v2 2.2s v1 3s"}
	if !maps.Equal(starts, want) {
		t.Errorf("got %v, want %v", starts, want)
	}
}
