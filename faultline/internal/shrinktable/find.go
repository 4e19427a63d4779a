package shrinktable

import (
	"fmt"
	"math"
	"path/filepath"
	"regexp"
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
	page := Table{Page: tab.seedsPage(), Name: "finds"}
	for _, c := range cases {
		t.Run(c.Name, func(t *testing.T) {
			f := find{name: tab.Name + " " + c.Name, plain: c.needs(t, seeds, c.random)}
			f.restarts = f.plain
			if c.Restarts != nil {
				f.restarts = c.needs(t, seeds, func(w *faultline.World) {
					c.random(w)
					c.Restarts(w)
				})
			}
			if err := page.putFind(f); err != nil {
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

// find is how many seeds it takes to find a bug; 0 means more than were run.
type find struct {
	name            string
	plain, restarts int // without and with World.Restarts
}

const findHead = "| bug | seeds | with World.Restarts |\n|---|--:|--:|\n"

func (f find) line() string {
	return fmt.Sprintf("| %s | %s | %s |", f.name, seedCount(f.plain), seedCount(f.restarts))
}

func seedCount(n int) string {
	if n == 0 {
		return "–"
	}
	return strconv.Itoa(n)
}

var findPattern = regexp.MustCompile(`(?m)^\| ([^|]+) \| (?:(?:\d+|–) \| )?(\d+|–) \| (\d+|–) \|$`)

func parseFinds(table string) (rows []find) {
	for _, m := range findPattern.FindAllStringSubmatch(table, -1) {
		f := find{name: m[1]}
		for i, to := range []*int{&f.plain, &f.restarts} {
			*to, _ = strconv.Atoi(m[2+i]) // a dash is 0
		}
		rows = append(rows, f)
	}
	return rows
}

func (f find) title() string { return f.name }

// putFind writes a row, and the sentence below the rows.
func (tab Table) putFind(f find) error {
	parse := func(table string) ([]find, error) { return parseFinds(table), nil }
	return putSorted(tab, f, findHead, parse, findSummary)
}

// The rows of patches are a sample: the page has one for every patchesPerRow mistakes in the raft library.
const (
	patchPrefix   = "patches "
	patchesPerRow = 14
)

// findSummary gives the medians of the rows. If some rows are a sample, it also estimates the medians of all bugs.
func findSummary(rows []find) string {
	summary := fmt.Sprintf("Median of the %d bugs: %s.", len(rows), medians(rows))
	var all []find
	for _, r := range rows {
		weight := 1
		if strings.HasPrefix(r.name, patchPrefix) {
			weight = patchesPerRow
		}
		all = append(all, slices.Repeat([]find{r}, weight)...)
	}
	if len(all) > len(rows) {
		summary += fmt.Sprintf("\n\nEach `patches` row stands for %d mistakes. With that weight, the median is %s.", patchesPerRow, medians(all))
	}
	return summary
}

// medians gives the median of each column.
func medians(rows []find) string {
	return fmt.Sprintf("%s seeds, or %s with World.Restarts",
		medianOf(rows, func(f find) int { return f.plain }),
		medianOf(rows, func(f find) int { return f.restarts }))
}

func medianOf(rows []find, column func(find) int) string {
	var list []int
	for _, r := range rows {
		if n := column(r); n > 0 {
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
