package overlay

import (
	"fmt"
	"hash/fnv"
)

//go:generate go test -run=^TestTableCopies$ -overlay.generate

// tableFile declares the function table and the types that the runtime shares with the simulator.
const tableFile = "_added/runtime/sim_table.go"

// withVersion appends a hash of the table's source to it. The simulator compares this hash with
// the hash in its own copy.
func withVersion(source []byte) []byte {
	h := fnv.New64a()
	h.Write(source)
	return fmt.Appendf(source, "\nconst simTableVersion uint64 = %#x\n", h.Sum64())
}
