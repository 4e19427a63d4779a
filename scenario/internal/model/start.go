package model

import (
	"slices"
	"time"
)

// Starts is what the setup and the first start say about replicas.
type Starts struct {
	Replicas [][]string    // has the names of the nodes that run the same program and may start at once
	Length   time.Duration // is longer than the first start
	HasPhase bool          // says that the clients wait until the system is ready
}

// PeersOf returns the other replicas of a node's program.
func (m *Starts) PeersOf(node string) []string {
	for _, set := range m.Replicas {
		if i := slices.Index(set, node); i >= 0 {
			return slices.Concat(set[:i], set[i+1:])
		}
	}
	return nil
}

// ReplicasBegin returns when the replicas start in such a trial. Each gets the same time to start.
func (m *Model) ReplicasBegin() time.Duration { return 2*m.Starts.Length + m.Settle }
