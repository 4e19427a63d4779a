package play

import (
	"fmt"
	"slices"
	"time"

	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/scenario/internal/judge"
	"github.com/hmdsefi/faultline/scenario/internal/script"
	"github.com/hmdsefi/faultline/scenario/internal/system"
	"github.com/hmdsefi/faultline/scenario/internal/trial"
)

// SendAndHangUp hangs up on a request again and again: at each call that the servers make for it, and halfway to its answer.
func SendAndHangUp(p *Player, a trial.Attempt) {
	p.System.WatchSockets()
	times := FewRepeats
	if a.IsLarge {
		times = SomeRepeats
	}
	const how = "when its caller hangs up"
	h := &hangUps{system: p.System}
	p.System.WatchCalls(h.atCall)
	send := func() *script.Answer { return h.during(func() *script.Answer { return a.Load.Send(p.Client) }) }
	halfway := func() *script.Answer {
		defer time.AfterFunc(a.Load.Took/2, func() { system.InSimulator(h.now) }).Stop()
		return send()
	}
	if a.Load.Took >= system.Moment/10 && !RepeatOften(p, a, times, how, halfway) { // it may wait for something else than a call
		return
	}
	for {
		h.seeks = true
		if got := send(); h.seeks { // it has reached no new site, so nobody has hung up
			CheckRecovery(p, a, &judge.Load{Subject: a.Load.Name, Steps: a.Load.Steps, How: how}, isTurnedAway(got))
			return
		}
		if !RepeatOften(p, a, times, how, send) {
			return
		}
	}
}

// hangUps resets the customer's connection while a server makes a certain call.
type hangUps struct {
	system *system.System
	server *kernel.Node // that has the current request; nil between requests, and after a hang-up
	sites  []string     // that have had their turn; the last is the target
	isOpen bool         // a request is under way, and has not been cut off
	seeks  bool         // the next new site becomes the target
}

// during sends a request. A request that is cut off counts as a success.
func (h *hangUps) during(send func() *script.Answer) *script.Answer {
	h.isOpen = true
	got := send()
	if !h.isOpen {
		got = &script.Answer{}
	}
	h.isOpen, h.server = false, nil
	return got
}

func (h *hangUps) atCall(site kernel.Site) {
	switch {
	case !h.isOpen:
	case site.Node.Name() == system.CustomerNode && h.system.IsServer(site.Call.Peer):
		h.server = site.Call.Peer
	case h.server != nil && h.system.IsServer(site.Node) && h.isTarget(site):
		h.now()
		if site.Call.Peer == nil { // the server notices only while it waits
			h.system.Delay(site.Call)
		}
	}
}

func (h *hangUps) isTarget(site kernel.Site) bool {
	if site.Op == kernel.OpConnect { // a hang-up makes the next request connect, and that request must get further
		return false
	}
	lines := fmt.Sprint(site.Call.Code.Stack)
	if h.seeks && !slices.Contains(h.sites, lines) {
		h.sites, h.seeks = append(h.sites, lines), false
	}
	return !h.seeks && len(h.sites) > 0 && lines == h.sites[len(h.sites)-1]
}

func (h *hangUps) now() {
	if h.server != nil {
		h.system.Machines.Streams.Host(h.server.Name()).ResetAccepted()
		h.server, h.isOpen, h.system.HasHungUp = nil, false, true
	}
}
