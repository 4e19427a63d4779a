// Package workload tests a replicated system the way Jepsen does, from a few lines. You say how to call the system and
// what it promises. The package supplies the clients, the history, the checks and the faults.
//
//	func TestStore(t *testing.T) {
//		faultline.Run(t, faultline.Options{}, func(w *faultline.World) {
//			w.Commands(3, "kv", ".").Ready(faultline.Listens(8080))
//			keys := workload.HTTP{Port: 8080}.Keys("PUT /kv/{key}", "GET /kv/{key}")
//			workload.Add(w, workload.Options{Level: workload.Linearizable}, keys)
//		})
//	}
//
// That test runs three replicas of the main package in its directory, unmodified.
//
// # Workloads
//
// [Keys], [Counter], [Log], [Queue], [Lock], [Set], [Stream], [Transactions] and [Expiry] each have one function for each operation.
// [HTTP] writes those functions from requests, and [SQL] from a database. For gRPC, a client library or callback nodes, write them yourself: each gets a [Call] that names its server.
// [Connection] keeps their connections.
// An error is an unknown outcome, unless [Refused] has marked it or nothing was sent. [Admin] adds an administrative
// operation, such as a snapshot. [Backup] takes backups, and restores them. [Deduplicated] lets clients repeat their writes.
//
// # Promises
//
// The [Level] says what reads may return. Each level also demands that confirmed writes last, that the replicas converge,
// that a connected majority makes progress, and that nothing grows with each failover. [Options.Without] drops such a promise by name, and [Needs] and [Retention]
// declare exceptions. Nothing else weakens a check. A failure names the strongest level that still holds in its run.
//
// # A test
//
// The first run is the baseline. It waits for the first election, and tries each function. If a function is wrong, the test
// stops and shows the call. That run also learns where values stand in responses, and measures the takeover time. The pace of the
// other runs follows from it.
//
// In the other runs, some clients stay with their server while it is cut off or paused, and one client looks for a server that
// accepts writes. They send bursts to both sides of a partition, and probe a server when it takes over or returns.
//
// After the faults only a quorum heals, and one patient client must read and write every key. Then all servers heal, and must
// agree. Each wait ends after 15 minutes, or after [Options.Within]. That deadline begins anew with each success, and the client
// pauses ever longer, so a rate limit is no stall.
//
// Half of the runs have such a core, and the first run tries each server and each pair outside of it. A core often needs the
// server that was away. It can mix two versions, or follow the removal of a member. A server stays outside only through a kind of
// fault that the test has.
//
// The first run adds one demand. A server may turn a call away only with a redirect to a server that serves it, or as some server
// did in that run for five seconds. Two such responses are alike if they have the same HTTP status, or else the same error apart
// from numbers and the names of servers.
//
// The file docs/workloads.md of the repository is the guide.
//
// # Large values
//
// Few values are large, and none is larger than the first run can write. A value that the system confirms must be readable.
// Values stay at 64 KiB if idle servers copy them every few seconds, as with gossip. If each call copies them, as a read of a
// whole log does, they come only near the end of a run. [Options.LargestValue] holds in both cases.
//
// Small seeds write no large value. A search that begins with small seeds repeats the first run later, to find the limit.
//
// A transaction gives each large value a key of its own. A member of a set is only as large as a cursor can be. The first run
// cannot try that for an encoded cursor, so the system must accept each cursor that it returns.
//
// # Limits
//
// No transaction reads a range, and a test has at most one workload of each type.
package workload
