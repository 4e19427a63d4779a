package fault

import "github.com/hmdsefi/faultline/kernel"

// FileLimiter is the descriptor tables of ordinary Go programs: a gofs.FS of package simgo/gofs.
type FileLimiter interface {
	// LimitOpenFiles lets a node open only spare more descriptors, until end is called. hits counts
	// the calls that have failed.
	LimitOpenFiles(n *kernel.Node, spare int) (hits func() uint64, end func())
}

// SetFileLimiter gives the system what [FileLimit] needs.
func (in *Injector) SetFileLimiter(l FileLimiter) { in.limiter = l }

func (p *planned) limitFiles(n *kernel.Node) {
	hits, end := p.in.limiter.LimitOpenFiles(n, int(p.Rate))
	p.met = append(p.met, hits)
	p.onEnd(end)
}
