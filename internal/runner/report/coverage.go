package report

import (
	"fmt"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/human"
	"github.com/hmdsefi/faultline/internal/runner/failure"
	"github.com/hmdsefi/faultline/internal/runner/run"
)

// unmet says what is wrong with a property that no seed met.
func unmet(p artifact.Coverable) string {
	switch p.Kind {
	case run.PropertyReachable:
		return "never reached"
	case run.PropertyAlways:
		return "never asked for"
	case run.PropertyWatermark:
		return "never had a value"
	}
	return "never true"
}

// DescribeCoverage lists what was not met, and the watermarks.
func DescribeCoverage(c artifact.Coverage) []string {
	var out []string
	for _, p := range c.Properties {
		switch {
		case p.Seen == 0:
			out = append(out, fmt.Sprintf("%s in these seeds: %q", unmet(p), p.Name))
		case p.Kind == run.PropertyWatermark:
			out = append(out, fmt.Sprintf("largest %q: %d (seed %s)", p.Name, p.Max, p.Run()))
		}
	}
	return out
}

// Shortfalls are the errors for what a whole sweep did not meet.
func Shortfalls(c artifact.Coverage) []string {
	var out []string
	for _, p := range c.Properties {
		if p.Seen == 0 {
			out = append(out, fmt.Sprintf("faultline: %s %q: %s in %s; the test does not get the system there: run more seeds, longer, or with other faults", failure.KindCoverage, p.Name, unmet(p), human.Plural(int(c.Runs), "seed")))
		}
	}
	return out
}
