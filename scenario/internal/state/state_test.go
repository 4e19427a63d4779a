package state

import (
	"fmt"
	"slices"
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
		"order": {`[1,2]`, `[1,2]`, `[2,1]`, `[1,2,2]`, "the answer to R has 3 items, not 2; it has an extra 2"},
		"empty": {`{"a":null}`, `{"a":null}`, `{"a":[],"b":""}`, `{"a":0}`, "a in R is 0, not absent"},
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
			`[] in R is "credit 6", not "credit 5"`},
		"a wildcard beside a name": {`["x","config"]`, `["y","config"]`, `["config","z"]`, `["x","z"]`, `[] in R is "z", not "config"`},
		"times": {`"2026-02-01T00:00:01Z"`, `"2026-02-03T00:00:05Z"`, `"2026-02-01T00:00:40Z"`, `"2026-02-01T01:00:01Z"`,
			`the answer to R is "2026-02-01T01:00:01Z", not "2026-02-01T00:00:01Z"`},
		"dates":        {`2026-02-01`, `2026-02-03`, `2026-02-01`, `2026-02-02`, `the answer to R is "2026-02-02", not "2026-02-01"`},
		"milliseconds": {`1767225600000`, `1767398400000`, `1767225630000`, `1767229200000`, "the answer to R is 1767229200000, not 1767225600000"},
		"ignored":      {`{"a":{"tries":1},"retries":1}`, `{"a":{"tries":1},"retries":1}`, `{"a":{"tries":2},"retries":1}`, `{"retries":2}`, "retries in R is 2, not 1"},
	} {
		m, want := NewMask([]string{"tries"}), on(1, c.first)
		m.Learn(on(3, c.second), want)
		if d := m.Diff(on(1, c.right), want); len(d) > 0 {
			t.Errorf("%s: a right state differs: %v", name, d)
		}
		if got := fmt.Sprint(m.Diff(on(1, c.wrong), want)); got != "["+c.says+"]" {
			t.Errorf("%s: the differences are %s, want %s", name, got, c.says)
		}
	}
}

func TestLostItemsAreNoCounters(t *testing.T) {
	got := NewMask(nil).ChangedNumbers(on(1, `{"hits":3,"name":"a","items":[{"n":1}]}`), on(1, `{"hits":0,"name":"b","items":[]}`))
	if want := []Field{{"R", "hits"}}; !slices.Equal(got, want) {
		t.Errorf("the changed numbers are %v, want %v", got, want)
	}
}

func TestFind(t *testing.T) {
	value := Parse([]byte(`{"items":[{"id":7}],"rows":[["a"]]}`))
	for path, want := range map[string]string{"items.0.id": "7", "items[0].id": "7", "rows.0.0": "a", "items.1.id": "", "items": ""} {
		if got, ok := Find(value, path); got != want || ok != (want != "") {
			t.Errorf("%s is %q (%v), want %q", path, got, ok, want)
		}
	}
}
