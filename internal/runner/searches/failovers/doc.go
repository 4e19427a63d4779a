// Package failovers is the search of failovers. Its table says which server is taken away, how, when, for how long, and
// what follows. The file docs/failovers.md of the repository lists those choices.
//
// A second fault follows only a fault that has begun right after a response. Further failovers matter because a follower that
// forwards its reads hides its own damage. The moments at a message or a sync need no rule with a trigger. A case whose moment
// never comes stays untried, such as a sync on a server without a disk.
//
// # The search observes its times
//
//  1. A run without faults shows when operations succeed. It gives one moment for each function of the history, or one for the
//     writes of a workload. Those moments lie in the first half of the time from the first success to the quiet phase.
//  2. A probe keeps one server away from such a moment until the quiet phase. Among equal replicas, three servers stand for all.
//     The takeover lasts until each function has succeeded again, or any write of a workload that needs a quorum.
//  3. The other runs repeat the seed up to their first fault, so the same server leads. From there on they draw from a seed of
//     their own. After a few dozen runs the search observes the next seed, so other servers lead.
//
// The takeover is longer than the servers need, because clients pause between their calls, and may wait for a whole timeout.
// With callback nodes and a workload, it can be four times as long as the election. If some function stops succeeding for good,
// or if the test has no history, the search tries lengths that double. If nobody replaces a replica, the next run keeps it
// outside of a workload's core, or else away for minutes if the test has such outages.
//
// A run ends early, but its quiet phase keeps its length. A final check may rely on the full duration, so its failure counts only
// if the run also fails at full length. A warning says if it does not. The checks of a workload hold at any length.
//
// # The order
//
// The first round opens right after the first seed, with the takeover of the server that sends the most messages. Three faults
// that differ most follow: by default a cut, an outage and a pause. The seeds then take turns with the rest of the round. In its
// first start, that server is also killed before its first sync, and loses power after its first message. With a workload it
// stays outside of the core in each way, returns once to a core that needs it, and has one follow-up "leads".
//
// The server that clients miss for longest gets half of the runs. With shards, all servers get as many. With ordinary programs,
// every third run pauses that server again until the takeover. A server that resumes finds its timers, its requests and the news
// of its successor all at once, and few of their orders are wrong. So goroutines stall often from that moment on, and such a run
// has ".stalls" in its name. In a chain, half of those cases have a follow-up in which that server returns at a worse moment.
//
// # Chains
//
// With a workload, a [Chain] plays several cases in one run. They share the start of the cluster and the final reads. A chain
// takes the server that sends the most messages for the leader. It takes the first server that syncs without a leader for a
// candidate. It ignores the syncs of a file that no message has ever waited for.
//
// The clients of a chain rest while nothing changes, and read the keys that are written once after each takeover. If a takeover
// does not come, its victim stays outside of the core, so no later fault hides that stall. The cases of a chain that fails all
// get runs of their own, so an accepted failure hides no other.
//
// With a fixed number of seeds, or without outages of minutes, a chain keeps about the usual length of a run. No chain outlasts
// the longest outage, so a slow system gets short chains.
package failovers
