package simdisk

import "github.com/hmdsefi/faultline/kernel"

// Loss is a pending operation that a power loss has not kept whole.
type Loss struct {
	Path   string        // of the file at that time; for a rename, the new name
	At     kernel.Time   // of the power loss
	IsName bool          // it is an operation on a directory
	IsTorn bool          // a part of it is left
	Keep   kernel.Choice // keeps the operation in a replay, unless it depends on another loss
}

// Losses returns what power losses have taken from the volume, in order. Only a run with a full trace has them.
func (v *Volume) Losses() []Loss { return v.d.losses }

func (d *disk) noteLoss(id *identity, n uint64, path string, f fate) {
	if f == keptFate || d.sim.Level() != kernel.LevelFull {
		return
	}
	keep := kernel.Choice{Point: id.name(), N: n, Value: keptValue}
	d.losses = append(d.losses, Loss{Path: path, At: d.sim.Now(), IsName: id.space == nameSpace, IsTorn: f != lostFate, Keep: keep})
}
