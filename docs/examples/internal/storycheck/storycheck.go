// Package storycheck compares the story of a real run with its trace. It reads the hashed attributes and the texts
// for people, so it does not rely on the facts from which the story is told.
package storycheck

import (
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/faultline"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/kernel/fact"
	"github.com/hmdsefi/faultline/timeline"
)

// Run runs a seed. It fails the test if the story states what the trace contradicts, or if the story depends on how
// the simulator words its records.
func Run(t *testing.T, opt faultline.Options, seed uint64, setup func(*faultline.World)) {
	t.Helper()
	opt.Net.Contents = true
	out, err := faultline.Record(opt, seed, setup)
	if err != nil {
		t.Fatal(err)
	}
	var records trace
	for r := range out.World.Sim().Records() {
		r.Attrs = slices.Clone(r.Attrs)
		records = append(records, r)
	}
	report := &artifact.Report{Variant: artifact.ShrunkVariant} // so that the story has what each fault has hit
	if f := out.Failure; f != nil {
		report.Failure = &artifact.Failure{Kind: f.Kind, Message: f.Message, Time: artifact.Duration(f.Time), Event: f.Event}
	}
	tell := func() ([]artifact.Step, string) {
		a := artifact.InMemory(report, out.Schedule, out.World.History().Operations(), slices.Values(records))
		steps := timeline.StorySteps(a, timeline.StoryOptions{})
		return steps, strings.Join(timeline.StoryLines(steps), "\n")
	}
	steps, story := tell()
	for _, s := range steps {
		if problem := records.contradiction(s, steps); problem != "" {
			t.Fatalf("seed %d: %s: %+v\n%s", seed, problem, s, story)
		}
	}
	records.reword()
	if _, again := tell(); again != story {
		t.Fatalf("seed %d: other words in the records turn the story\n%s\ninto\n%s", seed, story, again)
	}
}

type trace []kernel.Record

func get(r kernel.Record, key string) string {
	if a, ok := r.Get(key); ok {
		return a.Value()
	}
	return ""
}

func (t trace) reword() {
	for _, r := range t {
		for i, a := range r.Attrs {
			isOurs := slices.Contains([]string{"http", "goroutines", "interleaving", "holder"}, a.Key)
			if isOurs || a.Key == "content" && fact.IsPacket(&r) {
				r.Attrs[i].Text = "other words"
			}
		}
	}
}

// contradiction says what is wrong with a step of a story, or returns "".
func (t trace) contradiction(s artifact.Step, story []artifact.Step) string {
	if s.Event == 0 {
		return ""
	}
	inEvent := func(fits func(kernel.Record) bool) bool {
		return slices.ContainsFunc(t, func(r kernel.Record) bool { return r.Event == s.Event && fits(r) })
	}
	has := func(kinds ...string) bool {
		return inEvent(func(r kernel.Record) bool { return r.Node == s.Node && slices.Contains(kinds, r.Kind) })
	}
	isSent := func(r kernel.Record) bool { return r.Kind == "net/send" && r.Node == s.Node && get(r, "to") == s.To }
	wasDropped := func(r kernel.Record) bool { return isSent(r) && t.drops(r) }
	answers := func(r kernel.Record) bool { return isSent(r) && answersRequest(get(r, "http"), s, story) }
	isHTTP := inEvent(func(r kernel.Record) bool { return isSent(r) && get(r, "http") != "" })
	switch {
	case s.Kind == artifact.StepBoot && !has("node/boot"):
		return "the node does not start"
	case s.Kind == artifact.StepCrash && !has("node/kill", "node/power-loss", "go/exit"):
		return "the node does not crash"
	case s.Kind == artifact.StepResponse && isHTTP && !inEvent(answers):
		return "the response is for another request"
	case s.To != "" && strings.HasPrefix(s.Note, "lost") && !inEvent(wasDropped):
		return "the message is not dropped"
	case s.Kind == artifact.StepFault && strings.HasPrefix(s.Note, "drops ") && !t.hasMet(s):
		return "the fault has not met that many messages"
	}
	return ""
}

// drops reports whether the network drops a message that was sent.
func (t trace) drops(send kernel.Record) bool {
	return slices.ContainsFunc(t[send.Index:], func(r kernel.Record) bool {
		isOnLink := r.Kind == "net/drop" && get(r, "from") == send.Node && get(r, "to") == get(send, "to")
		return isOnLink && get(r, "id") == get(send, "id")
	})
}

// answersRequest reports whether a text such as "200 OK to GET /a" fits a response and its request in a story.
func answersRequest(text string, response artifact.Step, story []artifact.Step) bool {
	status, asked, _ := strings.Cut(text, " to ")
	return strings.HasPrefix(response.Text, status) && slices.ContainsFunc(story, func(s artifact.Step) bool {
		isItsRequest := s.Kind == artifact.StepRequest && s.Exchange == response.Exchange && s.Node == response.To
		return isItsRequest && strings.HasPrefix(s.Text+" ", strings.TrimSuffix(asked, "?")+" ")
	})
}

// hasMet reports whether the network has counted as many messages for a fault as the fault's step says it drops. The
// count is not known for a fault that outlasts the run, or that cuts its links again and again.
func (t trace) hasMet(s artifact.Step) bool {
	claimed, _ := strconv.ParseInt(strings.Fields(s.Note)[1], 10, 64)
	open := map[string]bool{}
	for _, r := range t {
		switch effect := get(r, "effect"); {
		case r.Kind == "net/heal" && open[effect]:
			met, _ := r.Get("met")
			claimed -= met.Num
			delete(open, effect)
		case effect != "" && r.Event == s.Event:
			open[effect] = true
		}
	}
	return claimed <= 0 || len(open) > 0 || strings.HasPrefix(s.Text, string(fault.Flap))
}
