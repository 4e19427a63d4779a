package fate

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/hmdsefi/faultline/artifact"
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
func (q *inquiry) judgeOutage(left *run.Evidence) {
	q.Cause.Workload, q.Cause.Fate = "", finding.Silent
	if q.Suspects = nodesOf(q.Others); len(q.Others) == 0 {
		q.Suspects = slices.Clone(q.Servers)
	}
	for _, e := range left.Exits {
		if q.isLatestEnd(e) {
			q.judgeExit(e, left.Logs)
			break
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
	what := cmp.Or(q.Title, string(q.Cause.Fate))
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

// judgeExit identifies an exit by its line and by the program's last words, because one helper often exits for all errors.
func (q *inquiry) judgeExit(e simgo.Exit, logs []artifact.LogLine) {
	const longest = 140
	code := codeAt(e.At)
	q.Cause.Fate, q.Title = finding.Exiting, fmt.Sprintf("%s exits with code %d", e.Node, e.Code)
	if line, ok := last(logs, func(l artifact.LogLine) bool { return l.Node == e.Node && e.Started <= l.Time && l.Time <= e.Last }); ok {
		words := human.Shorten(artifact.WithoutColors(line.Text), longest)
		q.Cause.Detail, q.Title = mask.Words(words), q.Title+": "+words
	}
	q.tell(moment{time: e.First}, code, "%s exited with code %d, %s in all", e.Node, e.Code, human.Plural(e.Times, "time"))
	q.blame(finding.Exits, code)
	q.Suspects = append([]string{e.Node}, slices.DeleteFunc(q.Suspects, func(node string) bool { return node == e.Node })...)
}

// judgePanic identifies a panic by its function and by its words.
func (q *inquiry) judgePanic(f *kernel.Failure) {
	const longest = 120
	code := new(kernel.Code)
	for _, frame := range failure.Places(f) {
		code.Stack = append(code.Stack, frameOf(frame))
		if failure.InDependency(frame) {
			q.Cause.Damaged = q.damagedBeforeStart(f.Node)
		}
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
	if own := failure.OwnLines(f.Stack); len(own) > 0 {
		q.mention(finding.LastCall, codeAt(own[0]))
	}
}

// damagedBeforeStart returns the file that has lost most changes, if a node's previous process has ended in a power loss.
// Otherwise it returns "".
func (q *inquiry) damagedBeforeStart(node string) (file string) {
	end, _ := q.lastEnd(node)
	volume := q.machines.Disks.Volume(q.machines.Sim.Node(node))
	if end.kind != kernel.PowerLost || volume == nil {
		return ""
	}
	losses := map[string]int{}
	for _, loss := range volume.Losses() {
		if loss.At < end.time {
			continue
		}
		if losses[loss.Path]++; losses[loss.Path] > losses[file] {
			file = loss.Path
		}
	}
	return file
}

// lastEnd returns when a process of a node has last ended.
func (q *inquiry) lastEnd(node string) (_ change, ok bool) {
	return last(q.changes, func(c change) bool { return c.node == node && (c.kind == kernel.Killed || c.kind == kernel.PowerLost) })
}

// codeAt returns the code at a place such as "main.go:40". The place may be empty.
func codeAt(place string) *kernel.Code {
	if place == "" {
		return nil
	}
	frame := kernel.Frame{Function: source.FunctionAt(place, source.PathOf), File: source.FileIn(place), Line: source.NumberIn(place)}
	return &kernel.Code{Stack: []kernel.Frame{frame}}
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
