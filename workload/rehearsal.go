package workload

import (
	"cmp"
	"errors"
	"fmt"
	"math/rand/v2"
	"strings"
	"time"

	"github.com/hmdsefi/faultline/history"
	"github.com/hmdsefi/faultline/internal/runner/world"
	"github.com/hmdsefi/faultline/kernel"
)

// rehearsal is the only client of the first run. It tries the user's functions one at a time, without faults. Then it
// observes how the servers respond, and measures the takeover.
type rehearsal struct {
	*caller
	first  *world.Rehearsal
	random *rand.Rand
	// mistake is the first one that an expectation has found. The later expectations make no calls.
	mistake    error
	hasWritten bool
}

const (
	rehearsalTimeout = 10 * time.Second // of a call
	shortestPause    = 10 * time.Millisecond
)

func (c *cluster) addRehearsal(first *world.Rehearsal) {
	first.Lessons = c.lessons
	c.times.timeout, c.times.patience = max(c.opt.Timeout, rehearsalTimeout), max(c.opt.Within, patience)+2*c.lease
	phase := c.parts.Plan.Quiet - c.parts.Plan.AssumedReady()
	c.parts.Plan.SetLengths(kernel.MaxTime.Sub(0)/4, c.parts.Plan.End) // the client ends the run
	c.addClient("client", func(me *caller) {
		r := &rehearsal{caller: me, first: first, random: rand.New(rand.NewPCG(1, 1))}
		c.simulator(r.watchForHang)
		r.report(r.run(phase))
		c.simulator(c.parts.Sim.Stop)
	})
}

// watchForHang ends the run if a function ignores its timeout.
func (r *rehearsal) watchForHang() {
	if !r.isHung(r.times.patience + r.times.timeout) {
		r.parts.Sim.After(time.Minute, r.watchForHang)
		return
	}
	r.first.Mistake = fmt.Errorf("workload: in the first run, which has no faults, %w", r.describeHang())
	r.parts.Sim.Stop()
}

// run returns what is wrong with the test. phase is the time with faults that the test has chosen.
func (r *rehearsal) run(phase time.Duration) error {
	for _, o := range r.objects {
		if err := inTurn(o, func(o object) error { return o.rehearse(r) }, r.tryManyWrites, r.tryErrors); err != nil {
			return err
		}
	}
	if err := cmp.Or(r.checkResponses(), r.checkTimes(phase)); err != nil {
		return err
	}
	for _, s := range []*survey{r.newSurvey(r.objects...), r.newWriteSurvey()} {
		if err := r.learnHabits(s); err != nil {
			return err
		}
	}
	r.lessons.isComplete = true
	if err := r.tryState(); err != nil {
		return err
	}
	for _, a := range r.admins {
		if err := r.tryAdmin(a); err != nil {
			return err
		}
	}
	r.tryPauses()
	if err := r.tryMembers(); err != nil {
		return err
	}
	for _, o := range r.sizables() {
		r.trySizes(o)
	}
	return r.tryPowerLoss()
}

// inTurn calls functions up to the first error.
func inTurn(o object, steps ...func(object) error) error {
	for _, step := range steps {
		if err := step(o); err != nil {
			return err
		}
	}
	return nil
}

// report says what stops the test if the run ends now. A busy system can reach the limit of events before the client's patience ends.
func (r *rehearsal) report(err error) {
	if err != nil {
		err = fmt.Errorf("workload: in the first run, which has no faults, %w", err)
	}
	if err != nil && !r.hasCallbacks {
		err = fmt.Errorf("%w\nFAULTLINE_LOGS=live shows the output of the servers", err)
	}
	r.simulator(func() { r.first.Mistake = err })
}

// await calls try with growing pauses, until it returns nil or the patience ends. try gets the time that has passed.
func (r *rehearsal) await(try func(waited time.Duration) error) error {
	for began := r.now(); ; {
		waited := r.now() - began
		err := try(waited.Round(time.Second))
		if r.report(err); err == nil || waited >= r.times.patience {
			return err
		}
		r.client.Sleep(min(max(shortestPause, waited/8), max(began+r.times.patience-r.now(), 0)))
	}
}

