package spec

import "time"

// These are all constants that can change the verdict on a history. Other constants set only the pace and the load.
const (
	// DefaultDeadline is how long a client waits for the system if the test sets no bound. Periodic repairs often come minutes
	// apart, and their period has nothing to do with the takeover. Only a run that fails waits that long.
	DefaultDeadline = 15 * time.Minute

	// LeasesPerTakeover is how many leases an acquire may wait beyond the deadline. A new leader may wait for a whole lease, and
	// for longer than owners rely on it.
	LeasesPerTakeover = 2

	// SteadyFor is how long a server that does not listen must have run, so that it counts as a standby and not as a crash loop.
	SteadyFor = time.Minute

	// BusyFor and StartingFor are how long the baseline asks a server again that turns a call away, or that does not respond.
	// A server that serves by then must also serve after the faults.
	BusyFor     = 5 * time.Second
	StartingFor = time.Minute

	// A client that waits for the system pauses for one of these fractions of its wait so far. The longest pause is the slowest
	// rate limit that it outlasts. Short pauses show the time of a takeover closely. Long pauses are for rounds of several calls.
	ShortPauses      = 16
	LongPauses       = 4
	SubscriberPauses = 8

	// TimeoutsPerHang is after how many of its timeouts a function of the test counts as hung.
	TimeoutsPerHang = 4

	// LongestDiskStall is the longest stall of a disk that a test can write without promising to replace that server.
	LongestDiskStall = 10 * time.Second

	// LargestClockError is how far the promise WrongClocks moves a wall clock. A fault of the test tries that promise if it
	// moves a clock by at least SmallestClockError.
	LargestClockError  = 12 * time.Hour
	SmallestClockError = time.Hour

	// RoomPerLeftover limits what an operation may leave behind after it has failed for lack of room. Its new files may take this
	// fraction of that room, as a line in a log does.
	RoomPerLeftover = 2

	// SoakOutages is how often an outage is repeated at least before a count that keeps pace with it is a leak. A pool that needs
	// more outages to fill up looks like one.
	SoakOutages = 500

	// Forever is the age at which a request is repeated if the system promises never to forget it.
	Forever = 24 * time.Hour

	// MostRetained is the largest number of changes that a test can promise to keep. The baseline makes that many writes.
	MostRetained = 10_000

	// EmptyPages is how many empty pages a listing may have before it counts as endless.
	EmptyPages = 200

	// SearchSteps limits a search for an order to about the CPU time of ten runs. Direct checks decide almost all histories
	// long before. The summary warns if a search has reached this limit.
	SearchSteps = 3_000_000
)
