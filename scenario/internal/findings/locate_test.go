package findings

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/internal/finding"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/kernel/fact"
	"github.com/hmdsefi/faultline/simgo"
)

// parseAccesses reads lines such as "1 r users/7 db:1 api:2": the request, r or w, the table with an
// optional row, and the stack. The table "cache" is a key of Redis, and R loads a whole row.
func parseAccesses(text string) (all accesses) {
	for line := range strings.SplitSeq(text, ",") {
		words := strings.Fields(line)
		table, row, _ := strings.Cut(words[2], "/")
		all = append(all, access{
			Access:    fact.Access{Changes: words[1] == "w", Objects: []fact.Object{{Name: table, Part: row}}},
			by:        actor{task: int(words[0][0])},
			lines:     words[3:],
			at:        kernel.Time(len(all)),
			read:      "GET /",
			isCommand: table == "cache",
			loadsRow:  words[1] == "R",
		})
	}
	return all
}

func placesOf(l finding.Location) string {
	var places []string
	for _, line := range l.Lines() {
		places = append(places, line.Place)
	}
	return strings.Join(places, " ")
}

func TestLocationOfAStaleRead(t *testing.T) {
	for name, c := range map[string]struct{ accesses, want string }{
		"in the handler":   {"1 r t api:1, 2 w t x:1, 1 w t api:2", "api:1 api:2"},
		"through helpers":  {"1 r t db:1 svc:1 api:1, 2 w t x:1, 1 w t db:2 svc:2 api:1", "svc:1 svc:2 db:1 db:2"},
		"a cut stack":      {"1 r t db:1 svc:1 api:1, 2 w t x:1, 1 w t db:2 y:1 svc:2", "svc:1 svc:2 db:1 db:2"},
		"past a wrapper":   {"1 r t log:1 db:1 api:1, 2 w t x:1, 1 w u log:1 db:2 api:2", "api:1 api:2 db:1 db:2"},
		"the right row":    {"1 r t/a api:1, 1 r t/b api:2, 2 w t/b x:1, 1 w u api:3", "api:2 api:3"},
		"after a check":    {"1 r t api:1, 1 R t api:2, 2 w t x:1, 1 w t api:3", "api:2 api:3"},
		"a read afterward": {"2 w t x:1, 1 r t api:1, 1 w t api:2", ""},
		"a second read":    {"1 r t api:1, 2 w t x:1, 1 r t api:1, 1 w t api:2", ""},
	} {
		all, got := parseAccesses(c.accesses), ""
		if stale, ok := all.clearestStaleRead(); ok {
			got = placesOf(all.between(side{stack: stale.read.lines}, side{stack: stale.write.lines}))
		}
		if got != c.want {
			t.Errorf("%s: the location is %q, want %q", name, got, c.want)
		}
	}
}

func TestLocationOfAStaleCache(t *testing.T) {
	const fill = "1 r t db:1 list:1, 1 w cache redis:1 list:2, 2 w t db:2 order:1, "
	for rest, want := range map[string]string{
		"3 r cache list:0": "db:2 list:2",
		"2 w cache redis:2 order:2, 3 r cache list:0": "",
	} {
		f := new(inquiry)
		f.Cause.Damage, f.Cause.Fields = finding.StaleCache, []string{"stock in GET /"}
		if f.blameCache(parseAccesses(fill + rest)); placesOf(f.Location) != want {
			t.Errorf("after %q the location is %q, want %q", rest, placesOf(f.Location), want)
		}
	}
}

func TestWhichLinesReturnTheirError(t *testing.T) {
	for code, want := range map[string]bool{
		"return call()":                                                          true,
		"_, err := call()\nreturn wrap(err)":                                     true,
		"if err := call(); err != nil {\nreturn err }":                           true,
		"err := call()\nif err != nil { return errInternal }":                    true,
		"_ = call()\nreturn nil":                                                 false,
		"err := call()\nif err != nil { log(err) }":                              false,
		"err := call()\nif err != nil { if late { return nil }; return err }":    false,
		"defer func() { err = call()\nif err != nil { err = e } }()\nreturn err": false,
	} {
		file := filepath.Join(t.TempDir(), "a.go")
		if err := os.WriteFile(file, []byte("package a\nfunc f() error {\n"+code+"\n}"), 0o600); err != nil {
			t.Fatal(err)
		}
		if s := statementAt(file + ":3"); s.Stmt == nil || s.returnsError() != want {
			t.Errorf("%q returns its error: %v", code, !want)
		}
	}
}

func TestErrorOfAnExit(t *testing.T) {
	for output, want := range map[string]string{
		"starting\n2001/02/03 04:05:06 version 7 is dirty":             "version # is dirty",
		`{"time":"2001-02-03T04:05:06.5Z","msg":"no index"}`:           `{"time":"#","msg":"no index"}`,
		"FATAL no index\nmain.open\n\t/a.go:3\nmain.main\n\t/a.go:9\n": "FATAL no index",
	} {
		var logs []artifact.LogLine
		for line := range strings.SplitSeq(output, "\n") {
			logs = append(logs, artifact.LogLine{Text: line})
		}
		logs = append(logs, artifact.LogLine{Time: 1, Text: "starting again"})
		if got := stableError(lastWords(logs, simgo.Exit{})); got != want {
			t.Errorf("%q has the error %q, want %q", output, got, want)
		}
	}
}

func TestWindowOfARace(t *testing.T) {
	// Each character is a visit. A stall fails at x, and has failed first at X.
	for visits, want := range map[string]string{
		"..X.":        "2 2 true",
		"x.xXxx.x":    "2 5 true",
		"xXx":         "0 2 true",
		".Xxxxxxxxxx": "1 9 false",
	} {
		fails := func(i int) bool { return visits[i] != '.' }
		if got := fmt.Sprint(windowAround(strings.Index(visits, "X"), len(visits), fails)); got != want {
			t.Errorf("%s has the window %s, want %s", visits, got, want)
		}
	}
}

func TestRaceWithoutAHoldIsAtTheLongestPause(t *testing.T) {
	at := func(goroutine int, time kernel.Time) visit { return visit{goroutine: goroutine, resumes: time} }
	own, overtaken := aroundLongestPause([]visit{at(1, 1), at(1, 2), at(2, 40), at(2, 41), at(1, 50), at(1, 51)})
	if len(own) != 4 || overtaken != 2 {
		t.Errorf("got visit %d of %v, want the third visit of goroutine 1", overtaken, own)
	}
}

func TestPartitionBlamesNoFile(t *testing.T) {
	all := parseAccesses("1 w state store.go:7")
	all[0].isFile = true
	for isPartition, want := range map[bool]string{false: "store.go:7", true: ""} {
		f := &inquiry{facts: facts{IsPartition: isPartition}}
		if f.locateWrites(all, all); f.Location.At.Place != want {
			t.Errorf("with IsPartition=%v the location is %q, want %q", isPartition, f.Location.At.Place, want)
		}
	}
}
