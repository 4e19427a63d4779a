// Package wire measures raft's entries as they are encoded.
package wire

import (
	"go.etcd.io/raft/v3/raftpb"
	"google.golang.org/protobuf/encoding/protowire"
)

// EntrySize returns the encoded size of an entry, as raft counts it, without encoding it: each
// field that is set takes a tag and its value.
func EntrySize(e *raftpb.Entry) uint64 {
	size := 0
	if e.Type != nil {
		size += 1 + protowire.SizeVarint(uint64(e.GetType()))
	}
	if e.Term != nil {
		size += 1 + protowire.SizeVarint(e.GetTerm())
	}
	if e.Index != nil {
		size += 1 + protowire.SizeVarint(e.GetIndex())
	}
	if e.Data != nil {
		size += 1 + protowire.SizeBytes(len(e.Data))
	}
	return uint64(size)
}
