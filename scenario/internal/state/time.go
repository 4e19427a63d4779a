package state

import (
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
)

// ClockError is how far the default faults can move a node's clock, with a margin.
const ClockError = time.Minute

// clocks bounds how much later something can have happened in one run than in another.
type clocks struct{ least, most time.Duration }

func clocksOf(got, want *State) clocks {
	return clocks{least: got.Began.Sub(want.At) - ClockError, most: got.At.Sub(want.Began) + ClockError}
}

// explain reports whether two texts are times that differ by no more than the clocks of their runs.
func (c clocks) explain(got, want string) bool { return c.explainAll([]string{got}, []string{want}) }

// explainAll is like explain for two lists of times in any order.
func (c clocks) explainAll(got, want []string) bool {
	isNear := func(g, w instant) bool {
		later := g.Sub(w.Time)
		return later > c.least-w.precision && later < c.most+w.precision
	}
	return slices.ContainsFunc([]dateOrder{monthFirst, dayFirst}, func(order dateOrder) bool {
		times := parseTimes(got, order)
		return times != nil && slices.EqualFunc(times, parseTimes(want, order), isNear)
	})
}

// instant is a time that a text has named.
type instant struct {
	time.Time
	precision time.Duration
}

// dateOrder says how to read a date such as 01/02/2006, if it can be read in two ways.
type dateOrder uint8

const (
	monthFirst dateOrder = iota
	dayFirst
)

const (
	yearPattern  = `(?:19|20|21)\d\d`
	monthPattern = `(?:Jan|Feb|Mar|Apr|May|Jun|Jul|Aug|Sep|Oct|Nov|Dec)[a-z]*`
	clockPattern = `(?:(?:,? | at )\d\d?:\d\d(?::\d\d)?(?: ?[AP]M)?)?`
)

var timePattern = regexp.MustCompile(`^(?:` + strings.Join([]string{
	`\d{4}-\d\d-\d\d(?:[T ]\d\d:\d\d(?::\d\d(?:\.\d+)?)?(?:Z|[+-]\d\d(?::\d\d)?)?)?`,
	`\w{3}, \d\d \w{3} \d{4} \d\d:\d\d:\d\d [\w+-]+`,
	`\w{3} ` + monthPattern + ` [ \d]\d \d\d:\d\d:\d\d (?:[A-Z]+ )?\d{4}`,
	monthPattern + ` \d\d?,? \d{4}` + clockPattern,
	`\d\d?[ -]` + monthPattern + `[ -]\d{4}` + clockPattern,
	`\d\d?[./-]\d\d?[./-]` + yearPattern + `\b` + clockPattern,
	yearPattern + `[./]\d\d[./]\d\d\b` + clockPattern,
}, "|") + `)`)

// timeLength returns the length of the time with which a text begins, or 0.
func timeLength(text string) int {
	const shortest, longest = len("1.2.2006"), 48
	text = text[:min(len(text), longest)]
	if len(text) < shortest || !mayBeginTime(text) {
		return 0
	}
	return len(timePattern.FindString(text))
}

// mayBeginTime spares most words the regular expression.
func mayBeginTime(text string) bool {
	const names = "Jan Feb Mar Apr May Jun Jul Aug Sep Oct Nov Dec Mon Tue Wed Thu Fri Sat Sun"
	if !isDigit(text[0]) {
		return strings.Contains(names, text[:3])
	}
	rest := strings.TrimLeft(text[:len("2006-")], digits)
	return rest != "" && strings.ContainsAny(rest[:1], "-./ ")
}

var (
	// fullLayouts are exact to the second.
	fullLayouts = []string{
		time.RFC3339, "2006-01-02T15:04:05", time.DateTime, time.RFC1123, time.RFC1123Z, time.ANSIC, time.UnixDate,
		time.DateTime + "Z07", time.DateTime + "Z07:00", time.DateTime + " -0700 MST", "2006-01-02T15:04:05Z0700",
	}
	// dateLayouts and clockLayouts are for a text that has passed datePunctuation.
	dateLayouts     = []string{"2006 01 02", "Jan 2 2006", "January 2 2006", "2 Jan 2006", "2 January 2006"}
	numericLayouts  = map[dateOrder][]string{monthFirst: {"1 2 2006", "2 1 2006"}, dayFirst: {"2 1 2006", "1 2 2006"}}
	clockLayouts    = [][]string{{""}, {" 15:04", " 3:04 PM", " 3:04PM"}, {" 15:04:05", " 3:04:05 PM", " 3:04:05PM"}}
	datePunctuation = strings.NewReplacer(".", " ", "/", " ", "-", " ", "T", " ", " at ", " ", ",", "")

	// precisions go with clockLayouts. After a date, the next day is too late, unless the runs were far apart.
	precisions = []time.Duration{23 * time.Hour, time.Minute, time.Second}
)

// IsTime reports whether a text is a time in one of the usual forms.
func IsTime(text string) bool {
	_, ok := parseTime(text, monthFirst)
	return ok
}

// parseTime reads the usual forms of a time.
func parseTime(text string, order dateOrder) (t instant, ok bool) {
	if timeLength(text) == 0 {
		return parseUnixTime(text)
	}
	for _, layout := range fullLayouts {
		if t, err := time.ParseInLocation(layout, text, time.UTC); err == nil {
			return instant{t, time.Second}, true
		}
	}
	if strings.Contains(text, ".") {
		order = dayFirst
	}
	text = datePunctuation.Replace(text)
	colons := min(strings.Count(text, ":"), len(clockLayouts)-1)
	for _, date := range slices.Concat(dateLayouts, numericLayouts[order]) {
		for _, clock := range clockLayouts[colons] {
			if t, err := time.Parse(date+clock, text); err == nil {
				return instant{t, precisions[colons]}, true
			}
		}
	}
	return instant{}, false
}

func parseUnixTime(text string) (t instant, ok bool) {
	const earliest, latest = 1e8, 1e11 // seconds since 1970; larger numbers have a smaller unit
	seconds, err := strconv.ParseFloat(text, 64)
	if err != nil || math.IsInf(seconds, 0) {
		return instant{}, false
	}
	for seconds >= latest {
		seconds /= 1000
	}
	return instant{time.Unix(int64(seconds), 0), time.Second}, seconds >= earliest
}

// parseTimes returns sorted times, or nil if some text is no time.
func parseTimes(texts []string, order dateOrder) (times []instant) {
	for _, text := range texts {
		t, ok := parseTime(text, order)
		if !ok {
			return nil
		}
		times = append(times, t)
	}
	slices.SortFunc(times, func(a, b instant) int { return a.Compare(b.Time) })
	return times
}

// WithTimesOf returns the state as if it had been read with an earlier state of its run, unless it
// has a new time. A late reading would otherwise allow its old times to be as late.
func (s *State) WithTimesOf(earlier *State) *State {
	if len(without(s.times(), earlier.times())) > 0 {
		return s
	}
	backdated := *s
	backdated.At = earlier.At
	return &backdated
}

// times returns the sorted words of a state that are times.
func (s *State) times() (times []string) {
	new(Mask).walk(s, func(_ Field, values column) {
		for _, text := range values.texts() {
			for begin, end := range spansOf(text) {
				if IsTime(text[begin:end]) {
					times = append(times, text[begin:end])
				}
			}
		}
	})
	slices.Sort(times)
	return times
}
