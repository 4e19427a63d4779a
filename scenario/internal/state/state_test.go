package state

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"
)

// on returns a state that was read in the first minute of a day of January 2026.
func on(day int, body string) *State {
	began := time.Date(2026, time.January, day, 0, 0, 0, 0, time.UTC)
	return &State{Answers: []Answer{{Read: "R", Value: Parse([]byte(body))}}, Began: began, At: began.Add(time.Minute)}
}

// Each case has two reference runs, a state that is right, and a state that is wrong.
func TestLearnedComparison(t *testing.T) {
	for name, c := range map[string]struct{ first, second, right, wrong, says string }{
		"order": {`[1,2]`, `[1,2]`, `[2,1]`, `[1,2,2]`, "the answer to R has 3 items, want 2; it has an extra 2"},
		"empty": {`{"a":null}`, `{"a":null}`, `{"a":[],"b":""}`, `{"a":0}`, "a in R is 0, not absent"},
		"a large item": {`[]`, `[]`, `null`, `[{"a":0,"b":0,"c":0,"d":0,"e":0,"name":"x"}]`,
			`the answer to R has 1 item, want 0; it has an extra {name: "x", a: 0, b: 0, c: 0, d: 0, e: 0}`},
		"ignored lines": {"go_a 1\ncargo_b 1\n", "cargo_b 1\n", "# go_c\ngo_c 2\ncargo_b 1\n", "cargo_b 2\n", `"cargo_b …" in R is "2", not "1"`},
		"metrics": {"a{job=\"j\"} 1\nb{job=\"j\"} 1\n", "a{job=\"j\"} 2\nb{job=\"j\"} 1\n",
			"a{job=\"j\"} 1.5e+07\nb{job=\"j\"} 1\n", "a{job=\"j\"} 1\nb{job=\"j\"} 2\n", `"b …" in R is "2", not "1"`},
		"large": {`9007199254740992`, `9007199254740992`, `9007199254740992`, `9007199254740993`,
			"the answer to R is 9007199254740993, not 9007199254740992"},
		"IDs": {`[{"id":1,"n":5},{"id":2,"n":6}]`, `[{"id":9,"n":6},{"id":8,"n":5}]`,
			`[{"id":1,"n":6},{"id":3,"n":5}]`, `[{"id":1,"n":5},{"id":2,"n":7}]`, "[].n in R is 7, not 6"},
		"pairs of fields": {`[{"a":1,"b":1},{"a":2,"b":2}]`, `[{"a":1,"b":1},{"a":2,"b":2}]`,
			`[{"a":2,"b":2},{"a":1,"b":1}]`, `[{"a":1,"b":2},{"a":2,"b":1}]`, "[].b in R is 2, not 1"},
		"presence": {`{"code":"x"}`, `{"code":"y"}`, `{"code":"z"}`, `{}`, `code in R is absent, not "x"`},
		"rows":     {`[["1","a"]]`, `[["7","a"]]`, `[["2","a"]]`, `[["a","1"]]`, `[].1 in R is "1", not "a"`},
		"keys":     {`{"x":{"n":1}}`, `{"y":{"n":1}}`, `{"z":{"n":1}}`, `{"x":{"n":2}}`, "[].n in R is 2, not 1"},
		"words": {"token=a\ncredit 5\n", "token=b\ncredit 5\n", "credit 5\ntoken=c\n", "token=a\ncredit 6\n",
			`"credit …" in R is "6", not "5"`},
		"a counter beside a number": {"views 5, credit 5", "views 6, credit 5", "views 9, credit 5", "views 5, credit 6",
			`"views credit …" in R is "6", not "5"`},
		"a number after a random word": {"abc 5", "xyz 5", "klm 5", "klm 6", `the answer to R is "klm 6", not "abc 5"`},
		"an extra word":                {"a\nnew\nis\n", "b\nnew\nis\n", "c\nnew\nis\n", "c\nnew\nis new\n", `an item of R is "is new", not "is"`},
		"a time in a text": {"ends 2026-02-01 00:00:01, 5s old", "ends 2026-02-03 00:00:05, 6s old",
			"ends 2026-02-01 00:00:30, 1m5s old", "ends 2026-02-08 00:00:01, 5s old",
			`"ends …" in R is "2026-02-08 00:00:01", not "2026-02-01 00:00:01"`},
		"HTML on one line": {"<ul><li>a 1</li><li>b 2</li></ul>", "<ul><li>a 1</li><li>b 2</li></ul>",
			"<ul><li>b 2</li><li>a 1</li></ul>", "<ul><li>c</li><li>a 1</li><li>b 3</li></ul>",
			`the answer to R has 5 items, want 4; it has an extra "<li>c</li>"`},
		"a wildcard beside a name": {`["x","config"]`, `["y","config"]`, `["config","z"]`, `["x","z"]`, `an item of R is "z", not "config"`},
		"times": {`"2026-02-01T00:00:01Z"`, `"2026-02-03T00:00:05Z"`, `"2026-02-01T00:00:40Z"`, `"2026-02-01T01:00:01Z"`,
			`the answer to R is "2026-02-01T01:00:01Z", not "2026-02-01T00:00:01Z"`},
		"dates":        {`2026-02-01`, `2026-02-03`, `2026-02-01`, `2026-02-02`, `the answer to R is "2026-02-02", not "2026-02-01"`},
		"milliseconds": {`1767225600000`, `1767398400000`, `1767225630000`, `1767229200000`, "the answer to R is 1767229200000, not 1767225600000"},
		"ignored":      {`{"a":{"tries":1},"retries":1}`, `{"a":{"tries":1},"retries":1}`, `{"a":{"tries":2},"retries":1}`, `{"retries":2}`, "retries in R is 2, not 1"},
	} {
		m, want := NewMask([]string{"tries", "go_*"}), on(1, c.first)
		m.Learn(on(3, c.second), want)
		if d := m.Diff(on(1, c.right), want); len(d) > 0 {
			t.Errorf("%s: a right state differs: %v", name, d)
		}
		if !m.Matches(on(1, c.right), want) || m.Matches(on(1, c.wrong), want) {
			t.Errorf("%s: Matches disagrees with Diff", name)
		}
		if got := fmt.Sprint(m.Diff(on(1, c.wrong), want)); got != "["+c.says+"]" {
			t.Errorf("%s: the differences are %s, want %s", name, got, c.says)
		}
	}
}

