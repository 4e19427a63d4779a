package state

import (
	"math"
	"strconv"
	"time"
)

// clockError is how far the default faults can move a node's clock, with a margin.
const clockError = time.Minute

// clocks bounds how much later something can have happened in one run than in another.
type clocks struct{ least, most time.Duration }

func clocksOf(got, want *State) clocks {
	return clocks{least: got.Began.Sub(want.At) - clockError, most: got.At.Sub(want.Began) + clockError}
}

// explain reports whether two texts are times that differ by no more than the clocks of their runs.
func (c clocks) explain(got, want string) bool {
	g, _, isTime := parseTime(got)
	w, precision, wasTime := parseTime(want)
	later := g.Sub(w)
	return isTime && wasTime && later > c.least-precision && later < c.most+precision
}

var timeForms = []struct {
	precision time.Duration
	layouts   []string
}{
	{time.Second, []string{
		time.RFC3339, "2006-01-02T15:04:05", time.RFC1123, time.RFC1123Z,
		time.DateTime, time.DateTime + "Z07", time.DateTime + "Z07:00", time.DateTime + " -0700 MST",
	}},
	{time.Minute, []string{"2006-01-02 15:04", "2006-01-02T15:04"}},
	// The next day is too late, unless the runs were far apart.
	{23 * time.Hour, []string{time.DateOnly, "Jan 2, 2006", "January 2, 2006", "2 Jan 2006", "2 January 2006"}},
}

// parseTime reads the usual forms of a time, and returns its precision.
func parseTime(text string) (t time.Time, precision time.Duration, ok bool) {
	if seconds, err := strconv.ParseFloat(text, 64); err == nil {
		const earliest, latest = 1e8, 1e11 // seconds since 1970; larger numbers have a smaller unit
		for seconds >= latest && !math.IsInf(seconds, 0) {
			seconds /= 1000
		}
		return time.Unix(int64(seconds), 0), time.Second, seconds >= earliest && seconds < latest
	}
	for _, form := range timeForms {
		for _, layout := range form.layouts {
			if t, err := time.ParseInLocation(layout, text, time.UTC); err == nil {
				return t, form.precision, true
			}
		}
	}
	return time.Time{}, 0, false
}
