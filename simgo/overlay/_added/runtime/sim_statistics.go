package runtime

import (
	"internal/stringslite"
	_ "unsafe" // for linkname
)

// What the runtime tells of memory, garbage collections and threads is that of the whole test,
// and another one in each run. Services send it, to Prometheus for example. So simulated
// programs see a small heap that stands still, and their own goroutines.

const (
	simHeap       = 4 << 20 // bytes in use
	simMemory     = 1 << 20 // bytes of each other kind
	simObjectSize = 64      // average size of an object
)

// simReadsStatistics notes where the program reads what is made up here.
func simReadsStatistics() { getg().bubble.sim.memoryUse.statistics = simProgramCaller() }

func simMemStats() MemStats {
	return MemStats{
		Alloc: simHeap, TotalAlloc: simHeap, Mallocs: simHeap / simObjectSize, Sys: 2*simHeap + 5*simMemory,
		HeapAlloc: simHeap, HeapInuse: simHeap, HeapIdle: simHeap, HeapSys: 2 * simHeap, HeapObjects: simHeap / simObjectSize, NextGC: 2 * simHeap,
		StackInuse: simMemory, StackSys: simMemory, MSpanInuse: simMemory, MSpanSys: simMemory, MCacheInuse: simMemory, MCacheSys: simMemory,
		GCSys: simMemory, OtherSys: simMemory, EnableGC: true,
	}
}

// simNumGoroutine returns how many goroutines the process of the calling one has. pc is the function that asks.
func simNumGoroutine(pc uintptr) int {
	simObservesAll(pc)
	me, n := getg(), 0
	for gp := range me.bubble.simProcess(me.sim.process).goroutines {
		if !gp.sim.revoked {
			n++
		}
	}
	return n
}

// simStarted returns how many goroutines the process of the calling one has started.
//
//go:linkname simStarted
func simStarted() int {
	me := getg()
	return int(me.bubble.simProcess(me.sim.process).started)
}

// simMetric replaces what package runtime/metrics has read for a simulated program.
func simMetric(name string, v *metricValue) {
	switch v.kind {
	case metricKindUint64:
		v.scalar = simCounter(name)
	case metricKindFloat64:
		v.scalar = 0
	case metricKindFloat64Histogram:
		clear((*metricFloat64Histogram)(v.pointer).counts)
	}
}

func simCounter(name string) uint64 {
	switch name {
	case "/sched/goroutines:goroutines":
		return uint64(simNumGoroutine(simNowhere))
	case "/sched/gomaxprocs:threads":
		return uint64(simSettings.procs)
	case "/gc/gogc:percent":
		return uint64(simSettings.gcPercent)
	case "/gc/gomemlimit:bytes":
		return uint64(simSettings.memoryLimit)
	case "/memory/classes/heap/objects:bytes":
		return simHeap
	}
	if stringslite.HasSuffix(name, ":bytes") {
		return simMemory
	}
	return 0
}
