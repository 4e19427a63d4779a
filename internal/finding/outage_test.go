package finding

import (
	"fmt"
	"strings"
	"testing"
)

// brokenPage returns an outage that only its response identifies. The request and the lines may be empty.
func brokenPage(trigger Trigger, request, lines string) Cause {
	c := Cause{Trigger: trigger, Outage: "GET /: #", Error: NoError, Damage: Outage, Lines: strings.Fields(lines)}
	c.During = strings.Fields(request)
	return c
}

func TestOneBrokenPageIsNoEvidenceOfOneCause(t *testing.T) {
	a, b, ofSeed := brokenPage(Kill, "a", "x"), brokenPage(Kill, "b", "y"), brokenPage(Kill, "", "")
	for name, c := range map[string]struct {
		causes []Cause
		want   string
	}{
		"two steps":                {[]Cause{a, b}, "[[0] [1]]"},
		"two lines of one step":    {[]Cause{a, brokenPage(Kill, "a", "y")}, "[[0 1]]"},
		"one line of two steps":    {[]Cause{a, brokenPage(Kill, "b", "x")}, "[[0 1]]"},
		"a seed that fits both":    {[]Cause{ofSeed, a, b}, "[[1 0] [2]]"},
		"only seeds":               {[]Cause{ofSeed, ofSeed}, "[[0 1]]"},
		"two races of one step":    {[]Cause{brokenPage(Race, "a", "x y"), brokenPage(Race, "a", "v w")}, "[[0] [1]]"},
		"two races with one write": {[]Cause{brokenPage(Race, "a", "x y"), brokenPage(Race, "b", "v y")}, "[[0 1]]"},
		"a race that fits both": {
			[]Cause{brokenPage(Race, "a", "x y"), brokenPage(Race, "a", ""), brokenPage(Race, "a", "v w")}, "[[0 1] [2]]",
		},
		"a seed that fits only that race": {
			[]Cause{brokenPage(Race, "a", ""), brokenPage(Race, "", ""), brokenPage(Race, "a", "v w")}, "[[2 0 1]]",
		},
		"a race without a location": {[]Cause{brokenPage(Race, "a", "x y"), brokenPage(Race, "a", "")}, "[[0 1]]"},
	} {
		indexes := []int{0, 1, 2}[:len(c.causes)]
		if got := GroupCauses(indexes, func(i int) Cause { return c.causes[i] }); fmt.Sprint(got) != c.want {
			t.Errorf("%s: the groups are %v, want %s", name, got, c.want)
		}
	}
}

func TestEntryOfAnOutageHasItsRequests(t *testing.T) {
	dropped := func(requests ...string) Cause { return Cause{Trigger: Shutdown, Outage: "signal", Harmed: requests} }
	export, deposit := dropped("export gets 500"), dropped("deposit gets 500")
	for name, c := range map[string]struct {
		entry, failure  Cause
		covers, isBroad bool
	}{
		"the same request":     {export, export, true, false},
		"another request":      {export, deposit, false, false},
		"another response":     {export, dropped("export gets no response"), false, false},
		"both were seen":       {Entries([]Cause{export, deposit})[0], deposit, true, false},
		"an older entry":       {dropped(), deposit, false, true},
		"a page, another step": {brokenPage(Kill, "a", ""), brokenPage(Kill, "b", ""), false, false},
		"a page, a seed":       {brokenPage(Kill, "a", ""), brokenPage(Kill, "", ""), true, false},
		"a seed, then a step":  {Entries([]Cause{brokenPage(Kill, "", ""), brokenPage(Kill, "b", "")})[0], brokenPage(Kill, "b", ""), true, false},
		"a page, older":        {brokenPage(Kill, "", ""), brokenPage(Kill, "b", ""), false, true},
	} {
		entry, err := ParseCause(c.entry.Signature("TestA"))
		if covers, isBroad := entry.Accepts(c.failure), entry.IsTooBroadFor(c.failure); err != nil || covers != c.covers || isBroad != c.isBroad {
			t.Errorf("%s: the entry covers it: %v, is broad: %v, error %v", name, covers, isBroad, err)
		}
	}
}

func TestWorstHarmHeadsAFinding(t *testing.T) {
	for _, c := range []struct {
		first   Trigger
		damages []Damage
		want    int
	}{
		{Race, []Damage{DirtyRead, PartialWrite, LostWrite}, 1},
		{Race, []Damage{ServerError, LostUpdate, Outage}, 2},
		{Race, []Damage{LostUpdate, ServerError, Duplicate}, 0},
		{NoFault, []Damage{WrongResponse, Outage}, 1},
		{Race, []Damage{DirtyRead, StaleCache, LostWrite}, 2},
	} {
		var group []Cause
		for _, damage := range c.damages {
			group = append(group, Cause{Trigger: c.first, Damage: damage})
		}
		if got := Worst(group); got != c.want {
			t.Errorf("%v: the worst is %d, want %d", c.damages, got, c.want)
		}
	}
}

func TestSimplerFailureHeadsARaceWithAHangUp(t *testing.T) {
	group := []Cause{
		{Trigger: Race, Damage: LostUpdate, HadHangUp: true},
		{Trigger: Race, Damage: DirtyRead},
		{Trigger: FailedCall, Damage: PartialWrite},
	}
	if got := Worst(group); got != 2 {
		t.Errorf("failure %d heads the finding, want the failed call", got)
	}
}
