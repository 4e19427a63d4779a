package etcdraft

import (
	"cmp"
	"fmt"
	"math"
	"math/rand/v2"
	"strings"
	"time"

	"github.com/hmdsefi/faultline/human"
)

// Mode is how raft and the application around it are set up in one run. It is
// drawn from the seed; Config.Tune changes what was drawn.
type Mode struct {
	// Async uses raft's AsyncStorageWrites: entries are appended and applied by
	// workers of their own. Otherwise Ready and Advance are used.
	Async bool
	// PreVote and CheckQuorum are raft's options. With Rolling, a node draws
	// them again at each start, as in a rolling configuration update. At least
	// one option is then on. Otherwise a node whose term is ahead and the nodes
	// with CheckQuorum would ignore each other forever.
	PreVote, CheckQuorum, Rolling bool
	// KeepPreVote leaves PreVote out of Rolling; see Hazards.BareElections.
	KeepPreVote bool
	// LeaseReads uses ReadOnlyLeaseBased; it implies CheckQuorum on every node.
	LeaseReads bool
	// Clients is the number of clients. It comes from Config.Clients, if that is
	// set. If Tune sets it to 0, it keeps its earlier value.
	Clients int
	// TickEvery is the time between two ticks on a node's own clock.
	TickEvery     time.Duration
	ElectionTick  int // raft's election timeout, in ticks
	HeartbeatTick int // raft's time between heartbeats, in ticks

	MaxSizePerMsg             uint64 // raft's limit on the entries of a message, in bytes; 0: one entry
	MaxInflightMsgs           int    // raft's limit on messages on the way to a follower
	MaxInflightBytes          uint64 // the same in bytes; 0: none
	MaxCommittedSizePerReady  uint64 // raft's limit on entries being applied, in bytes; 0: MaxSizePerMsg, which is not 0 then
	MaxUncommittedEntriesSize uint64 // raft's limit on proposals not committed, in bytes; 0: none
	// StepDownOnRemoval and DisableProposalForwarding are raft's options.
	StepDownOnRemoval, DisableProposalForwarding bool
	// AppendDelay and ApplyDelay are the longest times that the Async workers
	// wait before they start work. Everything that arrives meanwhile is handled
	// as one batch. After the faults end, the wait is at most 30 ms. Without
	// Async, ApplyDelay is the longest time between the sync and Advance.
	AppendDelay, ApplyDelay time.Duration
	// ApplyOne makes the Async apply worker wait before each message instead of
	// each batch. Raft then learns that the first message is applied while later
	// messages are outstanding. ApplyOne has no effect after the faults end.
	ApplyOne bool
	// ReadyDelay is the longest wait between a message from the network and the
	// next Ready, so that one Ready covers several messages. 0 means no wait.
	// Ticks and completed disk operations do not wait. After the faults end,
	// nothing waits.
	ReadyDelay time.Duration
	// Batch is the longest time that a proposal waits for more proposals. Raft gets them
	// in one message, which may include a configuration change. 0 disables batching.
	Batch time.Duration
	// SnapshotEvery is the number of applied entries after which a node takes a
	// snapshot and compacts its log; 0 means never. Retain is how many entries
	// before the snapshot stay in the log for slow followers.
	SnapshotEvery, Retain uint64
	// SnapshotBusy is the probability, in parts per million, that raft is told
	// that a snapshot is temporarily unavailable.
	SnapshotBusy uint32
	// SnapshotTwice is the probability, in parts per million, that a received
	// snapshot is passed to raft again, up to a second later.
	SnapshotTwice uint32
	// PieceSize is how many bytes of a snapshot go in one message.
	PieceSize int
	// SegmentSize is the size in bytes of the segments of the log.
	SegmentSize int64
	// CheckpointEvery is the number of applied entries after which the state
	// machine is saved in a checkpoint; 0 means never. A checkpoint lets a
	// restart begin at a later index than the newest snapshot.
	CheckpointEvery uint64
	// ReadRetry is the number of ticks after which an unanswered ReadIndex is
	// retried; 0 means never.
	ReadRetry    int
	ReuseContext bool // retry a ReadIndex with its original context
	// Unreachable is the probability, in parts per million, that a leader reports a random
	// follower in StateReplicate as unreachable. It is drawn once per election timeout.
	Unreachable uint32
	// SnapshotLate is the longest time that a received snapshot waits before it
	// is passed to raft.
	SnapshotLate time.Duration
	// DisableConfChangeValidation is raft's option. The application then ensures
	// that only one configuration change is pending at a time.
	DisableConfChangeValidation bool
	// Updates makes the administrator propose no-op configuration changes in a
	// cluster with fixed membership. Before a change is applied, the
	// administrator requests another change or an election.
	Updates bool
	// Overtaken is the probability, in parts per million, that a node receives a
	// former leader's last message again, as if from an abandoned connection. The
	// copy arrives soon after the node hears of a newer term from the same sender.
	Overtaken uint32
	// Silent makes the built-in clients stop when the faults end. The cluster
	// must then settle into a correct state without further writes from them.
	Silent bool
	// LongValues is the maximum number of extra bytes in every third value that
	// the built-in clients write. 0 keeps all values short. Long values reach
	// raft's byte limits sooner.
	LongValues int
	// Missing is how many voters stay down after the faults end. It is fewer
	// than half, and 0 if the membership changes. Without PreVote, the limit is
	// one lower. When every remaining vote is needed, perhaps only one node can
	// win, and its timer restarts whenever another node campaigns first. If it
	// is late two times in three, the election takes more than twenty timeouts
	// in one run in a thousand. With Rolling, Missing is 0, because a node with
	// PreVote or CheckQuorum does not answer a vote request of a lower term. A
	// node without these options, whose vote and log are needed, must then catch
	// up with the other nodes at one term per timeout. See Hazards.MixedOptions.
	Missing int
	// Hazards are drawn only together with SafetyOnly.
	Hazards Hazards
	// SafetyOnly skips the liveness checks after the faults end. One in eight
	// seeds with membership changes sets it. Those seeds then draw the hazards
	// that stall a cluster without violating safety.
	SafetyOnly bool
}

