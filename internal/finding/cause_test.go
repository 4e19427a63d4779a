package finding

import (
	"fmt"
	"slices"
	"strings"
	"testing"
)

func broken(trigger Trigger, steps, fields, code string) Cause {
	return Cause{Trigger: trigger, Promise: isWhole, Steps: strings.Fields(steps), Fields: strings.Fields(fields), Code: strings.Fields(code)}
}

func lost(file, step string) Cause {
	c := broken(PowerLoss, step, "n", "")
	c.Unsynced = []File{{Name: file}}
	return c
}

func (c Cause) down(outage string) Cause {
	c.Outage = outage
	return c
}

func (c Cause) undone() Cause {
	c.IsLost = true
	return c
}

func (c Cause) of(promise string) Cause {
	c.Promise = promise
	return c
}

func (c Cause) in(step string) Cause {
	c.Steps = []string{step}
	return c
}

func (c Cause) from(root string) Cause {
	c.Root = root
	return c
}

func TestGroupCauses(t *testing.T) {
	for name, c := range map[string]struct {
		causes []Cause
		want   string
	}{
		"one file":         {[]Cause{lost("db", "a"), lost("log", "a"), lost("db", "b")}, "[[0 2] [1]]"},
		"corruption":       {[]Cause{lost("db", "a"), lost("db", "a").down("malformed")}, "[[0] [1]]"},
		"mildest first":    {[]Cause{broken(Kill, "a", "n", ""), broken(FailedCall, "a", "n m", "")}, "[[1 0]]"},
		"race and kill":    {[]Cause{broken(Kill, "a", "n", ""), broken(Race, "a", "n", "")}, "[[1] [0]]"},
		"lost and doubled": {[]Cause{broken(Kill, "a", "n", ""), broken(Kill, "a", "n", "").undone()}, "[[0] [1]]"},
		"one stale write":  {[]Cause{broken(Race, "a", "n", "save"), broken(Race, "b", "m", "save")}, "[[0 1]]"},
		"one outage": {
			[]Cause{broken(Race, "a", "", "").down("x"), broken(Race, "a", "", "").down("y"), broken(Race, "b", "", "").down("x")},
			"[[0 2] [1]]",
		},
		"a retry without an effect": {
			[]Cause{broken(FailedCall, "a", "n", "").undone(), broken(Kill, "a", "n", "").of(RetryHasEffect)},
			"[[0 1]]",
		},
		"a read sees what a kill leaves": {
			[]Cause{broken(Kill, "a", "n", ""), broken(Race, "a", "n", "").of(isIsolated), broken(Kill, "b", "n", "")},
			"[[1 0] [2]]",
		},
		"one root": {
			[]Cause{broken(Race, "a", "n", ""), broken(Race, "a", "n", "").from("x"), broken(Race, "b", "m", "").from("x")},
			"[[1 2] [0]]",
		},
		"a vague race joins nothing": {
			[]Cause{broken(Race, "a b", "n", ""), broken(Race, "a", "n", ""), broken(Race, "b", "n", "")},
			"[[1 0] [2]]",
		},
		"a half-done step hides no file": {
			[]Cause{lost("db", "a"), lost("db", "b"), broken(Kill, "a", "n", "")},
			"[[2 0] [1]]",
		},
	} {
		indexes := []int{0, 1, 2}[:len(c.causes)]
		if got := GroupCauses(indexes, func(i int) Cause { return c.causes[i] }); fmt.Sprint(got) != c.want {
			t.Errorf("%s: the groups are %v, want %s", name, got, c.want)
		}
		entries := Entries(c.causes)
		for _, cause := range c.causes {
			if !slices.ContainsFunc(entries, func(e Cause) bool { return e.Covers(cause) }) {
				t.Errorf("%s: no entry covers %s", name, cause.Signature("TestA"))
			}
		}
	}
}

