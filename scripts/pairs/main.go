// Command pairs measures the repository against itself and against the plain ways to do the same
// work. Each row of the table in rows.go is a ratio of two measurements from one run, so it depends
// on the machine less than a time does. Most rows compare CPU time, which other work changes little.
//
// The ratios that still depend on the processor have no fixed gate. They are compared with a baseline commit in the same run.
//
// A row that is a little above its gate is measured once more before it counts. The command exits with
// 1 if a gate is broken, or with -strict if a row has no benchmark.
package main

import (
	"errors"
	"flag"
	"fmt"
	"math"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/hmdsefi/faultline/scripts/internal/workspace"
)

type options struct {
	strict, update bool
	count          int
}

func main() {
	var o options
	flag.BoolVar(&o.strict, "strict", false, "fail if a row of the table has no benchmark")
	flag.IntVar(&o.count, "count", 0, "how often to measure each row; 0 leaves it to the row")
	flag.BoolVar(&o.update, "update", false, "write the results into "+measurementsFile)
	only := flag.String("row", "", "comma-separated names of the rows to run; empty runs all")
	busy := flag.Bool("busy", false, "leave out the rows of real time, which need two idle cores")
	noGates := flag.Bool("no-gates", false, "only report the ratios")
	flag.Parse()
	workspace.Main("pairs", func(w *workspace.Workspace, temp string) error {
		chosen, err := choose(rows, *only)
		if err != nil {
			return err
		}
		chosen = slices.DeleteFunc(slices.Clone(chosen), func(r row) bool { return *busy && r.needsIdleCores() })
		if *noGates {
			if o.update {
				return errors.New("-update writes the gates too; leave out -no-gates")
			}
			for i := range chosen {
				chosen[i].gate = math.Inf(1)
			}
		}
		return run(&bench{w: w, dir: temp}, chosen, o)
	})
}

func run(b *bench, rows []row, o options) error {
	if o.count < 0 {
		return fmt.Errorf("-count %d: it must not be negative", o.count)
	}
	began := time.Now()
	if err := b.build(jobsOf(rows)); err != nil {
		return err
	}
	var err error
	if b.compared, err = newComparison(b, rows); err != nil {
		return err
	}
	built := time.Now()
	results := samples{}
	if err := b.measure(jobsOf(rows), o.count, results); err != nil {
		return err
	}
	gated, err := b.compared.withGates(rows)
	if err != nil {
		return err
	}
	if again := nearMisses(gated, results); len(again) > 0 {
		text, _ := table(again, results, false)
		fmt.Printf("%smeasuring these again: a regression stays, a bad minute of the machine does not\n\n", text)
		if err := b.measure(jobsOf(again), o.count, results); err != nil {
			return err
		}
		if gated, err = b.compared.withGates(rows); err != nil {
			return err
		}
	}
	text, ok := table(gated, results, o.strict)
	fmt.Printf("%sbuilt in %v, measured in %v\n", text, built.Sub(began).Round(time.Second), time.Since(built).Round(time.Second))
	if o.update {
		if err := update(filepath.Join(b.w.Root, measurementsFile), rows, results); err != nil {
			return err
		}
	}
	if !ok {
		return errors.New("the rows marked BROKEN or MISSING fail")
	}
	return nil
}

// choose returns the rows that the comma-separated list names, or all.
func choose(rows []row, only string) ([]row, error) {
	if only == "" {
		return rows, nil
	}
	var chosen []row
	for name := range strings.SplitSeq(only, ",") {
		i := slices.IndexFunc(rows, func(r row) bool { return r.name == name })
		if i < 0 {
			return nil, fmt.Errorf("no row is called %q; the names are in scripts/pairs/rows.go", name)
		}
		chosen = append(chosen, rows[i])
	}
	return chosen, nil
}

// jobsOf returns the jobs of the rows, each once.
func jobsOf(rows []row) (jobs []job) {
	for _, r := range rows {
		if !slices.Contains(jobs, r.job) {
			jobs = append(jobs, r.job)
		}
	}
	return jobs
}
