// Package fate says why a run has broken a promise of a workload. Each value of a workload is unique, so its bytes show where it
// is in an unmodified cluster. A [Follower] watches a replay of the failed run for the values of its violations, and then judges
// what has become of them. A search pays nothing for this while its runs pass.
//
// The file docs/causes.md of the repository lists the fates. These are their finer rules.
//
// # Fates
//
// An early confirmation loses nothing by itself, so it is a cause only with a later crash or fault. If a server receives a value
// and runs on, and no server ever stores that value, then the servers have discarded it. A crash of another server does not
// change that.
//
// A store may confirm a write without storing it, if a concurrent write of the same key has won. So the copies of that winner
// count as copies of the write. A transaction is torn if one read, or the final reads, show only some of its writes. Other
// anomalies have the checker's words.
//
// The follower also watches the writes just before the missing one. They show whether messages or disks hide values.
//
// A summary has the crashes that its steps speak of and the nearest other faults, four in all. It also has the four nearest
// administrative operations.
//
// # Storage
//
// Files whose names differ only in their numbers count as one, on all servers. A file is no storage in these cases:
//
//   - Servers only append to it, and none reads it, asks whether it exists or lists its directory.
//   - A server has restarted and gone on to serve, and none has read it.
//   - It grows during a read, and keeps a value that another file has lost before its sync. That other file does not grow during
//     the read. An example is an access log that the server checks at its start.
//
// If servers rewrite a file and read no file with values at all, that file still counts. The bug may be that they do not load it.
//
// # Lines
//
// Some libraries respond after the handler has returned. A unary response of gRPC gets the line at which the handler has last
// allocated memory, which is usually its return statement. Interceptors do not count. An empty response of net/http gets the last
// line at which the handler was seen at work.
//
// A line that only copies bytes gives way to the line that has made them, also behind a Unix socket or on another server. With
// gRPC, that needs handlers of the same name, and an unchanged request and response. A line that has started a library gives way
// to the line of the handler, or to none.
//
// A silent subscriber gets the line of the server's last send to it. If a server has stored a change and has not delivered it,
// the summary also quotes that write with its callers. They show whether the change has come on a path that notifies nobody.
//
// # One finding for one cause
//
// The line of a response counts with two callers, so two bugs behind one helper are two findings. A subscription sends from
// several lines, so only its outermost function counts. The line of a confirmation that a library sends can differ between
// runs, so it does not count. A failure without a line joins a finding that has one and the same fate.
//
// An exit or a panic counts with its words. A redirect is the error of an outage only if all servers redirect. Two outages with
// one error are two findings if the programs keep logging different messages after the faults.
//
// These failures share a finding:
//
//   - Stale reads at one line, if the server only lags behind. It has not restarted, and has not confirmed the missing write.
//   - Failures of two workloads that have the same fate at the same line.
//   - The panics of a library after a power loss has damaged one file.
//   - A skipped change and a silent subscriber, if the same lines have stored both changes.
//
// # Limits
//
//   - A value that moves from a plain log into a compressed table counts as removed.
//   - A log of requests counts as storage if the server reads it, and no other file has lost the value. A log that a server
//     replays can be mistaken for one, if reads go through it.
//   - A skipped change whose bytes are on the server's disk counts as not delivered, and never as confirmed too early.
//   - A write that has lost to a concurrent delete may count as confirmed too early, because a delete has no value to follow.
//   - Several calls of one client can share a connection, as in gRPC. The line of a response is then that of the last response
//     before the call has returned.
//   - A gRPC server with a pool of stream workers starts no goroutine for a call, so its unary responses may have no line.
//   - If a gateway makes its own response or is a callback node, the server behind it stays unknown. The only fate is then an
//     early confirmation.
//   - In the messages of callback nodes, the follower searches the strings and the byte slices.
package fate
