package sweep

import (
	"fmt"
	"iter"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/internal/runner/env"
	"github.com/hmdsefi/faultline/internal/runner/failure"
	"github.com/hmdsefi/faultline/internal/runner/origin"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/internal/tracediff"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/simgo"
)

// undetermined turns a run that differed the second time into a determinism failure. It runs
// the seed again, here and in new processes, to see when runs differ, where, and why.
func (rn *runner) undetermined(t *testing.T, r run.Config, x *run.Result) {
	t.Helper()
	f := &kernel.Failure{
		Kind:    failure.KindDeterminism,
		Check:   failure.KindDeterminism,
		Time:    x.End.Time,
		Event:   x.End.Events,
		Message: "two runs of this seed differ",
	}
	if env.WorkerOf == "" { // else the test's own process runs the seed again and reports it
		rn.explainDivergence(t, r, f)
	}
	if x.Failure != nil {
		f.Message = fmt.Sprintf("the run failed (%v), and %s", x.Failure, f.Message)
	}
	x.Failure = f
}

// maxFresh is how many new processes run a seed at most to see whether they agree.
const maxFresh = 3

// explainDivergence says in a failure where runs of a seed differ, and why.
func (rn *runner) explainDivergence(t *testing.T, r run.Config, f *kernel.Failure) {
	t.Helper()
	r.Level, r.Measure, r.Contents, r.Silent = kernel.LevelFull, false, true, true
	d := &divergence{}
	var here [2]iter.Seq[kernel.Record]
	for i := range here {
		if !simgo.Available() { // the calls of ordinary programs end in the runtime
			d.origins[i] = &origin.Log{}
			r.Origins = d.origins[i]
		}
		x := rn.execute(t, r)
		if x.System == nil {
			f.Message = "one of two runs of this seed did not end\n" + tracediff.LikelyCauses
			return
		}
		here[i] = x.Sim().Records()
	}
	d.within = tracediff.First(here[0], here[1])
	for n := 0; r.Replay == nil && n < maxFresh && d.between == nil; n++ {
		trace, err := rn.freshTrace(t, artifact.Run{Seed: r.Seed, Branches: r.Branches, Sites: r.Sites.Name()})
		if err != nil {
			d.unknown = err
			break
		}
		if d.fresh == nil {
			d.fresh = slices.Values(trace)
			continue
		}
		d.between = tracediff.First(d.fresh, slices.Values(trace))
	}
	d.classify(here[1])
	f.Message = d.text()
	if d.shown != nil {
		odd := d.shown.Sides[d.shown.Odd()].Record
		f.Time, f.Event, f.Node = odd.Time, odd.Event, odd.Node
	}
}

// divergence is what is known of runs that differ.
type divergence struct {
	origins [2]*origin.Log        // of two runs in this process; nil if not known
	within  *tracediff.Difference // of the same two; nil if they are the same
	fresh   iter.Seq[kernel.Record]
	between *tracediff.Difference // of two first runs in new processes
	unknown error                 // why there is no such run

	when  string                // runs differ
	names [2]string             // of the runs that are shown
	shown *tracediff.Difference // nil: these runs happen to be the same
}

// classify tells when runs differ. last is the latest run in this process.
func (d *divergence) classify(last iter.Seq[kernel.Record]) {
	switch {
	case d.fresh == nil || d.unknown != nil:
		d.when, d.names, d.shown = "two runs of this seed differ", [2]string{"one run", "another"}, d.within
	case d.between != nil && d.within != nil:
		d.when, d.names, d.shown = "each run of this seed differs, also within a process", [2]string{"one run", "another"}, d.within
	case d.between != nil:
		d.when, d.names, d.shown = "runs of this seed differ between processes, and are the same within one", [2]string{"one process", "another"}, d.between
	default:
		d.when, d.names = "this seed runs the same in each new process, and differs after other runs: something outlives a run", [2]string{"first run", "later run"}
		if d.shown = tracediff.First(d.fresh, last); d.shown == nil {
			d.shown = d.within
		}
	}
}

