package mutate

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/hmdsefi/faultline/cmd-faultline/internal/findings"
	"github.com/hmdsefi/faultline/human"
	"github.com/hmdsefi/faultline/internal/protocol"
	"github.com/hmdsefi/faultline/internal/testpattern"
)

// judge gives mutants their verdicts.
type judge struct {
	binary *binary
	pkg    string // of the tests
	tests  []*reference
	known  []findings.Signature // failures that catch nothing
	out    string               // the directory for the schedules of bugs
}

// glance returns what the references show of a mutant. The result is empty if it takes a trial.
func (j *judge) glance(m *Mutant) (v Verdict) {
	for _, test := range j.tests {
		v.Runs += test.runsWith(m.number)
	}
	switch {
	case v.Runs > 0:
	case j.visits(m.number):
		v.Result = NoEffect
	default:
		v.Result = NotReached
	}
	return v
}

func (j *judge) visits(n int) bool {
	return slices.ContainsFunc(j.tests, func(test *reference) bool { return test.visits(n) })
}

// trial is the work on one mutant.
type trial struct {
	*judge
	Verdict
	suspect   *suspect
	excused   []findings.Signature // the known failures, and those that this mutant has uncovered
	hasEffect bool
}

// try runs the tests with a mutant, up to the first that catches it.
func (j *judge) try(ctx context.Context, s *suspect) (Verdict, error) {
	t := &trial{judge: j, Verdict: j.glance(s.Mutant), suspect: s, excused: slices.Clone(j.known)}
	t.CPU = s.cpu
	for _, test := range j.tests {
		if test.runsWith(s.number) == 0 {
			continue
		}
		if err := t.runTest(ctx, test); err != nil || t.Result != "" {
			return t.Verdict, err
		}
	}
	if t.Result = NoEffect; t.hasEffect {
		t.Result = Unnoticed
	}
	return t.Verdict, nil
}

// runTest sets the result if a test catches the mutant.
func (t *trial) runTest(ctx context.Context, test *reference) error {
	p := test.process(t.suspect.Mutant)
	for {
		o, err := t.run(ctx, p)
		if err != nil {
			return err
		}
		t.hasEffect = t.hasEffect || t.suspect.hasEffectIn(o)
		switch {
		case o.isCutShort():
			if err := t.convict(ctx, test, o); err != nil || t.Result != "" {
				return err
			}
		case test.failsAsWhole(o) && p.MaySkip: // it may have counted on the runs that were skipped
			p.MaySkip = false
		case test.failsAsWhole(o):
			t.Result, t.Test, t.Failure = Caught, test.name, "the test fails after its runs: "+lastLine(o.output)
			return nil
		default:
			return nil
		}
	}
}

// failsAsWhole reports whether the test has failed by code of its own, after its runs.
func (r *reference) failsAsWhole(o *outcome) bool {
	return o.hasFailed && !r.hasFailed && len(o.failures) == 0
}

// isNew returns a function that reports whether a failure is none of some others.
func (j *judge) isNew(known []findings.Signature) func(protocol.RunFailure) bool {
	return func(f protocol.RunFailure) bool {
		now := signatureOf(j.pkg, f)
		return !slices.ContainsFunc(known, func(old findings.Signature) bool { return old.Recurs(now) })
	}
}

// run runs a process up to its first failure that is not excused.
func (t *trial) run(ctx context.Context, p process) (*outcome, error) {
	p.endsAt = t.isNew(t.excused)
	o, err := t.binary.run(ctx, p)
	if err == nil {
		t.CPU += o.cpu
	}
	return o, err
}

// convict sets the result after a run that has failed, unless that failure is not the mutant's doing.
func (t *trial) convict(ctx context.Context, test *reference, o *outcome) error {
	run := o.latest
	if o.failure != nil {
		run = o.failure.RunName
	}
	result := CaughtAtOnce
	if !o.isFaultless() {
		p := test.replay(run.Test, fmt.Sprintf("FAULTLINE_SEED=%#x", run.Seed), t.suspect.Mutant)
		p.WithoutFaults = true
		faultless, err := t.run(ctx, p)
		if err != nil {
			return err
		}
		if !faultless.isCutShort() {
			result = Caught
		}
	}
	if result == Caught && o.failure != nil {
		if isOld, err := t.isBugOfOriginal(ctx, test, *o.failure); isOld || err != nil {
			return err
		}
	}
	t.Result, t.Test, t.Run = result, cmp.Or(run.Test, test.name), run.Run
	t.Failure, t.IsOverrun = o.describe(), o.excess != nil
	return nil
}

// isBugOfOriginal replays the schedule of a failure without the mutant. A harmless mutant moves every later event, and
// so it can move a run onto a bug that the test has missed.
func (t *trial) isBugOfOriginal(ctx context.Context, test *reference, f protocol.RunFailure) (bool, error) {
	if f.Schedule == nil {
		return false, nil
	}
	file := filepath.Join(t.out, fmt.Sprintf("%s-%d.schedule.json", t.suspect.ID, len(t.Bugs)+1))
	if err := os.WriteFile(file, f.Schedule, 0o644); err != nil {
		return false, err
	}
	o, err := t.run(ctx, test.replay(f.Test, "FAULTLINE_SCHEDULE="+file))
	signature := signatureOf(t.pkg, f)
	if err != nil || o.failure == nil || !signature.Recurs(signatureOf(t.pkg, *o.failure)) {
		return false, cmp.Or(err, os.Remove(file))
	}
	t.excused = append(t.excused, signature)
	t.Bugs = append(t.Bugs, Bug{Test: f.Test, Failure: o.failure.Headline, Schedule: file})
	return true, nil
}

// replay returns how to make one run of a test or a subtest. choice is the setting that names the run.
func (r *reference) replay(test, choice string, mutants ...*Mutant) process {
	p := r.process(mutants...)
	p.Mutation, p.pattern = protocol.Mutation{Limit: p.Limit}, testpattern.Exact(test)
	p.env = slices.Concat(p.env, withoutSeeds(), []string{choice})
	return p
}

// withoutSeeds returns settings that undo the user's choice of seeds.
func withoutSeeds() (env []string) {
	for _, name := range []string{"SEED", "SEEDS", "SEED_LIST", "FROM", "BATCH", "SHARD", "SITES", "SCHEDULE", "REPLAY"} {
		env = append(env, "FAULTLINE_"+name+"=")
	}
	return env
}

// isFaultless reports whether a process is known to have ended early without any fault.
func (o *outcome) isFaultless() bool {
	return !o.isRunning || o.failure != nil && o.failure.IsFinal || o.excess != nil && o.excess.IsFaultless
}

// describe says why a process has ended early.
func (o *outcome) describe() string {
	switch {
	case o.failure != nil:
		return o.failure.Headline
	case o.excess != nil && o.excess.IsMemory:
		return fmt.Sprintf("a run takes more than %d times the memory of any run without the mutant", overrunFactor)
	case o.excess != nil:
		return fmt.Sprintf("a run takes more than %d times as long as any run without the mutant", overrunFactor)
	}
	for _, line := range o.output {
		if strings.HasPrefix(line, "panic: ") || strings.HasPrefix(line, "fatal error: ") {
			return "the test crashes: " + human.Shorten(line, longestLine)
		}
	}
	return "the test exits: " + lastLine(o.output)
}

const longestLine = 160

func lastLine(output []string) string {
	if len(output) == 0 {
		return "it prints nothing"
	}
	return human.Shorten(strings.TrimSpace(output[len(output)-1]), longestLine)
}
