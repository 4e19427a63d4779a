package bugs

import (
	"time"

	"github.com/hmdsefi/faultline/faultline"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/simdisk"
)

// Recoverer is a program that reads its disk before it serves.
type Recoverer interface {
	kernel.Handler
	// Since returns when the program has recovered, on its monotonic clock; 0
	// while it has not.
	Since() time.Duration
}

// AfterRecovery adds an invariant that is looked at once after each recovery of
// a node: that is when what was on its disk shows.
func AfterRecovery[P Recoverer](w *faultline.World, name string, check func(n *faultline.Node, p P) error) {
	judged := map[*faultline.Node]time.Duration{} // the last recovery of each
	w.Invariant(name, func(n *faultline.Node) error {
		p, ok := faultline.Program[P](n)
		if !ok || p.Since() == 0 || p.Since() == judged[n] {
			return nil
		}
		judged[n] = p.Since()
		return check(n, p)
	})
}

// KeepsAcknowledged is the check that [Restarts] adds.
const KeepsAcknowledged = "a restart keeps what was acknowledged"

// Restarts demands of any moment what [AfterRecovery] demands after a recovery: restart
// returns the program that a node would be after a power loss.
func Restarts[P any](w *faultline.World, restart func(n *faultline.Node, disk *simdisk.Volume) (P, error), check func(n *faultline.Node, p P) error) {
	w.Restarts(KeepsAcknowledged, func(n *faultline.Node, disk *simdisk.Volume) error {
		p, err := restart(n, disk)
		if err != nil {
			return err
		}
		return check(n, p)
	})
}

// ServeAgain calls serve, which recovers from the disk and serves until that
// fails, again and again: after a failure nothing in memory can be trusted to be
// on the disk.
func ServeAgain(n *faultline.Node, p *kernel.Proc, serve func(p *kernel.Proc, disk *simdisk.Volume) error) {
	for {
		err := serve(p, n.Disk().In(p))
		n.Log("disk-failed", kernel.Str("error", err.Error()))
		p.Sleep(retryDisk)
	}
}

// Server is the part of a program that recovers from the disk and then handles one request after
// another. When either fails it begins again, see [ServeAgain]. It implements [Recoverer].
type Server struct {
	kernel.Handler
	since time.Duration
}

// NewServer makes the server of a node. restore recovers from the disk, and handle answers a request.
func NewServer(n *faultline.Node, restore func(disk *simdisk.Volume) error, handle func(p *kernel.Proc, from string, r Request) error) *Server {
	s := &Server{}
	serve := func(p *kernel.Proc, disk *simdisk.Volume) error {
		s.since = 0
		if err := restore(disk); err != nil {
			return err
		}
		s.since = n.Monotonic()
		for {
			from, msg := p.Recv()
			if err := handle(p, from, msg.(Request)); err != nil {
				return err
			}
		}
	}
	s.Handler = faultline.Main(func(n *faultline.Node, p *kernel.Proc) { ServeAgain(n, p, serve) })(n)
	return s
}

// Since returns when the server has recovered; 0 while it has not.
func (s *Server) Since() time.Duration { return s.since }
