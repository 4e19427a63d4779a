// Package kernel is a deterministic simulator for distributed systems: nodes,
// virtual time, crashes and clocks on one stack, replayed from one seed.
//
// A run is made by [New], given nodes by [Sim.AddNode], and started by
// [Sim.Run]. Everything then happens in events, one at a time. Two runs with
// the same seed, the same program and the same calls from outside do the same
// and have the same hash, on every platform.
//
//	s := kernel.New(kernel.Config{Seed: 1})
//	s.AddNode("n1", func(n *kernel.Node) kernel.Handler { return &server{node: n} })
//	s.After(3*time.Second, func() { s.Node("n1").Kill() })
//	s.After(4*time.Second, func() { s.Node("n1").Start() })
//	result := s.RunFor(time.Minute)
//
// # Time
//
// Virtual time starts at 2000-01-01 00:00:00 UTC, unless [Sim.SetStart] sets another date,
// and counts nanoseconds. It moves only between events, to the time of the next one: code takes no time,
// and an hour without events costs nothing. A run reaches 100 years at most;
// what is due at [MaxTime] or later never happens.
//
// # Order
//
// Events run in the order of their times. The seed decides the order of events at the same instant. Each
// node draws its events' positions from its own stream, so an extra event on one node does not reorder
// the other nodes' events. [Sim.ScheduleKeyed] sets the position explicitly. An event scheduled in the
// past runs now.
//
// After the work of an event come, in this order: [Config.Settle], the
// deferred calls of procs that it ended, and the invariants.
//
// # Choices
//
// Every decision is a pure function of the seed, the name of a [Stream] and a number. Nothing is
// consumed, so removing a decision changes no other decision. A [ChoicePoint] is for decisions that
// mostly take a default (a message is delivered, a sync succeeds): the exceptions can be listed,
// edited, and given to a later run with [Config.Replay].
//
// A counter would shift whenever something is inserted. A [Namer] therefore keys frequent occurrences,
// such as messages, by kind and approximate time, so an extra message does not affect the others.
//
// # Nodes
//
// A [Node] is a machine with one process. The machine (its name, clocks, and
// whatever modules attach with [Node.Watch]) lasts for the whole run. The
// process is an incarnation, numbered by [Node.Boot] from 1: made by the
// node's [Factory] at each start, and gone at a crash.
//
//   - [Node.Kill] ends the process; [Node.PowerLoss] also tells the machine's
//     modules that memory is lost.
//   - After a crash the incarnation does nothing: its timers and procs end, and its events are dropped.
//     Its further calls are inert, even in the event that crashed it. Inert calls change nothing, and
//     leave a record.
//   - [Node.Pause] holds the node's events. [Node.Resume] runs them at once, in the order in which they
//     were due, before the other events of that instant. [Device] events do not wait.
//   - [Node.Start] is an event of its own at the current time.
//   - [Node.SetCost] makes a node slow: each of its events takes virtual time.
//
// A program is a [Handler], or a [Proc] by [Main]: a function that may wait.
//
// # Timers
//
// A [Timer] runs on its node's monotonic clock, fires once, and can be armed again at any time. Its
// place among the events of one instant is drawn when it is armed. A timer that is postponed
// repeatedly, or alternates between long and short waits, has at most two queue entries.
//
// # Clocks
//
// Each node has a wall clock, which can be stepped, and a monotonic one, which
// never goes back. Both run at a rate of 1,000,000 + drift millionths, exact to
// the nanosecond, rounded down; each change of the rate loses less than one
// nanosecond. A timer fires at the first virtual instant at which its clock
// shows its deadline, also when the rate has changed meanwhile. Clocks can also
// stand still ([Node.StopClocks]) and be coarse ([Node.SetTick]), and timers
// early or late ([Node.SetTimerError]).
//
// # Procs
//
// A [Proc] is a coroutine. It runs until it waits by one of its own methods, and it is never interrupted
// in between. If its node crashes, or at the end of the run, its function does not return from the wait:
// deferred calls run, and all that they ask of the node or the proc is inert and returns at once. They
// cannot fail the run, by a panic or by [Sim.Fail]. A recover in the program does not see the unwinding.
// Deferred calls run right after the event that crashed the node. A message and a timeout of one instant
// come in an order that the seed chooses; the message is not lost.
//
// # Failures
//
// A run ends with its first [Failure]: an invariant that does not hold, a panic
// (with the stack of the code that panicked), runtime.Goexit (which t.FailNow
// and t.Fatal call), or a misuse. Mistakes made before the first event are
// setup errors instead: [Sim.Err] lists them all, and the run does not start.
// After a Goexit, the goroutine that called [Sim.Run] ends as usual; another
// one can read the failure.
//
// # Trace
//
// What happens is written as typed records, hashed with SHA-256 as it comes.
// Only the hash is kept at [LevelHash], and memory does not
// grow with the length of the run; every record is kept at [LevelFull], up to
// 1 GiB. The hash is the same at both. Each record has its event, and each
// event the event that scheduled it, its cause.
//
// Equal traces mean only equal records: state that is never logged, and never reaches an event, is not
// compared.
//
// # Driving a run from outside
//
// [Sim.Run], [Sim.RunFor] and [Sim.RunUntil] run many events. [Sim.Next], [Sim.Step] and
// [Sim.AdvanceTo] run them one by one, and [Sim.Enter] is the entry point for code outside the
// simulator. Splitting a run into parts does not change it. Any goroutine may drive, one at a time; a
// concurrent call, or a call from inside the run, is refused and fails the run.
//
// # Limits
//
//   - Code under test must not start goroutines, block on real channels,
//     mutexes, sleeps or I/O, read the real time, or let the order of a map
//     range matter. The kernel cannot prevent it; a run that does is not
//     deterministic, or hangs. Hangs are seen from outside by
//     [Config.Progress].
//   - State outside a node's program (a package variable) survives its crash.
//   - Messages are handed over by reference.
//   - A stopped timer stays in the queue until it is due, so memory grows with the number of timers
//     armed within the longest timeout.
//   - A timer that is reset to ever earlier deadlines adds a queue entry each time.
//   - A node's clocks stay within 292 years of the epoch, and drift between
//     half and twice the true rate.
//   - A dead proc's deferred calls can still affect other nodes and shared signals, unless the run is
//     over.
package kernel