// electionTimeout is the shortest, in all modes: what differs is in how many ticks
// raft counts it.
const electionTimeout = 100 * time.Millisecond

// unlimited is raft's largest limit.
const unlimited = math.MaxUint64

// drawMode draws the mode of a run.
func drawMode(r *rand.Rand, cfg *Config) *Mode {
	coin := func(percent int) bool { return r.IntN(100) < percent }
	m := &Mode{
		Async:   coin(50),
		PreVote: coin(60), CheckQuorum: coin(60), Rolling: coin(15),
		LeaseReads:    cfg.LeaseReads && coin(50),
		HeartbeatTick: pick(r, 1, 1, 2), // of ten; the election timeout is drawn below

		MaxSizePerMsg:             pick[uint64](r, 0, 64, 200, 1024, 4096, unlimited),
		MaxInflightMsgs:           pick(r, 1, 2, 4, 16, 256),
		MaxCommittedSizePerReady:  pick[uint64](r, 1, 100, 1024, unlimited, unlimited),
		MaxUncommittedEntriesSize: pick[uint64](r, 0, 0, 256, 4096),
		StepDownOnRemoval:         coin(50),
		DisableProposalForwarding: coin(30),

		SnapshotEvery:   pick[uint64](r, 0, 5, 5, 10, 10, 20, 20, 50, 50, 200), // of a few hundred in a run
		Retain:          pick[uint64](r, 0, 1, 10, 50),
		SnapshotBusy:    pick[uint32](r, 0, 0, 100_000, 500_000),
		PieceSize:       pick(r, 64, 256, 4096),
		SegmentSize:     pick[int64](r, 2<<10, 8<<10, 64<<10),
		CheckpointEvery: pick[uint64](r, 0, 0, 7, 40),
		ReadRetry:       pick(r, 0, 8, 25),
		ReuseContext:    coin(50),
		Unreachable:     pick[uint32](r, 0, 20_000, 200_000),
	}
	if coin(60) {
		m.AppendDelay = pick(r, time.Millisecond, 5*time.Millisecond, 30*time.Millisecond, 120*time.Millisecond, 120*time.Millisecond)
	}
	if coin(60) {
		m.ApplyDelay = pick(r, time.Millisecond, 5*time.Millisecond, 30*time.Millisecond)
	}
	if m.MaxSizePerMsg < 1024 && m.MaxInflightMsgs < 16 { // or a follower never catches up
		m.MaxInflightMsgs = 16
	}
	if m.MaxCommittedSizePerReady < 1024 { // or it never applies what is committed
		m.ApplyDelay = min(m.ApplyDelay, 5*time.Millisecond)
	}
	if m.MaxSizePerMsg < unlimited && coin(50) {
		m.MaxInflightBytes = m.MaxSizePerMsg + pick[uint64](r, 64, 1024)
	}
	m.Missing = r.IntN(m.mayMiss(cfg) + 1)
	m.SnapshotTwice = pick[uint32](r, 0, 0, 300_000)
	if cfg.Membership && r.IntN(8) == 0 {
		m.SafetyOnly = true
		m.Hazards = Hazards{BareElections: coin(50), StepDown: coin(50), RemoveLeader: coin(70), LastVoter: coin(70)}
		m.StepDownOnRemoval = m.Hazards.StepDown
	}
	if coin(30) {
		m.SnapshotLate = pick(r, 50*time.Millisecond, 500*time.Millisecond)
	}
	m.DisableConfChangeValidation = coin(25) && cfg.Membership
	m.Silent = coin(25) && cfg.rests
	m.LongValues = pick(r, 0, 0, 0, 300, 1000)
	if m.MaxSizePerMsg < 1024 && m.MaxInflightBytes > 0 { // or a follower gets one long value at a time
		m.MaxInflightBytes = max(m.MaxInflightBytes, 16*uint64(m.LongValues))
	}
	m.Updates = coin(35) && !cfg.Membership
	m.Overtaken = pick[uint32](r, 0, 0, 500_000, 900_000)
	m.ApplyOne = coin(50) && m.Async && m.ApplyDelay > 0
	m.ReadyDelay = pick(r, 0, 0, 0, 8*time.Millisecond)
	if coin(10) && m.MaxSizePerMsg > 0 {
		m.MaxCommittedSizePerReady = 0
		if m.MaxSizePerMsg < 1024 {
			m.ApplyDelay = min(m.ApplyDelay, 5*time.Millisecond)
		}
	}
	m.drawElectionTick(r)
	clients := cfg.Clients
	if clients == 0 {
		clients = minClients + r.IntN(maxClients-minClients+1)
	}
	m.Clients = clients
	m.Batch = pick(r, 0, 0, 0, 5*time.Millisecond, 20*time.Millisecond)
	if cfg.Tune != nil {
		cfg.Tune(m)
	}
	m.Clients = cmp.Or(m.Clients, clients)
	m.Missing = max(min(m.Missing, m.mayMiss(cfg)), 0) // Tune can change the limit
	m.avoidHazards(cfg)
	return m
}

