package main

import (
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/faultline"
	"github.com/hmdsefi/faultline/faultline/shrinktable"
	"github.com/hmdsefi/faultline/harness-etcdraft/internal/patch"
)

const self = "github.com/hmdsefi/faultline/harness-etcdraft/raftpatch"

// TestShrinkTable builds the library with each mistake that a property of raft
// finds first, shrinks a failing seed of whole clusters with it, and writes the
// rows of docs/testdata/shrinking.txt. MEASURE=1 tries all of them;
// adding SHRINK_PATCHES=vote-twice,ack-early some. Mistakes that no cluster meets have no
// row. With FIND_SEEDS it measures the sample in docs/testdata/seeds.txt instead.
func TestShrinkTable(t *testing.T) {
	usual := culprits
	if os.Getenv("FIND_SEEDS") != "" {
		usual = inSeedsTable
	}
	shrinkAll(t, asked(t, usual), "patches")
}

// inSeedsTable returns the mistakes that have a row in docs/testdata/seeds.txt.
func inSeedsTable(t *testing.T) (names []string) {
	t.Helper()
	table, err := os.ReadFile(filepath.Join("..", "..", "docs", "testdata", "seeds.txt"))
	if err != nil {
		t.Fatal(err)
	}
	for _, row := range regexp.MustCompile(`(?m)^\| patches (\S+) `).FindAllStringSubmatch(string(table), -1) {
		names = append(names, row[1])
	}
	return names
}

// TestShrinkWide does the same with three more mistakes of each property, if so
// many are found in a hundred seeds, for which nobody has written a script.
// MEASURE=1 tries them; adding SHRINK_PATCHES=read-old-ack,vote-early others.
func TestShrinkWide(t *testing.T) {
	names := asked(t, sample)
	shrinkAll(t, names, "more-patches")
}

// asked returns the mistakes that SHRINK_PATCHES names, or else the usual ones.
func asked(t *testing.T, usual func(*testing.T) []string) []string {
	t.Helper()
	if os.Getenv("MEASURE") == "" {
		t.Skip("takes long; MEASURE=1 runs it and writes the table")
	}
	if which := os.Getenv("SHRINK_PATCHES"); which != "" {
		return strings.Split(which, ",")
	}
	return usual(t)
}

// shrinkAll measures mistakes and puts them into a table.
func shrinkAll(t *testing.T, names []string, table string) {
	all, err := patch.Catalog()
	if err != nil {
		t.Fatal(err)
	}
	list, err := patch.Select(all, names)
	if err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	library := filepath.Join(dir, "raft")
	if err := os.Mkdir(library, 0o755); err != nil {
		t.Fatal(err)
	}
	b, err := patch.Open(library)
	if err != nil {
		t.Fatal(err)
	}
	for _, p := range list {
		t.Run(p.Name, func(t *testing.T) {
			binary := filepath.Join(dir, "patched.test")
			if err := b.Build(p, self, binary); err != nil {
				t.Fatal(err)
			}
			run := exec.Command(binary, "-test.run=^TestShrinkPatched$", "-test.v")
			run.Env = append(os.Environ(), "SHRINK_PATCHED="+p.Name, "SHRINK_ROWS="+table)
			out, err := run.CombinedOutput()
			t.Logf("%s", out)
			if err != nil && !strings.Contains(string(out), "is not found in") {
				t.Error(err)
			}
		})
	}
}

// sample draws from the mistakes that clusters find within a hundred seeds, as the
// page says that lists them: three of each property that is broken first, spread
// over the alphabet, without the culprits; one of each property before the second.
func sample(t *testing.T) []string {
	t.Helper()
	data, err := os.ReadFile("testdata/patches.txt")
	if err != nil {
		t.Fatal(err)
	}
	groups, taken := map[string][]string{}, culprits(t)
	for _, m := range regexp.MustCompile(`(?m)^\| ([a-z0-9-]+) \|[^|]*\| (\d{1,2}|100) \| (\w+) `).FindAllStringSubmatch(string(data), -1) {
		if m[3] != "timeout" && !slices.Contains(taken, m[1]) { // which has no schedule
			groups[m[3]] = append(groups[m[3]], m[1])
		}
	}
	var names []string
	const most = 3
	for k := range most {
		for _, property := range slices.Sorted(maps.Keys(groups)) {
			if list := groups[property]; k < len(list) {
				names = append(names, list[k*len(list)/min(len(list), most)])
			}
		}
	}
	return names
}

// culprits reads the mistakes from the page that names one for each property; the
// package raftcheck holds that against its own list.
func culprits(t *testing.T) []string {
	t.Helper()
	page, err := os.ReadFile(filepath.Join("..", "checks.md"))
	if err != nil {
		t.Fatal(err)
	}
	var names []string
	for _, m := range regexp.MustCompile(`(?m)^\| P\d+ \| ([a-z0-9-]+) \|`).FindAllStringSubmatch(string(page), -1) {
		if !slices.Contains(names, m[1]) {
			names = append(names, m[1])
		}
	}
	if len(names) < 15 {
		t.Fatalf("the page names %d mistakes", len(names))
	}
	return names
}

// TestShrinkPatched is what TestShrinkTable runs with the library patched.
func TestShrinkPatched(t *testing.T) {
	name := os.Getenv("SHRINK_PATCHED")
	if name == "" {
		t.Skip("is run by TestShrinkTable")
	}
	c := shrinktable.Case{
		Name: name, Options: clusterOptions(), Scripted: scripted()[name],
		Setup: func(w *faultline.World, random bool) {
			if c := cluster(w); random {
				randomFaults(w, c)
			}
		},
	}
	tab := shrinktable.Table{Page: filepath.Join("..", "..", "docs", "testdata", "shrinking.txt"), Name: os.Getenv("SHRINK_ROWS")}
	tab.NoScripts = tab.Name != "patches"
	tab.Measure(t, c)
}

// scripted are the fewest faults that a model has found to bring a mistake out, for
// those that take any.
func scripted() map[string][]fault.Fault {
	// A leader goes on with its clients, and the others elect another one, or two:
	// what it has appended meanwhile is in nobody else's log when it is back.
	apart := fault.Fault{
		Kind: fault.Isolate, At: time.Second, For: 2 * time.Second,
		Target: fault.Target{Group: "servers", Role: "leader"}, Peers: []string{"@servers"},
	}
	// A leader that is away for two seconds does not bring out prev-not-checked.
	briefly := apart
	briefly.For = 300 * time.Millisecond
	return map[string][]fault.Fault{
		"heartbeat-commit": {apart},   // it hears a heartbeat before an append
		"prev-not-checked": {briefly}, // the second of the others begins behind where they part
	}
}
