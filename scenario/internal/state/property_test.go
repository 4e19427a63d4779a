package state

import (
	"encoding/base64"
	"encoding/binary"
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"
)

// order has the steady values of an item.
type order struct {
	name  string
	total int
	days  int // until it is due
}

// row is an order as one run shows it.
type row struct {
	id, name string
	total    int
	due      string
	noise    int
}

// listing returns a format that prints each row with the arguments id, name, total, due and noise.
func listing(begin, item, separator, end string) func([]row) string {
	return func(rows []row) string {
		var items []string
		for _, r := range rows {
			items = append(items, fmt.Sprintf(item, r.id, r.name, r.total, r.due, r.noise))
		}
		return begin + strings.Join(items, separator) + end
	}
}

var jsonList = listing("[", `{"id":%q,"name":%q,"total":%d,"due":%q,"noise":%d}`, ",", "]")

// namesAndValues returns a format in which the totals and the noise share a column.
func namesAndValues(begin, pair, separator, end string) func([]row) string {
	return func(rows []row) string {
		items := []string{fmt.Sprintf(pair, "noise", rows[0].noise)}
		for _, r := range rows {
			items = append(items, fmt.Sprintf(pair, r.name, r.total))
		}
		return begin + strings.Join(items, separator) + end
	}
}

var formats = map[string]func([]row) string{
	"JSON":        jsonList,
	"JSON rows":   listing("[", `[%q,%q,%d,%q,%d]`, ",", "]"),
	"JSON by ID":  listing("{", `%q:{"name":%q,"total":%d,"due":%q,"noise":%d}`, ",", "}"),
	"NDJSON":      listing("", `{"id":%q,"name":%q,"total":%d,"due":%q,"noise":%d}`, "\n", "\n"),
	"CSV":         listing("name,total,due,noise,id\n", "%[2]s,%d,%q,%d,%[1]s", "\n", "\n"),
	"YAML":        listing("", "- id: %s\n  name: %s\n  total: %d\n  due: %s\n  noise: %d", "\n", "\n"),
	"text":        listing("", "Order %s of a %s costs you %d and is due %s (seen by %d)", "\n", "\n"),
	"XML":         listing("<all>", `<item id="%s"><n>%s</n><sum>%d</sum><due>%s</due><x>%d</x></item>`, "", "</all>"),
	"table":       listing("<table>", "<tr>\n<td>%s</td>\n<td>%s</td>\n<td>%d</td>\n<td>%s</td>\n<td>%d</td>\n</tr>", "", ""),
	"headings":    listing("<table><tr><th>a<th>b<th>c<th>d<th>e", "<tr><td>%s<td>%s<td>%d<td>%s<td>%d", "", "</table>"),
	"dense table": listing("<table>", "<tr><td>%s</td><td>%s</td><td>%d</td><td>%s</td><td>%d</td></tr>", "", "</table>"),

	"pairs in JSON":    namesAndValues("[", `{"name":%q,"value":%d}`, ",", "]"),
	"pairs of strings": namesAndValues("[", `[%q,"%d"]`, ",", "]"),
	"pairs in YAML":    namesAndValues("", "- name: %s\n  value: %d", "\n", "\n"),
	"pairs in HTML":    namesAndValues("<dl>\n", "<dt>%s</dt>\n<dd>%d</dd>", "\n", "\n</dl>"),
	"pairs in divs":    namesAndValues("", `<div class="a"><div>%s</div><div class="b">%d</div></div>`, "", ""),
	"pairs in a table": namesAndValues("<table>", "<tr><th>%s</th><td>%d</td></tr>", "", "</table>"),
	"pairs in metrics": namesAndValues("", "sum{of=%q} %d", "\n", "\n"),

	"base64": func(rows []row) string {
		return fmt.Sprintf(`{"data":%q}`, base64.StdEncoding.EncodeToString([]byte(jsonList(rows))))
	},
	"protobuf": func(rows []row) (message string) {
		number := func(tag byte, n int) string { return string(binary.AppendUvarint([]byte{tag}, uint64(n))) }
		text := func(field byte, s string) string { return number(field<<3|2, len(s)) + s }
		for _, r := range rows {
			message += text(1, text(1, r.id)+text(2, r.name)+number(3<<3, r.total)+text(4, r.due)+number(5<<3, r.noise))
		}
		return message
	},
}

