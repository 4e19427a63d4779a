// Package isolation checks the transactions of a history for the anomalies that
// isolation levels forbid.
//
// A transaction is an operation with accesses: what it read, wrote or appended
// ([history.Op.Read], [history.Op.Write], [history.Op.Append]). A key holds
// either a single value, which is written, or a list, to which values are
// appended and which is read as a whole. Every value is written to a key once.
// Values are compared as in package check: with ==, or part by part, unexported
// fields too, and pointers by what variable they point to.
//
// # How it works
//
// The method is that of Kingsbury and Alvaro (Elle: Inferring Isolation Anomalies from Experimental
// Observations, VLDB 2020). The reads reveal which transaction must precede which:
//
//   - ww: it wrote a version, and the other one the next version.
//   - wr: it wrote a version that the other one read.
//   - rw: it read a version, and the other one wrote the next one.
//   - session: both are of one process, one after the other.
//   - real time: it had returned before the other one was called.
//
// The versions of a list are in the order in which the longest read shows them;
// values that nobody saw come after those.
//
// Reads of a single value do not show which version came first, unless [Checker.Versions] tells. A
// level holds if it holds under some version order, so the checker derives that order from the
// level. If one writer of a key must precede another, it wrote the earlier version. A writer that
// precedes a reader wrote no later than the version that was read. Sessions count for the levels
// that keep their order, and real time for the strong and strict ones. Where the order of two
// versions stays open, both are tried.
//
// A cycle is an anomaly, whose sort depends on the kinds of its edges. For each strongly connected
// set of transactions, the worst anomaly is reported, with a shortest cycle and a reason for each
// edge. A variant with session or real-time order is reported only if it refutes a level that is
// not refuted yet.
//
// # Outcomes
//
// The writes of a transaction whose outcome is unknown count once somebody has
// seen one of them; what it read does not count. What failed must not be seen.
// Events tell real time: two transactions of which one ends and the other begins
// in the same event are concurrent, unless they are of one process.
//
// # Limits
//
// The verdict is exact for serializable and snapshot isolation, including their strict and strong
// variants, on registers and on lists that a final transaction reads whole. Tests compare it with a
// search through all orders, and with the definitions. Predicates are not judged: no phantoms, no
// G2 beyond items.
//
// Finding an order of the versions of registers is NP-hard. The search takes a bounded number of
// steps, the same on every machine. If it ends before it has found an order or a contradiction, or
// if the transactions write so many registers without an order of their own that it takes more than
// 128 MB, the level is [Result.Undecided], and a check of it is an error that says so. The search
// for the smallest cycles of very many transactions is bounded too. In both cases the result is
// [Result.Incomplete].
//
// A million transactions of two to four accesses on lists of up to 50 values take
// 3.8 to 4.4 s of processor time, garbage collection included, and 0.96 GB, of which
// the history itself is 0.42 GB.
package isolation
