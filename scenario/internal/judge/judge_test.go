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

var payTwice = Sequence{Steps: []int{0}, Pair: [2]int{pay, pay}}

func inState(name string) string { return strings.Replace(paid, "open", name, 1) }

// answer returns an answer with a problem such as "500", or a success for "".
func answer(request, problem string) *Answer {
	status, _ := strconv.Atoi(problem)
	return &Answer{Request: request, Problem: problem, Status: status}
}

func receipt(id string) *Answer {
	return &Answer{Request: "pay", Saved: map[string]string{"receipt": id}}
}

// readAt returns a reading of some JSON. Any other text is the problem of the read.
func readAt(age time.Duration, body string) *Reading {
	got := state.Answer{Read: "R", Problem: body}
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
	for n := range of.All() {
		sample.Answers = append(sample.Answers, receipt(strconv.Itoa(n)))
	}
	ref := NewReference(s, of, state.NewMask(nil), []*state.State{read(empty).State, read(opened).State}, []*Sample{sample})
	s.References[Need{of, Quick}.Key()], s.References[Need{of, Thorough}.Key()] = ref, ref
}

// newSpec returns the spec of the service. edit may be nil.
func newSpec(edit func(*Spec)) *Spec {
	effects := func(before, after string) []state.Field {
		return fieldsOf(state.NewMask(nil).Diff(read(after).State, read(before).State))
	}
	s := &Spec{References: map[string]*Reference{}, Steps: []Step{
		{Name: "open", Effects: effects(empty, opened)},
		{Name: "pay", Effects: effects(opened, paid), Saves: []Save{{"receipt", "id"}}},
	}}
	for n, body := range []string{empty, opened, paid} {
		s.refer(FirstSteps(n), read(body))
	}
	s.refer(Repeating(pay), read(paidTwice))
	for side := range 2 {
		s.refer(payTwice.WithSides(side), read(paid))
		s.refer(payTwice.WithSides(side, 1-side), read(paidTwice))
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
	check, text := "", strings.Join(v.Notes, "\n")
	if v.Failure != nil {
		check, text = v.Failure.Check(), v.Failure.Message
	}
	if v.Missing != nil || check != w.check || !strings.Contains(text, w.text) {
		t.Errorf("%s: got %q with %q and the missing reference %v, want %q with %q", name, check, text, v.Missing, w.check, w.text)
	}
}

func TestKept(t *testing.T) {
	stuck := readAt(time.Hour, paid)
	stuck.IsFinal = true
	gaveUp := afterFault(inState("failed"), true)
	gaveUp.IsFinal = true
	acceptMails := func(s *Spec) { s.Accepted = []string{"mails in R"} }
	for name, c := range map[string]struct {
		edit func(*Spec)
		got  *Reading
		want want
	}{
		"right":         {nil, read(paid), want{}},
		"lost":          {nil, read(opened), want{"pay is kept", "paid in R is 0, not 5"}},
		"all lost":      {nil, read(empty), want{"open is kept", "state in R is wrong"}},
		"outage":        {nil, read("500"), want{"the service recovers", "R still fails"}},
		"another field": {nil, read(strings.Replace(paid, `"a"`, `"b"`, 1)), want{"only steps change the state", "shop in R"}},
		"late recovery": {nil, afterWait("500", paid), want{"", "can recover late"}},

		"a repeat":          {nil, afterFault(twoMails, true), want{"pay is kept", `s.AtLeastOnce("R")`}},
		"an allowed repeat": {atLeastOnce, afterFault(twoMails, true), want{}},
		"a repeat at rest":  {atLeastOnce, afterFault(twoMails, false), want{"pay is kept", "2 items, want 1"}},
		"less than once":    {atLeastOnce, afterFault(halfPaid, true), want{"pay is kept", "0 items, want 1"}},
		"a failed job":      {nil, afterFault(inState("failed"), true), want{"open is kept", `s.Allow("state", "failed")`}},
		"an allowed value":  {mayFail, afterFault(inState("failed"), true), want{}},
		"without a fault":   {mayFail, read(inState("failed")), want{"open is kept", `is "failed"`}},
		"another value":     {mayFail, afterFault(inState("stuck"), true), want{"open is kept", `is "stuck"`}},
		"an accepted field": {acceptMails, read(twoMails), want{}},
		"beside that field": {acceptMails, read(paidTwice), want{"pay is kept", "paid in R is 10"}},

		"a job fails midway":   {func(s *Spec) { mayFail(s); becomes(paidTwice)(s) }, gaveUp, want{}},
		"a job at work":        {becomes(inState("done")), read(paid), want{}},
		"a job ends early":     {becomes(inState("done")), read(inState("done")), want{}},
		"a job never ends":     {becomes(inState("done")), stuck, want{"open is kept", `is "open", not "done"`}},
		"an expiry":            {becomes(opened), readAt(time.Hour, opened), want{}},
		"lost before expiry":   {becomes(opened), afterWait(opened, opened), want{"pay is kept", "is 0, not 5"}},
		"wrong until expiry":   {becomes(opened), afterWait(paidTwice, opened), want{"pay is kept", "is 10, not 5"}},
		"outage beyond expiry": {becomes(opened), afterWait("500", opened), want{}},
	} {
		c.want.verify(t, name, Kept(newSpec(c.edit), FirstSteps(2), Checkpoint{Reading: c.got, Waited: c.got.Age}))
	}
}

func TestWhole(t *testing.T) {
	ok, refused := answer("pay", ""), answer("pay", "409")
	for name, c := range map[string]struct {
		edit  func(*Spec)
		first string
		retry *Answer
		last  string
		want  want
	}{
		"happened":           {nil, paid, nil, "", want{}},
		"retried":            {nil, opened, ok, paid, want{}},
		"was under way":      {nil, opened, ok, paidTwice, want{}},
		"happened meanwhile": {nil, opened, refused, paid, want{}},
		"repaired":           {nil, halfPaid, ok, paid, want{"", "a retry repairs that"}},
		"half done":          {nil, halfPaid, refused, halfPaid, want{"pay is whole", "the last retry got 409"}},
		"not repaired":       {nil, halfPaid, ok, halfPaid, want{"pay is whole", "the retry has succeeded"}},
		"locked out":         {nil, opened, refused, opened, want{"pay can be repeated", "fails again each time"}},
		"a wrong retry":      {nil, opened, ok, halfPaid, want{"pay can be repeated", "with a wrong result"}},
		"an earlier loss":    {nil, empty, refused, empty, want{"open is kept", ""}},
		"idempotent":         {idempotent, paid, ok, paid, want{}},
		"a second effect":    {idempotent, paid, ok, paidTwice, want{"pay is safe to repeat", "is 10, not 5"}},
		"once":               {once, paid, refused, paid, want{}},
		"a second success":   {once, paid, ok, paid, want{"pay succeeds only once", ""}},
	} {
		r := &FailedStep{Step: pay, Answer: answer("pay", NoAnswer), First: read(c.first), Retry: c.retry, Last: read(c.last)}
		c.want.verify(t, name, Whole(newSpec(c.edit), r))
	}
}

func TestPrepared(t *testing.T) {
	for retry, w := range map[string]want{
		"":    {},
		"303": {"", "spoiled the preparation"},
		"409": {"", "spoiled the preparation"},
		"500": {"the service recovers", "pay still fails"},
	} {
		w.verify(t, retry, Prepared(newSpec(nil), &FailedStep{Step: pay, Retry: answer("pay", retry), Last: read(paid)}))
	}
}

func refused(s *Spec) { s.Steps[pay].IsRefused = true }

func TestStaysRefused(t *testing.T) {
	for retry, w := range map[string]want{
		"409":    {},
		"":       {"pay is refused", "has succeeded"},
		NoAnswer: {"the service recovers", "pay still fails"},
	} {
		r := &FailedStep{Step: pay, Answer: answer("pay", NoAnswer), Retry: answer("pay", retry), Last: read(opened)}
		w.verify(t, retry, StaysRefused(newSpec(refused), r))
	}
}

// The state fits both orders, so only the answers show that the last seat has gone twice.
func TestTwoWinners(t *testing.T) {
	s, r := newSpec(refused), raceOf(receipt("2"), paidTwice)
	want{}.verify(t, "there is room", Serial(s, r))
	for _, order := range r.Orders {
		s.References[Need{order, Quick}.Key()].Sides[order.Sides[1]] = "409"
	}
	want{"both are serial", "each order refuses one"}.verify(t, "one seat", Serial(s, r))
}

func raceOf(second *Answer, body string) *Race {
	orders := []Sequence{payTwice.WithSides(0, 1), payTwice.WithSides(1, 0)}
	return &Race{Name: "both", Orders: orders, Answers: [2]*Answer{receipt("1"), second}, Reading: read(body)}
}

func TestSerial(t *testing.T) {
	for name, c := range map[string]struct {
		edit   func(*Spec)
		second *Answer
		body   string
		want   want
	}{
		"right":         {nil, receipt("2"), paidTwice, want{}},
		"lost update":   {nil, receipt("2"), paid, want{"both are serial", "is 5, not 10"}},
		"refused":       {nil, answer("pay", "409"), paid, want{"", "can get 409"}},
		"server error":  {nil, answer("pay", "500"), paid, want{"both get no server error", "pay got 500"}},
		"overloaded":    {nil, answer("pay", "503"), paid, want{"", "can get 503"}},
		"unanswered":    {nil, answer("pay", NoAnswer), paid, want{"every request gets an answer", "pay gets no answer"}},
		"the same ID":   {nil, receipt("1"), paidTwice, want{"both are serial", "the same value for receipt"}},
		"a repeat":      {atLeastOnce, answer("pay", "409"), twoMails, want{"both are serial", ""}},
		"lost effect":   {idempotent, receipt("2"), halfPaid, want{"pay is safe to repeat", "loses an effect"}},
		"second effect": {idempotent, receipt("2"), twoMails, want{"pay is safe to repeat", "has a second effect"}},
	} {
		c.want.verify(t, name, Serial(newSpec(c.edit), raceOf(c.second, c.body)))
	}
	r := raceOf(receipt("2"), paidTwice)
	r.OtherView = read("404")
	want{"both are serial", "404"}.verify(t, "the first side's item is lost", Serial(newSpec(nil), r))
}

func TestSerialAnswers(t *testing.T) {
	want{"pay succeeds only once", ""}.verify(t, "twice", SerialAnswers(newSpec(once), raceOf(receipt("2"), paid)))
	r := raceOf(answer("pay", "409"), paid)
	want{}.verify(t, "once", SerialAnswers(newSpec(once), r))
	r.HasDeadlocked = true
	want{"both are serial", "deadlock"}.verify(t, "deadlock", SerialAnswers(newSpec(nil), r))
}

func TestSurvives(t *testing.T) {
	for body, w := range map[string]want{paidTwice: {}, paid: {"steps survive a restart", "is 5, not 10"}} {
		w.verify(t, body, Survives(newSpec(nil), raceOf(receipt("2"), paidTwice), read(body)))
	}
}

func TestFresh(t *testing.T) {
	for name, c := range map[string]struct {
		settled, last string
		want          want
	}{
		"fresh":        {paid, paid, want{}},
		"stale":        {opened, opened, want{"pay leaves no stale cache", "paid in R is 0, not 5"}},
		"expires":      {opened, paid, want{"", "until its cache expires"}},
		"counts views": {inState("seen"), inState("seen twice"), want{}},
	} {
		r := &EarlyReads{Step: pay, Early: []*Reading{read(opened)}, Settled: read(c.settled), Last: readAt(time.Hour, c.last)}
		c.want.verify(t, name, Fresh(newSpec(nil), r))
	}
}

func TestBrokenReferenceIsNeverRight(t *testing.T) {
	s := newSpec(func(s *Spec) { s.refer(FirstSteps(2), read(NoAnswer)) })
	v := Kept(s, FirstSteps(2), Checkpoint{Reading: read(NoAnswer)})
	want{"every request gets an answer", "R gets no answer"}.verify(t, "a hang", v)
	v = Works(s, FirstSteps(2), &Sample{Failure: "a panic"})
	want{"the steps work one at a time", "open, pay\na panic"}.verify(t, "a panic", v)
}

func TestOnlyADifferenceNeedsAThoroughReference(t *testing.T) {
	thorough := Need{FirstSteps(2), Thorough}.Key()
	s := newSpec(func(s *Spec) { delete(s.References, thorough) })
	want{}.verify(t, "right", Kept(s, FirstSteps(2), Checkpoint{Reading: read(paid)}))
	if v := Kept(s, FirstSteps(2), Checkpoint{Reading: read(opened)}); v.Failure != nil || v.Missing == nil || v.Missing.Key() != thorough {
		t.Errorf("got the verdict %+v, want one that asks for %s", v, thorough)
	}
}