func TestWhatAStoredCauseCovers(t *testing.T) {
	odd := Cause{Trigger: Race, Promise: "holds", Steps: []string{"a | needs b"}, Fields: []string{`"credit …" in GET /`}}
	cache := broken(NoFault, "a", "n", "")
	cache.Promise = clearsCaches
	halfSeen, halfLeft := broken(Race, "a", "n", "").of(isIsolated), broken(Kill, "a", "n", "")
	renamed := Cause{Trigger: PowerLoss, Unsynced: []File{{Name: "db", IsName: true}}}
	for name, c := range map[string]struct {
		entry, failure Cause
		want           bool
	}{
		"a stale cache":         {cache, broken(Kill, "a", "n", ""), false},
		"beside an outage":      {broken(Race, "a", "", "").down("x"), broken(Race, "a", "n", "").down("x"), false},
		"a missing sync":        {broken(Kill, "a", "n", "").undone(), lost("db", "a").undone(), false},
		"a root in a new step":  {broken(Race, "a", "n", "").from("x"), broken(Race, "b", "m", "").from("x"), true},
		"beside a root":         {broken(Race, "a", "n", "").from("x"), broken(Race, "a", "n", ""), false},
		"only a read":           {halfSeen, halfLeft, false},
		"a read and a kill":     {halfSeen.With(halfLeft), halfLeft, true},
		"a retry has no effect": {halfLeft, halfLeft.of(RetryHasEffect), false},
		"another body":          {cache, cache.in("a @1"), true},
		"another request":       {cache, cache.in("b"), false},
		"odd names":             {odd, odd, true},
		"fewer fields":          {broken(Race, "a", "n m", ""), broken(Race, "a", "n", ""), true},
		"a further field":       {broken(Race, "a", "n", ""), broken(Race, "a", "n m", ""), false},
		"another step":          {broken(Race, "a", "n", ""), broken(Race, "b", "n", ""), false},
		"a harsher trigger":     {broken(FailedCall, "a", "n", ""), broken(Kill, "a", "n", ""), true},
		"a milder trigger":      {broken(Kill, "a", "n", ""), broken(FailedCall, "a", "n", ""), false},
		"always wrong":          {broken(NoFault, "a", "n", "").undone(), broken(Kill, "b", "n", ""), true},
		"a race in that field":  {broken(NoFault, "a", "n", ""), broken(Race, "a", "n", ""), false},
		"a file in a new step":  {lost("db", "a"), lost("db", "b"), true},
		"its corruption":        {lost("db", "a"), lost("db", "a").down("malformed"), false},
		"its content":           {renamed, lost("db", "a"), false},
	} {
		signature := c.entry.Signature("TestA")
		entry, err := ParseCause(signature)
		if got := entry.Covers(c.failure); got != c.want || err != nil || !IsCause(signature) {
			t.Errorf("%s: %s covers it: %v, error %v", name, signature, got, err)
		}
	}
}

func TestMistakesInAnEntry(t *testing.T) {
	for _, rest := range []string{"crash", `kill | field "n"`, "kill | fields n"} {
		if _, err := ParseCause("TestA | trigger: " + rest); err == nil {
			t.Errorf("%q is read without an error", rest)
		}
	}
}

func TestJobsThatAreDueTogether(t *testing.T) {
	frequent := broken(Race, "frequent", "n", "")
	rare := func(fields string) Cause {
		c := broken(Race, "rare", fields, "")
		c.Code = []string{DueWith + "frequent"}
		return c
	}
	groups := GroupCauses([]Cause{rare("n"), frequent}, func(c Cause) Cause { return c })
	if len(groups) != 1 || groups[0][0].Steps[0] != "frequent" {
		t.Errorf("got the findings %v, want one that begins with the job that fails alone", groups)
	}
	if frequent.Joins(rare("n m")) {
		t.Error("a further wrong field is no finding of its own")
	}
	if frequent.Covers(rare("n")) {
		t.Error("the entry of one job covers another job")
	}
}

func TestOutageJoinsTheServerErrorOfARace(t *testing.T) {
	lasting := Cause{Trigger: Race, Damage: Outage, Outage: "GET /: 500", Error: NoError}
	if !lasting.Joins(Cause{Trigger: Race, Damage: ServerError, Outage: lasting.Outage}) {
		t.Error("the same error is a second finding")
	}
	if lasting.Joins(Cause{Trigger: Race, Damage: Outage, Outage: lasting.Outage, Error: "the disk is full"}) {
		t.Error("an outage with another error is the same finding")
	}
}
