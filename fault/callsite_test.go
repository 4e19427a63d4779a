package fault

import (
	"strings"
	"testing"

	"github.com/hmdsefi/faultline/kernel"
)

func TestSitePatterns(t *testing.T) {
	stack := []kernel.Frame{
		{Function: "save", File: "/src/db/store.go", Line: 139, Offset: 3},
		{Function: "upload", File: "/src/main.go", Line: 20, Offset: 7},
	}
	for text, want := range map[string]bool{
		"*": true, "save": true, "save+3": true, "store.go:139": true, "db/store.go:139": true, "* < upload+7": true,
		"upload": false, "save+0": false, "ore.go:139": false, "save < main": false, "save < upload < main": false,
	} {
		if pattern, err := parseSite(text); err != nil || pattern.matches(stack) != want {
			t.Errorf("%q: want the match %v; the error is %v", text, want, err)
		}
	}
	for want, other := range map[string][]kernel.Frame{
		"save":            {{Function: "load"}},
		"save+3":          {{Function: "save", Offset: 4}},
		"save < upload":   {stack[0], {Function: "repair"}},
		"save < upload+7": {stack[0], {Function: "upload", Offset: 9}},
	} {
		if got := spellSite(stack, [][]kernel.Frame{stack, other}); got != want {
			t.Errorf("beside %v the site is spelled %q, want %q", other, got, want)
		}
	}
}

func TestWrongFaultsAtSites(t *testing.T) {
	for want, f := range map[string]Fault{
		"name the call in When.Site": {Kind: LoseAnswer, Target: Target{Group: "servers"}},
		"remove When.After":          {Kind: FileError, When: Trigger{Site: "save", After: true}},
		`"db.save" names no line`:    {Kind: Kill, When: Trigger{Site: "db.save"}},
		`unknown operation "send"`:   {Kind: Kill, When: Trigger{Site: "save", Op: "send"}},
		"both a site":                {Kind: Kill, When: Trigger{Site: "save", Point: "saved"}},
		"takes 503 or 429":           {Kind: TryLater, Profile: "404", When: Trigger{Site: "save"}},
	} {
		if err := (&Schedule{Faults: []Fault{f}}).Validate(); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
}

func TestTriggersMatchFilesAsFaultsDo(t *testing.T) {
	if matchesFile("*.log", "data/a.log") {
		t.Error("the trigger of an old schedule matches more files")
	}
	for pattern, want := range map[string]bool{"*.log": true, "/data/*.log": true, "/*.log": false, "*.db": false} {
		if matchesFile(Trigger{File: pattern}.spelledOut().File, "data/a.log") != want {
			t.Errorf("%q: want %v", pattern, want)
		}
	}
}

func TestDefaultCrashesFollowPackets(t *testing.T) {
	for _, r := range Default().ForPrograms() {
		for _, w := range r.Whens {
			if w.afterReceive() && w.Message == "" {
				t.Errorf("the rule %s has a trigger that no packet matches", r.name())
			}
		}
	}
}

func TestPlaceMarksSkippedLines(t *testing.T) {
	place := Place{Op: "write", Lines: []string{"a.go:1", "a.go:2", "a.go:3", "x/b.go:4"}}
	if got, want := place.String(), "the write at a.go:1 < a.go:2 < * < x/b.go:4"; got != want {
		t.Errorf("the place is %q, want %q", got, want)
	}
}
