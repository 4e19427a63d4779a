package judge

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/scenario/internal/state"
)

// raceOf returns a history in which "pay" has raced with itself.
func raceOf(first, second *Answer, later ...*Op) *History {
	moves := payTwice(0, 1)[pay:]
	return historyOf(Group{{Move: moves[0], Answer: first}, {Move: moves[1], Answer: second}}, later...)
}

// refusesSecond lets each order refuse the side that comes second.
func refusesSecond(s *Spec) {
	for side := range 2 {
		s.refer(payTwice(side, 1-side), read(paid))
		s.endsWith(payTwice(side, 1-side), answer("pay", "400"))
	}
}

func TestRaceOfSteps(t *testing.T) {
	competes := func(s *Spec) { refusesSecond(s); s.Steps[pay].IsRefused = true }
	for name, c := range map[string]struct {
		edit   func(*Spec)
		second *Answer
		state  string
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

		"a final refusal":      {nil, answer("pay", "400"), paid, want{"both get the responses of a serial run", "a final refusal"}},
		"a usual refusal":      {refusesSecond, answer("pay", "400"), paid, want{}},
		"another refusal":      {refusesSecond, answer("pay", "404"), paid, want{"", "can get 404"}},
		"an unknown error":     {nil, answer("pay", AnError), paid, want{"", "can get an error"}},
		"two harmless winners": {refusesSecond, receipt("2"), paid, want{"", "can both succeed"}},
		"two competitors":      {competes, receipt("2"), paid, want{"both are serial", "each order refuses"}},
		"twice":                {once, receipt("2"), paid, want{"pay succeeds only once", "twice"}},
	} {
		c.want.verify(t, name, Check(newSpec(c.edit), raceOf(receipt("1"), c.second, saw(read(c.state)))))
	}
}

func TestBodiesOfResponses(t *testing.T) {
	body := func(user, id string) *Answer {
		return &Answer{Request: "pay", Body: fmt.Appendf(nil, `{"user": %q}`, user), Saved: map[string]string{"order": id}}
	}
	stored := inState("order-one")
	for name, c := range map[string]struct {
		got      *Answer
		reversed string // the state after the other order
		want     want
	}{
		"its own":        {body("ann", "order-one"), stored, want{}},
		"the rival's":    {body("bob", "order-one"), stored, want{"both get the responses of a serial run", `has "bob"`}},
		"overwritten":    {body("bob", "order-one"), paid, want{"", "a later state"}},
		"an unstored ID": {body("ann", "order-two"), stored, want{"both get the responses of a serial run", "never stored"}},
	} {
		s := newSpec(func(s *Spec) { s.Steps[pay].Saves = nil })
		usual := [2]*Answer{body("ann", "order-one"), body("bob", "order-one")}
		for side, end := range []string{stored, c.reversed} {
			order := payTwice(side, 1-side)
			s.refer(order, read(end))
			copy(s.References[Need{Sequence: order, Depth: Quick}.Key()].Answers()[pay:], []*Answer{usual[side], usual[1-side]})
		}
		c.want.verify(t, name, Check(s, raceOf(c.got, usual[1], saw(read(stored)))))
	}
}

func TestResponsesOfDifferentOrdersGetANote(t *testing.T) {
	count := func(n int) *Answer { return &Answer{Request: "pay", Body: fmt.Appendf(nil, `{"count": %d}`, n)} }
	for _, hasReplicas := range []bool{false, true} {
		s := newSpec(func(s *Spec) { s.Steps[pay].Saves, s.Steps[pay].HasReplicas = nil, hasReplicas })
		for _, order := range []Sequence{payTwice(0, 1), payTwice(1, 0), Repeating(pay)} {
			copy(s.References[Need{Sequence: order, Depth: Quick}.Key()].Answers()[pay:], []*Answer{count(1), count(2)})
		}
		for got, wantNote := range map[[2]int]bool{{1, 2}: false, {2, 1}: false, {1, 1}: true, {2, 2}: true} {
			v := Check(s, raceOf(count(got[0]), count(got[1]), saw(read(paidTwice))))
			hasNote := slices.ContainsFunc(v.Remarks, func(r Remark) bool { return strings.Contains(r.Text, "different orders") })
			if v.Failure != nil || v.Missing != nil || hasNote != wantNote {
				t.Errorf("counts %v, replicas %v: got %+v, want a pass with a note: %v", got, hasReplicas, v, wantNote)
			}
		}
		idempotent(s)
		if v := Check(s, raceOf(count(1), count(1), saw(read(paid)))); v.Failure != nil || v.Missing != nil || len(v.Remarks) > 0 {
			t.Errorf("an idempotent step, replicas %v: got %+v, want a pass without a note", hasReplicas, v)
		}
	}
}

