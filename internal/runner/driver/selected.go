package driver

import (
	"strings"

	"github.com/hmdsefi/faultline/artifact"
)

// selectedExperiments makes the jobs of the systematic runs whose subtests go test -run names, as editors do to run a failure
// again. It returns nil if the pattern selects anything else.
//
// A job gets the whole name that the pattern has, which usually begins with the subtest of its search.
func (p *planner) selectedExperiments() (selected []job) {
	for _, name := range p.Test.NamedSubtests() {
		_, text, _ := strings.Cut(name, "seed=")
		r, err := artifact.ParseRun(text)
		if err != nil || r.Experiment == "" {
			return nil
		}
		if _, err := p.policy.Searches.Parse(r.Experiment); err != nil { // such as the beginning of a name
			return nil
		}
		j := seedJob(r)
		j.name = name
		selected = append(selected, j)
	}
	return selected
}
