package sqlnode

import (
	"time"

	"github.com/hmdsefi/faultline/kernel"
)

// How long the server takes. Meanwhile a transaction holds its locks and is invisible to others,
// so concurrent clients overlap.
const (
	minStatement, maxStatement = 50 * time.Microsecond, 500 * time.Microsecond
	minCommit, maxCommit       = 200 * time.Microsecond, 2 * time.Millisecond
	minSlow                    = 10 * time.Millisecond // doubled up to nine times
)

// Chances in parts per million: of a seed to have an optional fault, and then of each statement and
// connection.
const seedPPM, slowPPM, refusePPM = 500_000, 10_000, 150_000

// Delays draws how long the server takes, and whether it refuses a connection. Each draw is named by its
// client and its time, so it stays the same when shrinking removes other operations.
type Delays struct {
	world        World
	times        kernel.Stream
	names        kernel.Namer
	slow, refuse optionalFault
}

// optionalFault is a fault that is a choice in the schedule.
type optionalFault struct {
	point *kernel.ChoicePoint
	on    bool
	count uint64
}

// NewDelays returns the delays of a node. The flags turn on the optional faults.
func NewDelays(w World, n *kernel.Node, slowStatements, tooManyConnections bool) *Delays {
	optional := func(name string, wanted bool) optionalFault {
		p := w.Sim().ChoicePoint("sql/" + n.Name() + "/" + name)
		return optionalFault{point: p, on: wanted && p.Stream().PPM(0, seedPPM)}
	}
	return &Delays{
		world:  w,
		times:  w.Sim().Stream("sql/" + n.Name()),
		slow:   optional("delay", slowStatements),
		refuse: optional("refuse", tooManyConnections),
	}
}

func (d *Delays) name(client string) uint64 {
	return d.names.Next(kernel.KeyOf(client), d.world.Sim().Now())
}

func (d *Delays) between(name uint64, least, most time.Duration) time.Duration {
	return time.Duration(d.world.Sim().Again(d.times).Between(name, int64(least), int64(most)))
}

// choose returns value if the fault hits the occurrence with that name, and otherwise 0.
func (d *Delays) choose(f *optionalFault, name uint64, ppm uint32, value int64) int64 {
	quiet, hasQuiet := d.world.QuietAt()
	if !f.on || hasQuiet && d.world.Sim().Now() >= kernel.Time(quiet) || !f.point.Stream().PPM(name, ppm) {
		value = 0
	}
	f.count++
	return f.point.SettleOf(f.count, name, value)
}

// Statement returns how long the next statement of a client takes.
func (d *Delays) Statement(client string) time.Duration {
	name := d.name(client)
	slow := d.choose(&d.slow, name, slowPPM, int64(minSlow)<<d.times.Below(^name, 10))
	return d.between(name, minStatement, maxStatement) + time.Duration(max(slow, 0))
}

// Commit returns how long the next commit of a client takes.
func (d *Delays) Commit(client string) time.Duration {
	return d.between(d.name(client), minCommit, maxCommit)
}

// Refuses reports whether the server has too many connections to accept a client.
func (d *Delays) Refuses(client string) bool {
	return d.choose(&d.refuse, d.name(client), refusePPM, 1) != 0
}
