package fault

import (
	"cmp"
	"strconv"
	"syscall"
	"time"

	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/kernel/fact"
	"github.com/hmdsefi/faultline/simdisk"
	"github.com/hmdsefi/faultline/simnet/stream"
)

// BadCalls returns rules for calls that go wrong although no machine has failed: a dependency says "try later" or
// never answers, and a file operation fails. The search of call sites tries them on the servers' ordinary Go programs.
// Append them to [Default] if your system promises to survive them.
func BadCalls() Rules {
	servers := Target{Group: "servers"}
	return Rules{
		{Kind: TryLater, Target: servers, Profiles: []string{"503", "429"}},
		{Kind: NoAnswer, Target: servers},
		{Kind: FileError, Target: servers, Profiles: []string{noSpace, ioError}},
	}
}

// BadHTTPCalls returns the part of [BadCalls] that a scenario tries by default: an outgoing HTTP call gets status 503, or
// never gets an answer.
func BadHTTPCalls() Rules {
	servers := Target{Group: "servers"}
	return Rules{
		{Kind: TryLater, Target: servers, Profiles: []string{"503"}, onlyHTTP: true},
		{Kind: NoAnswer, Target: servers, onlyHTTP: true},
	}
}

// defaultCalls returns the rules of [Default] for the search of call sites.
func defaultCalls() Rules {
	servers := Target{Group: "servers"}
	breaks, delays := []Kind{Kill, LoseReply}, []Kind{Pause, Clog, Delay, HoldMessage}
	return Rules{
		{Kind: LoseAnswer, Target: servers, refines: breaks},
		{Kind: CutRequest, Target: servers, refines: breaks},
		{Kind: CutAnswer, Target: servers, refines: breaks},
		{Kind: HoldCall, Target: servers, refines: delays, For: Span{300 * ms, 3 * sec}},
		{Kind: HangUp, Target: servers, refines: breaks},
	}
}

// Profiles of [FileError] and [HoldCall].
const (
	noSpace      = "ENOSPC"
	ioError      = "EIO"
	untilTimeout = "timeout"
)

// tryLaterReplies has what a server of each protocol says before it closes the connection. A client of gRPC reports
// the closed connection as UNAVAILABLE.
var tryLaterReplies = map[string]string{
	"redis": "-LOADING Redis is loading the dataset in memory\r\n",
	"smtp":  "421 4.3.2 Service not available, try again later\r\n",
	"grpc":  "",
}

// actsOnCall reports whether a kind changes the call that has triggered it.
func (k Kind) actsOnCall() bool {
	switch k {
	case LoseAnswer, CutRequest, CutAnswer, HoldCall, TryLater, NoAnswer, FileError:
		return true
	}
	return false
}

// canStrike reports whether a kind of fault can fire at a call.
func (k Kind) canStrike(site *kernel.Site) bool {
	if site.Op == kernel.OpStatement { // other faults strike the calls to the database's files
		return k == HoldCall
	}
	switch k {
	case CutAnswer:
		return site.Op == kernel.OpRequest || site.Op == kernel.OpAnswer || site.Op == kernel.OpHTTP
	case LoseAnswer:
		return site.Op == kernel.OpRequest || site.Op == kernel.OpAnswer
	case CutRequest:
		return site.Op == kernel.OpRequest
	case NoAnswer:
		return site.Op == kernel.OpRequest || site.Op == kernel.OpConnect
	case TryLater:
		_, isKnown := tryLaterReplies[site.Call.Protocol]
		return site.Op == kernel.OpHTTP || site.Op == kernel.OpRequest && isKnown
	case FileError:
		return isFileCall(site)
	}
	return site.Op != kernel.OpHTTP // the same call is a request next
}

// changesFile reports whether a call changes what is on a disk.
func changesFile(site *kernel.Site) bool {
	switch site.Op {
	case simdisk.Open.String(), simdisk.Read.String(), simdisk.ReadDir.String(), simdisk.Stat.String(),
		simdisk.Lock.String():
		return false
	}
	return isFileCall(site)
}

