package run

import (
	"fmt"
	"slices"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/human"
	"github.com/hmdsefi/faultline/internal/runner/wording"
	"github.com/hmdsefi/faultline/kernel"
)

// DescribeFault describes a fault of the run. Of a power loss it says what the disks have lost.
func (s *System) DescribeFault(f *fault.Fault) string {
	text := wording.Fault(f)
	info, _ := f.Kind.Info()
	if s == nil || info.Effects&(fault.CutsPower|fault.CutsPowerAgain) == 0 {
		return text
	}
	until := kernel.Time(f.At)
	if info.Effects&fault.CutsPowerAgain != 0 {
		until += kernel.Time(f.For)
	}
	counts := map[string]int64{}
	var files []string // that were not left whole
	for r := range s.Sim.Records() {
		if r.Time > until {
			break
		}
		switch outcome, _ := r.Get("outcome"); {
		case r.Time < kernel.Time(f.At) || !slices.Contains(f.Nodes, r.Node):
		case r.Kind == "disk/crash":
			for _, a := range r.Attrs {
				counts[a.Key] += a.Num
			}
		case r.Kind == "disk/fate" && outcome.Text != "kept":
			if file, _ := r.Get("file"); !slices.Contains(files, file.Text) {
				files = append(files, file.Text)
			}
		}
	}
	all := human.Plural(int(counts["kept"]+counts["lost"]+counts["torn"]), "unsynced disk operation") + " (" + artifact.Visible(human.List(files, 3)) + ")"
	switch {
	case counts["torn"] > 0:
		return fmt.Sprintf("%s: it loses %d and tears %d of %s", text, counts["lost"], counts["torn"], all)
	case counts["lost"] > 0:
		return fmt.Sprintf("%s: it loses %d of %s", text, counts["lost"], all)
	}
	return text
}
