package check

import (
	"iter"

	"github.com/hmdsefi/faultline/history"
)

// Sessions checks the four session guarantees of each process (Terry et al.: Session Guarantees for
// Weakly Consistent Replicated Data, PDIS 1994), by the versions that operations read and wrote. By
// default it checks all four. It judges each key and each process separately, so it does not check
// that others see a process's writes to several keys in order.
type Sessions struct {
	// Versions returns the key versions that a successful operation read and
	// wrote, in this order. Later versions have larger numbers. Required.
	Versions func(op *history.Operation) []Version

	// NotReadYourWrites skips the check that a process sees what it wrote.
	NotReadYourWrites bool
	// NotMonotonicReads skips the check that a process's reads never go back.
	NotMonotonicReads bool
	// NotMonotonicWrites skips the check that a process's writes to a key stay in order.
	NotMonotonicWrites bool
	// NotWritesFollowReads skips the check that a write follows the versions that its process has
	// read.
	NotWritesFollowReads bool
}

// Version is a version of a key that an operation read or wrote.
type Version struct {
	Key    string // the key that was read or written
	Number int64  // larger ones are later
	Write  bool   // it was written
}

// last is the latest version that a process met, and in which operation.
type last struct {
	number int64
	op     *history.Operation
}

// Check returns nil if the guarantees hold. A process does one thing at a time.
func (c Sessions) Check(ops iter.Seq[*history.Operation]) error {
	if err := missing(need{"Sessions.Versions", c.Versions != nil}); err != nil {
		return err
	}
	var p problems
	type place struct{ process, key string }
	read, wrote := map[place]last{}, map[place]last{}
	for op := range ops {
		if op.Status != history.OK {
			continue
		}
		for _, v := range c.Versions(op) {
			at := place{op.Process, v.Key}
			r, w := read[at], wrote[at]
			if v.Write {
				if w.op != nil && v.Number <= w.number && !c.NotMonotonicWrites {
					p.add("monotonic writes: %v wrote version %d of %s, after the same process had written version %d: %v", op, v.Number, v.Key, w.number, w.op)
				}
				if r.op != nil && v.Number <= r.number && !c.NotWritesFollowReads {
					p.add("writes follow reads: %v wrote version %d of %s, after the same process had read version %d: %v", op, v.Number, v.Key, r.number, r.op)
				}
				if w.op == nil || v.Number > w.number {
					wrote[at] = last{v.Number, op}
				}
				continue
			}
			if w.op != nil && v.Number < w.number && !c.NotReadYourWrites {
				p.add("read your writes: %v read version %d of %s, after the same process had written version %d: %v", op, v.Number, v.Key, w.number, w.op)
			}
			if r.op != nil && v.Number < r.number && !c.NotMonotonicReads {
				p.add("monotonic reads: %v read version %d of %s, after the same process had read version %d: %v", op, v.Number, v.Key, r.number, r.op)
			}
			if r.op == nil || v.Number > r.number {
				read[at] = last{v.Number, op}
			}
		}
	}
	return p.err()
}
