package fault

import (
	"time"

	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/simnet/stream"
)

func (p *planned) applyStream(n *kernel.Node) {
	h := p.in.sys.Streams.Host(n.Name())
	if h == nil {
		return
	}
	switch p.Kind {
	case StreamRefuse:
		p.follow(h.Begin(stream.Refusing))
	case StreamHang:
		p.follow(h.Begin(stream.Hanging))
	case StreamShort:
		p.follow(h.Begin(stream.Short))
	case DNSFail, DNSHang, DNSStale:
		p.disturbLookups(n)
	case FileLimit:
		p.limitFiles(n)
	case StreamReset:
		end := h.ResetAll
		if p.Profile == "clean" {
			end = h.CloseAll
		}
		p.changed = end() > 0 || p.changed
	case StreamHalfOpen:
		p.changed = h.Forget() > 0 || p.changed
	}
}

// Streams returns rules for systems whose nodes talk by connections of package stream. For ordinary
// Go programs, name lookups fail and hang too. Append them to [Default].
func Streams() Rules {
	servers := Target{Group: "servers"}
	lasts := Span{100 * time.Millisecond, 3 * time.Second}
	return paced(thinned(Rules{
		{Kind: StreamRefuse, Weight: 25, Every: 5 * sec, For: lasts, Target: servers},
		{Kind: StreamHang, Weight: 25, Every: 5 * sec, For: lasts, Target: servers},
		{Kind: StreamReset, Weight: 40, Every: 2 * sec, Target: servers},
		{Kind: StreamHalfOpen, Weight: 25, Every: 3 * sec, Target: servers},
		{Kind: StreamShort, Weight: 40, Every: 4 * sec, For: lasts, Target: servers},
		{Kind: DNSFail, Weight: 25, Every: 5 * sec, For: lasts, Target: servers, programs: true},
		{Kind: DNSHang, Weight: 25, Every: 5 * sec, For: lasts, Target: servers, programs: true},
	}))
}

// SetStreams replaces [System.Streams], for streams that are created after the injector.
func (in *Injector) SetStreams(s *stream.Streams) { in.sys.Streams = s }