func (r *rehearsal) nextWrite(o object) (op operation) {
	r.simulator(func() { op = o.write(r.random, r.nextID(), true) })
	return op
}

// succeed repeats an operation at each server until it succeeds.
func (r *rehearsal) succeed(op operation) { r.expect(op, "", nil) }

// expectOutput repeats an operation at each server until it returns a value. after says why it should.
func (r *rehearsal) expectOutput(op operation, want any, after string) {
	r.expect(op, fmt.Sprintf("%#v %s", want, after), equals(want))
}

func equals(want any) func([]string) bool {
	return func(values []string) bool { return strings.Join(values, " ") == fmt.Sprint(want) }
}

// expect repeats an operation at each server until it succeeds with the right values, and returns that output. want describes
// the values. isRight is nil if any success will do.
func (r *rehearsal) expect(op operation, want string, isRight func(values []string) bool) (output any) {
	if r.mistake != nil {
		return nil
	}
	op.isRight = isRight
	problem, advice := "fails at every server", ""
	isServed, unservedFor := false, time.Duration(0)
	r.mistake = r.await(func(waited time.Duration) error {
		var last []string
		for i, node := 0, r.accepting(); i < len(r.names); i, node = i+1, r.after(node) {
			got := r.call(0, op, node)
			if got.err == nil && (isRight == nil || isRight(valuesOf(got.Output))) {
				r.noteSuccess(got.Operation, op.function.isWrite, unservedFor)
				output = got.Output
				return nil
			}
			if got.Status == history.OK {
				problem, isServed = "does not return "+want, true
			}
			last, advice = append(last, r.describe(got)), cmp.Or(adviceOn(op, got.err), advice)
		}
		if !isServed {
			unservedFor = waited
		}
		return fmt.Errorf("%s %s; these are its last calls after %v:\n%s%s", op.function.field, problem, waited, strings.Join(last, "\n"), advice)
	})
	return output
}

// adviceOn says what to do about an error that [HTTP] has made of a success.
func adviceOn(op operation, err error) string {
	if isAccepted(err) {
		return "\nthe status 202 confirms nothing; set HTTP.AcceptedConfirms if the system promises that it does"
	}
	if errors.As(err, new(unreadable)) {
		return fmt.Sprintf("\nif such a response is right, write %s yourself, and call HTTP.Send in it", op.function.field)
	}
	return ""
}

// sample shows [HTTP] one more response that has a known meaning, if some server gives it.
func (r *rehearsal) sample(op operation, want any) {
	op.isRight = equals(want)
	if r.mistake == nil {
		r.callAny(0, op)
	}
}

// sampleEachServer is like sample for the responses of all servers.
func (r *rehearsal) sampleEachServer(op operation, want any) {
	op.isRight = equals(want)
	for i := 0; i < len(r.names) && r.mistake == nil; i++ {
		r.call(0, op, r.names[i])
	}
}

// noteSuccess takes an operation that has succeeded. unservedFor is how long it had failed at every server, and may be 0.
// The longest such wait counts as the first election, because each workload may have an election of its own.
func (r *rehearsal) noteSuccess(op *history.Operation, isWrite bool, unservedFor time.Duration) {
	if isWrite && !r.hasWritten {
		r.hasWritten, unservedFor = true, op.Return.Time-r.parts.Plan.Ready
	}
	r.lessons.start = max(r.lessons.start, unservedFor)
}

