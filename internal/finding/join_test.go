package finding

import (
	"fmt"
	"reflect"
	"testing"

	"github.com/hmdsefi/faultline/kernel"
)

func (c Cause) at(damage Damage, places ...string) Cause {
	c.Damage, c.Places = damage, places
	return c
}

func (c Cause) wrong(how string) Cause {
	for _, field := range c.Fields {
		c.Deviations = append(c.Deviations, kernel.Deviation{Field: field, How: how})
	}
	return c
}

// heldRace returns a race without a location. All such races have the same hold.
func heldRace(step, fields string) Cause {
	c := broken(Race, step, fields, "")
	c.Code = []string{HeldAt + "lookup"}
	return c
}

func crashLoop(err, exit string) Cause {
	return Cause{Trigger: Kill, Outage: "refused", Error: err, Exit: exit}
}

func TestGroupsByLocationAndHarm(t *testing.T) {
	a, b := broken(FailedCall, "a", "n", ""), broken(Kill, "b", "m", "")
	race := func(held, pair string) Cause {
		c := broken(Race, held, "n", "")
		c.Race = pair
		return c
	}
	dataRace := func(lines ...string) Cause { return Cause{Outage: fmt.Sprint(lines)}.at(RacyAccess, lines...) }
	held := func(field string) Cause { return heldRace("a", field) }
	afterUpdate := func(trigger Trigger, promise, field string) Cause {
		c := broken(trigger, "a", field, "").of(promise).at(StaleCache, field)
		c.StaleAfter = []string{"update"}
		return c
	}
	neverCleared := afterUpdate(NoFault, clearsCaches, "n")
	const one, two = "[[0 1]]", "[[0] [1]]"
	for name, c := range map[string]struct {
		causes []Cause
		want   string
	}{
		"one helper":            {[]Cause{a.at(LostWrite, "commit"), b.at(LostWrite, "commit")}, one},
		"another harm":          {[]Cause{a.at(LostWrite, "commit"), b.at(Duplicate, "commit")}, two},
		"another line":          {[]Cause{a.at(LostWrite, "commit"), b.at(LostWrite, "send")}, two},
		"no line":               {[]Cause{a.at(LostWrite), b.at(LostWrite)}, two},
		"a repeat and a loss":   {[]Cause{a.wrong(Repeated), a.wrong(Missing)}, two},
		"two crash loops":       {[]Cause{crashLoop("dirty", "main"), crashLoop("damaged", "main")}, two},
		"a hang beside a race":  {[]Cause{held("n").at(LostUpdate, "x"), held("").down("pool").at(Hung, "y")}, two},
		"two races at a hold":   {[]Cause{held("n").at(LostUpdate, "x"), held("m").at(LostUpdate, "y")}, two},
		"two harms at a hold":   {[]Cause{held("n").at(LostUpdate, "x"), held("m")}, two},
		"an error at a hold":    {[]Cause{held("n"), held("").down("500").at(ServerError, "y")}, two},
		"one harm at a hold":    {[]Cause{heldRace("a", "n"), heldRace("b", "n")}, one},
		"two harms of one race": {[]Cause{held("n").at(LostUpdate, "x"), held("m").at(Duplicate, "x")}, one},
		"behind a stale cache":  {[]Cause{neverCleared, afterUpdate(Kill, isWhole, "m")}, one},
		"a race to fill it":     {[]Cause{neverCleared, afterUpdate(Race, leavesNoTrace, "m")}, two},
		"data races":            {[]Cause{dataRace("x", "y"), dataRace("y", "z"), dataRace("v", "w")}, "[[0 1] [2]]"},
		"both directions":       {[]Cause{race("a", "ab"), race("b", "ab"), race("a", "aa")}, "[[0 2 1]]"},
		"a bug on each side":    {[]Cause{race("a", "ab"), race("b", "ab"), race("a", "aa"), race("b", "bb")}, "[[0 2] [1 3]]"},
	} {
		indexes := []int{0, 1, 2, 3}[:len(c.causes)]
		if got := GroupCauses(indexes, func(i int) Cause { return c.causes[i] }); fmt.Sprint(got) != c.want {
			t.Errorf("%s: the groups are %v, want %s", name, got, c.want)
		}
	}
}

func TestEntryCoversOnlyTheHarmThatWasSeen(t *testing.T) {
	mails := broken(FailedCall, "a", "mails", "")
	repeat, loss := mails.wrong(Repeated), mails.wrong(Missing)
	dirty := crashLoop("dirty", "main")
	for name, c := range map[string]struct {
		entry, failure  Cause
		covers, isBroad bool
	}{
		"the same repeat":          {repeat, repeat, true, false},
		"a loss":                   {repeat, loss, false, false},
		"a repeat with a loss":     {repeat, repeat.wrong(Missing), false, false},
		"both were seen":           {repeat.With(loss), loss, true, false},
		"the other direction":      {mails.wrong(TooHigh), mails.wrong(TooLow), false, false},
		"another step at its line": {loss.at(LostWrite, "x"), loss.in("b").at(LostWrite, "x"), false, false},
		"the same error":           {dirty, dirty, true, false},
		"another error":            {dirty, crashLoop("damaged", "main"), false, false},
		"another exit":             {dirty, crashLoop("dirty", "load"), false, false},
		"no error was seen":        {crashLoop(NoError, ""), dirty, false, false},
		"an older outage":          {crashLoop("", ""), dirty, false, true},
		"older fields":             {mails.With(repeat), loss, false, true},
		"older fields of a text":   {mails, mails.wrong(Changed), true, false},
	} {
		signature := c.entry.Signature("TestA")
		entry, err := ParseCause(signature)
		entry.AddEvidence(c.entry.Evidence())
		if covers, isBroad := entry.Accepts(c.failure), entry.IsTooBroadFor(c.failure); err != nil || covers != c.covers || isBroad != c.isBroad {
			t.Errorf("%s: %s covers it: %v, is broad: %v, error %v", name, signature, covers, isBroad, err)
		}
	}
	if fields := repeat.Allowed(loss); len(fields) > 0 {
		t.Errorf("a replay behind an accepted repeat would not compare %q, which has a loss", fields)
	}
}

func TestStepsShareAnEntryOnlyForTheSameHarm(t *testing.T) {
	in := func(step, how string) Cause {
		return broken(FailedCall, step, "list", "").wrong(how).at(LostWrite, "commit")
	}
	entries := Entries([]Cause{in("add", Missing), in("import", Missing), in("delete", Extra)})
	if len(entries) != 2 || entries[0].Covers(in("add", Extra)) {
		t.Errorf("got the entries %+v, want one for each direction", entries)
	}
}

func TestEvidenceReadsBack(t *testing.T) {
	want := Cause{Code: []string{"hold"}}.at(Panic, "a.go:1", "b.go:2")
	var got Cause
	if got.AddEvidence(want.Evidence()); !reflect.DeepEqual(got, want) {
		t.Errorf("got %+v, want %+v", got, want)
	}
}
