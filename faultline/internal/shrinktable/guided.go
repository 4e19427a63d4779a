package shrinktable

import (
	"bytes"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/faultline"
)

// searching is the variable that is set in the process of one search.
const searching = "GUIDED_SEARCH"

// unguided is how many runs of a guided sweep are those of a plain one.
const unguided = 20

// measureGuided searches for each bug in so many lists of seeds, with and without
// Options.Guide. It prints a row for each bug that takes long enough for the guide to start.
func (tab Table) measureGuided(t *testing.T, lists int, cases ...Case) {
	for _, c := range cases {
		t.Run(c.Name, func(t *testing.T) {
			if os.Getenv(searching) != "" {
				faultline.Run(t, c.Options, c.random)
				return
			}
			var plain, guided searches
			for list := 1; list <= lists; list++ {
				runs, cpu := search(t, list, 0)
				plain.add(runs, cpu)
				if runs > unguided {
					runs, cpu = search(t, list, 1)
				}
				guided.add(runs, cpu)
			}
			if slices.Max(plain.runs) > unguided {
				fmt.Printf("| %s %s | %v | %v | %.2f |\n", tab.Name, c.Name, plain, guided, effectSize(guided.runs, plain.runs))
			}
		})
	}
}

// search runs the seeds of a list in a new process until one fails. It returns how many that
// took, and the CPU time.
func search(t *testing.T, list, guide int) (int, time.Duration) {
	t.Helper()
	results := filepath.Join(t.TempDir(), "results")
	cmd := exec.Command(os.Args[0], "-test.run=^"+strings.ReplaceAll(regexp.QuoteMeta(t.Name()), "/", "$/^")+"$")
	cmd.Env = append(os.Environ(), searching+"=1", "FAULTLINE_SEEDS=2000", "FAULTLINE_PARALLEL=1", "FAULTLINE_SHRINK=off", "FAULTLINE_ARTIFACTS=off",
		"FAULTLINE_RESULTS="+results, fmt.Sprint("FAULTLINE_BASE_SEED=", list), fmt.Sprint("FAULTLINE_GUIDE=", guide))
	out, err := cmd.CombinedOutput()
	lines, readErr := os.ReadFile(results)
	if err == nil || readErr != nil {
		t.Fatalf("list %d does not find the bug: %v\n%s", list, readErr, out)
	}
	return bytes.Count(lines, []byte("\n")), cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime()
}

// searches is what several searches for one bug took.
type searches struct {
	runs []int
	cpu  time.Duration // of all
}

func (s *searches) add(runs int, cpu time.Duration) { s.runs, s.cpu = append(s.runs, runs), s.cpu+cpu }

// String gives the median and the maximum of the runs, and the mean CPU time.
func (s searches) String() string {
	sorted := slices.Sorted(slices.Values(s.runs))
	n := len(sorted)
	return fmt.Sprintf("%d, %d, %.2f s", sorted[n/2], sorted[n-1], s.cpu.Seconds()/float64(n))
}

// effectSize is the share of pairs in which the first number is smaller; equal ones count half
// (Vargha, Delaney: A critique and improvement of the CL common language effect size
// statistics, 2000).
func effectSize(a, b []int) float64 {
	sum := 0.0
	for _, x := range a {
		for _, y := range b {
			switch {
			case x < y:
				sum++
			case x == y:
				sum += 0.5
			}
		}
	}
	return sum / float64(len(a)*len(b))
}
