package main

import (
	"fmt"
	"os"
	"strings"
)

// value returns the ratio of a row, or ours alone if the row is only reported. ok is false if the
// row has no benchmark.
func (r row) value(results samples) (value float64, ok bool) {
	ours, haveOurs := median(results[key{r.job.name, "ours", r.metric}])
	if r.gate == reported {
		return ours, haveOurs
	}
	base, haveBase := median(results[key{r.job.name, "base", r.metric}])
	return ours / base, haveOurs && haveBase
}

// nearMisses returns the rows that break their gate by so little that the machine may be the cause.
func nearMisses(rows []row, results samples) (near []row) {
	const noise = 1.25
	for _, r := range rows {
		if value, ok := r.value(results); ok && value > r.gate && value <= noise*r.gate {
			near = append(near, r)
		}
	}
	return near
}

// table renders the verdict of each row and reports whether all rows pass. A
// row without a benchmark is named, and fails only when strict.
func table(rows []row, results samples, strict bool) (text string, ok bool) {
	var b strings.Builder
	ok = true
	line := func(cells ...any) { fmt.Fprintf(&b, "%-15s %10.4v %10.4v %9.4v %6.4v %6v  %-8s %s\n", cells...) }
	fmt.Fprintf(&b, "%-15s %10s %10s %9s %6s %6s  %-8s %s\n", "row", "ours", "base", "value", "gate", "goal", "", "what")
	for _, r := range rows {
		value, measured := r.value(results)
		verdict := "ok"
		switch {
		case !measured:
			ok = ok && !strict
			line(r.name, "-", "-", "-", "-", "-", "MISSING", fmt.Sprintf("no BenchmarkPair/%s with %s in %s", r.job.name, r.metric, r.job.pkg))
			continue
		case r.gate == reported:
			line(r.name, value, "-", value, "-", "-", "reported", r.about)
			continue
		case !(value <= r.gate): // also a value that is not a number
			verdict, ok = "BROKEN", false
		case value <= r.goal:
			verdict = "goal"
		}
		ours, _ := median(results[key{r.job.name, "ours", r.metric}])
		base, _ := median(results[key{r.job.name, "base", r.metric}])
		line(r.name, ours, base, value, r.gate, r.goal, verdict, r.about)
	}
	return b.String(), ok
}

// gateText returns the gate as the published table has it.
func (r row) gateText() string {
	if r.gate == ofBaseline {
		return fmt.Sprintf("%g × baseline", baselineMargin)
	}
	return fmt.Sprint(r.gate)
}

const measurementsFile = "scripts/pairs/README.md"

// update writes the value and the gate of each row into the last two cells of its line in a Markdown
// table. The first cell of that line is the name of the row. Rows without a line are left out.
func update(path string, rows []row, results samples) error {
	text, err := os.ReadFile(path)
	if err != nil {
		return err
	}
	lines := strings.Split(string(text), "\n")
	for _, r := range rows {
		value, measured := r.value(results)
		for i, line := range lines {
			if cells := strings.Split(line, "|"); measured && len(cells) > 4 && strings.TrimSpace(cells[1]) == "`"+r.name+"`" {
				cells[len(cells)-3], cells[len(cells)-2] = fmt.Sprintf(" %.3g ", value), " "+r.gateText()+" "
				lines[i] = strings.Join(cells, "|")
			}
		}
	}
	return os.WriteFile(path, []byte(strings.Join(lines, "\n")), 0o644)
}
