package state

import (
	"fmt"
	"testing"
)

// checkDiff checks the text of the differences, and that Matches agrees.
func checkDiff(t *testing.T, m *Mask, got, want *State, says string) {
	t.Helper()
	if text := fmt.Sprint(m.Diff(got, want)); text != "["+says+"]" {
		t.Errorf("the differences are %s, want [%s]", text, says)
	}
	if m.Matches(got, want) != (says == "") {
		t.Errorf("Matches is %v for the differences [%s]", says != "", says)
	}
}

func TestTolerance(t *testing.T) {
	const a, b = `{"id":1,"to":"a","is":"sent"}`, `{"id":2,"to":"b","is":"sent"}`
	const copyOfA, failedB = `{"id":7,"to":"a","is":"sent"}`, `{"id":2,"to":"b","is":"failed"}`
	const hasFailed = `[].is in R is "failed", not "sent"`
	repeats, length := Tolerance{Repeats: []string{"R"}}, Tolerance{Fields: []string{"the answer to R"}}
	m, want := NewMask(nil), on(1, "["+a+","+b+"]")
	m.Learn(on(3, "["+copyOfA+","+b+"]"), want)
	m.Learn(on(3, `[{"id":8,"to":"b","is":"sent"},`+copyOfA+"]"), want)
	for name, c := range map[string]struct {
		Tolerance
		items, says string
	}{
		"copies":               {repeats, a + "," + b + "," + copyOfA + "," + a, ""},
		"a copy and a loss":    {repeats, a + "," + a + "," + a, `[].to in R is "a", not "b"`},
		"a stranger":           {repeats, a + "," + b + ",5", "the answer to R has 3 items, want 2; it has an extra 5"},
		"an allowed value":     {Tolerance{Values: []AllowedValue{{"is", "failed"}}}, failedB + "," + a, ""},
		"another value":        {Tolerance{Values: []AllowedValue{{"is", "lost"}}}, failedB + "," + a, hasFailed},
		"a field":              {Tolerance{Fields: []string{"[].is in R"}}, failedB + "," + a, ""},
		"another field":        {Tolerance{Fields: []string{"[].to in R"}}, failedB + "," + a, hasFailed},
		"a length":             {length, b, ""},
		"a length and a value": {length, failedB, hasFailed},
	} {
		t.Run(name, func(t *testing.T) { checkDiff(t, m.Tolerating(c.Tolerance), on(1, "["+c.items+"]"), want, c.says) })
	}
	for items, isRepeat := range map[string]bool{b + "," + copyOfA: true, b + "," + failedB: false, a + "," + a: false} {
		if d := m.Diff(on(1, "["+a+","+items+"]"), want); len(d) != 1 || d[0].IsRepeat() != isRepeat {
			t.Errorf("IsRepeat of %v is not %v", d, isRepeat)
		}
	}
}

// The name and the value of a difference are what a user types to allow it.
func TestDifferencesCanBeAllowed(t *testing.T) {
	for format, name := range map[string]string{
		`{"a":[{"n":%d}]}`: "n",
		`{"tags":[%d]}`:    "tags[]",
		`{"a.b[]":%d}`:     "a.b[]",
		"our tries: %d":    "tries",
		"<b>%d</b>":        `"b … b" in R`,
		"%d":               "the answer to R",
	} {
		m, got, want := NewMask(nil), on(1, fmt.Sprintf(format, 2)), on(1, fmt.Sprintf(format, 1))
		d := m.Diff(got, want)[0]
		if g, w, ok := d.Numbers(); d.Field.Name() != name || g != 2 || w != 1 || !ok {
			t.Errorf("%v has the name %q and the numbers %v and %v", d, d.Field.Name(), g, w)
		}
		if m.Count(got, d.Field) != 1 || m.Count(on(1, "{}"), d.Field) != 0 {
			t.Errorf("Count is wrong for %v", d.Field)
		}
		value, _ := d.Got()
		checkDiff(t, m.Tolerating(Tolerance{Values: []AllowedValue{{name, value}}}), got, want, "")
		if m = NewMask([]string{name}); !m.HasField(want, name) || m.HasField(want, "typo") {
			t.Errorf("HasField is wrong for %s", format)
		}
	}
}

func TestKeysAreNoPaths(t *testing.T) {
	const format = `{"a.b":%d,"a":{"b":%d},"c[]":%d}`
	m, want := NewMask(nil), on(1, fmt.Sprintf(format, 1, 1, 1))
	m.Learn(on(3, fmt.Sprintf(format, 2, 1, 1)), want)
	if d := m.Diff(on(1, fmt.Sprintf(format, 3, 2, 2)), want); len(d) != 2 || d[1].Field.InList() {
		t.Errorf("the differences are %v, want b of a, and c[] outside of a list", d)
	}
}

func TestComparedValues(t *testing.T) {
	for format, want := range map[string]int{
		"%s\n": 0, `{"a":"%s"}`: 0, `{"a":"%s","b":1}`: 1, `[{"a":"%s"}]`: 1, "code %s": 1,
	} {
		m, s := NewMask(nil), on(1, fmt.Sprintf(format, "x"))
		m.Learn(on(3, fmt.Sprintf(format, "y")), s)
		if got := m.ComparedValues(s, "R"); got != want {
			t.Errorf("%q has %d compared values, want %d", format, got, want)
		}
	}
}

func TestColumnsHaveNamesAndNumbers(t *testing.T) {
	table := func(rows ...[]string) *State {
		value := Table(rows, func([]string) []string { return []string{"name", "stock"} })
		return &State{Answers: []Answer{{Read: "R", Value: value}}}
	}
	m, got, want := NewMask(nil), table([]string{"lamp", "7"}), table([]string{"lamp", "9"})
	checkDiff(t, m, got, want, "[].stock in R is 7, not 9")
	checkDiff(t, m, table(), want, `the answer to R has 0 items, want 1; it lacks {name: "lamp", stock: 9}`)
	for _, name := range []string{"stock", "1"} {
		checkDiff(t, NewMask([]string{name}), got, want, "")
		checkDiff(t, m.Tolerating(Tolerance{Fields: []string{"[]." + name + " in R"}}), got, want, "")
		if text, _ := Find(got.Answers[0].Value, "0."+name); text != "7" {
			t.Errorf("column %s is %q, want 7", name, text)
		}
	}
}
