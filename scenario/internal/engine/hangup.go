package engine

import (
	"fmt"
	"slices"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/scenario/internal/judge"
)

// abandonedRequests returns a trial for each request, if the test's faults let callers hang up.
func abandonedRequests(m *model) []*trial {
	trials := trialsOfRequests(m, "hang-ups on")
	for _, t := range trials {
		t.isCovered = len(m.rules.Only(fault.HangUp)) == 0
	}
	return trials
}

// sendAndHangUp hangs up on a request again and again: at each call that the servers make for it, and halfway to its answer.
func sendAndHangUp(p *player, a attempt) {
	p.system.watchSockets()
	times := fewRepeats
	if a.isLarge {
		times = someRepeats
	}
	const how = "when its caller hangs up"
	h := &hangUps{system: p.system}
	p.system.watchCalls(h.atCall)
	send := func() *answer { return h.during(func() *answer { return a.load.send(p.client) }) }
	halfway := func() *answer {
		defer time.AfterFunc(a.load.took/2, func() { inSimulator(h.now) }).Stop()
		return send()
	}
	if a.load.took >= moment/10 && !repeatOften(p, a, times, how, halfway) { // it may wait for something else than a call
		return
	}
	for {
		h.seeks = true
		if got := send(); h.seeks { // it has reached no new site, so nobody has hung up
			checkRecovery(p, a, &judge.Load{Subject: a.load.name, Steps: a.load.steps, How: how}, isTurnedAway(got))
			return
		}
		if !repeatOften(p, a, times, how, send) {
			return
		}
	}
}

// hangUps resets the customer's connection while a server makes a certain call.
type hangUps struct {
	system *system
	server *kernel.Node // that has the current request; nil between requests, and after a hang-up
	sites  []string     // that have had their turn; the last is the target
	isOpen bool         // a request is under way, and has not been cut off
	seeks  bool         // the next new site becomes the target
}

// during sends a request. A request that is cut off counts as a success.
func (h *hangUps) during(send func() *answer) *answer {
	h.isOpen = true
	got := send()
	if !h.isOpen {
		got = &answer{}
	}
	h.isOpen, h.server = false, nil
	return got
}

func (h *hangUps) atCall(site kernel.Site) {
	switch {
	case !h.isOpen:
	case site.Node.Name() == customerNode && h.system.isServer(site.Call.Peer):
		h.server = site.Call.Peer
	case h.server != nil && h.system.isServer(site.Node) && h.isTarget(site):
		h.now()
		if site.Call.Peer == nil { // the server notices only while it waits
			h.system.delay(site.Call)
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
		h.server, h.isOpen, h.system.hasHungUp = nil, false, true
	}
}