func isFileCall(site *kernel.Site) bool {
	return site.Call.Peer == nil && site.Op != kernel.OpStatement
}

func (p *planned) applyCall(nodes []*kernel.Node) {
	if p.Kind == HangUp {
		p.hangUp(nodes)
		return
	}
	p.changed = true
	conn, _ := p.call.Conn.(*stream.Conn)
	if conn != nil && !p.When.After {
		fact.Via.Add(p.in.sys.Sim, conn.ID())
	}
	if p.Kind == FileError || p.Kind == TryLater || p.Kind == CutRequest {
		p.in.survey.noteFailure(p.call)
	}
	switch p.Kind {
	case LoseAnswer:
		p.cutAnswer(conn, 0)
	case CutAnswer:
		if conn == nil {
			p.call.CutAfter = int(cmp.Or(p.Count, -1))
		} else {
			p.cutAnswer(conn, int(max(p.Count, 1)))
		}
	case CutRequest:
		conn.BreakSending(int(max(p.Count, 1)), nil)
	case HoldCall:
		if conn == nil || p.When.After {
			p.call.Hold = p.onEnd
		} else {
			p.onEnd(conn.Hold())
		}
	case TryLater:
		if conn == nil {
			p.call.Status, _ = strconv.Atoi(cmp.Or(p.Profile, "503"))
		} else {
			conn.BreakSending(0, []byte(tryLaterReplies[p.call.Protocol]))
		}
	case NoAnswer:
		conn.Deafen()
	case FileError:
		p.call.Err = syscall.EIO
		if p.Profile == noSpace {
			p.call.Err = syscall.ENOSPC
		}
	}
}

// cutAnswer lets n bytes of an answer pass, at either end of the connection.
func (p *planned) cutAnswer(conn *stream.Conn, n int) {
	if p.place.Op == kernel.OpAnswer {
		conn.BreakSending(n, nil)
	} else {
		conn.BreakReceiving(n)
	}
}

func (p *planned) hangUp(nodes []*kernel.Node) {
	reset := func() {
		for _, n := range nodes {
			if h := p.in.sys.Streams.Host(n.Name()); h != nil && h.ResetAccepted() > 0 {
				p.changed = true
			}
		}
	}
	switch {
	case p.Amount == 0:
		reset()
	case p.in.endsBeforeQuiet(p.Amount):
		p.after(p.Amount, reset)
	}
}

// endsBeforeQuiet reports whether a time from now is over before the quiet phase.
func (in *Injector) endsBeforeQuiet(d time.Duration) bool {
	return in.quietAt == 0 || d < in.quietAt-in.sys.Sim.Now().Sub(0)
}

// timeToRetry is how much longer than a timeout a call is held, so that the retry overtakes it.
const timeToRetry = 500 * ms

// outlastTimeout settles the length of a hold with the profile "timeout". The schedule records that length.
func (p *planned) outlastTimeout() {
	if p.Kind != HoldCall || p.Profile != untilTimeout {
		return
	}
	p.For, p.Profile = p.in.outlasting(p.call.Timeouts(), p.in.sys.Sim.Now(), p.For), ""
}

// outlasting lengthens a hold that begins at a time, so that it outlasts the timeouts that fire before the quiet phase.
func (in *Injector) outlasting(timeouts []time.Duration, from kernel.Time, hold time.Duration) time.Duration {
	left := cmp.Or(in.quietAt, in.endAt) - from.Sub(0)
	for _, timeout := range timeouts {
		if timeout < left {
			hold = max(hold, timeout.Truncate(ms)+timeToRetry)
		}
	}
	return hold
}

// resetIfCalled resets the connections of a machine that is about to lose power at another node's call. That fault
// is about the machine's data. Peers that wait in vain are the subject of [NoAnswer].
func (p *planned) resetIfCalled(n *kernel.Node) {
	if p.call != nil && p.call.Peer == n {
		p.in.sys.Streams.Host(n.Name()).ResetAll()
	}
}
