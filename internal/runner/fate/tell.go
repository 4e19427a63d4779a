package fate

import (
	"fmt"
	"slices"
	"strings"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/history"
	"github.com/hmdsefi/faultline/human"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/kernel"
)

// This file has the steps of a summary. Each states only what was observed.

// tell adds a step, and returns it. code may be nil.
func (q *inquiry) tell(at moment, code *kernel.Code, format string, args ...any) *run.Step {
	step := artifact.FateStep{Time: artifact.Duration(at.time), Text: fmt.Sprintf(format, args...), Place: placeOf(code)}
	q.Steps = append(q.Steps, run.Step{FateStep: step, Anchor: at.anchor})
	return &q.Steps[len(q.Steps)-1]
}

// invocationOf returns the moment at which a client has begun a call.
func invocationOf(c *run.Call) moment {
	return moment{time: kernel.Time(c.Invoke.Time), anchor: c.Invocation()}
}

// completionOf returns the moment at which a call has returned to its client.
func completionOf(c *run.Call) moment {
	return moment{time: kernel.Time(c.Return.Time), anchor: c.Completion()}
}

// responded says what a server has made of a call, such as "responded to get(k4) with nothing".
func responded(c *run.Call) string {
	switch {
	case c.IsDelivery:
		return fmt.Sprintf("delivered %s to %s", c.Outcome(), c.Process)
	case c.IsRedirect:
		return strings.Replace(c.Reason, "redirected", "redirected "+c.Text, 1)
	}
	return fmt.Sprintf("responded to %s with %s", c.Text, c.Outcome())
}

// respondedWrongly is [responded] for the witness. A delivery is right in itself, so it also names the change that it has passed over.
func (q *inquiry) respondedWrongly() string {
	if q.Witness.IsDelivery && q.valueOf(q.Missed) != nil {
		return "skipped " + q.Missed.Value + " and " + responded(q.Witness)
	}
	return responded(q.Witness)
}

// detour names the server that has passed a response on, if there is one.
func (r response) detour() string {
	if r.via == "" {
		return ""
	}
	return ", by way of " + r.via
}

func (q *inquiry) tellConfirmation() { q.confirmed = q.tellWrite(q.Missed, q.valueOf(q.Missed)) }

// tellWrite tells how a write has ended, and returns its confirmation if it has one. v may be nil.
func (q *inquiry) tellWrite(write *run.Call, v *value) response {
	r, ok := q.wire.responseTo(write)
	if !ok || write.Status != history.OK {
		q.tellRequest(write)
		return response{}
	}
	step := q.tell(r.moment, q.helpers.skip(r.code), "%s confirmed %s%s%s", r.from, write.Text, r.detour(), q.describeCopies(v, r.moment))
	step.Kind, step.Value = artifact.FateConfirmation, write.Value
	return r
}

// tellRequest tells a call as its client has seen it.
func (q *inquiry) tellRequest(c *run.Call) {
	q.tell(invocationOf(c), nil, "%s", c.Request())
}

// describeCopies is like ", when it was synced on 2 of 3 disks". v may be nil.
func (q *inquiry) describeCopies(v *value, at moment) string {
	if v == nil {
		return ""
	}
	n, all, seesDisks := q.count(v, at), len(q.Servers), q.seesDisksAtConfirmation(v)
	subject := "it"
	for _, successor := range q.usedSuccessors(v, at) {
		subject += " or the concurrent write " + successor.text
	}
	switch {
	case !seesDisks && q.seesWire():
		return fmt.Sprintf(", when %d of %s had received it", n.received, human.Plural(all, "server"))
	case !seesDisks:
		return ""
	case n.written == 0:
		return ", when it was on no disk"
	case n.synced < n.written:
		return fmt.Sprintf(", when %s was written to %d of %s and synced on %d", subject, n.written, human.Plural(all, "disk"), n.synced)
	}
	return fmt.Sprintf(", when %s was synced on %d of %s", subject, n.synced, human.Plural(all, "disk"))
}

