package wording

import (
	"fmt"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/kernel"
)

// Fault describes a fault with its time or its trigger, such as "1s kill on n1 for 10ms".
func Fault(f *fault.Fault) string {
	text := f.Text()
	if f.Kind == fault.ClockStepDown {
		text += ", which kills the process"
	}
	if f.When != (fault.Trigger{}) {
		return text + ", " + describeTrigger(f)
	}
	return fmt.Sprint(kernel.Time(f.At), " ", text)
}