func (d *divergence) text() string {
	if d.shown == nil {
		return d.when + "; further runs happen to be the same\n" + tracediff.LikelyCauses
	}
	var b strings.Builder
	fmt.Fprintf(&b, "%s\nrecord %d is the first that differs%s:\n%s", d.when, d.shown.Index, d.shown.What(), d.shown.Text(d.names))
	stacks := d.stacks()
	if len(stacks) > 0 {
		b.WriteString("written by:\n")
		for _, f := range stacks[0][:min(len(stacks[0]), maxFrames)] {
			fmt.Fprintf(&b, "\t%s %s:%d\n", filepath.Base(f.Func), nearby(f.File), f.Line)
		}
	}
	b.WriteString(tracediff.LikelyCauses)
	if !simgo.Available() {
		b.WriteString("\nfaultline vet finds such places in callbacks and procs")
	}
	return b.String()
}

const maxFrames = 8

// stacks returns the code that wrote the record. If it was the simulator, that is the code
// that planned the event; if it was in another process, the code that ran in the event here.
func (d *divergence) stacks() [][]origin.Frame {
	odd := d.shown.Odd()
	log := d.origins[1]
	known := odd == 1 || d.shown.Sides[1].Record.Event == d.shown.Sides[0].Record.Event
	if d.shown == d.within {
		log, known = d.origins[odd], true
	}
	if log == nil {
		return nil
	}
	r := d.shown.Sides[odd].Record
	if frames := log.Record(d.shown.Index); known && len(frames) > 0 {
		return [][]origin.Frame{frames}
	}
	if stacks := log.Event(r.Event); !known && len(stacks) > 0 {
		return stacks
	}
	return log.Plans(r.Cause, r.Time)
}

// nearby returns the path of a file as seen from the directory of the test, if it is below.
func nearby(file string) string {
	if dir, err := os.Getwd(); err == nil {
		if rel, err := filepath.Rel(dir, file); err == nil && filepath.IsLocal(rel) {
			return rel
		}
	}
	return file
}

// leadRun is how the first seed has ended. Once there are workers, the first of them runs it
// again, to see whether it is the same in another process.
type leadRun struct {
	job  job
	end  kernel.Result
	done bool // it was compared
}

// noteLead remembers the first seed, unless determinism is not to be checked.
func (s *Sweep) noteLead(j job, x *run.Result) {
	if j.leadSeed && s.env.Rerun != env.RerunNone {
		s.lead = &leadRun{job: j, end: x.End}
	}
}

// disagree makes a run that has passed here, and was another one in a worker, a failure.
func (rn *runner) disagree(t *testing.T, r run.Config, x *run.Result, v *verdict) {
	t.Helper()
	if v.Race != nil {
		x.Failure, x.Begun = v.Race, v.Begun
		return
	}
	rn.undetermined(t, r, x)
	if v.Failure != "" {
		x.Failure.Message = fmt.Sprintf("this seed passes here, but failed in another process of this test: %s\n%s", v.Failure, x.Failure.Message)
	}
}

// checkWorkerHash reports a failure if the first seed has run otherwise in a worker. It returns
// true as long as nothing else is known.
func (s *Sweep) checkWorkerHash() bool {
	s.t.Helper()
	if !s.workerHashDiffers() {
		return true
	}
	v := s.workers.leadVerdict()
	s.lead.done = true
	s.workers.close() // what follows needs the processors
	return s.t.Run("first seed in another process", func(t *testing.T) {
		r := s.recipe(s.lead.job)
		x := s.runner.try(t, r, false)
		if x.Failure == nil {
			s.runner.disagree(t, r, x, v)
		}
		s.fail(t, s.lead.job, r, x)
	})
}

// workerHashDiffers reports whether a worker has run the first seed otherwise, and nobody knows
// yet.
func (s *Sweep) workerHashDiffers() bool {
	v := s.workers.leadVerdict()
	return v != nil && !s.lead.done && !v.Timeout && v.End.Hash != s.lead.end.Hash
}