// mayMiss returns how many members can be missing from the start.
func (m *Mode) mayMiss(cfg *Config) int {
	if cfg.Membership || m.Rolling {
		return 0
	}
	minority := (cfg.Nodes - 1) / 2
	if minority > 0 && !m.PreVote {
		minority--
	}
	return minority
}

// drawElectionTick draws in how many ticks raft counts the election timeout. HeartbeatTick is
// of ten before.
func (m *Mode) drawElectionTick(r *rand.Rand) {
	m.ElectionTick = pick(r, 5, 8, 10, 10, 16, 20)
	m.HeartbeatTick = max(m.HeartbeatTick*m.ElectionTick/10, 1)
	m.TickEvery = electionTimeout / time.Duration(m.ElectionTick)
}

// avoidHazards changes settings that are known to break raft, unless the mode wants them.
func (m *Mode) avoidHazards(cfg *Config) {
	if cfg.Membership && !m.Hazards.BareElections {
		m.PreVote, m.KeepPreVote = true, true
	}
	if cfg.Membership && !m.Hazards.StepDown {
		m.StepDownOnRemoval = false
	}
	if m.LeaseReads {
		m.CheckQuorum = true
	}
}

// pick returns one of the values.
func pick[T any](r *rand.Rand, of ...T) T { return of[r.IntN(len(of))] }

