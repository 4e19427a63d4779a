package state

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"
)

func TestBrokenPagesLoseNothing(t *testing.T) {
	parts := strings.Split("<tr>|<th>|</tr>|<td>|</td>|<LI a=b>|</li>|<ul>|</ul>|<table>|</table>|<p>|</div>|<item/>|"+
		"<article>|<script>|</script>|<style>|<!--|-->|<![CDATA[|<|</|>|<a b='|'|=|&|x|\xff|\n| ", "|")
	squeezed := func(text string) string { return strings.Join(strings.Fields(text), "") }
	random := rand.New(rand.NewPCG(1, 1))
	for range 2000 {
		page := "<html>"
		for range random.IntN(40) {
			page += parts[random.IntN(len(parts))]
		}
		var kept strings.Builder
		for _, line := range flattened(itemsOf(Parse([]byte(page)))) {
			kept.WriteString(textOf(line))
		}
		if squeezed(kept.String()) != squeezed(page) {
			t.Fatalf("the page %q has become %q", page, kept.String())
		}
	}
}

func TestPages(t *testing.T) {
	table := func(rows ...string) string {
		page := "<table>\n"
		for _, row := range rows {
			page += "<tr>\n<td>" + strings.ReplaceAll(row, " ", "</td>\n<td>") + "</td>\n"
		}
		return page + "</table>"
	}
	for name, c := range map[string]struct{ first, second, got, want string }{
		"a random cell": {table("17 70"), table("52 70"), table("70 35"), `"td … td" in R is "35", not "70", in column 2`},
		"the wrong row": {table("ann a 1", "bob b 2"), table("bob b 2", "ann a 1"), table("ann a 2", "bob b 1"),
			`"td … td" in R is "2", not "1", in column 3`},
		"a lost row": {table("ann 1", "bob 2"), table("ann 1", "bob 2"), table("ann 1"),
			`the answer to R has 3 items, want 4; it lacks "bob 2"`},
		"numbered rows in any order": {table("1 a", "2 b", "3 c"), table("1 b", "2 a", "3 c"), table("1 c", "2 b", "3 a"), ""},
		"names and values": {table("uptime 5", "total 70"), table("uptime 6", "total 70"), table("uptime 70", "total 35"),
			`"td … td" in R for "total" is "35", not "70"`},
		"a nonce": {`<style nonce="x/1"></style><p>a`, `<style nonce="y/1"></style><p>a`, `<style nonce="a/p"></style><p>a`, ""},
		"a token": {`<p><a b="AAAAAAAAAAAAAAAAAAAAAA==">`, `<p><a b="BBBBBBBBBBBBBBBBBBBBBB==">`,
			`<p><a b="/p/CCCCCCCC&#43;a/CCCCCCCC==">`, ""},
	} {
		t.Run(name, func(t *testing.T) {
			m := NewMask(nil)
			m.Learn(on(3, c.second), on(1, c.first))
			checkDiff(t, m, on(1, c.got), on(1, c.first), c.want)
		})
	}
}

func TestCellsUnderHeadings(t *testing.T) {
	const head = "<table><thead><tr><th>ID</th><th>Size</th><th>Price</th><th><b>Status</b></th></tr></thead><tbody>"
	const row = `<tr><td><a href="/%s">%[1]s</a></td><td>3</td><td>%d</td><td class="%s">%[3]s</td></tr>`
	for layout, between := range map[string]string{"one line": "", "a line each": "\n"} {
		t.Run(layout, func(t *testing.T) {
			page := func(id string, price int, status string) *State {
				return on(1, strings.ReplaceAll(head+fmt.Sprintf(row, id, price, status), "</td>", "</td>"+between))
			}
			want := page("abc", 5, "done")
			learned := func(ignored ...string) *Mask {
				m := NewMask(ignored)
				m.Learn(page("def", 5, "done"), want)
				return m
			}
			const hasFailed, costsMore = `Status in R is "failed", not "done"`, `Price in R is "6", not "5"`
			m, got := learned(), page("ghi", 6, "failed")
			checkDiff(t, m, got, want, costsMore+" "+hasFailed)
			checkDiff(t, learned("Status"), got, want, costsMore)

			d := m.Diff(got, want)[1]
			value, isScalar := d.Got()
			if d.Field.Name() != "Status" || value != "failed" || !isScalar {
				t.Errorf("the name is %q, and the value %q", d.Field.Name(), value)
			}
			allowing := m.Tolerating(Tolerance{Values: []AllowedValue{{"Status", "failed"}}})
			checkDiff(t, allowing, got, want, costsMore)
			checkDiff(t, allowing, page("ghi", 5, "lost"), want, `Status in R is "lost", not "done"`)
			if !m.HasField(want, "Status") {
				t.Error("the heading names no field")
			}
		})
	}
}

func TestATextWithRandomWordsCannotBeAllowed(t *testing.T) {
	m, want := NewMask(nil), on(1, "abc is done")
	m.Learn(on(3, "def is done"), want)
	if text, isScalar := m.Diff(on(1, "ghi is lost"), want)[0].Got(); isScalar {
		t.Errorf("%q is offered as a value", text)
	}
}
