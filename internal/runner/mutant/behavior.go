package mutant

import (
	"encoding/binary"
	"hash/fnv"

	"github.com/hmdsefi/faultline/internal/runner/run"
)

// Behavior returns a hash of what the nodes of a run have done to the world: their messages, their changes to files, and
// the responses that clients have got. The run must have kept its records.
//
// The hash of the trace has much more, such as the turns of goroutines. It would give each call of a logger an effect.
func Behavior(x *run.Result) uint64 {
	sim := x.Sim()
	if sim == nil || sim.TraceCut() {
		return binary.BigEndian.Uint64(x.End.Hash[:])
	}
	sum := fnv.New64a()
	var line []byte
	for r := range sim.Records() {
		if !isVisible(r.Kind) {
			continue
		}
		line = append(append(line[:0], r.Node...), r.Kind...)
		for _, a := range r.Attrs {
			line = append(binary.AppendVarint(line, a.Num), a.Text...)
		}
		_, _ = sum.Write(line) // a hash accepts everything
	}
	return sum.Sum64()
}

// isVisible reports whether another node, a later boot or a client can see what records of a kind say.
func isVisible(kind string) bool {
	switch kind {
	case "net/send", "op/return", "sql/statement", "go/exit":
		return true
	case "disk/write", "disk/append", "disk/store", "disk/truncate", "disk/allocate", "disk/sync", "disk/sync-dir",
		"disk/rename", "disk/remove", "disk/mkdir", "disk/link", "disk/symlink", "disk/chmod":
		return true
	}
	return false
}
