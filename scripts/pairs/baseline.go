package main

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
)

// comparison measures the rows that depend on the processor at the baseline commit.
type comparison struct {
	bench   *bench // nil if no row needs it
	rows    []row
	results samples
}

// newComparison checks the baseline out and builds it, if any of the rows needs that.
func newComparison(today *bench, rows []row) (*comparison, error) {
	c := &comparison{results: samples{}}
	if c.rows = slices.DeleteFunc(slices.Clone(rows), func(r row) bool { return r.gate != ofBaseline }); len(c.rows) == 0 {
		return c, nil
	}
	dir := filepath.Join(today.dir, "baseline")
	w, err := today.w.Checkout(baseline, filepath.Join(dir, "source"))
	if err != nil {
		return nil, err
	}
	c.bench = &bench{w: w, dir: filepath.Join(dir, "binaries")}
	if err := os.MkdirAll(c.bench.dir, 0o750); err != nil {
		return nil, err
	}
	return c, c.bench.build(jobsOf(c.rows))
}

// withGates returns the rows with a number in place of each gate that follows from the baseline.
func (c *comparison) withGates(rows []row) ([]row, error) {
	rows = slices.Clone(rows)
	for i, r := range rows {
		if r.gate != ofBaseline {
			continue
		}
		value, measured := r.value(c.results)
		if !measured {
			return nil, fmt.Errorf("the baseline %s has no measurement of %s", baseline, r.name)
		}
		rows[i].gate = baselineMargin * value
	}
	return rows, nil
}
