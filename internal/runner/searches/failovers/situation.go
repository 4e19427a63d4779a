package failovers

import "slices"

// Situation is one combination of the table's choices. It means the same for every seed.
type Situation struct {
	// Rank stands for the victim. The server that clients miss for longest has the rank 0, such as a leader.
	// Equal followers have one rank.
	Rank     int
	Takedown string
	Moment   Moment
	Length   Length
	FollowUp FollowUp

	Variant int // tells apart the cases that differ only in their operation, or in a length that doubles
}

// Moment says when the first fault begins.
type Moment string

// The moments.
const (
	WhileIdle     Moment = "while idle"
	AfterResponse Moment = "right after a response"
	AtMessage     Moment = "at a message"
	AtSync        Moment = "at a sync"
	InFirstStart  Moment = "in its first start"
	WhenQuiet     Moment = "when the clients fall silent"
)

// Length says how long the first fault lasts.
type Length string

// The lengths.
const (
	UntilQuiet      Length = "until the quiet phase"
	UntilTakeover   Length = "until the takeover"
	UntilMovedOn    Length = "until the others have moved on"
	Doubling        Length = "for lengths that double" // no client shows a takeover
	ForMinutes      Length = "for minutes"
	UntilRestart    Length = "until a quick restart"
	WhileCoreServes Length = "until the core has served"
)

// FollowUp says what follows the first fault.
type FollowUp string

// The follow-ups.
const (
	Heal             FollowUp = "the heal"
	VictimInCatchUp  FollowUp = "a second fault on the victim during its catch-up"
	OtherInCatchUp   FollowUp = "a fault on another server during the catch-up"
	OtherInTakeover  FollowUp = "a fault on another server during the takeover"
	FurtherFailovers FollowUp = "further failovers"
	NeededInCore     FollowUp = "a core that needs the victim"

	VictimLeads FollowUp = "a quorum that needs the victim, and then its lead"
	Comeback    FollowUp = "the victim's return to servers that have restarted"
	InElection  FollowUp = "a fault in the middle of the election"
	Rivals      FollowUp = "several candidates at once"
	Revote      FollowUp = "a second election whose voters have just restarted"
	Sleeper     FollowUp = "a candidate that sleeps until the next election"
	Winner      FollowUp = "a winner that sleeps before its first write, and then a candidate"
)

// needsPilot reports whether the faults of a follow-up depend on what the system does, so that only a [Chain] can have them.
func (f FollowUp) needsPilot() bool { return f == VictimLeads || f.needsLeader() }

// needsLeader reports whether a follow-up is about the election that its first fault causes.
func (f FollowUp) needsLeader() bool {
	return slices.Contains([]FollowUp{Comeback, InElection, Rivals, Revote, Sleeper, Winner}, f)
}

// Case is a situation with its run for one seed.
type Case struct {
	Situation Situation
	Victim    string
	Run       Run  // lacks a follow-up that needs a pilot
	IsProbe   bool // its situation has no rank yet
	IsFirst   bool // it belongs to the first round
	IsAlone   bool // a chain has not played it, or has failed
	IsEarly   bool // it runs before the last probe, so its rank may still change
}

// isLike reports whether two cases have the same victim in the same situation, whatever its rank is.
func (c Case) isLike(other Case) bool {
	other.Situation.Rank = c.Situation.Rank
	return c.Victim == other.Victim && c.Situation == other.Situation
}
