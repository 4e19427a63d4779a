package play

import (
	"slices"
	"time"

	"github.com/hmdsefi/faultline/scenario/internal/client"
	"github.com/hmdsefi/faultline/scenario/internal/judge"
	"github.com/hmdsefi/faultline/scenario/internal/script"
	"github.com/hmdsefi/faultline/scenario/internal/state"
	"github.com/hmdsefi/faultline/scenario/internal/trial"
)

// A few repeats show that a known pool drains. Only many repeats exhaust a limit that a program has written itself.
const (
	FewRepeats  = 4
	SomeRepeats = 40  // more than a limit of 32; for what needs a new connection each time
	manyRepeats = 130 // more than a limit of 128
)

// SendRepeatedly repeats a request in its place. It repeats it again after the other steps, which may have removed what
// it asks for.
func SendRepeatedly(p *Player, a trial.Attempt) {
	p.System.WatchSockets()
	times := FewRepeats
	if a.IsLarge && a.Load.IsServed {
		times = manyRepeats
	} else if a.IsLarge { // the whole scenario
		times = SomeRepeats
	}
	send := func() *script.Answer { return a.Load.Send(p.Client) }
	if next := len(a.Before) + len(a.Load.Steps); RepeatOften(p, a, times, "", send) && next < len(p.Steps) {
		p.SendRemaining(next)
		RepeatOften(p, a, min(times, SomeRepeats), "", send)
	}
}

// RepeatOften sends a request until the service fails, and has that judged. If how is empty, the answers say it.
func RepeatOften(p *Player, a trial.Attempt, times int, how string, send func() *script.Answer) (passes bool) {
	r := &judge.Load{Subject: a.Load.Name, Steps: a.Load.Steps, How: how, Samples: []judge.Held{p.System.Held()}}
	var got *script.Answer
	for n := 1; n <= times; n++ {
		if got = send(); got.ShowsOutage() {
			break
		}
		if how == "" {
			r.How = circumstanceOf(got)
		}
		time.Sleep(a.Load.Pause)
		if got.Reason == judge.RateLimited { // or a rate limit would refuse all further repeats
			time.Sleep(time.Second)
		}
		r.Samples = append(r.Samples, p.System.Held())
		if line, grows := r.Growing(); grows && line.MayBePooled() { // a pool of another library may still be filling
			times = max(times, SomeRepeats)
		}
	}
	if r.How == "" {
		r.How = circumstanceOf(&script.Answer{})
	}
	return CheckRecovery(p, a, r, isTurnedAway(got))
}

func isTurnedAway(got *script.Answer) bool {
	return got.ShowsOutage() || got.Reason == judge.RateLimited
}

// isStuck reports whether the response to a step shows that the service has not recovered from a load.
func isStuck(load *judge.Load, got *script.Answer) bool {
	return isTurnedAway(got) || load.AllRepeatsFailed && got.IsServerFailure()
}

func circumstanceOf(got *script.Answer) string {
	if got.OK() {
		return "when it is repeated"
	}
	return "when it is refused with " + got.Problem
}

// CheckRecovery waits until the service answers and its connections come back, and has that judged.
func CheckRecovery(p *Player, a trial.Attempt, r *judge.Load, hasFailed bool) (passes bool) {
	p.Timeout = 2 * judge.Covered // much data can make a read slow
	r.Waited = p.System.Poll(p.LimitOf(p.Model.LeaseTime()), func() bool {
		if r.Left, r.Stuck = p.System.Held(), nil; r.Leaks() {
			return false
		}
		r.Stuck = newFailureOfRead(p.Client)
		if r.Stuck == nil && hasFailed && !a.Load.IsRead {
			if got := a.Load.Send(p.Client); isStuck(r, got) {
				r.Stuck = &got.Answer
			}
		}
		return r.Stuck == nil
	})
	p.Timeout = 0
	return p.count(r)
}

// newFailureOfRead sends the reads. It returns an answer that says that the service cannot serve a read, unless a run without
// faults has got that answer too.
func newFailureOfRead(c *client.Client) *judge.Answer {
	for i, got := range c.SendReads() {
		isUsual := slices.ContainsFunc(c.Model.States, func(s *state.State) bool {
			return s.Answers[i].Problem == got.Problem && s.Answers[i].IsOutage != got.IsDeclined()
		})
		if (isTurnedAway(got) || got.IsServerFailure()) && !isUsual {
			return &got.Answer
		}
	}
	return nil
}

// RepeatFailedCall sends a request again and again, and one of its calls fails each time. The service must work afterward.
func RepeatFailedCall(p *Player, a trial.Attempt) {
	times := SomeRepeats
	if a.IsLarge {
		times = manyRepeats
	}
	var got *script.Answer
	send := func() {
		got = a.Load.Send(p.Client)
		time.Sleep(a.Load.Pause)
	}
	// The search of call sites judges a single failure that stops the service, or that ends its process.
	goesOn := func() bool { return got.Reason != judge.TimedOut && !p.System.HasGoneDown() }
	if send(); !goesOn() {
		return
	}
	load := &judge.Load{Subject: a.Load.Name, Steps: a.Load.Steps, How: "when one of its calls keeps failing"}
	for n := 1; n < times && p.System.WhileCallFails(true, send) && goesOn(); n++ {
		load.AllRepeatsFailed = !got.OK() && (n == 1 || load.AllRepeatsFailed)
		if got.Reason == judge.RateLimited {
			time.Sleep(time.Second)
		}
	}
	send() // A retry may have to repair a step that is half done.
	CheckRecovery(p, a, load, isStuck(load, got))
}
