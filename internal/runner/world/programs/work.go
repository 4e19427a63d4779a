package programs

import "time"

// Servers compute more than the runtime sees. This table prices the rest, for workloads and for scenarios alike.
// Its figures are a fit to the tests in BENCHMARKS.md.
const (
	// A byte of a small message is encoded, decoded and often stored. The bytes of a large value are mostly copied.
	smallByteWork = 100 * time.Nanosecond
	largeByteWork = 40 * time.Nanosecond
	// A main function that sets up a server takes this many times as long as the initialization of its packages.
	mainPerInit = 2
	// Each run sets up its machines and its clients, and collects their garbage.
	runWork = 1500 * time.Microsecond
)

// workOfServers estimates that computation.
func (p *Set) workOfServers() time.Duration {
	if !p.HasServers {
		return 0
	}
	small, large := p.Net.Sent()
	return runWork + time.Duration(small)*smallByteWork + time.Duration(large)*largeByteWork + mainPerInit*p.Runtime.InitWork()
}
