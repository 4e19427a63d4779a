package state

import (
	"fmt"
	"testing"
)

// saving returns a state with pairs of names and saved values.
func saving(body string, pairs ...string) *State {
	s := on(1, body)
	s.Values = map[string]string{}
	for i := 0; i < len(pairs); i += 2 {
		s.Values[pairs[i]] = pairs[i+1]
	}
	return s
}

func TestReferencesAreFollowed(t *testing.T) {
	ids := map[string][6]string{ // two for each of three runs
		"random":   {"3fa85f64-57", "c9bf9e57-16", "7c9e6679-7a", "a8098c1a-f8", "16fd2706-8b", "e4eaaaf2-d1"},
		"letters":  {"abc", "def", "ghi", "jkl", "mno", "pqr"},
		"sequence": {"1", "2", "1001", "1002", "4", "5"},
	}
	for place, format := range map[string]string{
		"member": `{"default":"%s","n":2}`,
		"key":    `{"%s":{"n":2}}`,
		"link":   `<a href="/cards/%s?edit">has 2</a>`,
		"text":   "Your card is %s.\nYou have 2\n",
	} {
		for kind, id := range ids {
			for _, prefix := range []string{"", "/cards/"} {
				run := func(n, shown int) *State {
					return saving(fmt.Sprintf(format, id[2*n+shown]), "old", prefix+id[2*n], "new", prefix+id[2*n+1])
				}
				m, want := NewMask(nil), run(0, 1)
				m.Learn(run(1, 1), want)
				lost, raced := run(2, 1), run(2, 0)
				delete(lost.Values, "new")
				raced.OtherValues = map[string]string{"old": raced.Values["new"], "new": raced.Values["old"]}
				for _, right := range []*State{run(2, 1), lost, raced} {
					if d := m.Diff(right, want); len(d) > 0 {
						t.Errorf("%s, %s%s: a right state differs: %v", place, prefix, kind, d)
					}
				}
				if m.Matches(run(2, 0), want) {
					t.Errorf("%s, %s%s: a reference to the wrong card passes", place, prefix, kind)
				}
			}
		}
	}
}

func TestARandomPickIsNotFollowed(t *testing.T) {
	run := func(x, y, featured, last string) *State {
		return saving(fmt.Sprintf(`{"featured":%q,"last":%q}`, featured, last), "x", x, "y", y)
	}
	m, want := NewMask(nil), run("aaaaaa", "bbbbbb", "aaaaaa", "bbbbbb")
	m.Learn(run("cccccc", "dddddd", "dddddd", "dddddd"), want)
	checkDiff(t, m, run("eeeeee", "ffffff", "ffffff", "eeeeee"), want, "last in R has {{x}}, want {{y}}")
}

// A step saves the ID 1. After a gap it saves 2, or loses that answer.
func TestGapsInEachForm(t *testing.T) {
	for _, id := range []string{"%d", "ORD-2026-%04d"} {
		for _, format := range []string{
			`{"orders":[{"id":"%[1]s"}],"last_order":"%[2]s"}`,
			`{"orders":{"%[1]s":{"at":"%[3]s"}},"payments":[{"for":"%[2]s"}]}`,
			`{"orders":[{"id":"%[1]s"}],"mails":["see /orders/%[2]s"]}`,
		} {
			run := func(own, reference int, random string) *State {
				saved := fmt.Sprintf(id, own)
				return saving(fmt.Sprintf(format, saved, fmt.Sprintf(id, reference), random), "order", saved)
			}
			m, want := NewMask(nil), run(1, 1, "a")
			m.Learn(run(1, 1, "b"), want)
			m.LearnIdentifier(Identifier{Name: "order", Field: "$.id"}, on(1, "{}"), want)
			right, wrong := run(2, 2, "c"), run(2, 3, "c")
			for range 2 {
				checkDiff(t, m, right, want, "")
				if m.Matches(wrong, want) {
					t.Errorf("%s passes", Show(wrong.Answers[0].Value))
				}
				right.Values, wrong.Values = nil, nil
			}
		}
	}
}

func TestAQuantityIsNoReference(t *testing.T) {
	none, one := on(1, "[]"), saving(`[{"id":1,"n":1}]`, "order", "1")
	m := NewMask(nil)
	m.LearnIdentifier(Identifier{Name: "order", Field: "id"}, none, one)
	m.LearnCountedIDs(Change{none, one}, Change{one, saving(`[{"id":1,"n":1},{"id":2,"n":1}]`, "order", "2")})
	checkDiff(t, m, saving(`[{"id":2,"n":1}]`, "order", "2"), one, "")
	checkDiff(t, m, saving(`[{"id":2,"n":2}]`, "order", "2"), one, "[].n in R is 2, not 1")
}
