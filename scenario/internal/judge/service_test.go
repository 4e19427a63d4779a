package judge

import (
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/scenario/internal/state"
)

// The service of these tests has one read, and the steps "open" and "pay".
const (
	empty     = `{"state": "none", "paid": 0, "mails": [], "shop": "a"}`
	opened    = `{"state": "open", "paid": 0, "mails": [], "shop": "a"}`
	paid      = `{"state": "open", "paid": 5, "mails": ["thanks"], "shop": "a"}`
	paidTwice = `{"state": "open", "paid": 10, "mails": ["thanks", "thanks"], "shop": "a"}`
	halfPaid  = `{"state": "open", "paid": 5, "mails": [], "shop": "a"}`
	twoMails  = `{"state": "open", "paid": 5, "mails": ["thanks", "thanks"], "shop": "a"}`

	pay  = 1
	soon = 10 * time.Second
)

// payTwice returns the sequence in which some sides of a race pay.
func payTwice(sides ...int) Sequence {
	s := FirstSteps(pay)
	for _, side := range sides {
		s = s.Then(Move{Actor: Actor{RoleStep, pay}, IsRacing: true, Side: side})
	}
	return s
}

var classes = map[string]Class{
	"":       {},
	"400":    {Outcome: Refused},
	"404":    {Refused, NotFound},
	"409":    {TryLater, Conflict},
	"429":    {TryLater, RateLimited},
	"500":    {Outcome: Broken},
	"503":    {TryLater, Unavailable},
	NoAnswer: {Broken, TimedOut},
	AnError:  {Outcome: Unknown},
}

func inState(name string) string { return strings.Replace(paid, "open", name, 1) }

// answer returns an answer with a problem such as "500", or a success for "".
func answer(request, problem string) *Answer {
	return &Answer{Request: request, Problem: problem, Class: classes[problem]}
}

func receipt(id string) *Answer {
	return &Answer{Request: "pay", Saved: map[string]string{"receipt": id}}
}

// readAt returns a reading of some JSON. Any other text is the problem of the read.
func readAt(age time.Duration, body string) *Reading {
	got := state.Answer{Read: "R", Problem: body, IsOutage: !answer("R", body).IsDeclined()}
	if strings.HasPrefix(body, "{") {
		got = state.Answer{Read: "R", Value: state.Parse([]byte(body))}
	}
	began := time.Date(2026, time.January, 1, 0, 0, 0, 0, time.UTC)
	return &Reading{
		State:   &state.State{Answers: []state.Answer{got}, Began: began, At: began.Add(age)},
		Answers: []*Answer{answer("R", got.Problem)},
		Age:     age,
	}
}

func read(body string) *Reading { return readAt(soon, body) }

func afterFault(body string, hasInterrupted bool) *Reading {
	got := read(body)
	got.HadFault, got.WasInterrupted = true, hasInterrupted
	return got
}

// afterWait returns the reading that follows an hour after an overdue reading.
func afterWait(overdue, body string) *Reading {
	got := readAt(time.Hour, body)
	got.HadFault, got.Overdue = true, afterFault(overdue, false)
	return got
}

// refer sets the references of a sequence to one run with some readings.
func (s *Spec) refer(of Sequence, readings ...*Reading) {
	sample := &Sample{Readings: readings}
	for n := range of.Steps() {
		sample.Answers = append(sample.Answers, receipt(strconv.Itoa(n)))
	}
	ref := NewReference(s, of, state.NewMask(nil), []*state.State{read(empty).State, read(opened).State}, []*Sample{sample})
	s.References[Need{Sequence: of, Depth: Quick}.Key()], s.References[Need{Sequence: of, Depth: Thorough}.Key()] = ref, ref
}

// newSpec returns the spec of the service. edit may be nil.
func newSpec(edit func(*Spec)) *Spec {
	effects := func(before, after string) []state.Field {
		return fieldsOf(state.NewMask(nil).Diff(read(after).State, read(before).State))
	}
	s := &Spec{References: map[string]*Reference{}, Steps: []Step{
		{Name: "open", Effects: effects(empty, opened)},
		{Name: "pay", Effects: effects(opened, paid), HasReplicas: true, Saves: []Save{{"receipt", "id"}}},
	}}
	for n, body := range []string{empty, opened, paid} {
		s.refer(FirstSteps(n), read(body))
	}
	s.refer(Repeating(pay), read(paidTwice))
	for side := range 2 {
		s.refer(payTwice(side), read(paid))
		s.refer(payTwice(side, 1-side), read(paidTwice))
	}
	if edit != nil {
		edit(s)
	}
	return s
}

func idempotent(s *Spec)  { s.Steps[pay].IsIdempotent = true }
func once(s *Spec)        { s.Steps[pay].IsOnce = true }
func atLeastOnce(s *Spec) { s.AtLeastOnce = []string{"R"} }
func mayFail(s *Spec)     { s.Allowed = []state.AllowedValue{{Field: "state", Value: "failed"}} }

// becomes lets the paid state change by itself, after one to two minutes.
func becomes(body string) func(*Spec) {
	return func(s *Spec) {
		s.refer(FirstSteps(2), read(paid), readAt(time.Minute, paid), readAt(2*time.Minute, body))
	}
}

// want is the check that must fail, or "" for a pass, and a part of the message or of a note.
type want struct{ check, text string }

func (w want) verify(t *testing.T, name string, v Verdict) {
	t.Helper()
	var check, text string
	for _, r := range v.Remarks {
		text += r.Text + "\n"
	}
	if v.Failure != nil {
		check, text = v.Failure.Check(), v.Failure.Message
	}
	if v.Missing != nil || check != w.check || !strings.Contains(text, w.text) {
		t.Errorf("%s: got %q with %q and the missing reference %v, want %q with %q", name, check, text, v.Missing, w.check, w.text)
	}
}

// endsWith sets the response to the last step of a sequence.
func (s *Spec) endsWith(of Sequence, got *Answer) {
	answers := s.References[Need{Sequence: of, Depth: Quick}.Key()].Answers()
	answers[len(answers)-1] = got
}

func sent(got *Answer) *Op { return &Op{Move: StepMove(pay), Answer: got} }
func saw(got *Reading) *Op { return &Op{Move: Move{Actor: Actor{Role: RoleState}}, Reading: got} }
func by(role Role) *Op     { return &Op{Move: Move{Actor: Actor{Role: role}}} }

func provisional(body string) *Op {
	op := saw(read(body))
	op.IsProvisional = true
	return op
}

// historyOf returns a history that has the step "open", then a group, and then single operations.
func historyOf(g Group, ops ...*Op) *History {
	h := &History{Name: "both", Groups: []Group{{{Move: StepMove(0), Answer: answer("open", "")}}, g}}
	for _, op := range ops {
		h.Add(op)
	}
	return h
}

// afterPaying returns a history in which both steps have succeeded.
func afterPaying(ops ...*Op) *History { return historyOf(Group{sent(receipt("1"))}, ops...) }
