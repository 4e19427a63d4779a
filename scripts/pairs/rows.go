package main

// metric says which number of a benchmark a row compares.
type metric string

const (
	realTime    metric = "ns/op"
	cpuTime     metric = "cpu-ns/op" // of all threads and child processes: it holds on a busy machine
	allocations metric = "allocs/op"
	liveBytes   metric = "live-B"       // heap in use after the run
	peakBytes   metric = "peak-B"       // most resident memory of the process
	firstRun    metric = "first-cpu-ns" // of the first run of a workload

	// CPU time in a profile. The base of both is all of its time.
	inSimulator metric = "simulator-ms"
	inVariables metric = "variables-ms"
)

// method says how a job gets its numbers.
type method int

const (
	together method = iota // BenchmarkPair/<name>/ours and BenchmarkPair/<name>/base run in one process
	apart                  // each of them runs in a process of its own
	profiled               // a test of ordinary programs runs with a CPU profile
	edited                 // a copy of the package is edited and tested, see editLoop
	gated                  // faultline test and go test run a suite, see runSuite
	searched               // a test of a module of its own runs a search on each side, see runSearch
)

// job is one measurement. Several rows can read its numbers.
type job struct {
	name      string
	pkg       string // folder of the package
	simulated bool   // it needs the simulated runtime
	method    method
	work      string // go test's -benchtime; for a profile, the number of seeds
	test      string // that is profiled or edited, or the pattern of a search
	rounds    int    // how often it runs; the median counts

	ours, base side // of a search
}

// side says how one side of a search runs.
type side struct {
	commit string // of the library; empty for the workspace
	env    string // variables, with spaces between them
}

// row is one line of the table: ours divided by base, in one metric of a job. Less is better.
type row struct {
	name   string
	job    job
	metric metric
	gate   float64 // above it the row fails
	goal   float64 // to be beaten
	about  string
}

// reported is the gate of a row that has no base, and is never judged.
const reported = -1

// ofBaseline is the gate of a row that depends on the processor. Its gate is baselineMargin times the same row of
// the baseline commit, measured in the same run.
const (
	ofBaseline     = -2
	baseline       = "50d4614a"
	baselineMargin = 1.1
)

// needsIdleCores reports whether other work on the machine changes the row.
func (r row) needsIdleCores() bool { return r.metric == realTime }

const (
	speed    = "docs/examples/speed"
	accounts = "docs/examples/accounts"
	raft     = "harness-etcdraft"
)

// pair is a benchmark that runs on the ordinary runtime.
func pair(name, pkg, work string, rounds int) job {
	return job{name: name, pkg: pkg, work: work, rounds: rounds}
}

// programs is a benchmark of ordinary programs.
func programs(name string, m method, work string, rounds int) job {
	return job{name: name, pkg: speed, simulated: true, method: m, work: work, rounds: rounds}
}

// server is the profile of a test, with enough seeds for a thousand samples or more.
func server(name, pkg, test, seeds string) job {
	return job{name: name, pkg: pkg, simulated: true, method: profiled, work: seeds, test: test, rounds: 1}
}

// The commits that searches are compared with.
const (
	scenarioBaseline = "897134ff"
	clusterBaseline  = "fbe7bebd"
)

// failovers is the search of failovers in the store of the tutorial.
func failovers(name string, ours, base side) job {
	const common = " FAULTLINE_BUDGET=10s FAULTLINE_CHECK_DETERMINISM=0"
	ours.env, base.env = ours.env+common, base.env+common
	return job{name: name, pkg: "scripts/pairs/testdata/cluster", method: searched, test: "/failovers", rounds: 1, ours: ours, base: base}
}

// The jobs of several rows.
var (
	manyServers  = failovers("many-servers", side{env: "SERVERS=30 RUNS=15"}, side{env: "SERVERS=3 RUNS=15"})
	failoverCost = failovers("failover-cpu", side{env: "SERVERS=3"}, side{env: "SERVERS=3", commit: clusterBaseline})
	etcd         = server("etcd", "harness-etcd", "TestCluster", "30")
	nats         = server("nats", "harness-nats", "TestCluster", "80")
	longRun      = programs("long-run", apart, "1x", 2)
	suite        = job{name: "suite", pkg: "scripts/pairs/testdata/suite", method: gated, rounds: 3}
	longFailure  = programs("failure-long", together, "1x", 1)
	raftCost     = pair("raft-cpu", raft, "20x", 5)
)

