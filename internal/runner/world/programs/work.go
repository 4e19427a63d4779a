package programs

import "time"

// The servers of a workload compute more than the runtime sees. These figures are a fit to ten tests, see BENCHMARKS.md.
const (
	// A byte of a small message is encoded, decoded and often stored. The bytes of a large value are mostly copied.
	smallByteWork = 100 * time.Nanosecond
	largeByteWork = 40 * time.Nanosecond
	// A main function that sets up a server takes this many times as long as the initialization of its packages.
	mainPerInit = 2
)

// workOfStores estimates that computation. It is 0 without a workload.
func (p *Set) workOfStores() time.Duration {
	if !p.HasWorkload {
		return 0
	}
	small, large := p.Net.Sent()
	return time.Duration(small)*smallByteWork + time.Duration(large)*largeByteWork + mainPerInit*p.Runtime.InitWork()
}
