// Package faultline runs deterministic simulation tests inside go test.
//
// For each seed, [Run] builds a distributed system of nodes with a simulated network,
// simulated disks and clocks. It runs the system in virtual time, injects faults, and
// checks it after every event. Every random decision comes from the seed, so a failing seed
// fails in the same way each time, on every machine.
//
// # Writing a test
//
// The setup function adds servers and clients: ordinary Go programs ([World.Command], [World.GoServers],
// [World.GoClient]), or nodes written as callbacks or procs ([World.Servers],
// [World.Client]). It chooses the faults ([World.Faults] with fault.Default, or
// [World.Script]) and the checks:
//
//   - [World.Invariant] must hold after every event.
//   - [World.Final] must hold at the end.
//   - [World.CheckHistory] checks what the clients did and saw, for example with the module
//     check.
//   - [World.Eventually] must become true in the quiet phase at the end of a run, when all
//     faults are over.
//   - [World.Sometimes] must be true at some time in some seed, and [World.Reachable] must be
//     reached. [World.Always] and [World.Unreachable] are their opposites. [World.Watermark]
//     keeps the largest value of all seeds.
//
// Setup must build the same system every time. It may draw from [World.Rand].
//
// A check that never fails may be wrong. [ExpectFailure] demands that it finds a bug that you
// plant.
//
// # Callbacks and procs
//
// Callbacks and procs must not read the wall clock, use unseeded generators, start
// goroutines, wait on channels or mutexes, or depend on the order of maps. Their node has Now,
// Monotonic, timers, Rand, Send and Disk instead. Ordinary Go programs have none of these
// limits, but need Linux.
//
// The first seed and every failing one run twice. If the runs differ, the seed fails with the
// first record that differs. FAULTLINE_CHECK_DETERMINISM=1 repeats all seeds. crypto/rand is
// seeded for each run, unless Options.NoCryptoSeed is set.
//
// # When a seed fails
//
// Run shrinks the failure within Options.ShrinkBudget: it removes faults, message and disk
// effects and client operations ([Client.Operations]) as long as the run fails in the same
// way, which means with the same kind, check and message, without numbers and quoted values.
//
// The output of the test says what failed, lists what the failure needs, and has a command
// that replays the seed. Start with report.txt or timeline.html in the artifact directory, or
// with the command faultline explain. FAULTLINE_SCHEDULE replays the shrunk run,
// schedule.min.json.
//
// An event that never ends, such as an endless loop, is reported with its stack after
// Options.Timeout. No seed runs after it, because its goroutine cannot be stopped.
//
// # Environment
//
// These variables change what is run. An empty one counts as unset; an invalid value is an
// error before anything runs.
//
//	FAULTLINE_SEED               run this seed only
//	FAULTLINE_SEEDS              run that many seeds
//	FAULTLINE_FROM               skip that many seeds at the beginning of the list
//	FAULTLINE_KEEP_GOING         1: run the remaining seeds after a failure; 0: stop
//	FAULTLINE_FOR                run seeds for that much real time
//	FAULTLINE_SEED_LIST          run these seeds (commas or spaces), or those in @file
//	FAULTLINE_BASE_SEED          derive the seeds from this number, not from the test's name
//	FAULTLINE_EXPLORE            1: derive the seeds from the time, and log the base seed
//	FAULTLINE_SCHEDULE           replay this schedule.json
//	FAULTLINE_REPLAY             replay this artifact directory
//	FAULTLINE_ARTIFACTS          write artifacts below this directory, or off
//	FAULTLINE_CHECK_DETERMINISM  1: run every seed twice and compare, not only the first; 0: none
//	FAULTLINE_TRACE              full: write artifacts of passing seeds too; hash: do not
//	FAULTLINE_RESULTS            append a JSON line per seed to this file
//	FAULTLINE_COVERAGE           append the coverage of a test to this file
//	FAULTLINE_COVERAGE_MERGE     merge and check such files, and run nothing
//	FAULTLINE_SHRINK             real time for shrinking a failure, or off
//	FAULTLINE_SHRINK_DIR         continue to shrink the failure of this artifact directory
//	FAULTLINE_GUIDE              1: go on from rare states, as Options.Guide does
//	FAULTLINE_PARALLEL           run that many processes at once, for seeds and for shrinking
//	FAULTLINE_SHARD              k/n: run seed i of the list only if i mod n is k
//	FAULTLINE_TIMEOUT            real time that one event may take
//
// # Pinned failures
//
// A schedule in testdata/faultline/<test>/ runs before the seeds, each time. A failure prints
// the command that saves it there; artifact.PinDir returns the name of the folder. A file whose
// name ends in .seed pins the seeds in it.
//
// If a pinned schedule passes although not all of its entries applied, the code has changed,
// and similar schedules with the same faults are tried too. A pin that no longer fits the
// setup, for example because a node was renamed, is skipped and fails the test at the end.
//
// # Limits
//
// Tests that call Run must not be parallel, because crypto/rand is seeded for the whole
// process. The virtual time of a run is at most 100 years.
package faultline
