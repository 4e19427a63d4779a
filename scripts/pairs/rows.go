package main

import "math"

// metric says which number of a benchmark a row compares.
type metric string

const (
	nanoseconds metric = "ns/op"
	cpuTime     metric = "cpu-ns/op" // of all threads, by b.ReportMetric: holds on a busy machine
	allocations metric = "allocs/op"
	liveBytes   metric = "live-B" // heap in use after the run, by b.ReportMetric
	cpuSeconds  metric = "cpu-s"  // processor time of the process that ran ours once
)

// speed is a package whose benchmarks need the simulated runtime.
const speed = "docs/examples/speed"

// twoProcesses is the only row that compares real time on several cores. It needs two idle ones.
const twoProcesses = "two-processes"

// row is one line of the table: a benchmark BenchmarkPair/<name>/ours and, when
// paired, its BenchmarkPair/<name>/base, which run in one process.
type row struct {
	name   string
	module string // its folder, or that of a package
	metric metric
	paired bool    // judge ours divided by base, else ours alone
	gate   float64 // above it the row fails
	goal   float64 // to be beaten
	time   string  // go test's -benchtime
	about  string
	unmet  float64 // not 0 if the gate is not always met: what may not be exceeded
}

// rows is the table that the performance of the repository is held to. Gates
// are regressions to refuse; goals are to be beaten. A gate that is not met, or
// only on a quiet machine, is shown as UNMET, and what was reached instead is held.
var rows = []row{
	{"message-event", "simnet", cpuTime, true, 0.12, 0.08, "100ms", "full message event / container/heap and closures", 0.14},
	{"queue-hold", "kernel", cpuTime, true, 0.2, 0.13, "100ms", "queue hold at 1,000 pending / container/heap of pointers", 0.23},
	{"timer-event", "kernel", cpuTime, true, 0.12, 0.07, "100ms", "timer event with hash, 16 pending / synctest AfterFunc", 0.13},
	{"proc-sleep", "kernel", cpuTime, true, 0.4, 0.25, "100ms", "proc Sleep, 16 procs / goroutine and channel hand-off", 0},
	{"ping-pong", "kernel", cpuTime, true, 0.08, 0.05, "100ms", "message ping-pong, callbacks / synctest channel and Sleep", 0.09},
	{"ping-pong-net", "simnet", cpuTime, true, 0.25, 0.14, "100ms", "the same over simnet: two digests, two records, a fate", 0.35},
	{"trace-hash", "simnet", cpuTime, true, 1.6, 1.25, "100ms", "full event, trace hashing on / off", 2}, // about 1.7 on processors without SHA instructions
	{"kernel-allocs", "kernel", allocations, false, 0, 0, "100ms", "allocations per event, steady state", 0},
	{"jsonl-line", "artifact", nanoseconds, true, 0.35, 0.2, "100ms", "JSONL trace line / encoding/json", 0},
	{"double-run", "faultline", cpuTime, true, 2.1, 2, "500ms", "double run (determinism check) / single run", 0},
	{"idle-topology", "simnet", cpuSeconds, false, 60, 5, "1x", "1,000 nodes, 60 virtual seconds of gossip, CPU seconds", 0},
	{"raft-cpu", "harness-etcdraft", nanoseconds, true, 4, 2.5, "20x", "raft harness CPU per message / bare RawNode loop", 4.4},
	{"raft-floor", "harness-etcdraft", nanoseconds, true, 2, 1.5, "20x", "raft on kernel and network, no disk, clients or checks / bare RawNode loop", 0},
	{"raft-allocs", "harness-etcdraft", allocations, true, 1.10, 1.03, "5x", "raft harness allocations per message / bare RawNode loop", 0},
	{"guards", "harness-etcdraft", cpuTime, true, 1.03, 1.01, "40x", "raft harness with the guards against nondeterminism / without", 1.06},
	{"raft-speed", "harness-etcdraft", cpuTime, false, 2_000_000, 1_000_000, "20x", "CPU per virtual second of 5 nodes, default faults, all checks", math.Inf(1)}, // depends on the machine, so raft-faults is held instead
	{"raft-faults", "harness-etcdraft", nanoseconds, true, 5.3, 2.6, "20x", "the same / 1,000 messages of the bare RawNode loop", 8},
	{twoProcesses, "docs/examples/kv", nanoseconds, true, 0.555, 0.526, "1x", "real time of 3,000 seeds in two processes / in one: 1.8 and 1.9 times as fast", 0},
	{"http-request", speed, cpuTime, true, 1.11, 0.83, "20x", "ordinary Go: CPU per HTTP request / plain synctest, same load", 1.8},
	{"http-seed", speed, cpuTime, true, 8, 4, "20x", "ordinary Go: CPU per seed of 3 HTTP servers and 3 clients with files / the same system on callbacks", 10},
	{"memory-growth", "faultline", liveBytes, true, 1.2, 1.0, "1x", "heap after 1 M events / after 100 k events", 0},
}
