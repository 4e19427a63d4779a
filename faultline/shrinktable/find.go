package shrinktable

import (
	"fmt"
	"math"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/hmdsefi/faultline/faultline"
)

// seedsPage returns the file beside the table's own that says how many seeds it takes to find each bug.
func (tab Table) seedsPage() string {
	return filepath.Join(filepath.Dir(tab.Page), "seeds"+filepath.Ext(tab.Page))
}

// measureFinds runs so many seeds of each case, and writes how many of them it takes to find
// the bug.
func (tab Table) measureFinds(t *testing.T, seeds int, cases ...Case) {
	table := layout{[]string{"bug", "seeds", withRestarts}, findSummary}
	for _, c := range cases {
		t.Run(c.Name, func(t *testing.T) {
			plain := c.needs(t, seeds, c.random)
			restarts := plain
			if c.Restarts != nil {
				restarts = c.needs(t, seeds, func(w *faultline.World) {
					c.random(w)
					c.Restarts(w)
				})
			}
			r := row{"bug": tab.Name + " " + c.Name, "seeds": seedCount(plain), withRestarts: seedCount(restarts)}
			if _, err := table.put(tab.seedsPage(), "finds", r); err != nil {
				t.Fatal(err)
			}
		})
	}
}

// needs returns how many seeds find the bug, by whichever check, with a probability of 95 %.
func (c Case) needs(t *testing.T, seeds int, setup func(w *faultline.World)) int {
	t.Helper()
	found := 0
	for n := range uint64(seeds) {
		out, err := faultline.Once(c.Options, c.seed(t, "table", n), setup)
		if err != nil {
			t.Fatal(err)
		}
		if out.Failure != nil && out.Failure.Kind != faultline.KindTimeout {
			found++
		}
	}
	t.Logf("%d of %d seeds fail", found, seeds)
	return needed(found, seeds)
}

// needed is how many seeds are enough in 95 of 100 cases if so many of them fail; 0 means that
// none has failed.
func needed(found, of int) int {
	if found == of {
		return 1
	}
	if found == 0 {
		return 0
	}
	return int(math.Ceil(math.Log(0.05) / math.Log(1-float64(found)/float64(of))))
}

const withRestarts = "with World.Restarts" // the title of a column

func seedCount(n int) string {
	if n == 0 {
		return "–"
	}
	return strconv.Itoa(n)
}

// The rows of patches are a sample: the page has one for every patchesPerRow mistakes in the raft library.
const (
	patchPrefix   = "patches "
	patchesPerRow = 14
)

// findSummary gives the medians of the rows. If some rows are a sample, it also estimates the medians of all bugs.
func findSummary(rows []row) string {
	summary := fmt.Sprintf("Median of the %d bugs: %s.", len(rows), medians(rows))
	var all []row
	for _, r := range rows {
		weight := 1
		if strings.HasPrefix(r["bug"], patchPrefix) {
			weight = patchesPerRow
		}
		all = append(all, slices.Repeat([]row{r}, weight)...)
	}
	if len(all) > len(rows) {
		summary += fmt.Sprintf("\n\nEach `patches` row stands for %d mistakes. With that weight, the median is %s.", patchesPerRow, medians(all))
	}
	return summary
}

// medians gives the median of each column.
func medians(rows []row) string {
	return fmt.Sprintf("%s seeds, or %s with World.Restarts", medianOf(rows, "seeds"), medianOf(rows, withRestarts))
}

func medianOf(rows []row, column string) string {
	var list []int
	for _, r := range rows {
		if n := int(r.number(column)); n > 0 {
			list = append(list, n)
		} else {
			list = append(list, math.MaxInt32) // it takes more than were run
		}
	}
	slices.Sort(list)
	low, high := list[(len(list)-1)/2], list[len(list)/2]
	if high == math.MaxInt32 {
		return seedCount(0)
	}
	return strconv.FormatFloat(float64(low+high)/2, 'f', -1, 64)
}
