package programs

import (
	"errors"
	"net"
	"net/netip"
	"slices"
	"strings"

	"github.com/hmdsefi/faultline/internal/runner/world/machines"
	"github.com/hmdsefi/faultline/kernel"
)

// judgesHandlers reports whether a panic in an HTTP handler of a node is a failure. An ordinary test may provoke such a
// panic, and a ready-made service is not under test.
func (p *Set) judgesHandlers(n *kernel.Node) bool {
	return p.Test == nil && p.machines.Of(n).Kind != machines.Service
}

// excusesHandler reports whether a handler's own call of panic does no harm by itself. Servers make that call so that
// net/http drops a connection. A workload sees what comes of it, and a client that has gone sees nothing.
func (p *Set) excusesHandler(n *kernel.Node, value any) bool {
	err, isError := value.(error)
	return p.HasWorkload || isError && p.saysClientHasGone(n, err)
}

// goneTexts are the errors of a response in HTTP/2 that has no client any more. They are not exported.
var goneTexts = []string{"http2: stream closed", "client disconnected"}

// saysClientHasGone reports whether an error is that of a write to a connection that a node has accepted.
func (p *Set) saysClientHasGone(n *kernel.Node, err error) bool {
	failed, ok := errors.AsType[*net.OpError](err)
	if !ok {
		return slices.ContainsFunc(goneTexts, func(text string) bool { return strings.HasSuffix(err.Error(), text) })
	}
	source, ok := failed.Source.(*net.TCPAddr)
	if !ok || failed.Op != "write" && failed.Op != "readfrom" {
		return false
	}
	defer Leave(p.Enter())
	return slices.ContainsFunc(p.Net.Listening(n), func(a netip.AddrPort) bool { return int(a.Port()) == source.Port })
}
