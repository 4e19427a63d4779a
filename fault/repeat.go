package fault

import (
	"slices"

	"github.com/hmdsefi/faultline/kernel"
)

// RepeatFailedCall makes the first call that a fault has broken fail once more, the next time that
// its site is reached. That also works in the quiet phase, and the schedule does not record it.
// RepeatFailedCall serves package scenario, and may change in any release.
func (in *Injector) RepeatFailedCall() (disarm func()) {
	i := slices.IndexFunc(in.planned, func(p *planned) bool {
		return p.began && p.call != nil && p.Kind.actsOnCall() && p.Kind != HoldCall
	})
	if i < 0 {
		return func() {}
	}
	original := in.planned[i]
	p := in.newPlanned(original.Fault)
	return in.sys.Sim.OnCall(func(site kernel.Site) {
		if !p.fired && site.Node == original.hit[0] && site.Op == original.place.Op && p.waitsFor(&site) {
			p.call, p.place = site.Call, placeOf(site)
			in.fire(p, site.Node)
		}
	})
}
