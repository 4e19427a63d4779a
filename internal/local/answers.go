package local

import (
	"slices"

	"github.com/hmdsefi/faultline/kernel"
)

// The order of statements does not decide what a program does in memory after a statement. So answers can wait too.
// A held answer arrives when no statement waits any more. Answers that are gathered arrive at one instant, so that
// the scheduler decides how their goroutines take turns.

// Conn is the server's end of a session's connection.
type Conn interface {
	// Origin names the session.
	Origin() string
	// Hold keeps what the server writes from being sent, until release is called.
	Hold() (release func())
}

// answerOffers is added to the numbers of the choices about answers, so that those about statements keep their numbers.
const answerOffers = 1 << 40

// Gather returns the choice that gathers the answers of all statements that overlap.
func Gather() kernel.Choice {
	return kernel.Choice{Point: HoldPoint, N: answerOffers, Of: kernel.KeyOf("gather"), Value: 1}
}

// gathersAnswers makes that choice when statements first overlap. Half of the seeds gather.
func (o *Order) gathersAnswers() bool {
	if !o.hasOverlapped {
		c := Gather()
		o.hasOverlapped, o.gathers = true, o.point.SettleOf(c.N, c.Of, int64(o.point.Stream().Below(c.Of, 2))) != 0
	}
	return o.gathers
}

// delayAnswer decides what becomes of the answer to a statement that is about to run.
func (o *Order) delayAnswer(s *Statement) {
	isOfSession := func(other *Statement) bool { return other.IsAnswer && other.Session == s.Session }
	if s.IsAnswer || len(o.waiting)+len(o.gathered) == 0 || slices.ContainsFunc(o.waiting, isOfSession) {
		return
	}
	answer := &Statement{
		Text:     "(gets the answer to " + s.Text + ")",
		Session:  s.Session,
		Source:   s.Source,
		IsAnswer: true,
		id:       mix(s.id, answerOffers),
		digest:   mix(s.digest, answerOffers),
		node:     s.node,
	}
	o.answers++
	switch {
	case o.gathersAnswers():
		answer.run = s.conn.Hold()
		o.gathered = append(o.gathered, answer)
	case o.holds(answer, answerOffers+o.answers, answer.digest):
		answer.run, answer.Held = s.conn.Hold(), true
		o.waiting = append(o.waiting, answer)
	}
}

// releaseGathered sends the gathered answers. The test waits until they have all arrived.
func (o *Order) releaseGathered() {
	o.Suspend(2 * Latency)
	for _, answer := range o.gathered {
		o.start(answer)
	}
	o.gathered = nil
}