// String describes the mode in a line.
func (m *Mode) String() string {
	parts := []string{"sync"}
	if m.Async {
		each := ""
		if m.ApplyOne {
			each = " each"
		}
		parts[0] = fmt.Sprintf("async (append after %v, apply after %v%s)", m.AppendDelay, m.ApplyDelay, each)
	} else if m.ApplyDelay > 0 {
		parts[0] = fmt.Sprintf("sync (advance after %v)", m.ApplyDelay)
	}
	add := func(on bool, format string, args ...any) {
		if on {
			parts = append(parts, fmt.Sprintf(format, args...))
		}
	}
	add(m.PreVote, "pre-vote")
	add(m.CheckQuorum, "check-quorum")
	add(m.Rolling, "both redrawn per start")
	add(m.LeaseReads, "lease reads")
	add(m.StepDownOnRemoval, "step down on removal")
	add(m.DisableProposalForwarding, "no forwarding")
	add(m.DisableConfChangeValidation, "no validation of changes")
	add(m.Updates, "changes that change nothing")
	add(m.Silent, "clients stop with the faults")
	add(m.Clients > 0, "%s", human.Plural(m.Clients, "client"))
	parts = append(parts,
		fmt.Sprintf("tick %v, election %d, heartbeat %d", m.TickEvery, m.ElectionTick, m.HeartbeatTick),
		fmt.Sprintf("message %s, in flight %d or %s", size(m.MaxSizePerMsg), m.MaxInflightMsgs, size(m.MaxInflightBytes)),
		fmt.Sprintf("committed per Ready %s, uncommitted %s", size(cmp.Or(m.MaxCommittedSizePerReady, m.MaxSizePerMsg)), size(m.MaxUncommittedEntriesSize)),
		fmt.Sprintf("snapshot every %d keeping %d, busy %d%%, pieces of %d B", m.SnapshotEvery, m.Retain, m.SnapshotBusy/10_000, m.PieceSize),
		fmt.Sprintf("segments of %d B", m.SegmentSize),
		fmt.Sprintf("checkpoint every %d", m.CheckpointEvery),
		fmt.Sprintf("ReadIndex again after %d ticks", m.ReadRetry))
	add(m.LongValues > 0, "values of up to %d B more", m.LongValues)
	add(m.Batch > 0, "proposals of %v together", m.Batch)
	add(m.ReadyDelay > 0, "Ready late by %v", m.ReadyDelay)
	add(m.SnapshotLate > 0, "snapshots late by %v", m.SnapshotLate)
	add(m.SnapshotTwice > 0, "%d%% of snapshots twice", m.SnapshotTwice/10_000)
	add(m.Overtaken > 0, "%d%% of leaders overtaken by their own older messages", m.Overtaken/10_000)
	add(m.Missing > 0, "%d missing at the end", m.Missing)
	add(m.SafetyOnly, "liveness not checked")
	m.Hazards.describe(add)
	return strings.Join(parts, ", ")
}

func size(n uint64) string {
	if n == unlimited {
		return "unlimited"
	}
	return fmt.Sprintf("%d B", n)
}

// padding is what makes some values long.
func (m *Mode) padding(n int) string {
	if m.LongValues == 0 || n%3 > 0 {
		return ""
	}
	return strings.Repeat(".", n*131%m.LongValues)
}
