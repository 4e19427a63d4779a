package judge

import (
	"strings"
	"testing"
	"time"
)

func TestStateAfterAFault(t *testing.T) {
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
		state := saw(c.got)
		state.Waited = c.got.Age
		c.want.verify(t, name, Check(newSpec(c.edit), afterPaying(state)))
	}
}

// tries returns a failed step and its last retry.
func tries(last *Answer) (first, retry *Op) {
	first, retry = sent(answer("pay", "500")), sent(last)
	first.IsStruck, retry.FirstTry, retry.IsLastTry = true, first, true
	return first, retry
}

func TestFailedStepIsOptional(t *testing.T) {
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
		first, retry := tries(c.retry)
		h := historyOf(Group{first}, saw(read(c.first)))
		if c.retry != nil {
			h = historyOf(Group{first}, provisional(c.first), retry, saw(read(c.last)))
		}
		c.want.verify(t, name, Check(newSpec(c.edit), h))
	}
}

func TestRetryOfAMarkedStep(t *testing.T) {
	prepares := func(s *Spec) { s.Steps[pay].Prepares = true }
	isRefused := func(s *Spec) {
		s.Steps[pay].IsRefused = true
		s.endsWith(FirstSteps(2), answer("pay", "409"))
		s.endsWith(Repeating(pay), answer("pay", "409"))
	}
	for name, c := range map[string]struct {
		edit         func(*Spec)
		retry, state string
		want         want
	}{
		"prepared":          {prepares, "", paid, want{}},
		"spoiled":           {prepares, "409", halfPaid, want{"", "spoiled the preparation"}},
		"never prepared":    {prepares, "500", opened, want{"the service recovers", "pay still fails"}},
		"refused again":     {isRefused, "409", paid, want{}},
		"no longer refused": {isRefused, "", paid, want{"pay is refused", "has succeeded"}},
		"never refused":     {isRefused, "500", opened, want{"the service recovers", "pay still fails"}},
	} {
		first, retry := tries(answer("pay", c.retry))
		c.want.verify(t, name, Check(newSpec(c.edit), historyOf(Group{first}, retry, saw(read(c.state)))))
	}
}

func TestReferencesRepeatTheMishapsOfTheClient(t *testing.T) {
	renewal, lost := &Op{Move: StepMove(0), Answer: answer("open", "")}, StepMove(pay)
	renewal.IsRenewal, lost.IsLost = true, true
	s := newSpec(func(s *Spec) { s.Steps[pay].Supplies = true })
	s.refer(FirstSteps(2).Then(renewal.Move), read(twoMails))
	s.refer(FirstSteps(1).Then(lost), read("404"))
	failed, _ := tries(nil)

	want{}.verify(t, "a logged sign-in", Check(s, afterPaying(renewal, saw(read(twoMails)))))
	want{}.verify(t, "a lost cookie", Check(s, historyOf(Group{failed}, saw(read("404")))))
	want{"pay is kept", ""}.verify(t, "a loss", Check(s, afterPaying(renewal, saw(read(halfPaid)))))
}

func TestFileErrorFailsOnlyForAHang(t *testing.T) {
	for state, w := range map[string]want{
		opened:   {"", "fault.BadCalls()"},
		"500":    {"", "fault.BadCalls()"},
		NoAnswer: {"the service recovers", "R still fails"},
	} {
		h := afterPaying(saw(read(state)))
		h.HasFileError = true
		w.verify(t, state, Check(newSpec(nil), h))
	}
}

func TestBrokenReferenceIsNeverRight(t *testing.T) {
	s := newSpec(func(s *Spec) { s.refer(FirstSteps(2), read(NoAnswer)) })
	want{string(Answers), "R gets no answer"}.verify(t, "a hang", Check(s, afterPaying(saw(read(NoAnswer)))))
}

func TestOnlyADifferenceNeedsAThoroughReference(t *testing.T) {
	thorough := Need{Sequence: FirstSteps(2), Depth: Thorough}.Key()
	s := newSpec(func(s *Spec) { delete(s.References, thorough) })
	want{}.verify(t, "a right state", Check(s, afterPaying(saw(read(paid)))))
	if v := Check(s, afterPaying(saw(read(opened)))); v.Missing == nil || v.Missing.Key() != thorough {
		t.Errorf("a wrong state misses the reference %v, want %s", v.Missing, thorough)
	}
}
