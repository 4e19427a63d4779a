package etcdraft

// StateMachine is the state that the nodes replicate. It must be
// deterministic: the same commands in the same order give the same results and
// the same snapshots. The slices that its methods receive or return must never
// be modified. If a state machine also has a method Describe(command []byte)
// string, that method describes its commands in messages.
type StateMachine interface {
	// Apply executes a command and returns the result for the client.
	Apply(command []byte) []byte
	// Query answers a read, which changes nothing.
	Query(query []byte) []byte
	// Snapshot encodes the whole state; equal states give equal bytes.
	Snapshot() []byte
	// Restore replaces the state with a state that Snapshot encoded.
	Restore(snapshot []byte) error
}
