package shrinktable

import (
	"errors"
	"os"
	"strings"
	"testing"

	"github.com/hmdsefi/faultline/faultline"
)

// A bug that only the check of Case.Restarts finds has a figure in the last column.
func TestFinds(t *testing.T) {
	tab := page(t)
	file := tab.seedsPage()
	if err := os.WriteFile(file, []byte("<!-- rows: finds -->\n| x third boot | 7 | 7 |\n<!-- end: finds -->\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	quiet := twice()
	quiet.Name, quiet.Setup = "quiet", func(w *faultline.World, _ bool) { twice().Setup(w, false) }
	quiet.Restarts = func(w *faultline.World) { w.Final("restarts", func() error { return errors.New("found") }) }
	tab.measureFinds(t, 5, twice(), quiet)
	data, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	want := "| bug | seeds | with World.Restarts |\n|---|---|---|\n| x third boot | 1 | 1 |\n| x quiet | – | 1 |\n\nMedian of the 2 bugs: – seeds, or 1 with World.Restarts.\n"
	if !strings.Contains(string(data), want) {
		t.Errorf("the page is\n%s\nwant\n%s", data, want)
	}
}

// A row of the sampled patches stands for several bugs, so it can outweigh the others.
func TestSummaryWeighsPatches(t *testing.T) {
	got := findSummary([]row{
		{"bug": "kv a", "seeds": "1", withRestarts: "1"},
		{"bug": "kv b", "seeds": "3", withRestarts: "1"},
		{"bug": "patches c", "seeds": "20", withRestarts: "10"},
	})
	want := "Median of the 3 bugs: 3 seeds, or 1 with World.Restarts.\n\n" +
		"Each `patches` row stands for 14 mistakes. With that weight, the median is 20 seeds, or 10 with World.Restarts."
	if got != want {
		t.Errorf("the summary is\n%s\nwant\n%s", got, want)
	}
}

func TestNeeded(t *testing.T) {
	for _, c := range []struct{ found, of, want int }{{0, 100, 0}, {1, 100, 299}, {50, 100, 5}, {99, 100, 1}, {100, 100, 1}} {
		if got := needed(c.found, c.of); got != c.want {
			t.Errorf("%d of %d seeds fail: %d are needed, want %d", c.found, c.of, got, c.want)
		}
	}
}
