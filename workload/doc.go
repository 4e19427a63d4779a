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
// agree. Each wait ends after 15 minutes, or after [Options.Within].
//
// The file docs/workloads.md of the repository is the guide.
//
// # Limits
//
// No transaction reads a range, and a test has at most one workload of each type.
package workload
