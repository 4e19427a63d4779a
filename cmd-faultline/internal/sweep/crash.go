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
func (p *process) cause() string { return testproc.Cause(p.crash(), p.lastWords) }

// upgradeCrashes adds the cause to crash findings whose site only says how the process ended, as
// in older files. Otherwise a known crash would be reported as both gone and new.
func upgradeCrashes(file *findings.File) error {
	list, err := file.Findings()
	if err != nil {
		return err
	}
	for _, f := range list {
		first, output, _ := strings.Cut(f.Message, "\n")
		if f.Kind != KindCrash || !strings.HasPrefix(first, "the test process "+f.Site+", twice;") {
			continue
		}
		if err := file.SetSite(f.ID, testproc.Cause(f.Site, recordedLastWords(output))); err != nil {
			return err
		}
	}
	return nil
}

// recordedLastWords returns the output in such a finding up to the crash. If a child process has crashed, the
// output ends with the report of its parent.
func recordedLastWords(output string) string {
	if i := strings.LastIndex(output, "the process with the simulated runtime "); i >= 0 {
		if report := strings.LastIndex("\n"+output[:i], "\n--- FAIL: "); report >= 0 {
			return output[:report]
		}
	}
	return output
}
