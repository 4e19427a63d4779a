package shrinktable

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/faultline"
	"github.com/hmdsefi/faultline/kernel"
)

// A row replaces the row of its bug, and the summary is about all rows.
func TestRows(t *testing.T) {
	tab := page(t)
	table := layout{[]string{"bug", "after", "scripted", "removed", "seconds"}, tab.summary}
	for _, r := range []row{
		{"bug": "a", "after": "9, 9, 9", "scripted": "2", "removed": "1.0 %", "seconds": "9.0"},
		{"bug": "b", "after": "1, 0, 1", "scripted": "0", "removed": "50.0 %", "seconds": "2.0"},
		{"bug": "a", "after": "3, 0, 2", "scripted": "2", "removed": "95.0 %", "seconds": "1.5"},
	} {
		if _, err := table.put(tab.Page, tab.Name, r); err != nil {
			t.Fatal(err)
		}
	}
	want := "text\n<!-- rows: x -->\n| bug | after | scripted | removed | seconds |\n|---|---|---|---|---|\n" +
		"| a | 3, 0, 2 | 2 | 95.0 % | 1.5 |\n| b | 1, 0, 1 | 0 | 50.0 % | 2.0 |\n" +
		"\n1 of 2 rows have at most 1.5 times the scripted faults; in the median 50.0 % of the entries are gone; the longest took 2.0 seconds.\n<!-- end: x -->\nmore\n"
	if got := read(t, tab); got != want {
		t.Errorf("the page is\n%s\nwant\n%s", got, want)
	}
	if _, err := table.put(tab.Page, "y", row{}); err == nil || !strings.Contains(err.Error(), "<!-- rows: y -->") {
		t.Errorf("a table that is not there: %v", err)
	}
	table.columns = table.columns[:2]
	if _, err := table.put(tab.Page, tab.Name, row{}); err == nil || read(t, tab) != want {
		t.Errorf("a table with other columns: %v", err)
	}
}

func read(t *testing.T, tab Table) string {
	t.Helper()
	data, err := os.ReadFile(tab.Page)
	if err != nil {
		t.Fatal(err)
	}
	return string(data)
}

func page(t *testing.T) Table {
	t.Helper()
	file := filepath.Join(t.TempDir(), "page.md")
	if err := os.WriteFile(file, []byte("text\n<!-- rows: x -->\n<!-- end: x -->\nmore\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	return Table{Page: file, Name: "x"}
}

// boots counts how often the node has started.
type boots struct {
	kernel.Idle
	n int
}

// twice is a node that must not start three times, with random kills of it.
func twice() Case {
	server := fault.Target{Group: "servers"}
	kill := func(at time.Duration) fault.Fault {
		return fault.Fault{Kind: fault.Kill, At: at, For: 10 * time.Millisecond, Target: server}
	}
	return Case{Name: "third boot", Check: "boots", Options: faultline.Options{Duration: 3 * time.Second},
		Scripted: []fault.Fault{kill(time.Second), kill(2 * time.Second)},
		Setup: func(w *faultline.World, random bool) {
			n1 := w.Server("n1", func(n *faultline.Node) kernel.Handler { return &boots{n: n.Boot()} })
			w.Final("boots", func() error {
				if b, ok := faultline.Program[*boots](n1); ok && b.n > 2 {
					return fmt.Errorf("n1 has started %d times", b.n)
				}
				return nil
			})
			if random {
				w.Faults(fault.Rules{{Name: "kill", Kind: fault.Kill, Every: 100 * time.Millisecond,
					For: fault.Span{Min: time.Millisecond, Max: 20 * time.Millisecond}, Target: server}})
			}
		}}
}

// Of many kills two are left, as in the script. A table without scripts has no column for them.
func TestMeasure(t *testing.T) {
	for noScripts, want := range map[bool]string{
		false: `\| third boot \| boots \| \d\d+, 0, 0 \| 2, 0, 0 \| 2 \| 9\d\.\d % \|.*\n\n1 of 1 rows have at most 1\.5 times`,
		true:  `\| third boot \| boots \| \d\d+, 0, 0 \| 2, 0, 0 \| 9\d\.\d % \|.*\n\n1 of 1 rows have lost at least 90 %`,
	} {
		tab := page(t)
		tab.NoScripts = noScripts
		tab.measureRows(t, twice())
		if got := read(t, tab); !regexp.MustCompile(want).MatchString(got) {
			t.Errorf("the page is\n%s\nwant %s", got, want)
		}
	}
}

// Scripted faults that do not break the check of the row are refused.
func TestScripted(t *testing.T) {
	if err := twice().proveScript(t, "boots"); err != nil {
		t.Error(err)
	}
	if err := twice().proveScript(t, "another"); err == nil || !strings.Contains(err.Error(), "map[boots:100]") {
		t.Errorf("another check: %v", err)
	}
	one := twice()
	one.Scripted = one.Scripted[:1]
	if err := one.proveScript(t, "boots"); err == nil {
		t.Error("one kill is said to be enough")
	}
}