func (q *inquiry) tellRemoval(v *value, gone sighting) {
	left, after := "that was the last copy", gone.order
	for _, s := range v.sightings { // one outage takes it from several disks
		if s.time == gone.time {
			after = max(after, s.order)
		}
	}
	for _, server := range q.Servers {
		if _, isStored := v.storedAt(server, moment{order: after + 1}); isStored {
			left = "other disks still had it"
		}
	}
	if gone.kind == artifact.ValueLost {
		q.Crashes = append(q.Crashes, gone.time)
		q.tell(gone.moment, nil, "%s lost the value from %s through a fault; %s", gone.node, gone.file, left)
	} else {
		q.tell(gone.moment, gone.code, "%s removed the value from %s; %s", gone.node, gone.file, left)
	}
}

// tellKept tells when the server has written the part of a torn transaction that has taken effect. ok is false unless its
// disk had that part at the wrong response.
func (q *inquiry) tellKept() (written sighting, ok bool) {
	v, server := q.valueOf(q.Kept), q.wrong.from
	if v == nil {
		return sighting{}, false
	}
	if _, ok = v.storedAt(server, q.wrong.moment); ok {
		written, _ = v.latest(server, q.wrong.moment, artifact.ValueWritten)
		q.tell(written.moment, written.code, "%s wrote %s, another part of that transaction, to %s", server, v.text, written.file)
	}
	return written, ok
}

// tellRestart tells when a server has last started or resumed, if that was between a write and the wrong response.
func (q *inquiry) tellRestart(server string, write *run.Call) {
	const mostFiles = 3
	between := slices.DeleteFunc(slices.Clone(q.changes), func(c change) bool {
		return c.node != server || c.event < write.Invoke.Event || c.order > q.wrong.order
	})
	if c, ok := last(between, func(c change) bool { return c.kind == kernel.Started }); ok {
		q.Cause.AfterRestart = true
		if len(c.loading.read) > 0 {
			q.tell(c.moment, nil, "%s started again, and read %s", server, human.List(c.loading.read, mostFiles))
		} else {
			q.tell(c.moment, nil, "%s started again", server)
		}
	}
	if c, ok := last(between, func(c change) bool { return c.kind == kernel.Resumed }); ok {
		q.tell(c.moment, nil, "%s resumed", server)
	}
}

// tellSilence tells when the server has last heard from another server, if that was before the missed write.
func (q *inquiry) tellSilence() {
	if heard := q.wrong.heard; heard.time > 0 && heard.time < q.confirmed.time {
		q.tell(heard, nil, "%s heard from another server for the last time before its response", q.wrong.from)
	}
}

// tellOthers tells the further calls without which the history would be legal.
func (q *inquiry) tellOthers() {
	for _, c := range q.Others {
		if r, ok := q.wire.responseTo(&c); ok {
			q.tell(r.moment, q.helpers.skip(r.code), "%s %s%s", r.from, responded(&c), r.detour())
		} else {
			q.tellRequest(&c)
		}
	}
}

// noteBlindSpots says where values cannot be seen.
func (q *inquiry) noteBlindSpots() {
	note := func(text string) { q.Summary.Notes = append(q.Summary.Notes, text) }
	if q.valueOf(q.Missed) == nil && q.valueOf(q.Shown) == nil {
		note("no unique value of the workload is missing or in excess, so none was followed through messages and disks")
		return
	}
	if !q.wire.showsValues && len(q.Servers) > 1 {
		note("no value shows in the messages between the servers; they send none, or encryption, compression or another encoding hides it")
	} else if q.wire.hidesValues {
		note("only some values show in the messages between the servers; compression or another encoding hides the others")
	}
	if !q.disks.showsValues() {
		note("no value shows on the disks; the servers store none, or encryption, compression or another encoding hides it")
	} else if q.disksHideValues() {
		note("only some values show on the disks; the servers do not store the others, or compression or another encoding hides them")
	}
}

// tellOverlap tells when the witness was sent, if that was before the missed write was confirmed.
func (q *inquiry) tellOverlap() {
	if w := q.Witness; w.Invoke.Event < q.confirmed.event && !w.IsDelivery {
		q.tell(invocationOf(w), nil, "%s sent %s to %s, while %s was not confirmed yet", w.Process, w.Text, w.Node, q.Missed.Text)
	}
}
