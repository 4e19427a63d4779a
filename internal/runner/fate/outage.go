package fate

import (
	"slices"
	"strings"

	"github.com/hmdsefi/faultline/human"
	"github.com/hmdsefi/faultline/internal/finding"
	"github.com/hmdsefi/faultline/internal/mask"
	"github.com/hmdsefi/faultline/internal/runner/failure"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/internal/runner/source"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/simgo"
)

// judgeOutage finds what tells an outage from others: the line at which a server exits, or else the error of a server.
func (q *inquiry) judgeOutage(exits []simgo.Exit) {
	q.Cause.Workload, q.Cause.Fate = "", finding.Silent
	if q.Suspects = nodesOf(q.Others); len(q.Others) == 0 {
		q.Suspects = slices.Clone(q.Servers)
	}
	for _, e := range exits {
		if q.isLatestEnd(e) {
			q.judgeExit(e)
		}
	}
	var refusals []response
	var errors, outcomes []string
	for _, c := range q.Others {
		r, ok := q.wire.responseTo(&c)
		if !ok || c.IsTimedOut {
			q.tell(moment{time: kernel.Time(c.Return.Time)}, nil, "%s did not respond to %s; the client got %s", c.Node, c.Text, outcomeOf(&c))
			continue
		}
		q.tell(r.moment, r.code, "%s responded to %s with %s%s", r.from, c.Text, outcomeOf(&c), r.detour())
		refusals, errors = append(refusals, r), append(errors, gistOf(&c))
		outcomes = append(outcomes, outcomeOf(&c))
	}
	what := string(q.Cause.Fate)
	if q.Cause.Fate == finding.Silent && len(errors) > 0 {
		i := slices.Index(errors, slices.Min(errors)) // the names of the servers must not decide
		q.Cause.Fate, q.Cause.Detail = finding.Refusing, errors[i]
		q.blame(finding.Responds, refusals[i].code)
		what = refusals[i].from + " responds with " + outcomes[i]
	}
	q.Summary.Headline = q.Harm + ": " + what
	q.Title = q.Summary.Headline
}

// isLatestEnd reports whether a program has exited by itself since the last crash that a fault has caused, and whether its
// server is still down or restarts in vain.
func (q *inquiry) isLatestEnd(e simgo.Exit) bool {
	end, _ := last(q.changes, func(c change) bool {
		return c.node == e.Node && (c.kind == kernel.Killed || c.kind == kernel.PowerLost)
	})
	isDown := q.machines.Sim.Node(e.Node).State() == kernel.Down
	return end.time <= e.Last && (isDown || e.Times > 1) && e.Code != 0
}

func (q *inquiry) judgeExit(e simgo.Exit) {
	code := new(kernel.Code)
	if e.At != "" {
		frame := kernel.Frame{Function: source.FunctionAt(e.At, source.PathOf), File: source.FileIn(e.At), Line: source.NumberIn(e.At)}
		code.Stack = append(code.Stack, frame)
	}
	q.tell(moment{time: e.First}, code, "%s exited with code %d, %s in all", e.Node, e.Code, human.Plural(e.Times, "time"))
	q.Cause.Fate = finding.Exiting
	q.blame(finding.Exits, code)
	q.Suspects = append([]string{e.Node}, slices.DeleteFunc(q.Suspects, func(node string) bool { return node == e.Node })...)
}

// judgePanic identifies a panic by its function and by its words.
func (q *inquiry) judgePanic(f *kernel.Failure) {
	const longest = 120
	code := new(kernel.Code)
	for _, frame := range failure.Places(f) {
		code.Stack = append(code.Stack, frameOf(frame))
	}
	message, _, _ := strings.Cut(strings.TrimPrefix(f.Message, "panic: "), "\n")
	message = human.Shorten(message, longest)
	q.Cause.Fate, q.Cause.Detail, q.Suspects = finding.Panicking, mask.Words(message), []string{f.Node}
	q.Title = f.Node + " panics: " + message
	q.Summary.Headline = q.Title
	if start, ok := last(q.changes, func(c change) bool { return c.node == f.Node && c.kind == kernel.Started }); ok && start.time > 0 {
		q.tell(start.moment, nil, "%s started again", f.Node)
	}
	q.tell(q.now(), code, "%s panicked", f.Node)
	q.blame(finding.Panics, code)
}

// gistOf returns the error of a call without what varies between calls.
func gistOf(c *run.Call) string {
	const longest = 100
	line, _, _ := strings.Cut(c.Reason, "\n")
	return human.Shorten(mask.Words(strings.ReplaceAll(line, c.Node, "0")), longest)
}

func nodesOf(calls []run.Call) (nodes []string) {
	for _, c := range calls {
		nodes = append(nodes, c.Node)
	}
	return nodes
}
