package sweep

import (
	"context"
	"fmt"
	"strings"
	"syscall"
	"time"

	"github.com/hmdsefi/faultline/cmd-faultline/internal/findings"
	"github.com/hmdsefi/faultline/internal/protocol"
)

// RunPart runs a part of a test's list of seeds, without their batches. If the context ends, the result is that of the
// seeds before. An error means that the test cannot be run; the result still holds.
// say gets a line for each crash that does not happen again. vars are added to the environment.
func RunPart(ctx context.Context, b *Binary, t findings.Test, part findings.Part, say func(string), vars ...string) (findings.Result, error) {
	r := newResult(t, part.First)
	err := r.runSeeds(ctx, b, part.After, say, vars...)
	return r.Result, err
}

// runSeeds is [RunPart] for the seeds from the end of a result up to an index.
func (r *result) runSeeds(ctx context.Context, b *Binary, after int64, say func(string), vars ...string) error {
	// Each failure ends its process, because a test that has failed cannot detect another t.Error or data race.
	vars = append([]string{"FAULTLINE_ARTIFACTS=off", "FAULTLINE_SHRINK=off", "FAULTLINE_KEEP_GOING=0"}, vars...)
	t := r.test
	again := false // the next seed has ended a process
	crashed := ""  // what to say if the next seed gets a result after all
	for r.After < after && ctx.Err() == nil {
		p, err := run(ctx, b, t.Name, append(vars, fmt.Sprint("FAULTLINE_FROM=", r.After), fmt.Sprint("FAULTLINE_SEEDS=", after-r.After))...)
		if p != nil {
			r.add(p)
			if crashed != "" && len(p.lines) > 0 {
				say(crashed)
			}
			crashed = r.crashNote(p)
		}
		if err != nil {
			return err
		}
		if r.After > after {
			extra := r.After - after
			*r = *newResult(t, r.First)
			return fmt.Errorf("%s of %s ran %d seeds more than it was asked for; give each call of faultline.Run a t.Run of its own, and use the same version of faultline for the module and this command",
				t.Name, t.Package, extra)
		}
		switch {
		case p.state == nil || r.After == after || stopped(ctx, p):
		case len(p.lines) > 0: // a new process goes on behind a seed that fails, or from one that may end it
			again = false
		case !again:
			again = true
		case p.crash() != "":
			r.addCrash(p)
			again, crashed = false, ""
		default:
			return fmt.Errorf("%s of %s does not run its seeds:\n%s", t.Name, t.Package, strings.TrimSpace(p.output))
		}
	}
	return nil
}

// stopped reports whether a process has ended because the sweep is to end. A terminal sends an
// interrupt to both, and the process can be first.
func stopped(ctx context.Context, p *process) bool {
	if status, ok := p.state.Sys().(syscall.WaitStatus); !ok || !status.Signaled() || status.Signal() != syscall.SIGINT {
		return ctx.Err() != nil
	}
	select {
	case <-ctx.Done():
		return true
	case <-time.After(time.Second):
		return false
	}
}

// result adds up what processes have shown of a part.
type result struct {
	findings.Result
	test       findings.Test
	hasBatches bool // a seed has shown that
}

// newResult returns a result without seeds, which begins at an index.
func newResult(t findings.Test, first int64) *result {
	return &result{test: t, Result: findings.Result{Part: findings.Part{First: first, After: first}}}
}

// add counts the seeds of a process. A seed can have two lines, because a failed run that it needs comes before its own run.
func (r *result) add(p *process) {
	for i, l := range p.lines {
		r.hasBatches = r.hasBatches || l.HasBatches
		r.Virtual += findings.VirtualTime(l.TimeNs)
		if l.HasFailed() {
			r.addFailure(failureOf(l))
		}
		if isLastOfSeed := i+1 == len(p.lines) || p.lines[i+1].Seed != l.Seed; isLastOfSeed {
			r.After++
		}
	}
	r.addChecks(p)
	for _, c := range p.coverage {
		for _, q := range c.Properties {
			r.addProperty(findings.Property{Kind: q.Kind, Name: q.Name, Seen: int64(q.Seen)})
		}
	}
}

func failureOf(l protocol.Result) findings.Failure {
	cause := findings.Cause{Entry: l.Cause, Code: l.Code}
	return findings.Failure{Signature: signatureOf(l), Cause: cause, Message: l.Message, Seed: l.Name()}
}

func signatureOf(l protocol.Result) findings.Signature {
	return findings.Signature{Package: l.Package, Test: l.Test, Kind: l.Kind, Check: l.Check, Site: l.Site}
}

// addFailure counts a failure of the next seed.
func (r *result) addFailure(f findings.Failure) {
	for i := range r.Failures {
		if r.Failures[i].Signature == f.Signature && r.Failures[i].Cause == f.Cause {
			r.Failures[i].Seeds++
			return
		}
	}
	f.Index, f.Seeds = r.After, 1
	r.Failures = append(r.Failures, f)
}

func (r *result) addProperty(p findings.Property) {
	for i := range r.Properties {
		if r.Properties[i].Kind == p.Kind && r.Properties[i].Name == p.Name {
			r.Properties[i].Seen += p.Seen
			return
		}
	}
	r.Properties = append(r.Properties, p)
}
