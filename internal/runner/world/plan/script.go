package plan

import (
	"slices"

	"github.com/hmdsefi/faultline/fault"
)

// A schedule does not say which of its faults were scripted, and a test can give those faults any ID.

// ScriptIDs returns the IDs of the faults that the run has taken from the test's script. An ordinary replay has none.
func (p *Plan) ScriptIDs() []string { return p.scriptIDs }

// arm arms the faults, and notes the IDs that the injector has for the script.
func (p *Plan) arm(faults []fault.Fault, opt fault.Options) error {
	if err := p.injector.Arm(faults, opt); err != nil {
		return err
	}
	if len(opt.Script) == 0 || p.Replay != nil && p.Reseed.Salt != 0 { // there the script is a part of the schedule
		return nil
	}
	armed := p.injector.Faults()
	end := len(armed) - len(faults)
	for _, f := range armed[end-len(opt.Script) : end] {
		p.scriptIDs = append(p.scriptIDs, f.ID)
	}
	return nil
}

// unscripted returns the faults of the replayed schedule that the test's script does not replace.
func (p *Plan) unscripted() []fault.Fault {
	isScripted := func(f fault.Fault) bool { return slices.Contains(p.Scripted, f.ID) }
	return slices.DeleteFunc(slices.Clone(p.Replay.Faults), isScripted)
}
