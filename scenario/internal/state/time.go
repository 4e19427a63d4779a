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

// parseTime reads the usual forms of a time, and returns its precision.
func parseTime(text string) (t time.Time, precision time.Duration, ok bool) {
	if seconds, err := strconv.ParseFloat(text, 64); err == nil {
		const earliest, latest = 1e8, 1e11 // seconds since 1970; larger numbers have a smaller unit
		for seconds >= latest && !math.IsInf(seconds, 0) {
			seconds /= 1000
		}
		return time.Unix(int64(seconds), 0), time.Second, seconds >= earliest && seconds < latest
	}
	for _, layout := range []string{
		time.RFC3339, "2006-01-02T15:04:05", time.DateOnly, time.RFC1123, time.RFC1123Z,
		time.DateTime, time.DateTime + "Z07", time.DateTime + "Z07:00", time.DateTime + " -0700 MST",
	} {
		switch t, err := time.ParseInLocation(layout, text, time.UTC); {
		case err != nil:
		case layout == time.DateOnly:
			return t, 24*time.Hour - time.Hour, true // the next day is too late, unless the runs were far apart
		default:
			return t, time.Second, true
		}
	}
	return time.Time{}, 0, false
}
