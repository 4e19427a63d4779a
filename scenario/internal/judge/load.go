package judge

import (
	"fmt"
	"net/http"
	"slices"
	"time"
)

// Holding is a line of a program that has taken connections.
type Holding struct {
	Line     string // such as "store.go:61"
	IsPooled bool   // they are out of a pool, as for an open transaction; otherwise they are sockets
}

// Cause returns the text for [Answer.BlockedBy].
func (h Holding) Cause() string { return "the connections of " + h.Line }

// Held has an item for each connection that the programs have.
type Held []Holding

// Count returns how many connections a line has.
func (h Held) Count(of Holding) (n int) {
	for _, other := range h {
		if other == of {
			n++
		}
	}
	return n
}

// Load is the record of a request that was sent many times.
type Load struct {
	Subject string // the name of the request
	Steps   []int  // has its index, if it is a step
	How     string // such as "when its caller hangs up"
	IsBurst bool

	// MayStarve says that the request needs two connections at once, and that copies have failed after a wait.
	MayStarve bool

	Samples []Held // before the first repeat, and after each repeat
	Left    Held   // after a long wait
	// Stuck is an answer that has shown an outage throughout that wait. It may be nil.
	Stuck  *Answer
	Waited time.Duration
}

// Growing returns a line that takes more connections as the request is repeated.
func (r *Load) Growing() (line Holding, ok bool) {
	const fewest = 3
	if len(r.Samples) < fewest {
		return Holding{}, false
	}
	last := r.Samples[len(r.Samples)-1]
	if i := slices.IndexFunc(last, r.grows); i >= 0 {
		return last[i], true
	}
	return Holding{}, false
}

// grows needs two repeats that take from a pool, because that pool may then be empty. An unknown pool opens sockets until
// it is full, so sockets must grow with every repeat.
func (r *Load) grows(h Holding) bool {
	rises, repeats := 0, len(r.Samples)-2 // the first request may take another path than its repeats
	for i, before := range r.Samples[:len(r.Samples)-1] {
		if r.Samples[i+1].Count(h) > before.Count(h) && (h.IsPooled || i > 0) {
			rises++
		}
	}
	gain := r.Samples[len(r.Samples)-1].Count(h) - r.Samples[0].Count(h)
	return min(rises, gain) >= 2 && (h.IsPooled || rises == repeats)
}

// Leaks reports whether such a line has given none of its connections back during the wait.
func (r *Load) Leaks() bool {
	line, ok := r.Growing()
	return ok && r.Left.Count(line) >= r.Samples[len(r.Samples)-1].Count(line)
}

// ShowsOutage reports whether an answer says that the service has run out of something. Another server error may be
// about the data of a repeated step, such as a duplicate key.
func (a *Answer) ShowsOutage() bool {
	return a.Problem == NoAnswer || a.isTimeout() || a.Status == http.StatusServiceUnavailable
}

// Sustains judges whether the service has given back what many requests have taken.
func Sustains(s *Spec, r *Load) Verdict {
	return decide(s, func(j *judge) *Failure {
		if r.MayStarve {
			j.warn("%s holds two connections at once, and times out %s; let it use the connection that it has", r.Subject, r.How)
		}
		f := &Failure{Promise: GivesBack, Subject: r.Subject, Steps: r.Steps, IsRace: r.IsBurst}
		switch line, _ := r.Growing(); {
		case r.Leaks():
			what := "opens a connection with every repeat, and closes none"
			if line.IsPooled {
				what = "takes a connection or a transaction from its pool with every repeat, and gives none back"
			}
			f.Message = fmt.Sprintf("%s leaks a connection %s\n%s %s\nit still has %d after %v",
				r.Subject, r.How, line.Line, what, r.Left.Count(line), r.Waited)
			f.Outage = line.Cause()
		case r.Stuck == nil || j.isUsualForRepeat(r.Stuck):
			return nil
		case r.Stuck.Status == http.StatusTooManyRequests:
			j.warn("%s keeps getting %s long after many requests; that is right for a quota, and wrong for a slot that is never freed",
				r.Stuck.Request, r.Stuck.Problem)
			return nil
		default:
			f.Message = fmt.Sprintf("%s stops the service %s\n%s got %v", r.Subject, r.How, r.Stuck.Request, r.Stuck)
			if r.Stuck.Status == http.StatusServiceUnavailable {
				f.Message += fmt.Sprintf("\nthat has not changed after %v; if it is a quota, answer with 429", r.Waited)
			}
			f.Outage = outageOf(r.Stuck)
		}
		return f
	})
}

// isUsualForRepeat reports whether a step gets such a status as soon as it is sent twice.
func (j *judge) isUsualForRepeat(got *Answer) bool {
	step := slices.IndexFunc(j.Steps, func(s Step) bool { return s.Name == got.Request })
	return step != none && got.Status != 0 && j.reference(Repeating(step), Quick).lastProblem == got.Problem
}
