package supervisor

import (
	"slices"
	"time"

	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/simgo"
)

const (
	// MaxDelay is the longest time between two starts in a crash loop.
	MaxDelay = 5 * time.Minute

	// So many equal exits in a row are a crash loop. A system that has served may count the attempts of a job that
	// makes it exit, and job queues allow up to 25.
	exitsAtStart, exitsLater = 3, 30

	lastChance = 2 * time.Second // before a deadline; programs ask each second, so this leaves them at least a second
)

// Backoff makes crash loops cheap. The time between two starts doubles, as in Kubernetes. It never gives up,
// because a program may exit only until a lease expires.
type Backoff struct {
	// IsOn says that the faults are over, and that the run only waits for the system to recover.
	IsOn bool
	// HasServed says that the startup phase is over.
	HasServed bool

	sim             *kernel.Sim
	began, deadline kernel.Time // of the current wait
	loops           []*loop     // one for each node that has exited
}

// loop is the latest series of equal exits of a node.
type loop struct {
	first  simgo.Exit
	exits  int
	boot   int           // of the latest exit
	lag    time.Duration // the longest time for which a start was delayed
	waited kernel.Time   // when a start was last delayed
}

// NewBackoff returns a backoff that is off.
func NewBackoff(sim *kernel.Sim) *Backoff { return &Backoff{sim: sim} }

// Until says when the run stops waiting. Every program gets a start shortly before then.
func (b *Backoff) Until(deadline kernel.Time) { b.began, b.deadline = b.sim.Now(), deadline }

// Lag returns how much earlier the programs that are now running could have started. A wait must allow for that.
// Delays long before the current wait do not count.
func (b *Backoff) Lag() (lag time.Duration) {
	for _, l := range b.loops {
		if b.sim.Node(l.first.Node).Alive() && l.waited.Add(l.lag) >= b.began {
			lag += l.lag
		}
	}
	return lag
}

// AfterExit implements [simgo.Runtime.BackOff].
func (b *Backoff) AfterExit(e simgo.Exit) (mustWait func() bool) {
	l, exited := b.loopOf(e), b.sim.Now()
	due := e.Started.Add(min(e.Started.Sub(l.first.First), MaxDelay))
	loopExits := exitsAtStart
	if b.HasServed {
		loopExits = exitsLater
	}
	return func() bool {
		now := b.sim.Now()
		isLastChance := e.Started <= b.deadline.Add(-lastChance) && now > b.deadline.Add(-lastChance)
		if !b.IsOn || l.exits < loopExits || now >= due || isLastChance {
			return false
		}
		l.lag, l.waited = max(l.lag, now.Sub(exited)), now
		return true
	}
}

// loopOf counts an exit in the loop that it continues or begins.
func (b *Backoff) loopOf(e simgo.Exit) *loop {
	i := slices.IndexFunc(b.loops, func(l *loop) bool { return l.first.Node == e.Node })
	if i < 0 {
		i, b.loops = len(b.loops), append(b.loops, new(loop))
	}
	l, boot := b.loops[i], b.sim.Node(e.Node).Boot()
	if boot != l.boot+1 || e.Code != l.first.Code || e.At != l.first.At {
		l.first, l.exits = e, 0
	}
	l.exits, l.boot = l.exits+1, boot
	return l
}
