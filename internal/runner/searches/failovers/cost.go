package failovers

import (
	"cmp"
	"time"
)

// costs estimates the work of the runs that are left, from the runs so far.
type costs struct {
	// A second of an outage of minutes is cheaper than a second of the other runs, because clients slow down.
	short, long rate

	preparing time.Duration // the work of all probes and runs without faults
	batches   int           // that they have prepared

	bases      time.Duration // the work of the runs without faults that have begun those batches
	latestBase time.Duration
}

// addBase counts the run without faults that begins a batch.
func (c *costs) addBase(t *Table, work time.Duration) {
	c.batches, c.bases, c.latestBase = c.batches+1, c.bases+work, work
	c.add(t, Case{Run: Run{Phase: t.phase() - t.cluster.LeftOut}}, work)
}

// excess returns how many times the usual work the seed of the latest batch takes, rounded down. It is at least 1.
func (c *costs) excess() int {
	earlier := c.bases - c.latestBase
	if earlier == 0 {
		return 1
	}
	return max(int(c.latestBase*time.Duration(c.batches-1)/earlier), 1)
}

// rate is the work of some runs, and their virtual time.
type rate struct{ work, length time.Duration }

func (r rate) of(length time.Duration) time.Duration {
	return time.Duration(float64(r.work) * float64(length) / float64(max(r.length, 1)))
}

// add counts the run of a case.
func (c *costs) add(t *Table, one Case, work time.Duration) {
	r := &c.short
	if one.Situation.Length == ForMinutes {
		r = &c.long
	}
	r.work, r.length = r.work+work, r.length+t.lengthOf(one)
}

// of returns the work of a case that has yet to run.
func (c *costs) of(t *Table, one Case) time.Duration {
	if one.Situation.Length == ForMinutes && c.long.length > 0 {
		return c.long.of(t.lengthOf(one))
	}
	return c.short.of(t.lengthOf(one))
}

// lengthOf returns the virtual time of a case, up to its quiet phase.
func (t *Table) lengthOf(c Case) time.Duration {
	return t.cluster.Ready + cmp.Or(c.Run.Phase, t.phase())
}
