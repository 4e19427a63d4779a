package fault

import (
	"slices"

	"github.com/hmdsefi/faultline/kernel"
)

// FailCallAgain makes the first call that a fault has broken fail once more, the next time that its site is reached.
// With always, every call at that site fails. disarm reports whether a call has failed.
//
// That also works in the quiet phase, and the schedule does not record it.
// FailCallAgain serves package scenario, and may change in any release.
func (in *Injector) FailCallAgain(always bool) (disarm func() (hasFailed bool)) {
	i := slices.IndexFunc(in.planned, func(p *planned) bool {
		return p.began && p.call != nil && p.Kind.actsOnCall() && p.Kind != HoldCall
	})
	if i < 0 {
		return func() bool { return false }
	}
	original := in.planned[i]
	f := original.Fault
	p, hasFailed := in.newPlanned(f), false
	stop := in.sys.Sim.OnCall(func(site kernel.Site) {
		if p.fired || site.Node != original.hit[0] || site.Op != original.place.Op || !p.waitsFor(&site) {
			return
		}
		p.call, p.place, hasFailed = site.Call, placeOf(site), true
		if in.fire(p, site.Node); always {
			p = in.newPlanned(f)
		}
	})
	return func() bool {
		stop()
		return hasFailed
	}
}
