package fault

import (
	"fmt"
	"slices"
	"time"

	"github.com/hmdsefi/faultline/kernel"
)

// A search can choose its faults while it watches the run. The system then behaves as it would with the same faults armed
// in advance. Only the trace differs, because it cannot state a length that is not known yet.

// System returns what the faults act on. Like [Redundancy], it may change in any release.
func (in *Injector) System() System { return in.sys }

// Add arms one more fault during a run, without the budget. Like [Redundancy], it may change in any release.
func (in *Injector) Add(f Fault) error {
	err := f.possible(&Schedule{Quiet: in.quietAt, Duration: in.endAt})
	if err == nil {
		err = in.validate(f)
	}
	if err != nil {
		return fmt.Errorf("fault: %s: %w", f.ID, err)
	}
	p := in.newPlanned(f)
	p.spares = true
	in.schedule(p)
	in.planned = append(in.planned, p)
	return nil
}

// EndAt gives an end to a fault that has begun without a For. It does nothing unless that fault goes on.
// Like [Redundancy], it may change in any release.
func (in *Injector) EndAt(id string, at time.Duration) {
	if i := slices.IndexFunc(in.planned, func(p *planned) bool { return p.ID == id && p.active && p.For == 0 }); i >= 0 {
		p := in.planned[i]
		p.For = at - p.firedAt
		p.scheduleEnd()
	}
}

// scheduleEnd lets a fault that has fired end after its For.
func (p *planned) scheduleEnd() {
	in := p.in
	in.sys.Sim.ScheduleKeyed(kernel.Time(p.firedAt).Add(p.For), nil, kernel.Device, p.tie(1), kernel.Func(func() {
		if p.active {
			in.record(in.syms.end, p)
			p.end()
		}
	}))
}
