package simnet

// Segment marks the messages of a [Transport]. Segments have a checksum: one whose bits
// flip is dropped. They must not be changed after the send; the network does not check
// this.
type Segment interface {
	// Segment does nothing.
	Segment()
}

// Noted is implemented by segments that describe their content for readers of the trace. The text
// is not hashed; see [Config.Contents]. A segment that also has a method Content() string gets its
// result as the attribute "content".
type Noted interface {
	// Note returns the attribute that is added to the segment's records. An empty text
	// adds none.
	Note() (key, text string)
}

// Transport is a protocol below a machine's program, such as byte streams. It receives
// segments even while no process runs.
type Transport interface {
	// Powered reports whether the machine is on.
	Powered() bool
	// Arrive receives a segment, on the simulator's stack, in an event of the receiving
	// node, if the machine is on. While the node is paused, segments wait, but see
	// [Port.ReceiveWhilePaused].
	Arrive(from string, s Segment)
}