// describe shows the call that has just ended, with its request and its response.
func (r *rehearsal) describe(got result) string {
	text := fmt.Sprintf("\t%s(%v) returned ", got.Function, got.Input)
	switch {
	case errors.As(got.err, new(unreadable)):
		text += "a response that does not have that in the same place as the earlier responses"
	case got.err != nil:
		text += fmt.Sprintf("the error %q", got.err.Error())
	default:
		text += fmt.Sprintf("%#v", got.Output)
	}
	if exchange := take(&r.web.lastExchange); exchange != nil {
		text += fmt.Sprintf("\n\t\trequest:  %s\n\t\tresponse: %s", exchange.request(), exchange.response())
	}
	return text
}

// tryManyWrites demands that most writes succeed, because a run in which almost nothing succeeds shows nothing. It slows
// down for a rate limit, and measures the latency.
func (r *rehearsal) tryManyWrites(o object) error {
	const writes, longestPause = 20, 10 * time.Second
	var failed []string
	var op operation
	var waited time.Duration
	pause := shortestPause
	for range writes {
		op = r.nextWrite(o)
		if got := r.callAny(0, op); got.err != nil {
			failed, pause = append(failed, r.describe(got)), min(4*pause, longestPause)
		} else {
			waited += got.Return.Time - got.Invoke.Time
		}
		r.client.Sleep(pause)
	}
	if len(failed) > writes/2 {
		return fmt.Errorf("only %d of %d calls of %s succeed, although a write has been confirmed before; this is the last failure:\n%s",
			writes-len(failed), writes, op.function.field, failed[len(failed)-1])
	}
	r.lessons.latency = max(r.lessons.latency, waited/time.Duration(writes-len(failed)))
	return nil
}

// checkResponses demands that the samples have left no doubt.
func (r *rehearsal) checkResponses() error {
	for _, reader := range r.lessons.readers {
		if reader.IsAmbiguous() { // only a count can be
			return fmt.Errorf("each response to %s has the count twice, so either number could be the count; "+
				"write %[1]s yourself, and call HTTP.Send in it", countFunction.field)
		}
	}
	return nil
}

// checkTimes demands that the test's own times let operations succeed.
func (r *rehearsal) checkTimes(phase time.Duration) error {
	if timeout := r.opt.Timeout; timeout > 0 && timeout < r.lessons.latency {
		return fmt.Errorf("a write takes %v, and Options.Timeout is only %v; raise it, or remove it", r.lessons.latency, timeout)
	}
	tick := max(r.opt.Takeover, shortestTakeover) / ticksPerTakeover
	if needed := r.lessons.start + 2*tick; !r.parts.Plan.IsDefault && phase < needed {
		return fmt.Errorf("clients need %v for their first writes, and faultline.Options gives the faults only %v; raise Duration, or remove it",
			needed.Round(time.Millisecond), phase)
	}
	return nil
}

// tryState demands that Options.State is the same for all servers once they are idle.
func (r *rehearsal) tryState() error {
	s := r.newSurvey()
	s.addDigest()
	if len(s.rows) == 0 {
		return nil
	}
	digest := s.rows[0]
	return r.await(func(waited time.Duration) error {
		s.ask(r.names, neverBusy)
		for _, node := range r.names {
			if v := digest.visits[node]; v.err != nil {
				return fmt.Errorf("Options.State fails %v after the last write: %w", waited, v.failure())
			}
		}
		if err := digest.compare(); err != nil {
			digest.forget()
			return fmt.Errorf("Options.State does not return the same for all servers, %v after the last write: %w", waited, err)
		}
		return nil
	})
}

// tryAdmin demands that an administrative operation succeeds for some target.
func (r *rehearsal) tryAdmin(a Admin) error {
	err := r.await(func(time.Duration) error {
		var last []string
		for _, target := range r.names {
			got := r.callAny(0, a.do(target))
			last = append(last, r.describe(got))
			if a.Undo != nil {
				r.succeed(a.undo(target))
			}
			if got.err == nil || r.mistake != nil {
				return nil
			}
		}
		r.client.Sleep(time.Second)
		return errors.New(a.do("").function.field + " fails for every target; these are its last calls:\n" + strings.Join(last, "\n"))
	})
	return cmp.Or(r.mistake, err)
}