// rows is the table that the performance of the repository is held to. A gate refuses a regression.
var rows = []row{
	{"message-event", pair("message-event", "simnet", "100ms", 5), cpuTime, 0.14, 0.08, "full message event / container/heap and closures"},
	{"queue-hold", pair("queue-hold", "kernel", "100ms", 5), cpuTime, 0.23, 0.13, "queue hold at 1,000 pending / container/heap of pointers"},
	{"timer-event", pair("timer-event", "kernel", "100ms", 5), cpuTime, 0.13, 0.07, "timer event with hash, 16 pending / synctest AfterFunc"},
	{"proc-sleep", pair("proc-sleep", "kernel", "100ms", 5), cpuTime, 0.4, 0.25, "proc Sleep, 16 procs / goroutine and channel hand-off"},
	{"ping-pong", pair("ping-pong", "kernel", "100ms", 5), cpuTime, 0.09, 0.05, "message ping-pong, callbacks / synctest channel and Sleep"},
	{"ping-pong-net", pair("ping-pong-net", "simnet", "100ms", 5), cpuTime, 0.35, 0.14, "the same over simnet: two digests, two records, a fate"},
	{"trace-hash", pair("trace-hash", "simnet", "100ms", 5), cpuTime, 2, 1.25, "full event, trace hashing on / off"}, // about 1.7 on processors without SHA instructions
	{"kernel-allocs", pair("kernel-allocs", "kernel", "100ms", 1), allocations, 0, 0, "allocations per timer event / per event in container/heap"},
	{"jsonl-line", pair("jsonl-line", "artifact", "100ms", 5), cpuTime, 0.35, 0.2, "JSONL trace line / encoding/json"},
	{"double-run", pair("double-run", "faultline", "500ms", 3), cpuTime, 2.1, 2, "double run (determinism check) / single run"},
	{"memory-growth", pair("memory-growth", "faultline", "1x", 1), liveBytes, 1.2, 1, "heap after 1 M events / after 100 k events"},
	{"idle-topology", pair("idle-topology", "simnet", "1x", 1), cpuTime, 8, 3, "CPU per message of gossip with 1,000 nodes / with 100"},
	{"raft-cpu", raftCost, cpuTime, 4.4, 2.5, "raft harness CPU per message / bare RawNode loop"},
	{"raft-allocs", raftCost, allocations, 1.10, 1.03, "raft harness allocations per message / bare RawNode loop"},
	{"raft-floor", pair("raft-floor", raft, "20x", 5), cpuTime, 2, 1.5, "raft on kernel and network, no disk, clients or checks / bare RawNode loop"},
	{"raft-faults", pair("raft-faults", raft, "20x", 3), cpuTime, 8, 2.6, "a virtual second of 5 nodes, default faults, all checks / 1,000 messages of the bare loop"},
	{"raft-speed", pair("raft-faults", raft, "20x", 3), cpuTime, reported, 0, "CPU nanoseconds of that virtual second"},
	{"guards", pair("guards", raft, "40x", 2), cpuTime, 1.06, 1.01, "raft harness with the guards against nondeterminism / without"},
	{"two-processes", pair("two-processes", "docs/examples/kv", "1x", 1), realTime, 1.11, 1.053, "real time of 3,000 seeds with two workers / in two independent processes"},

	{"etcd-share", etcd, inSimulator, ofBaseline, 0.15, "etcd: CPU of the simulator / all CPU"},
	{"hashicorp-share", server("hashicorpraft", "harness-hashicorpraft", "TestCluster", "36"), inSimulator, ofBaseline, 0.15, "hashicorp/raft: the same"},
	{"nats-share", nats, inSimulator, ofBaseline, 0.15, "NATS: the same"},
	{"accounts-share", server("accounts", accounts, "TestAccounts", "300"), inSimulator, ofBaseline, 0.15, "the accounts example: the same"},
	{"etcd-variables", etcd, inVariables, 0.06, 0.01, "etcd: CPU for swapping package variables / all CPU"},
	{"nats-variables", nats, inVariables, 0.06, 0.01, "NATS: the same"},
	{"http-request", programs("http-request", together, "5x", 5), cpuTime, ofBaseline, 0.5, "CPU per HTTP request / plain synctest, same load"},
	{"http-seed", programs("http-seed", together, "100x", 7), cpuTime, ofBaseline, 3, "CPU per seed of 3 HTTP servers and 3 clients with files / the same system on callbacks"},
	{"json-encoding", programs("json-encoding", together, "3x", 3), cpuTime, 1.55, 1.15, "CPU of json.Marshal on a node / outside of a simulation"},
	{"schedules", programs("schedules", together, "3x", 3), cpuTime, 29, 2.9, "CPU per random schedule of a test with two goroutines / per run of synctest.Test"},
	{"equal-load", programs("equal-load", apart, "1x", 3), cpuTime, ofBaseline, 1.1, "CPU per event with 500 nodes / with 50, at equal load"},
	{"long-cpu", longRun, cpuTime, 11, 10, "CPU of 1,000 virtual seconds / of 100"},
	{"long-memory", longRun, peakBytes, 1.2, 1, "peak memory of 1,000 virtual seconds / of 100"},
	{"failure-long", longFailure, cpuTime, 4, 3, "CPU that a failure adds to its run of 1.1 million events, without a budget for shrinking / that run"},
	{"failure-short", programs("failure-short", together, "1x", 3), cpuTime, 4, 3, "the same with a tenth of the events"},
	{"failure-memory", longFailure, peakBytes, 1, 0.5, "peak memory of the long failure / 1 GiB"},
	{"shrink-long", programs("shrink-long", together, "1x", 1), cpuTime, 4, 3, "CPU that the long failure adds beyond a budget of five seconds / its run"},
	{"shrink-short", programs("shrink-short", together, "1x", 1), cpuTime, 4, 3, "the same with a tenth of the events"},
	{"file-memory", programs("file-memory", together, "1x", 1), peakBytes, 2.5, 1.1, "peak memory / the 320 MB in simulated files"},
	{"log-capture", programs("log-capture", together, "60x", 1), cpuTime, 1.03, 1.01, "CPU of a passing seed that logs each request / with the lines dropped in the program"},
	{"edit-loop", job{name: "edit-loop", pkg: accounts, method: edited, test: "TestAccounts", rounds: 3}, cpuTime, 2.2, 1.5, "CPU from a one-line edit to the verdict of one seed / plain go test"},
	{"scenario-sites", job{
		name: "scenario-sites", pkg: "scripts/pairs/testdata/members", method: searched, test: "/call_sites", rounds: 3,
		base: side{commit: scenarioBaseline},
	}, cpuTime, 1.75, 1, "CPU of the same faults at all call sites of a scenario with PostgreSQL / at " + scenarioBaseline},
	{"failover-cpu", failoverCost, cpuTime, 1.2, 0.5, "CPU of a run of the failovers in the store of the tutorial / at " + clusterBaseline},
	{"many-servers", manyServers, cpuTime, 28, 15, "CPU of the first 15 such runs with 30 servers / with 3"},
	{"many-first-run", manyServers, firstRun, 20, 10, "the same for the first run of the workload"},
	{"suite-cpu", suite, cpuTime, 20, 2, "CPU of faultline test -race on 100 small tests / go test -race -count=1"},
	{"suite-time", suite, realTime, 3, 1, "the same in real time"},
	{"workers-cpu", programs("workers-cpu", together, "1x", 1), cpuTime, 1.053, 1, "CPU per seed with two workers / with two independent processes"},
	{"workers-time", programs("workers-time", together, "1x", 1), realTime, 1.053, 1, "the same in real time: at least 0.95 times the seeds per second"},
}
