package state

import (
	"fmt"
	"strings"
	"testing"
	"time"
)

// answering returns a state with one read. A body such as "!404" is a problem, and ' stands for ".
func answering(body string) *State {
	began := time.Date(2026, time.January, 1, 0, 0, 0, 0, time.UTC)
	a := Answer{Read: "R", Value: Parse([]byte(strings.ReplaceAll(body, "'", `"`)))}
	if problem, ok := strings.CutPrefix(body, "!"); ok {
		a = Answer{Read: "R", Problem: problem, IsOutage: problem == "500"}
	}
	return &State{Answers: []Answer{a}, Began: began, At: began.Add(time.Minute)}
}

func TestDiffUpgraded(t *testing.T) {
	const (
		oldBooks = `[{'t':'a','p':1,'c':'eur','x':1},{'t':'b','p':2,'c':'eur','x':1}]`
		bookA    = `{'t':'a','p':1,'c':'EUR','s':'web'}`
		bookB    = `{'t':'b','p':2,'c':'EUR','s':'web'}`
		books    = `[` + bookA + `,` + bookB + `]`
		oldPage  = `<table><tr><th>Name</th><th>Size</th></tr><tr><td>a</td><td>5</td></tr></table>`
		page     = `<table><tr><th>Name</th><th>By</th><th>Size</th></tr>` +
			`<tr><td class=n>a</td><td>me</td><td class=n>5</td></tr></table>`
		oldLines, lines = "atlas 12 eur\nprimer 7 eur\n", "atlas 12 EUR web\nprimer 7 EUR web\n"
	)
	edit := func(text string, changes ...string) string { return strings.NewReplacer(changes...).Replace(text) }
	for _, c := range []struct{ name, old, fresh, got, wrong, isNew string }{
		{"like a fresh install", oldBooks, books, books, "", ""},
		{"each row like another release", oldBooks, books, strings.Replace(books, "EUR", "eur", 1), "", ""},
		{"new field", oldBooks, books, edit(books, "web", "unknown"), "", "[].s in R"},
		{"like neither", oldBooks, books, edit(books, ":2", ":200"), "[].p in R is 200", ""},
		{"changed field like neither", oldBooks, books, edit(books, "EUR", ""), "[].c in R", ""},
		{"swapped values", oldBooks, books, edit(books, ":1", ":2", ":2", ":1"), "in R", ""},
		{"lost row", oldBooks, books, `[` + bookA + `]`, "it lacks", ""},
		{"lost rows", oldBooks, books, `null`, "it lacks", ""},
		{"copied row", oldBooks, books, edit(books, bookB, bookB+","+bookB), "an extra", ""},
		{"empty field is filled", `{'a':''}`, `{'a':''}`, `{'a':'x'}`, "a in R", ""},
		{"no new default row", `[{'n':'a'}]`, `[{'n':'all'},{'n':'a'}]`, `[{'n':'a'}]`, "", ""},
		{"both default rows", `[{'n':'old'}]`, `[{'n':'new'}]`, `[{'n':'old'},{'n':'new'}]`, "", ""},
		{"only the new default row", `[{'n':'a'}]`, `[{'n':'all'},{'n':'a'}]`, `[{'n':'all'}]`, "it lacks", ""},
		{"only the old default row", `[{'n':'all'},{'n':'a'}]`, `[{'n':'a'}]`, `[{'n':'all'}]`, "[].n", ""},
		{"new envelope", `[{'n':7}]`, `{'items':[{'n':7}]}`, `{'items':[{'n':0}]}`, "items[].n", ""},
		{"renamed list", `{'books':[{'n':'a'}]}`, `{'items':[{'n':'a'}]}`, `{'items':[]}`, "it lacks", ""},
		{"value becomes a list", `{'tag':'a'}`, `{'tags':['a']}`, `{'tags':[]}`, "tags in R", ""},
		{"another flag", `{'legacy':true}`, `{'checked':true}`, `{'checked':false}`, "", "checked in R"},
		{"new read", "!404", `{'n':1}`, `{'n':0}`, "", "n in R"},
		{"new read fails", "!404", `{'n':1}`, "!500", "500", ""},
		{"item is gone", `{'n':1}`, `{'n':1}`, "!404", "404", ""},
		{"new column", oldPage, page, edit(page, ">me<", ">nobody<"), "", "By in R"},
		{"moved column", oldPage, page, edit(page, ">5<", ">0<"), "Size in R", ""},
		{"new word", oldLines, lines, edit(lines, "web", "unknown"), "", "R"},
		{"wrong word", oldLines, lines, edit(lines, "12", "0"), "R is", ""},
		{"lost line", oldLines, lines, "atlas 12 EUR web\n", "it lacks", ""},
	} {
		m, old := NewMask(nil), answering(c.old)
		got := m.DiffUpgraded(answering(c.got), Releases{old, answering(c.fresh), m.FieldsOf(old)})
		if !tells(got.Wrong, c.wrong) || !tells(got.New, c.isNew) {
			t.Errorf("%s: got wrong %v and new %v, want %q and %q", c.name, got.Wrong, got.New, c.wrong, c.isNew)
		}
	}
}

// tells reports whether differences have a text, or are empty for "".
func tells(differences []Difference, text string) bool {
	return (len(differences) == 0) == (text == "") && strings.Contains(fmt.Sprint(differences), text)
}

func TestRewritten(t *testing.T) {
	const before = `{'at':'2026-01-01T00:00:01Z','key':'kfjrhd'}`
	m := NewMask(nil)
	m.Learn(answering(before), answering(`{'at':'2026-01-01T00:00:09Z','key':'pqmzxw'}`))
	for after, want := range map[string]string{
		before: "",
		`{'at':'2026-01-01T00:00:04Z','key':'kfjrhd'}`:      "at in R",
		`{'at':'2026-01-01T00:00:01Z','key':'wuebcn'}`:      "key in R",
		`{'at':'2026-01-01T01:00:01+01:00','key':'****hd'}`: "",
		`{'at':1767225601,'key':'key_kfjrhd'}`:              "",
	} {
		if got := m.Rewritten(answering(before), answering(after)); !tells(got, want) {
			t.Errorf("%s: got %v, want %q", after, got, want)
		}
	}
}