var idForms = []func(*rand.Rand) string{
	func(r *rand.Rand) string { return strconv.Itoa(1e6 + r.IntN(9e6)) },
	func(r *rand.Rand) string { return fmt.Sprintf("ORD-2026-%06d", r.IntN(1e6)) },
	func(r *rand.Rand) string {
		return fmt.Sprintf("%08x-%04x-%016x", r.Uint32(), r.IntN(1<<16), r.Uint64())
	},
	func(r *rand.Rand) string { return strconv.FormatUint(r.Uint64(), 36) },
}

var timeLayouts = []string{
	time.RFC3339, time.DateTime, time.DateOnly, time.RFC1123, time.UnixDate, "02.01.2006", "01/02/2006", "02/01/2006",
	"2006/01/02 15:04:05", "02.01.2006 15:04", "Jan 2, 2006 at 3:04 PM", "02-Jan-2006", "2 January 2006",
}

// shop shows orders with random IDs and times, in a random order.
type shop struct {
	*rand.Rand
	format func([]row) string
	newID  func(*rand.Rand) string
	layout string
}

func (s shop) show(day int, orders []order) *State {
	var rows []row
	for _, o := range orders {
		due := time.Date(2026, time.January, day+o.days, 0, 0, s.IntN(60), 0, time.UTC)
		rows = append(rows, row{s.newID(s.Rand), o.name, o.total, due.Format(s.layout), 1000 + s.IntN(1e6)})
	}
	first := rows[0].id
	s.Shuffle(len(rows), func(i, j int) { rows[i], rows[j] = rows[j], rows[i] })
	state := on(day, s.format(rows))
	state.Values = map[string]string{"first": first}
	return state
}

func TestOnlySteadyValuesCount(t *testing.T) {
	for name, format := range formats {
		t.Run(name, func(t *testing.T) {
			for seed := range 2 * len(timeLayouts) {
				random := rand.New(rand.NewPCG(uint64(seed), 0))
				s := shop{random, format, idForms[seed%len(idForms)], timeLayouts[seed%len(timeLayouts)]}
				if err := s.check(!strings.HasPrefix(name, "pairs")); err != nil {
					t.Fatalf("seed %d: %v", seed, err)
				}
			}
		})
	}
}

func (s shop) check(showsWholeRows bool) error {
	var orders []order
	for _, name := range []string{"lamp", "desk", "chair", "shelf", "rug"}[:1+s.IntN(5)] {
		orders = append(orders, order{name, s.IntN(20), s.IntN(60)})
	}
	m, want := NewMask(nil), s.show(1, orders)
	m.Learn(s.show(3, orders), want)
	m.Learn(s.show(1, orders), want)
	if d := m.Diff(s.show(1, orders), want); len(d) > 0 {
		return fmt.Errorf("a right state differs: %v", d)
	}
	changed := func(change func(*order)) *State {
		others := slices.Clone(orders)
		change(&others[s.IntN(len(others))])
		return s.show(1, others)
	}
	wrong := map[string]*State{
		"name":  changed(func(o *order) { o.name = "sofa" }),
		"total": changed(func(o *order) { o.total++ }),
		"count": s.show(1, append(orders, orders[0])),
	}
	if showsWholeRows {
		wrong["date"] = changed(func(o *order) { o.days += 7 })
		wrong["saved ID"] = s.show(1, orders)
		wrong["saved ID"].Values["first"] = s.newID(s.Rand)
	}
	for what, got := range wrong {
		if m.Matches(got, want) || len(m.Diff(got, want)) == 0 {
			return fmt.Errorf("a wrong %s passes: %q", what, got.Answers[0].Value)
		}
	}
	return nil
}
