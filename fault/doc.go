// Package fault describes faults as data, plans them at random, and makes them
// happen in a simulated system.
//
// A [Fault] says what happens, to whom, when and for how long. Faults come from three places: a
// script written by hand, random [Rules] planned for a seed by [Plan], or a recorded [Schedule]. An
// [Injector] arms a list of them in a run; it treats all three alike, so a schedule can be edited
// and replayed.
//
// # Rules
//
// [Plan] draws, for each seed, which rules are on and how strongly (swarm testing), and then every
// fault of the run, before its first event. A rule's draws depend only on its name and the seed,
// and a fault's draws only on its ID and the seed. Removing a rule or a fault changes no other.
//
// The rules of [Default] are what a replicated system should survive, and [Streams] adds rules for
// connections. With [Options.Budget] a fault that would leave no majority of the group "servers" up
// and connected is skipped. At [Options.Quiet] every fault ends, every node comes back, and delayed
// messages have arrived, so liveness can be checked.
//
// # Targets
//
// A fault hits the nodes that it names, or draws some from a group when it
// fires, optionally only from those that have a role at that moment, such as
// leader. A node on which the fault would change nothing (a crash of a node
// that is down) is not drawn. The names that were hit are part of the record.
//
// # Triggers
//
// Instead of at a time a fault can fire at a named point in a node's code, or
// before or after the n-th matching disk operation, message or call of an ordinary Go program. Each
// of those is a [kernel.Site]. The fault then happens
// within the event that reached the trigger: a crash there leaves what the code
// had done so far, and nothing of what comes after. Or it fires after the event
// that makes a predicate over the cluster true, see [Injector.State].
//
// # Call sites
//
// A [Survey] lists the call sites of a run, and returns a [Trial] for each fault that the rules allow at each site.
//
// # Accounting
//
// Each fault ends as fired (it changed something), inert (it changed nothing),
// skipped, or without a target; [Kind] says for each kind what inert means.
// A run whose faults were all inert has tested nothing.
//
// # Replay
//
// A [Schedule] holds the faults with what became of them, and the non-default choices of the
// network and the disks: drops, copies, delays, failed syncs, what a crash kept. A run that is
// given the unedited schedule of another run of the same code, with its seed, has the same trace
// hash. In an edited schedule the remaining entries still apply, as far as the system reaches them.
//
// # Limits
//
// Triggers do not repeat: a fault fires once. The budget knows the servers that faults took out,
// not those that crashed by themselves. Memory and processor faults are not modeled, except for
// slowness.
package fault
