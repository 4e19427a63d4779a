package engine

import (
	"time"

	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/scenario/internal/judge"
)

// checker joins the client of a run to the judges. It waits for the states that they expect, and carries out their
// verdicts.
type checker struct {
	*client
	spec      *judge.Spec
	upgrade   *upgrade // nil in other kinds of runs
	isPatient bool     // it waits in full, even for a service that polls

	used     []string // the keys of references
	compared int      // see judge.Verdict.Compared

	// The first verdict that does not pass sets one of these fields, and ends the run.
	failure *judge.Failure
	missing *judge.Need // the runner makes this reference, and then repeats the run
}

func (c *checker) isOver() bool { return c.failure != nil || c.missing != nil }

// consult returns the verdict of a judge. If the verdict does not pass, the run ends as soon as the client waits.
func (c *checker) consult(decide func(*judge.Spec) judge.Verdict) (v judge.Verdict) {
	if c.isOver() {
		return judge.Verdict{Failure: c.failure, Missing: c.missing}
	}
	inSimulator(func() {
		v = decide(c.spec)
		c.used, c.compared = append(c.used, v.Used...), c.compared+v.Compared
		c.failure, c.missing = v.Failure, v.Missing
		if v.Failure != nil {
			c.system.Sim.Fail(c.failureOf(v.Failure))
			return
		}
		for _, text := range v.Notes {
			c.system.Programs.AddRemark(run.Remark{Text: text, IsNote: true})
		}
		for _, text := range v.Warnings {
			c.system.Programs.AddRemark(run.Remark{Text: text})
		}
	})
	if v.Missing != nil {
		c.system.endRun()
	}
	return v
}

// apply gives a record to a judge.
func apply[Record any](c *checker, decide func(*judge.Spec, Record) judge.Verdict, r Record) judge.Verdict {
	return c.consult(func(s *judge.Spec) judge.Verdict { return decide(s, r) })
}

// report fails the run.
func (c *checker) report(f *judge.Failure) {
	c.consult(func(*judge.Spec) judge.Verdict { return judge.Verdict{Failure: f} })
}

// reach sends steps that have succeeded in a reference run, and reports whether they succeed again.
func (c *checker) reach(steps []int) bool {
	got := c.sendAll(steps)
	if got != nil {
		c.report(judge.FailedWithoutFault(&got.Answer))
	}
	return got == nil
}

func (c *checker) fits(got *judge.Reading, depth judge.Depth, ends []judge.Sequence) bool {
	return c.consult(func(s *judge.Spec) judge.Verdict { return judge.Fits(s, got, depth, ends...) }).Holds
}

// awaitBriefly reads until the state is the end of one of the sequences, for as long as short background work may take.
func (c *checker) awaitBriefly(read func() *judge.Reading, ends ...judge.Sequence) (got *judge.Reading, isRight bool) {
	c.system.poll(c.limitOf(c.model.settle), func() bool {
		got = read()
		isRight = c.fits(got, judge.Quick, ends)
		return isRight
	})
	return got, isRight || c.fits(got, judge.Thorough, ends)
}

// await is like awaitBriefly, but also gives the service the time to recover.
func (c *checker) await(read func() *judge.Reading, ends ...judge.Sequence) (got judge.Checkpoint, isRight bool) {
	overdue, isRight := c.awaitBriefly(read, ends...)
	got = judge.Checkpoint{Reading: overdue}
	if isRight {
		return got, true
	}
	got.Waited = c.model.settle
	var slowWork time.Duration
	if late := c.model.changeLate; len(late) > 0 {
		if c.consult(func(s *judge.Spec) judge.Verdict { return judge.DiffersOnlyIn(s, overdue, late, ends...) }).Holds {
			slowWork = c.model.cacheTime + c.model.restTime(ends[0])
		}
	}
	if patience := c.patience(slowWork); patience > 0 {
		got.Waited += c.system.poll(c.limitOf(patience), func() bool {
			got.Reading = read()
			got.Overdue = overdue
			isRight = c.fits(got.Reading, judge.Thorough, ends)
			return isRight
		})
	}
	return got, isRight
}

// limitOf returns the limit of a wait that ends in a failure.
func (c *checker) limitOf(length time.Duration) limit {
	if c.isPatient {
		return c.model.limitOf(length)
	}
	return limit{length, min(eventsToSuspect, c.model.mostEvents)}
}

// patience returns how much longer than usual the service may take. After a crash or a lost connection it may wait for
// a lease. Otherwise it gets only the time that it has needed in the reference runs.
func (c *checker) patience(slowWork time.Duration) time.Duration {
	if c.system.mayHaveLeftLease(c.model.backEnds) {
		return c.model.leaseTime()
	}
	return c.model.shortJobTime() + slowWork
}

// readFinal reads when slow jobs have had their time.
func (c *checker) readFinal() *judge.Reading {
	got := c.read()
	got.IsFinal = true
	return got
}