func TestLongTextsAreShownWhereTheyDiffer(t *testing.T) {
	ending := func(word string) *State { return on(1, `{"text":"`+strings.Repeat("ü", 200)+word+`"}`) }
	got := NewMask(nil).Diff(ending("old"), ending("new"))[0].Lines()
	before := `"…` + strings.Repeat("ü", 30)
	want := []string{"text in R differs", "  got  " + before + `old"`, "  want " + before + `new"`}
	if !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestLostItemsAreNoCounters(t *testing.T) {
	got := NewMask(nil).ChangedNumbers(on(1, `{"hits":3,"name":"a","items":[{"n":1}]}`), on(1, `{"hits":0,"name":"b","items":[]}`))
	if want := "[hits in R]"; fmt.Sprint(got) != want {
		t.Errorf("the changed numbers are %v, want %v", got, want)
	}
}

func TestCountersInText(t *testing.T) {
	m, before, after := NewMask([]string{"errors"}), on(1, "hits 3\nerrors: 1\nitems 3\n"), on(1, "hits 0\nerrors: 0\nitems 3\n")
	for _, f := range m.ChangedNumbers(before, after) {
		m.Ignore(f)
	}
	got := fmt.Sprint(m.Diff(on(1, "hits 1\nerrors: 7\nitems 2\n"), before))
	if want := `["items …" in R is "2", not "3"]`; got != want {
		t.Errorf("the differences are %s, want %s", got, want)
	}
}

// In each case a step saves the identifier 1, and saves 2 after a gap.
func TestIdentifiersMayHaveGaps(t *testing.T) {
	for name, c := range map[string]struct{ prefix, before, after, right, wrong string }{
		"string":    {"", `[]`, `[{"id":"1","n":1}]`, `[{"id":"3","n":1}]`, `[{"id":"2","n":3}]`},
		"prefix":    {"o-", `[]`, `[{"id":"o-1"}]`, `[{"id":"o-2"}]`, `[{"id":"o-3"}]`},
		"reference": {"", `[]`, `[{"order":1}]`, `[{"order":2}]`, `[{"order":3}]`},
		"total":     {"", "orders 0\n", "orders 1\n#1\n", "orders 1\n#2\n", "orders 2\n#2\n"},
		"link":      {"/orders/", "", "see /orders/1 for 1\n", "see /orders/3 for 1\n", "see /orders/2 for 3\n"},
	} {
		saving := func(number, body string) *State {
			s := on(1, body)
			s.Values = map[string]string{"order": c.prefix + number}
			return s
		}
		m, want := NewMask(nil), saving("1", c.after)
		m.Learn(want, want)
		m.LearnIdentifier(Identifier{Name: "order", Field: "id"}, on(1, c.before), want)
		if d := m.Diff(saving("2", c.right), want); len(d) > 0 {
			t.Errorf("%s: a right state differs: %v", name, d)
		}
		if len(m.Diff(saving("2", c.wrong), want)) == 0 {
			t.Errorf("%s: a wrong state passes", name)
		}
	}
}

func TestCountedIDsMayHaveGapsButNoRepeats(t *testing.T) {
	const first = `{"no":1,"count":1,"left":70}`
	one, two := on(1, "["+first+"]"), on(1, "["+first+`,{"no":2,"count":1,"left":40}]`)
	m := NewMask(nil)
	m.LearnCountedIDs(Change{on(1, "[]"), one}, Change{one, two})
	for second, want := range map[string]string{
		`{"no":3,"count":1,"left":40}`: "",
		`{"no":1,"count":1,"left":40}`: "[].no in R is 1 in two items",
		`{"no":2,"count":2,"left":40}`: "[].count in R is 2, not 1",
		`{"no":2,"count":1,"left":10}`: "[].left in R is 10, not 40",
	} {
		if got := fmt.Sprint(m.Diff(on(1, "["+first+","+second+"]"), two)); got != "["+want+"]" {
			t.Errorf("with %s the differences are %s, want %s", second, got, want)
		}
	}
}

func TestCountersAmongNamesAndValues(t *testing.T) {
	for name, format := range formats {
		if !strings.HasPrefix(name, "pairs") {
			continue
		}
		t.Run(name, func(t *testing.T) {
			show := func(noise, hits, total int) *State {
				return on(1, format([]row{{name: "hits", total: hits, noise: noise}, {name: "total", total: total}}))
			}
			m, want := NewMask(nil), show(11, 1, 70)
			m.Learn(show(12, 1, 70), want)
			reset := m.ChangedNumbers(want, show(13, 0, 70))
			if len(reset) != 1 || m.Diff(show(14, 2, 70), want)[0].Field != reset[0] {
				t.Fatalf("the changed numbers are %v, want the field of the hits", reset)
			}
			if m.Count(want, reset[0]) != 1 || m.Count(on(1, ""), reset[0]) != 0 {
				t.Errorf("Count is wrong for %v", reset[0])
			}
			m.Ignore(reset[0])
			checkDiff(t, m, show(15, 0, 70), want, "")
			if m.Matches(show(15, 0, 35), want) {
				t.Error("a wrong total passes")
			}
		})
	}
}
