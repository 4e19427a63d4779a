package faultline

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/kernel"
)

// Pauses between the tries of [Client.Retry] and [World.ReadBack]. They double from the first to the longest.
const (
	firstRetryPause   = 50 * time.Millisecond
	longestRetryPause = time.Second
)

// Retry records one operation, and calls try until it returns nil, with pauses that grow to one second. It
// reports whether try has succeeded within the given time. If not, the outcome of the operation is unknown.
//
// A try whose answer was lost may have had an effect, so the server can see the request several times. Real
// clients do that too.
func (c *Client) Retry(function string, input any, within time.Duration, try func() error) bool {
	op, deadline := c.Invoke(function, input), c.Sim().Now().Add(within)
	for pause := firstRetryPause; ; pause = min(2*pause, longestRetryPause) {
		err := try()
		if err == nil {
			op.OK(nil)
			return true
		}
		if c.over() || c.Sim().Now().Add(pause) > deadline {
			op.Unknown(err.Error())
			return false
		}
		c.Sleep(pause)
	}
}

// ReadBack is like [World.Eventually] for a check that has to ask the system, such as whether everything that
// was acknowledged is still there. check runs as ordinary Go on a client of its own. It is called when the
// quiet phase begins, and again after short pauses until it returns nil. Give its requests a time limit.
//
// Other clients go on meanwhile, so note what has been acknowledged before you ask. If check has not returned nil
// in time, the run fails with [KindReadBack] and the last error.
//
// ReadBack does not see what is lost after its first success. [World.ReadBackAtEnd] does.
func (w *World) ReadBack(name string, within time.Duration, check func() error) {
	w.readBack("ReadBack", &eventually{name: name, within: within}, check)
}

// ReadBackAtEnd is like [World.ReadBack], but check is first called when only within is left of the run. With a long
// quiet phase, it finds data that a cleaner or an expiry removes minutes after a fault.
func (w *World) ReadBackAtEnd(name string, within time.Duration, check func() error) {
	w.readBack("ReadBackAtEnd", &eventually{name: name, within: within, atEnd: true}, check)
}

func (w *World) readBack(call string, e *eventually, check func() error) {
	if check == nil {
		w.sim.Misuse(fmt.Errorf("faultline: %s %q is given no check", call, e.name))
		return
	}
	unanswered := errors.New("it has not returned; give its requests a time limit")
	last := unanswered
	e.check = func() error { return last }
	e.overdue = func(last error) kernel.Failure {
		if errors.Is(last, unanswered) {
			message := fmt.Sprintf("the check began when the faults were over, and after %v %v", e.within, last)
			return kernel.Failure{Kind: KindLiveness, Message: message}
		}
		period := "after the faults"
		if e.atEnd {
			period = "at the end of the run"
		}
		message := fmt.Sprintf("%v\nthe check has failed each time in the %v %s", last, e.within, period)
		return kernel.Failure{Kind: KindReadBack, Message: message}
	}
	w.addEventually(call, e)
	reader := "reader"
	for i := 2; w.sim.Node(reader) != nil; i++ {
		reader = fmt.Sprint("reader-", i)
	}
	w.GoClient(reader, func(c *Client) {
		c.until(kernel.Time(e.begins(w)))
		for pause := firstRetryPause; last != nil; pause = min(2*pause, longestRetryPause) {
			w.noteReadBack(e.name)
			last = check()
			c.Sleep(pause)
		}
	})
}

// noteReadBack notes for the summary that a check begins to read back.
func (w *World) noteReadBack(name string) {
	defer leave(w.enter())
	ready := w.readyAt()
	w.readBacks = slices.DeleteFunc(w.readBacks, func(r run.ReadBack) bool { return r.Name == name })
	w.readBacks = append(w.readBacks, run.ReadBack{Name: name, Last: w.sim.Now().Sub(0) - ready, End: w.opt.Duration - ready})
}
