package fault

import (
	"fmt"
	"hash/crc32"
	"slices"
	"strings"
)

// recorded reports whether a replay does what was recorded of the fault, whatever its target is.
func (f *Fault) recorded() bool { return len(f.Nodes) > 0 || f.leftOut() }

// leftOut reports whether the fault did not happen in the recorded run.
func (f *Fault) leftOut() bool { return f.Outcome == Skipped || f.Outcome == NoTarget }

func (t *Target) isZero() bool {
	return len(t.Nodes) == 0 && t.Group == "" && t.Role == "" && t.Pick == ""
}

// checksum identifies the target.
func (t *Target) checksum() string {
	text := strings.Join(append([]string{t.Group, t.Role, string(t.Pick)}, t.Nodes...), "\n")
	return fmt.Sprintf("%08x", crc32.ChecksumIEEE([]byte(text)))
}

// checkAim reports a target that was edited after the run, and that a replay would ignore. A removed
// target is no conflict: the recorded nodes are hit.
func (f *Fault) checkAim(shrunk bool) error {
	if !f.recorded() || f.Target.isZero() || !f.isRetargeted(shrunk) {
		return nil
	}
	instead := fmt.Sprintf("the recorded nodes %v would be hit", f.Nodes)
	if f.leftOut() {
		instead = fmt.Sprintf("it would be left out, as its recorded outcome %q says", f.Outcome)
	}
	return fmt.Errorf("its target is %s, but %s; remove \"nodes\" and \"outcome\" from the fault to use the target",
		compact((*wireTarget)(&f.Target)), instead)
}

// isRetargeted reports whether the target is another one than in the recorded run.
func (f *Fault) isRetargeted(shrunk bool) bool {
	names := f.Target.Nodes
	if f.Aim != "" {
		return f.Aim != f.Target.checksum() && (f.leftOut() || !slices.Equal(names, f.Nodes))
	}
	// A person may have written the fault. Shrinking joins faults, and can leave only the
	// nodes of the one whose target is gone.
	return !shrunk && len(names) > 0 && len(f.Nodes) > 0 &&
		!slices.ContainsFunc(names, func(n string) bool { return slices.Contains(f.Nodes, n) })
}
