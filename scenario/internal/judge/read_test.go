package judge

import (
	"strings"
	"testing"

	"github.com/hmdsefi/faultline/scenario/internal/state"
)

func racingRead(body, again string) RacingRead {
	return RacingRead{Before: read(body), After: read(body), Again: read(again)}
}

// withWarnings lets a test expect a warning like a note.
func withWarnings(v Verdict) Verdict {
	v.Notes = append(v.Notes, v.Warnings...)
	return v
}

func TestIsolated(t *testing.T) {
	const broken = "pay is isolated"
	otherShop := strings.Replace(paid, `"a"`, `"b"`, 1)
	hasStage := func(s *Spec) { s.Steps[pay].Stages = []*state.State{read(halfPaid).State} }
	for name, c := range map[string]struct {
		edit func(*Spec)
		body string
		race ReadRace
		want want
	}{
		"before":          {nil, opened, ReadRace{}, want{}},
		"after":           {nil, paid, ReadRace{}, want{}},
		"half done":       {nil, halfPaid, ReadRace{}, want{broken, "0 items, want 1"}},
		"a known stage":   {hasStage, halfPaid, ReadRace{}, want{}},
		"background work": {nil, halfPaid, ReadRace{IsAfterAnswer: true}, want{"", "a stage of the background work"}},
		"a mix":           {nil, halfPaid, ReadRace{IsOvertaken: true}, want{"", "can mix the states"}},
		"no mix":          {nil, paidTwice, ReadRace{IsOvertaken: true}, want{broken, "is 10, not 5"}},
		"another field":   {nil, otherShop, ReadRace{IsOvertaken: true}, want{broken, "shop in R"}},
		"not found":       {nil, "404", ReadRace{IsAfterAnswer: true}, want{broken, "404"}},
		"a server error":  {nil, "500", ReadRace{}, want{"both get no server error", "R got 500"}},
		"try again":       {nil, "503", ReadRace{}, want{"", "can get 503"}},
		"no answer":       {nil, NoAnswer, ReadRace{}, want{string(Answers), "R gets no answer"}},
		"the step fails":  {nil, opened, ReadRace{Answer: answer("pay", "500")}, want{"both get no server error", "pay got 500"}},
	} {
		r := c.race
		r.RacingRead, r.Name, r.Step = racingRead(c.body, paid), "both", pay
		if r.Answer == nil {
			r.Answer = answer("pay", "")
		}
		c.want.verify(t, name, Isolated(newSpec(c.edit), &r))
	}
}

func TestStatusOfAStepIsAWarning(t *testing.T) {
	r := &ReadRace{RacingRead: racingRead(strings.Replace(opened, "open", "opening", 1), opened), Answer: answer("open", "")}
	want{"", `can be "opening" while open runs`}.verify(t, "opening", withWarnings(Isolated(newSpec(nil), r)))
}

func TestIndependent(t *testing.T) {
	for body, want := range map[string]want{
		paid:   {},
		opened: {"both are independent", "paid in R is 0, not 5"},
		"500":  {"both get no server error", "R got 500"},
		"429":  {"", "can get 429"},
	} {
		r := &ReadPair{Name: "both", After: FirstSteps(2), Sides: [2]RacingRead{racingRead(paid, paid), racingRead(body, paid)}}
		want.verify(t, body, Independent(newSpec(nil), r))
	}
}

func TestUnharmed(t *testing.T) {
	for body, want := range map[string]want{
		paid:   {"", "until a cache expires"},
		opened: {"a fault leaves no wrong state", "paid in R is 0, not 5"},
	} {
		r := &Aftermath{Name: "a fault", Ends: []Sequence{FirstSteps(2)}, HasOutwaited: true}
		r.Reading = afterWait(opened, body)
		want.verify(t, body, withWarnings(Unharmed(newSpec(nil), r)))
	}
}
