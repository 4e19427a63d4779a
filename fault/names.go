package fault

import (
	"strings"

	"github.com/hmdsefi/faultline/kernel"
)

// Resolver is the name service of ordinary Go programs: a gonet.Net of package simgo/gonet.
type Resolver interface {
	// DisturbLookups makes a node's lookups "fail", "hang" or "stale" until end is called. hits
	// counts them.
	DisturbLookups(n *kernel.Node, how string) (hits func() uint64, end func())
	// Move gives a node that is down a new address.
	Move(n *kernel.Node)
}

// SetResolver gives the system its name service, which [DNSFail], [DNSHang], [DNSStale] and
// [NewAddress] need.
func (in *Injector) SetResolver(r Resolver) { in.resolver = r }

// needsResolver reports whether a kind acts on the name service.
func (k Kind) needsResolver() bool {
	return k == DNSFail || k == DNSHang || k == DNSStale || k == NewAddress
}

func (p *planned) disturbLookups(n *kernel.Node) {
	hits, end := p.in.resolver.DisturbLookups(n, strings.TrimPrefix(string(p.Kind), "dns-"))
	p.met = append(p.met, hits)
	p.onEnd(end)
}

// NewAddresses returns rules for ordinary Go programs that run under a scheduler such as
// Kubernetes: servers come back under another address, and lookups sometimes still return the
// previous one. They find addresses that are resolved once and kept. Append them to [Default].
func NewAddresses() Rules {
	servers := Target{Group: "servers"}
	return paced(Rules{
		{Kind: NewAddress, Weight: 60, Every: 2 * sec, For: Span{20 * ms, sec}, Target: servers, programs: true},
		{Kind: DNSStale, Weight: 30, Every: 4 * sec, For: Span{100 * ms, 3 * sec}, Target: servers, programs: true},
	})
}