func jobRun() *Op {
	op := by(RoleJob)
	op.Job = &JobRun{Name: "the job"}
	return op
}

// withJob returns a spec whose job sends the mail. later is the state after the job's second run.
func withJob(later string) *Spec {
	s, job, step := newSpec(nil), jobRun().Move, StepMove(pay)
	for state, moves := range map[string][]Move{paid: {step, job}, halfPaid: {job, step}, opened: {job}} {
		order := FirstSteps(pay).Then(moves...)
		s.refer(order, read(state))
		s.refer(order.Then(job), read(later))
	}
	return s
}

func TestRaceWithAJob(t *testing.T) {
	const broken = "both are serial"
	for name, c := range map[string]struct {
		problem, state, later, usualLater string
		want                              want
	}{
		"the step first": {"", paid, paid, paid, want{}},
		"the job first":  {"", halfPaid, paid, paid, want{}},
		"lost":           {"", opened, opened, paid, want{broken, "paid in R is 0, not 5"}},
		"repaired":       {"", opened, paid, paid, want{"", "until the job runs again"}},
		"expired anyway": {"", opened, opened, opened, want{broken, "paid in R is 0, not 5"}},
		"refused":        {"409", opened, opened, paid, want{"", "can get 409"}},
		"a server error": {"500", opened, opened, paid, want{"both get no server error", "pay got 500"}},
	} {
		s, race := withJob(c.usualLater), Group{sent(answer("pay", c.problem)), jobRun()}
		h := historyOf(race, saw(read(c.state)))
		if !Explains(s, h, Thorough).Holds {
			h = historyOf(race, provisional(c.state), by(RoleJob), saw(read(c.later)))
		}
		c.want.verify(t, name, Check(s, h))
	}
}

func racingRead(body string, how Overlap) *Op {
	op := by(RoleRead)
	op.Reading, op.Overlap = read(body), &how
	op.Answer, how.Before, how.Again = op.Reading.Answers[0], op.Reading, read(paid)
	return op
}

func TestRivalDoesNotMatter(t *testing.T) {
	for rival, c := range map[string]struct {
		race func(*Answer, ...*Op) *History
		both string // the state after both sides
	}{
		"a step": {func(a *Answer, later ...*Op) *History { return raceOf(a, receipt("2"), later...) }, paidTwice},
		"a job":  {func(a *Answer, later ...*Op) *History { return historyOf(Group{sent(a), jobRun()}, later...) }, paid},
		"a read": {func(a *Answer, later ...*Op) *History {
			return historyOf(Group{sent(a), racingRead(paid, Overlap{})}, later...)
		}, paid},
	} {
		s, right := withJob(paid), saw(read(c.both))
		want{}.verify(t, rival, Check(s, c.race(receipt("1"), right, by(RoleRestart), saw(read(c.both)))))
		want{string(SurvivesRestart), ""}.verify(t, rival, Check(s, c.race(receipt("1"), right, by(RoleRestart), saw(read(opened)))))
		want{"both get no server error", "pay got 500"}.verify(t, rival, Check(s, c.race(answer("pay", "500"), right)))
		deadlocked := c.race(answer("pay", "503"))
		deadlocked.HasDeadlocked = true
		want{"both are serial", "deadlock"}.verify(t, rival, Check(s, deadlocked))
	}
}

