package sweep

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"github.com/hmdsefi/faultline/cmd-faultline/internal/findings"
)

// sitesJob is the search of a test's call sites.
type sitesJob struct {
	For time.Duration // real time, in which it goes on to other calls of each site; 0 for one call of each site
}

// leastSeedsForSearches is the size of the smallest sweep that gets systematic searches, as under go test.
const leastSeedsForSearches = 20

// newSitesJob gives the searches of all tests up to half of the campaign's time.
func (c *Campaign) newSitesJob() *sitesJob {
	turns := (len(c.targets)-1)/max(c.Processes, 1) + 1
	return &sitesJob{For: c.For / 2 / time.Duration(turns)}
}

// searchSites has a worker search the call sites of a test, and returns the findings that have to be shrunk.
func (c *Campaign) searchSites(ctx context.Context, t *target, j job) (found []findings.Finding, err error) {
	err = c.do(ctx, t, j, func(o outcome) (err error) {
		o.Took = 0 // the time of a target decides the length of its parts
		found, err = c.save(t, o)
		return err
	})
	return found, err
}

// searchSites runs the search in one process. Its result has failures, but no seeds.
func (o *outcome) searchSites(ctx context.Context, b *Binary, j *job) error {
	vars := searchVariables()
	if j.Sites.For > 0 {
		vars = append(vars, "FAULTLINE_SITES=every-call", fmt.Sprint("FAULTLINE_FOR=", j.Sites.For))
	} else {
		vars = append(vars, "FAULTLINE_SITES=all")
	}
	p, err := run(ctx, b, j.Test.Name, vars...)
	if err != nil || p.state == nil {
		return err
	}
	r := newResult(j.Test, 0)
	r.addSearchFailures(p)
	o.Result, o.Searched = r.Result, p.searched
	if p.crash() != "" && !stopped(ctx, p) {
		return fmt.Errorf("the process of %s %s in the search of call sites; FAULTLINE_SITES=all repeats it\n%s",
			j.Test.Name, p.crash(), p.output)
	}
	var covered string
	for _, s := range p.searched {
		covered = cmp.Or(covered, s.Result)
	}
	o.Notes = append(o.Notes, j.Test.Name+": "+cmp.Or(covered, "the search of call sites has not finished"))
	return nil
}

// searchVariables returns the variables of a process that makes a systematic search.
func searchVariables() []string {
	return []string{"FAULTLINE_ARTIFACTS=off", "FAULTLINE_SHRINK=off", "FAULTLINE_KEEP_GOING=1"}
}

// addSearchFailures adds the failures of such a process, and whether its runs were checked.
func (r *result) addSearchFailures(p *process) {
	r.addChecks(p)
	for _, l := range p.lines {
		if l.HasFailed() && l.Guided != "" { // pins and plain seeds have no further name
			r.addFailure(failureOf(l))
		}
	}
}
