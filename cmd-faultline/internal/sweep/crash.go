package sweep

import (
	"fmt"
	"strconv"
	"strings"

	"github.com/hmdsefi/faultline/cmd-faultline/internal/findings"
	"github.com/hmdsefi/faultline/cmd-faultline/internal/testproc"
)

// KindCrash is the kind of a failure that ends the test process.
const KindCrash = "crash"

// numberPrefix begins what stands for a seed of which only the place in the list is known.
const numberPrefix = "number "

// addCrash makes the next seed one that ends its process.
func (r *result) addCrash(p *process) {
	r.addFailure(findings.Failure{
		Signature: findings.Signature{Package: r.test.Package, Test: r.test.Name, Kind: KindCrash, Check: KindCrash, Site: p.cause()},
		Message:   fmt.Sprintf("the test process %s, twice; FAULTLINE_FROM=%d FAULTLINE_SEEDS=1 runs the seed\n%s", p.crash(), r.After, strings.TrimSpace(p.output)),
		Seed:      numberPrefix + strconv.FormatInt(r.After, 10),
	})
	r.After++
}

// crashNote returns the message for a process that crashed at the next seed, in case a new
// process gets past that seed. It returns "" if there was no crash.
func (r *result) crashNote(p *process) string {
	if p.state == nil || p.crash() == "" {
		return ""
	}
	if n := len(p.lines); n > 0 && p.lines[n-1].Kind == "timeout" { // a finding explains it
		return ""
	}
	return fmt.Sprintf("%s of %s lost a test process at seed number %d (%s); a new process ran the seed again. If memory is short, lower --processes",
		r.test.Name, r.test.Package, r.After, p.cause())
}

// cause says how a process crashed and what it printed last.
func (p *process) cause() string { return testproc.Site(p.crash(), p.lastWords) }
