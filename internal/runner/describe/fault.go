package describe

import (
	"fmt"
	"strings"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/kernel"
)

// Fault describes a fault, such as "1s kill on n1 for 10ms".
func Fault(f *fault.Fault) string {
	line := fmt.Sprintf("%v %s", kernel.Time(f.At), f.Kind.Text())
	if f.When != (fault.Trigger{}) {
		line = f.Kind.Text()
	}
	switch {
	case f.Kind == fault.OneWay && len(f.Nodes) > 0 && len(f.Peers) > 0:
		line += " cut " + strings.Join(f.Nodes, ", ") + "→" + strings.Join(f.Peers, ", ")
	case len(f.Nodes) > 0:
		line += " on " + strings.Join(f.Nodes, ", ")
	}
	switch f.Kind {
	case fault.Isolate, fault.Partition, fault.Flap:
		if len(f.Peers) > 0 {
			line += " from " + strings.Join(f.Peers, ", ")
		}
	case fault.Clog, fault.SwizzleClog:
		if len(f.Peers) > 0 {
			line += " with " + strings.Join(f.Peers, ", ")
		}
	}
	if f.For > 0 {
		line += fmt.Sprintf(" for %v", f.For)
	}
	if f.File != "" {
		line += " in " + f.File
	}
	if info, _ := f.Kind.Info(); f.Profile != "" && info.Effects&(fault.CutsPower|fault.CutsPowerAgain) == 0 { // a disk can overrule a crash profile
		line += " (" + f.Kind.ProfileText(f.Profile) + ")"
	}
	if text := f.Strength(); text != "" {
		line += ", " + text
	}
	if f.Kind == fault.ClockStepDown {
		line += ", which kills the process"
	}
	if f.When != (fault.Trigger{}) {
		line += ", " + describeTrigger(f)
	}
	return line
}
