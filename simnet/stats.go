package simnet

// Reason is why a message was not delivered.
type Reason uint8

// The reasons for a drop.
const (
	DropLoss        Reason = iota // it was lost by chance, see Link.Loss
	DropCut                       // its link was cut when it was sent
	DropNodeDown                  // the receiver was down when it arrived
	DropStale                     // the receiver has restarted since, see Config.DropStale
	DropChanged                   // it was changed after it was sent; the run has failed
	DropIntercepted               // it was selected, see Network.Intercept
	DropChecksum                  // its bits had flipped, see Link.Checksum
	DropQueue                     // too many bytes waited for the link, see Link.Queue
	reasons

	notDropped = reasons         // the message arrives
	firstRare  = DropIntercepted // few runs have this reason or a later one
)

// String returns the reason as traces show it, such as "node-down".
func (r Reason) String() string {
	if r >= reasons {
		return "unknown"
	}
	return [...]string{"loss", "cut", "node-down", "stale", "changed", "aimed", "checksum", "queue"}[r]
}

// atSender reports whether a message is dropped before it is on its way.
func (r Reason) atSender() bool {
	return r == DropLoss || r == DropCut || r == DropIntercepted || r == DropQueue
}

// Reasons returns all reasons in order.
func Reasons() []Reason {
	out := make([]Reason, reasons)
	for i := range out {
		out[i] = Reason(i)
	}
	return out
}

// Stats counts messages. At any time
// Sent + Duplicated = Delivered + all Dropped + InFlight.
type Stats struct {
	Sent       uint64          // messages that nodes handed to the network
	Duplicated uint64          // extra copies that the network made
	Delayed    uint64          // messages held up by a long delay
	Corrupted  uint64          // messages of which bits flipped
	Delivered  uint64          // copies that reached a program
	Dropped    [reasons]uint64 // copies that did not, by Reason
}

// Lost returns the number of drops for all reasons.
func (s Stats) Lost() uint64 {
	var sum uint64
	for _, n := range s.Dropped {
		sum += n
	}
	return sum
}

// InFlight returns the number of copies in flight, including copies that
// wait for a paused node.
func (s Stats) InFlight() uint64 { return s.Sent + s.Duplicated - s.Delivered - s.Lost() }

// LinkStats holds the message counts of one link.
type LinkStats struct {
	From string // the sender
	To   string // the receiver
	Stats
}
