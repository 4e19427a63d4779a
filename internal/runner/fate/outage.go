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

// judgeOutage finds what tells an outage from others: the line at which a server exits, or else the error of a server and
// what programs keep logging.
func (q *inquiry) judgeOutage(left *run.Evidence) {
	q.Cause.Workload, q.Cause.Fate = "", finding.Silent
	failed := withoutRedirects(q.Others)
	if q.Suspects = nodesOf(failed); len(failed) == 0 {
		q.Suspects = slices.Clone(q.Servers)
	}
	q.tellOnset()
	q.tellFailedCalls()
	if e, ok := first(left.Exits, q.keepsDown); ok {
		q.Summary.Headline = q.Harm + ": " + q.judgeExit(e, left.Logs)
		q.Title = q.Summary.Headline
		return
	}
	q.Summary.Headline = q.Harm
	if len(failed) > 0 { // before the start, no client has asked a server
		q.Summary.Headline += ": " + q.judgeRefusals(failed)
	}
	q.Title = q.Summary.Headline + q.judgeComplaints(left.Logs)
}

// withoutRedirects leaves out the calls that a server has redirected, as it does without faults. It keeps them if there are no others.
func withoutRedirects(calls []run.Call) []run.Call {
	if rest := slices.DeleteFunc(slices.Clone(calls), func(c run.Call) bool { return c.IsRedirect }); len(rest) > 0 {
		return rest
	}
	return calls
}

// tellOnset tells the last success before an outage, and when the first suspect has started since then.
func (q *inquiry) tellOnset() {
	write := q.LastSuccess
	if write == nil {
		return
	}
	q.tell(completionOf(write), nil, "%s confirmed %s, the last write that succeeded", write.Node, write.Text)
	if start, ok := q.lastStart(q.Suspects[0]); ok && start.event > write.Return.Event {
		q.tell(start.moment, nil, "%s started again", start.node)
	}
}

// judgeRefusals identifies an outage by the error of one of its calls, and returns that error in words.
func (q *inquiry) judgeRefusals(failed []run.Call) (what string) {
	var refusals []refusal
	for _, c := range failed {
		if r, ok := q.wire.responseTo(&c); ok {
			refusals = append(refusals, refusal{r, &c})
		}
	}
	if len(refusals) == 0 {
		return string(finding.Silent)
	}
	// The names of the servers must not decide which error counts.
	r := slices.MinFunc(refusals, func(a, b refusal) int { return cmp.Compare(gistOf(a.call), gistOf(b.call)) })
	q.Cause.Fate, q.Cause.Detail, q.Cause.Refused = finding.Refusing, gistOf(r.call), r.call.Function
	q.blame(finding.Responds, r.code)
	return r.from + " responds with " + r.call.Outcome()
}

// refusal is the error with which a server has responded to a call.
type refusal struct {
	response
	call *run.Call
}

func (q *inquiry) tellFailedCalls() {
	for _, c := range q.Others {
		r, ok := q.wire.responseTo(&c)
		if !ok {
			q.tell(completionOf(&c), nil, "%s did not respond to %s%s", c.Node, c.Text, c.Why())
			continue
		}
		q.tell(r.moment, q.helpers.skip(r.code), "%s %s%s", r.from, responded(&c), r.detour())
	}
}

// keepsDown reports whether an exit has ended the latest process of its node, and no later process has lived much longer.
func (q *inquiry) keepsDown(e simgo.Exit) bool {
	end, _ := q.lastEnd(e.Node)
	start, _ := q.lastStart(e.Node)
	sim := q.machines.Sim
	isStarting := sim.Now().Sub(start.time) <= 2*e.Last.Sub(e.Started)
	return e.Code != 0 && end.time <= e.Last && (sim.Node(e.Node).State() == kernel.Down || isStarting)
}

// judgeExit identifies an exit by its line and by the program's last words, because one helper often exits for all errors.
// It returns those facts in words.
func (q *inquiry) judgeExit(e simgo.Exit, logs []artifact.LogLine) (what string) {
	const longest = 140
	code := codeAt(e.At)
	q.Cause.Fate, what = finding.Exiting, fmt.Sprintf("%s exits with code %d", e.Node, e.Code)
	if line, ok := last(logs, func(l artifact.LogLine) bool { return l.Node == e.Node && e.Started <= l.Time && l.Time <= e.Last }); ok {
		words := human.Shorten(artifact.WithoutColors(line.Text), longest)
		q.Cause.Detail, what = mask.Words(words), what+": "+words
	}
	q.tellDamagedFile(e.Node, e.Last)
	firstExit := moment{time: e.First, anchor: run.Anchor{Kinds: []string{"go/exit"}, Node: e.Node, Since: e.First}}
	q.tell(firstExit, code, "%s exited with code %d, %s in all", e.Node, e.Code, human.Plural(e.Times, "time"))
	q.blame(finding.Exits, code)
	q.Suspects = append([]string{e.Node}, slices.DeleteFunc(q.Suspects, func(node string) bool { return node == e.Node })...)
	return what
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
	if start, ok := q.lastStart(f.Node); ok && start.time > 0 {
		q.tell(start.moment, nil, "%s started again", f.Node)
	}
	q.tellDamagedFile(f.Node, f.Time)
	q.tell(q.now().atLatest("", "fail"), code, "%s panicked", f.Node)
	q.blame(finding.Panics, code)
	if own := failure.OwnLines(f.Stack); len(own) > 0 {
		q.mention(finding.LastCall, codeAt(own[0]))
	}
}

// tellDamagedFile tells which damaged file a process has last opened before its end.
func (q *inquiry) tellDamagedFile(node string, end kernel.Time) {
	start, ok := last(q.changes, func(c change) bool { return c.node == node && c.kind == kernel.Started && c.time <= end })
	if !ok || start.loading.damaged.loss.Path == "" {
		return
	}
	o, file := start.loading.damaged, start.loading.damaged.loss.Path
	if o.isEmpty {
		file += ", which was empty"
	}
	q.Crashes = append(q.Crashes, o.loss.At)
	q.tell(o.moment, nil, "%s opened %s; the power loss at %v had undone changes to it", node, file, rounded(o.loss.At))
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
	return last(q.changes, func(c change) bool { return c.node == node && c.isCrash() })
}

func (q *inquiry) lastStart(node string) (_ change, ok bool) {
	return last(q.changes, func(c change) bool { return c.node == node && c.kind == kernel.Started })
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
