package failovers

import (
	"cmp"
	"time"
)

// costs estimates the work of the runs that are left, from the runs so far.
type costs struct {
	// A second of an outage of minutes is cheaper than a second of the other runs, because clients slow down.
	short, long, chained rate

	preparing time.Duration // the work of all probes and runs without faults
	batches   int           // that they have prepared

	bases      time.Duration // the work of the runs without faults that have begun those batches
	latestBase time.Duration
}

// addBase counts the run without faults that begins a batch.
func (c *costs) addBase(t *Table, work time.Duration) {
	c.batches, c.bases, c.latestBase = c.batches+1, c.bases+work, work
	c.add(t, job{cases: []Case{{Run: Run{Phase: t.phase() - t.cluster.LeftOut}}}}, work)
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

// rateOf returns the rate of the runs that are like a job.
func (c *costs) rateOf(j job) *rate {
	switch {
	case j.chain != nil:
		return &c.chained
	case j.cases[0].Situation.Length == ForMinutes:
		return &c.long
	}
	return &c.short
}

// add counts the run of a job.
func (c *costs) add(t *Table, j job, work time.Duration) {
	r := c.rateOf(j)
	r.work, r.length = r.work+work, r.length+t.lengthOf(j)
}

// of returns the work of a job that has yet to run.
func (c *costs) of(t *Table, j job) time.Duration {
	return cmp.Or(*c.rateOf(j), c.short).of(t.lengthOf(j))
}

// lengthOf returns the virtual time of a job, up to its quiet phase.
func (t *Table) lengthOf(j job) time.Duration {
	if j.chain != nil {
		return t.cluster.Ready + j.chain.Phase
	}
	return t.cluster.Ready + cmp.Or(j.cases[0].Run.Phase, t.phase())
}
