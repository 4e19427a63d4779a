package engine

import (
	"net/http"
	"time"

	"github.com/hmdsefi/faultline/scenario/internal/judge"
)

// resolve finds out what has become of a step that has failed, repeats it if it has not happened, and has that judged.
func resolve(c *checker, step int, refusal *answer) judge.Verdict {
	r := &judge.FailedStep{Step: step, Answer: &refusal.Answer}
	if c.steps[step].prepares {
		prepareAgain(c, r)
		return apply(c, judge.Prepared, r)
	}
	if c.steps[step].isRefused {
		if !refusal.OK() {
			awaitRefusal(c, r)
		}
		return apply(c, judge.StaysRefused, r)
	}
	r.First, _ = c.awaitBriefly(func() *judge.Reading { return readWithout(c.client, step) }, r.Before(), r.After())
	switch {
	case !apply(c, judge.HasHappened, r).Holds:
		retry(c, r)
	case c.steps[step].isIdempotent, c.steps[step].isOnce:
		repeat(c, r)
	}
	v := apply(c, judge.Whole, r)
	if hasLostAnswer := len(v.End.Steps) > step && (r.Retry == nil || !r.Retry.OK()); hasLostAnswer {
		c.session = c.session.without(c.steps[step].saves)
	}
	return v
}

// readWithout reads without the values that a step may have replaced.
func readWithout(c *client, step int) *judge.Reading {
	saves, old := c.steps[step].saves, c.session
	c.session = old.without(saves)
	got := c.read()
	c.session = c.session.clone()
	for _, s := range saves {
		if old.has(s.Name) && !c.session.has(s.Name) {
			c.session.values[s.Name] = old.values[s.Name]
		}
	}
	return got
}

// retry sends a step again, until it succeeds or turns out to have happened.
func retry(c *checker, r *judge.FailedStep) {
	isResolved := false
	try := func() bool {
		r.Retry = &c.send(r.Step).Answer
		if isResolved = r.Retry.OK(); !isResolved {
			r.Last = readWithout(c.client, r.Step)
			r.Last.Overdue = r.First
			isResolved = apply(c, judge.HasHappened, r).Holds
		}
		return isResolved
	}
	patience := c.patience(c.model.slowJobTime())
	r.Waited = c.system.poll(c.limitOf(c.model.settle+patience), try)
	if !isResolved && patience < c.model.leaseTime() && r.Retry.Status == http.StatusTooManyRequests {
		// The first try may have counted against a rate limit.
		r.Waited += c.system.poll(c.limitOf(c.model.leaseTime()), try)
	}
	if !r.Retry.OK() {
		return
	}
	c.session = c.session.unsureOf(c.steps[r.Step].saves)
	ends := r.EndsAfterRetry(c.spec)
	got, isRight := c.await(c.read, ends...)
	if rest := c.model.restTime(r.After()); isRight && rest > 0 && c.fits(r.First, judge.Quick, ends[:1]) {
		time.Sleep(rest) // only the step's slow job shows how often the step has happened
		got, _ = c.await(c.readFinal, ends...)
	}
	r.Last = got.Reading
}

// repeat sends a step again that has happened, because its marks promise what then follows.
func repeat(c *checker, r *judge.FailedStep) {
	r.Retry = &c.send(r.Step).Answer
	if r.Retry.OK() && c.steps[r.Step].isOnce {
		return
	}
	if !r.Retry.OK() {
		c.session = c.session.without(c.steps[r.Step].saves)
	}
	c.pauseAfter(r.Step)
	got, _ := c.await(c.read, r.After())
	r.Last = got.Reading
}

// prepareAgain sends a preparation again, until the service deals with it.
func prepareAgain(c *checker, r *judge.FailedStep) {
	isServed := false
	r.Waited = c.system.poll(c.limitOf(c.model.settle+c.patience(c.model.slowJobTime())), func() bool {
		r.Retry = &c.send(r.Step).Answer
		isServed = apply(c, judge.IsServed, r).Holds
		return isServed
	})
	if isServed {
		c.session = c.session.unsureOf(c.steps[r.Step].saves)
		r.Last, _ = c.awaitBriefly(c.read, r.After())
	}
}

// awaitRefusal sends a step of [Step.Refused] again, until the service decides on it.
func awaitRefusal(c *checker, r *judge.FailedStep) {
	isRefused := false
	r.Waited = c.system.poll(c.limitOf(c.model.settle+c.patience(c.model.slowJobTime())), func() bool {
		got := c.send(r.Step)
		r.Retry, isRefused = &got.Answer, got.isAsListed
		return isRefused || got.OK()
	})
	if isRefused {
		got, _ := c.await(c.read, r.EndsAfterRefusal()...)
		r.Last = got.Reading
	}
}
