// Package stream gives the nodes of a simulated network byte streams:
// connections between machines, over the same links as datagrams, and so under
// the same faults.
//
// [New] takes a network, and [Streams.Attach] gives a machine its [Host]. A host
// listens for a service by name, or dials one at another machine. The two ends
// of a connection are [Conn]s; what is written at one is read at the other, whole
// and in order.
//
// # What the network does to it
//
// A small transport runs below, with segments, acknowledgements, windows and retransmission. It
// does not model TCP's congestion control. Links treat segments like any message. A lost, late,
// duplicated or reordered segment causes a delay, never a gap. A segment whose bits flip is lost. A
// partition stalls connections, and they go on after it; [Config.Timeout] ends those that make no
// progress for so long.
//
// # Reading messages
//
// A stream has no messages: where a read ends says nothing about how the bytes were
// written. A read can end at any byte, because segments do, because links reorder
// them, or because of the fault [Short]. A program that reads with one call what was
// written with one is wrong, and works nearly always. [Conn.In] gives a proc the
// connection as an [io.ReadWriteCloser] for [io.ReadFull], bufio and decoders; state
// machines collect what [Conn.Read] returns until a message is whole.
//
// # Deadlines
//
// [Conn.SetReadDeadline], [Conn.SetWriteDeadline] and [Host.DialTimeout] limit how long a program
// waits, in virtual time on its node's clock. An expired call returns [DeadlineExceeded], and the
// connection stays usable. [Timeout] is different: the transport has given up on the connection.
//
// # Ends of connections
//
//   - [Conn.CloseWrite] ends one direction: the other end reads [io.EOF] after the
//     last byte, and can still write.
//   - [Conn.Close] ends both. What was written before still arrives. What the
//     other end sends from then on is answered with a reset.
//   - [Conn.Reset] ends a connection at once, as does a segment for an end that is gone: the other
//     end sees [Reset], and bytes on their way are lost.
//   - When a process is killed, its machine sends the buffered data and closes the connection. If
//     there was unread data, the machine sends a reset. Dials to it are refused.
//   - A machine that loses power sends nothing, which leaves the peer with a half-open connection.
//     The peer notices when it sends to the machine's next incarnation, or by the timeout. A peer
//     that only reads needs [Conn.SetKeepAlive].
//
// # Datagrams
//
// [Host.ListenPacket] opens a port for messages without a connection, as UDP carries
// them: each is lost, late, doubled or overtaken by itself.
//
// # Ordinary Go programs
//
// A machine that runs ordinary Go behaves like Linux instead, see [Host.UseSockets].
//
// # Determinism
//
// A connection is named by its dialer, and its number among those of that dialer.
// All it draws is keyed by that name and a count. Callbacks and procs are woken by events
// of their own incarnation.
//
// # Trace
//
// stream/open and stream/accept record the two ends of a connection, stream/refuse a refused dial,
// stream/deadline an expired deadline, stream/short the effect of [Short], and stream/overflow a
// datagram lost to a full buffer. stream/close, stream/close-write, stream/reset, stream/timeout
// and stream/lost record how an end closed, who closed it, and what was unread and unacknowledged.
//
// # Guarantee
//
// The bytes that one end of a connection reads are a prefix of those that the other has written,
// whatever happens. Ends belong to an incarnation: no byte reaches a later incarnation.
//
// The guide docs/callbacks.md has a service with its test.
//
// # Limits
//
// Segments carry at most [Config.Segment] bytes, except on machines with sockets. There is no Nagle delay and no
// urgent data. A paused machine without sockets does not answer; its retransmission goes on.
package stream
