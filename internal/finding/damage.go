package finding

// Damage is the kind of harm that a failure does. Its text is what a summary prints.
type Damage string

// The kinds of harm.
const (
	LostUpdate    Damage = "lost update"      // a write relies on a stale read of the same data
	RaceCondition Damage = "race condition"   // overlapping requests end like no serial order
	DirtyRead     Damage = "dirty read"       // a read sees a step half done
	StaleCache    Damage = "stale cache"      // a read keeps returning an old value
	LostWrite     Damage = "lost write"       // a confirmed effect is missing
	PartialWrite  Damage = "partial write"    // a failed step leaves some of its effects
	Duplicate     Damage = "duplicate"        // an effect happens twice
	Corruption    Damage = "corruption"       // a power loss leaves a file unusable
	WrongState    Damage = "wrong state"      // a field is wrong in another way
	WrongResponse Damage = "wrong response"   // a request gets a response that no serial run gives
	ServerError   Damage = "server error"     // a race or a fault makes a request fail in a wrong way
	Deadlocked    Damage = "deadlock"         // goroutines or transactions wait for each other
	Hung          Damage = "hang"             // a request or a job never ends
	Leaked        Damage = "leak"             // a connection or a goroutine is never released
	Outage        Damage = "outage"           // requests keep failing after the faults
	FailedStart   Damage = "failed start"     // a program does not become ready
	BadShutdown   Damage = "shutdown"         // a process drops a request at SIGTERM, or does not exit
	Panic         Damage = "panic"            // a program panics
	RacyAccess    Damage = "data race"        // the race detector reports two accesses
	StaleResponse Damage = "stale read"       // a read lacks a write that is not lost
	Divergence    Damage = "divergence"       // replicas keep different states
	Conflict      Damage = "conflict"         // writes have no common order, such as two grants of one lock
	Torn          Damage = "torn transaction" // only some writes of a transaction show
	FailedCheck   Damage = "failed check"     // a check that the user has written fails
)

// The kinds of harm that a stream does to a subscriber.
const (
	SkippedChange    Damage = "a subscriber misses a change" // it gets a later change
	SilentSubscriber Damage = "a subscriber falls silent"    // it gets no later change either
)

// isUndelivered reports whether a subscriber lacks a change. That shows as a gap if another change follows, and as silence otherwise.
func (d Damage) isUndelivered() bool { return d == SkippedChange || d == SilentSubscriber }

// IsLike reports whether two failures do the same harm. A lost update is a kind of race condition,
// and the order of the requests can decide which of the two a run shows.
func (d Damage) IsLike(other Damage) bool {
	isRace := func(d Damage) bool { return d == LostUpdate || d == RaceCondition }
	return d == other || isRace(d) && isRace(other)
}

// severity orders the kinds of harm: an error that passes, a stale cache, lasting harm, and then a service that stays down.
func (d Damage) severity() int {
	switch d {
	case DirtyRead, WrongResponse, ServerError, BadShutdown:
		return 0
	case StaleCache:
		return 1
	case Outage, FailedStart, Corruption:
		return 3
	default:
		return 2
	}
}

// Worst returns the index of the cause that heads a finding. It is the first with the worst harm. A race with a hang-up
// needs two things at once, so a simpler failure with the same harm tells the finding better.
func Worst(group []Cause) (worst int) {
	for i, c := range group {
		// Behind a stale cache, a write only seems to be lost.
		isOfCache := group[0].Trigger == NoFault && overlap(group[0].StaleAfter, c.StaleAfter)
		harm, worstHarm := c.Damage.severity(), group[worst].Damage.severity()
		isSimpler := harm == worstHarm && group[worst].HadHangUp && !c.HadHangUp
		if !isOfCache && (harm > worstHarm || isSimpler) {
			worst = i
		}
	}
	return worst
}

// blocks reports whether something waits forever, or is never released.
func (d Damage) blocks() bool { return d == Hung || d == Leaked || d == Deadlocked }
