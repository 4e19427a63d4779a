// Package linear checks that the operations of a history are linearizable: that
// each can have taken effect at one moment between its call and its return, so
// that a sequential [Model] explains what the clients saw.
//
// [Checker.Run] judges each key alone, in this order:
//
//   - A proposed order ([Checker.Order]), such as the commit order that a
//     simulation knows, is followed in near-linear time.
//   - Reads and writes of a register to which each value is written once are
//     decided exactly in n log n time, without a search.
//   - Everything else is searched for, within [Checker.Steps] steps of the model and
//     [Checker.Memory] bytes. A search that hits these limits is [Unknown]. It reports the longest
//     linearizable prefix and the operation that it could not place.
//
// Each key gets a small share of the steps first, and the rest goes to those that are still
// undecided, so a hard key does not hide another key's violation. Queues, logs and counters that
// only grow are tried in an order that what clients saw suggests, before anything is searched.
//
// Write each value only once. A long search is then cut short by direct checks, which find the violations of queues
// and logs, and most violations of a register with deletes or swaps. So it is for a counter that only grows by 1. A
// counter that also decreases is searched: it can stay undecided if dozens of additions by many
// clients have an unknown outcome.
//
// The limits count steps and not seconds, so that the same history has the same
// verdict on every machine.
//
// An operation whose outcome is unknown may take effect at any time after its
// call, or never. One that failed had no effect. Two ends of operations in the
// same event count as concurrent, unless all in that event are of one process.
//
// # Models
//
// [Register] (with compare-and-swap), [Map], [Counter], [Set], [Queue], [Lock] and [Log] are ready;
// a function translates the user's operations into calls such as [Read]. A custom [Model] needs
// three functions. Models of porcupine can be used, see [FromPorcupine].
//
// # What is not held against the system
//
// [Checker.Excuse] and [Checker.Retries] name operations that the system is not to blame for: one
// that read what a fault has corrupted, one that a client library has sent twice. They are first
// checked like all others. They are excused only if that fails and ignoring them helps;
// [Result.Excused] says why.
//
// # Limits
//
// The memory of the search keeps 128-bit hashes of sets of operations; two that collide, with a
// probability below 1e-20 for a check that fills 256 MiB, could hide an order. Memory is estimated
// from the number of entries; large states of a custom model are not counted. porcupine draws the
// page of a violation ([Result.Picture]) and takes at most two seconds for it.
package linear
