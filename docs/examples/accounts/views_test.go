package accounts

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/faultline"
	"github.com/hmdsefi/faultline/timeline"
)

// lostUpdate is a shrunk schedule with which CheckThenAct loses an update. If the service or its
// test has changed so much that it passes, this finds a new one, as schedule.min.json:
//
//	ACCOUNTS_BUG=CheckThenAct FAULTLINE_SEEDS=2000 FAULTLINE_SHRINK=2m go test -run TestPlanted ./docs/examples/accounts
const lostUpdate = "testdata/check-then-act.json"

// TestViews replays the lost update and looks for what its reader needs, in the places where
// people look: the test's output, the report, the page, and the records that the command
// faultline shows. They must name the line of the program at which a goroutine stalled, the
// requests, the connections and the files.
func TestViews(t *testing.T) {
	if testing.Short() {
		t.Skip("builds a test binary with the simulated runtime")
	}
	faultline.ContinueSimulated(t)
	printed := replayPlanted(t, "CheckThenAct", lostUpdate)
	found := regexp.MustCompile(`artifact: +(.+)`).FindStringSubmatch(printed)
	if found == nil {
		t.Fatalf("no artifact:\n%s", printed)
	}
	a, err := artifact.Read(found[1])
	if err != nil {
		t.Fatal(err)
	}

	stall := stallIn(t, printed)
	report := string(a.Report.Text())
	page := read(t, filepath.Join(found[1], artifact.PageFile))
	for name, text := range map[string]string{"the report": report, "the page": page} {
		if !strings.Contains(text, stall) {
			t.Errorf("%s does not say: %s", name, stall)
		}
	}

	if picture := read(t, filepath.Join(found[1], artifact.SpaceFile)); !strings.Contains(picture, "(*Store).Add: a.mu.Lock()") {
		t.Errorf("the diagram lacks the source line of the stall:\n%s", picture)
	}

	listen, write := "server.go:"+lineOf(t, "server.go", "ListenAndServe"), "store.go:"+lineOf(t, "store.go", "Fprintf(s.log")
	request := "POST /accounts/n1.watched?amount=1&id=c1-"
	missing := map[string]string{ // part of a sentence about a record, and what is gone without it
		stall[strings.LastIndex(stall, " at "):]:              "the stall",
		"n1 receives " + request:                              "the request",
		"n1 sends 200 OK to " + request:                       "the answer",
		"connection n2→n1:80 #1 accepted":                     "the connection",
		"bytes to data/accounts/log.new at 0 (" + write + ")": "the file and the line that writes it",
		"goroutines of n1 run: " + listen:                     "where the goroutine of a request was started",
	}
	for r, err := range a.Records() {
		if err != nil {
			t.Fatal(err)
		}
		for part := range missing {
			if strings.Contains(timeline.Sentence(&r), part) {
				delete(missing, part)
			}
		}
	}
	for part, what := range missing {
		t.Errorf("the records have lost %s: %q", what, part)
	}
}

// replayPlanted replays a schedule of a planted bug in a process of its own, and returns what
// the failing test prints.
func replayPlanted(t *testing.T, bug, schedule string) string {
	t.Helper()
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	if schedule, err = filepath.Abs(schedule); err != nil {
		t.Fatal(err)
	}
	cmd := exec.Command(self, "-test.run=^TestPlanted$")
	cmd.Env = slices.DeleteFunc(os.Environ(), func(v string) bool { return strings.HasPrefix(v, "FAULTLINE_") })
	cmd.Env = append(cmd.Env, "ACCOUNTS_BUG="+bug, "FAULTLINE_SCHEDULE="+schedule, "FAULTLINE_ARTIFACTS="+t.TempDir(),
		"FAULTLINE_SHRINK=1s") // only to print what is left: there is nothing to shrink
	out, err := cmd.CombinedOutput()
	if err == nil {
		t.Fatalf("%s passes with %s:\n%s", bug, schedule, out)
	}
	return string(out)
}

// stallIn returns the words for the stall in a test's output. Its line must be between the check
// and the write.
func stallIn(t *testing.T, printed string) string {
	t.Helper()
	found := regexp.MustCompile(`goroutine \d+ \(server\.go:(\d+)\) stalls for \S+ at store\.go:(\d+)`).FindStringSubmatch(printed)
	if found == nil {
		t.Fatalf("the output names no stall:\n%s", printed)
	}
	if want := lineOf(t, "server.go", "ListenAndServe"); found[1] != want {
		t.Errorf("%s: the server starts it in line %s", found[0], want)
	}
	check, write := lineOf(t, "store.go", "old = s.Balance(name)"), lineOf(t, "store.go", "Balance: old + amount")
	if at := found[2]; at <= check || at >= write { // all have three digits
		t.Errorf("%s: the check is in line %s, the write in line %s", found[0], check, write)
	}
	return found[0]
}

// lineOf returns the number of the first line that has a text.
func lineOf(t *testing.T, file, text string) string {
	t.Helper()
	before, _, found := strings.Cut(read(t, file), text)
	if !found {
		t.Fatalf("%s has no %q", file, text)
	}
	return fmt.Sprint(1 + strings.Count(before, "\n"))
}

func read(t *testing.T, file string) string {
	t.Helper()
	data, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	return string(data)
}
