package judge

import (
	"fmt"
	"slices"
	"time"
)

// Resource is a kind of thing that a request takes.
type Resource uint8

// The resources.
const (
	Socket           Resource = iota
	PooledConnection          // An open transaction has such a connection too.
	ResponseBody
	Handler
	Goroutine
)

// leakTexts has the name of each resource, and what a line does that leaks it.
var leakTexts = map[Resource]struct{ name, act string }{
	Socket:           {"a connection", "opens a connection with every repeat, and closes none"},
	PooledConnection: {"a connection", "takes a connection or a transaction from its pool with every repeat, and gives none back"},
	ResponseBody:     {"a response body", "gets a response with every repeat, and does not close its body"},
	Goroutine:        {"a goroutine", "keeps another goroutine waiting with every repeat; end that wait when the connection ends"},
	Handler:          {"its handler", "keeps another handler waiting with every repeat; give that call a timeout or the request's context"},
}

// Holding is a resource with the line of a program that has taken it.
type Holding struct {
	Resource Resource
	Line     string // such as "store.go:61"
}

// Cause returns the text for [Answer.BlockedBy].
func (h Holding) Cause() string { return "the connections of " + h.Line }

// MayBePooled reports whether a pool that the runtime does not know can keep the resource.
func (h Holding) MayBePooled() bool { return h.Resource == Socket || h.Resource == Goroutine }

// Held has an item for each resource that the programs have.
type Held []Holding

// Count returns how many resources a line has.
func (h Held) Count(of Holding) (n int) {
	for _, other := range h {
		if other == of {
			n++
		}
	}
	return n
}

// Beyond returns the holdings that are more frequent than in an earlier count.
func (h Held) Beyond(earlier Held) Held {
	return slices.DeleteFunc(slices.Clone(h), func(of Holding) bool { return h.Count(of) <= earlier.Count(of) })
}

// Load has the counts of resources while something happens many times.
type Load struct {
	Subject string // the name of the request, or [AnyJob]
	Steps   []int  // has the request's index, if it is a step
	How     string // such as "when its caller hangs up"
	IsBurst bool
	// MayStarve says that the request needs two connections at once, and that copies have failed after a wait.
	MayStarve bool
	// IsAfterFault says that the repeats try to confirm a leak that one fault has shown.
	IsAfterFault bool
	// AllRepeatsFailed says that no repeat has succeeded. So a later server error must be what a plain repeat gets.
	AllRepeatsFailed bool

	// Samples has a count before the first repeat, and after each repeat. Jobs are only counted twice.
	Samples []Held
	// Left is the count after a long wait.
	Left Held
	// Stuck is a response that has shown an outage throughout that wait. It may be nil.
	Stuck  *Answer
	Waited time.Duration
}

// Growing returns a line that takes more resources with the repeats. It prefers a line that keeps them.
func (l *Load) Growing() (line Holding, ok bool) {
	if len(l.Samples) == 0 {
		return Holding{}, false
	}
	last := l.Samples[len(l.Samples)-1]
	lasts := func(h Holding) bool { return l.Left.Count(h) >= last.Count(h) && l.grows(h) }
	for _, fits := range []func(Holding) bool{lasts, l.grows} {
		if i := slices.IndexFunc(last, fits); i >= 0 {
			return last[i], true
		}
	}
	return Holding{}, false
}

// grows needs only two repeats that take something, because a pool may then be empty. But an
// unknown pool grows until it is full, so its resources must grow with every repeat.
func (l *Load) grows(h Holding) bool {
	mayBePooled, last := h.MayBePooled(), len(l.Samples)-1
	rises := 0
	for i, before := range l.Samples[:last] {
		// The first request may take another path than its repeats.
		if l.Samples[i+1].Count(h) > before.Count(h) && (!mayBePooled || i > 0) {
			rises++
		}
	}
	gain := l.Samples[last].Count(h) - l.Samples[0].Count(h)
	return gain >= 2 && (rises >= 2 || l.Subject == AnyJob) && (!mayBePooled || rises == last-1)
}

// Leaks reports whether such a line has given nothing back during the wait.
func (l *Load) Leaks() bool {
	line, ok := l.Growing()
	return ok && l.Left.Count(line) >= l.Samples[len(l.Samples)-1].Count(line)
}

// resourcesComeBack is rule 3: what a request or a job has taken comes back.
func (j *judge) resourcesComeBack() *Failure {
	for _, op := range opsOf(j.history.Groups).with(RoleCount) {
		if f := j.checkLoad(op.Load); f != nil {
			return f
		}
	}
	return nil
}

func (j *judge) checkLoad(l *Load) *Failure {
	if l.MayStarve {
		j.tolerate(starvesUntilTimeout, l.Subject, l.How)
	}
	f := &Failure{Promise: GivesBack, Subject: l.Subject, Steps: l.Steps, IsRace: l.IsBurst}
	switch line, _ := l.Growing(); {
	case l.Leaks():
		f.Message, f.Outage = l.describeLeak(line), line.Cause()
	case l.Stuck == nil:
		if l.IsAfterFault {
			for _, h := range l.Left.Beyond(l.Samples[0]) {
				j.tolerate(unconfirmedLeak, h.Line, leakTexts[h.Resource].name)
			}
		}
		return nil
	case l.Stuck.Outcome == Broken && !l.Stuck.ShowsOutage() && j.isUsualForRepeat(l.Stuck): // such as for a duplicate key
		return nil
	case l.Stuck.Reason == RateLimited, j.isUsualForRepeat(l.Stuck):
		j.tolerate(quota, l.Stuck.Request, l.Stuck.brief())
		return nil
	default:
		f.Message = fmt.Sprintf("%s stops the service %s\n%s got %v", l.Subject, l.How, l.Stuck.Request, l.Stuck)
		if l.Stuck.Reason == Unavailable {
			f.Message += fmt.Sprintf("\nthat has not changed after %v; if it is a quota, respond with 429", l.Waited)
		}
		f.Outage = outageOf(l.Stuck)
	}
	return f
}

func (l *Load) describeLeak(h Holding) string {
	if l.Subject == AnyJob && !l.IsAfterFault {
		return fmt.Sprintf("a job leaks connections\n%s has taken %d connections or transactions from its pool, and keeps them",
			h.Line, l.Left.Count(h))
	}
	text := leakTexts[h.Resource]
	return fmt.Sprintf("%s leaks %s %s\n%s %s\nit still has %d after %v",
		l.Subject, text.name, l.How, h.Line, text.act, l.Left.Count(h), l.Waited)
}