func TestReadBesideAStep(t *testing.T) {
	const broken = "pay is isolated"
	hasStage := func(s *Spec) { s.Steps[pay].Stages = []*state.State{read(halfPaid).State} }
	otherShop := strings.Replace(paid, `"a"`, `"b"`, 1)
	for name, c := range map[string]struct {
		edit func(*Spec)
		body string
		how  Overlap
		want want
	}{
		"before":          {nil, opened, Overlap{}, want{}},
		"after":           {nil, paid, Overlap{}, want{}},
		"half done":       {nil, halfPaid, Overlap{}, want{broken, "0 items, want 1"}},
		"a known stage":   {hasStage, halfPaid, Overlap{}, want{}},
		"background work": {nil, halfPaid, Overlap{IsAfterAnswer: true}, want{"", "a stage of the background work"}},
		"a mix":           {nil, halfPaid, Overlap{IsOvertaken: true}, want{"", "can mix the states"}},
		"no mix":          {nil, paidTwice, Overlap{IsOvertaken: true}, want{broken, "is 10, not 5"}},
		"another field":   {nil, otherShop, Overlap{IsOvertaken: true}, want{broken, "shop in R"}},
		"not found":       {nil, "404", Overlap{IsAfterAnswer: true}, want{broken, "404"}},
		"a server error":  {nil, "500", Overlap{}, want{"both get no server error", "R got 500"}},
		"try again":       {nil, "503", Overlap{}, want{"", "can get 503"}},
		"no response":     {nil, NoAnswer, Overlap{}, want{string(Answers), "R gets no answer"}},
	} {
		c.want.verify(t, name, Check(newSpec(c.edit), historyOf(Group{sent(receipt("1")), racingRead(c.body, c.how)})))
	}
}

func TestSpellingDoesNotMakeAStage(t *testing.T) {
	stage, broken := want{"", "counts as a stage"}, want{"pay is isolated", ""}
	for _, c := range []struct {
		between, after string
		want           want
	}{
		{"running", "done", stage},
		{"läuft", "done", stage},
		{"phase2", "done", stage},
		{"Main Street", "Main Street, Springfield", broken},
		{"12 Main Street", "12 Main Street, Springfield", broken},
		{"doen", "done", broken}, // Half of "done" has overwritten "open".
		{"70 EUR", "100 EUR", broken},
	} {
		s := newSpec(func(s *Spec) { s.refer(FirstSteps(2), read(inState(c.after))) })
		s.Steps[pay].Effects = slices.Concat(s.Steps[0].Effects, s.Steps[pay].Effects)
		c.want.verify(t, c.between, Check(s, historyOf(Group{sent(receipt("1")), racingRead(inState(c.between), Overlap{})})))
	}
}

func TestRaceOfReads(t *testing.T) {
	for _, c := range []struct {
		body, later string
		want        want
	}{
		{paid, paid, want{}},
		{opened, paid, want{"both are independent", "is 0, not 5"}},
		{"500", paid, want{"both get no server error", "R got 500"}},
		{"429", paid, want{"", "can get 429"}},
		{paid, opened, want{"both leaves no wrong state", "is 0, not 5"}},
	} {
		h := afterPaying()
		h.Add(racingRead(paid, Overlap{}), racingRead(c.body, Overlap{}))
		h.Add(saw(read(c.later)))
		c.want.verify(t, c.body, Check(newSpec(nil), h))
	}
}

func TestEarlyReads(t *testing.T) {
	for name, c := range map[string]struct {
		settled, last string
		want          want
	}{
		"fresh":        {paid, paid, want{}},
		"stale":        {opened, opened, want{"pay leaves no stale cache", "paid in R is 0, not 5"}},
		"expires":      {opened, paid, want{"", "until its cache expires"}},
		"counts views": {inState("seen"), inState("seen twice"), want{}},
	} {
		op := by(RoleCache)
		op.Cache = &EarlyReads{Step: pay, Early: []*Reading{read(opened)}, Settled: read(c.settled), Last: readAt(time.Minute, c.last)}
		c.want.verify(t, name, Check(newSpec(nil), afterPaying(op)))
	}
}
