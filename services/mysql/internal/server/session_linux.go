package server

import (
	"errors"
	"fmt"
	"maps"
	"math"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/hmdsefi/faultline/services/mysql/internal/wire"
)

// State says why the turn of a session has ended.
type State int64

// These are the states of a session.
const (
	Stalled    State = iota // it waits for something within the server, such as a latch
	Reading                 // it waits for its client
	RowLock                 // it waits for a lock of InnoDB
	OtherLock               // it waits for a metadata lock, a table lock or GET_LOCK
	Sleeping                // it waits in SLEEP
	Committing              // it is about to commit a transaction that has written
	Exited
)

func (s State) String() string {
	return [...]string{"stalled", "reading", "waiting for a row lock", "waiting for a lock", "sleeping", "committing", "ended"}[s]
}

// IsBlocked reports whether the session waits for a lock.
func (s State) IsBlocked() bool { return s == RowLock || s == OtherLock }

// Never is the timeout of a session that waits without a limit.
const Never = time.Duration(math.MaxInt64)

// Session is a connection to a [Process].
type Session struct {
	wire.Greeting
	State   State
	Timeout time.Duration // after how long it needs its next turn, or [Never]
	Output  []byte        // bytes for the client
	// OnWake is called when the session needs a turn because of another session. It may be nil.
	OnWake func()

	process *Process
	id      int64
	flags   uint64
}

// Open opens a session for a program. Its output has the greeting or an error.
func (p *Process) Open() *Session { return p.open(0) }

func (p *Process) open(flags uint64) *Session {
	p.lastSession++
	s := &Session{process: p, id: p.lastSession, flags: flags}
	p.sessions[s.id] = s
	s.turn(openRequest, nil)
	s.settle()
	if first, ok := wire.Cut(&s.Output); ok {
		if first.Err() == nil {
			s.Greeting = wire.RewriteGreeting(first)
		}
		s.Output = first.Append(nil)
	}
	return s
}

// Run gives the session more input, which may be nil, and a turn.
func (s *Session) Run(input []byte) {
	if s.State != Exited {
		s.turn(turnRequest, input)
	}
}

func (s *Session) turn(kind requestKind, input []byte) {
	r, output := s.process.call(request{Kind: kind, Session: s.id, Value: s.flags}, input)
	s.State, s.Timeout, s.Output = r.State, r.Timeout, append(s.Output, output...)
	if s.State == Exited {
		delete(s.process.sessions, s.id)
	}
}

// wait lets the timeout of the session pass outside the simulation, and gives the session a turn.
func (s *Session) wait() {
	s.process.waited += s.Timeout
	s.Run(nil)
}

// maxStalls bounds the turns in which a session may wait for the server itself.
const maxStalls = 1000

// settle runs a session until it is not stalled.
func (s *Session) settle() {
	for i := 0; i < maxStalls && s.State == Stalled; i++ {
		s.wait()
	}
}

// CloseInput lets the session read the end of its input, from its next turn on.
func (s *Session) CloseInput() { s.flags |= isAtEnd }

// SeedRand seeds RAND() in an idle session. The server has derived its own seed from a memory address.
func (s *Session) SeedRand() {
	const limit = 1<<30 - 1
	seeds := rand.NewPCG(s.process.seed, uint64(s.id))
	length := len(s.Output)
	s.Run(wire.Query(fmt.Sprintf("SET rand_seed1 = %d, rand_seed2 = %d", seeds.Uint64()%limit, seeds.Uint64()%limit)).Append(nil))
	s.Output = s.Output[:length]
}

// EndSessions ends all sessions but the keeper.
func (p *Process) EndSessions() error {
	var all []*Session
	for _, id := range slices.Sorted(maps.Keys(p.sessions)) {
		if s := p.sessions[id]; s != p.keeper.session {
			all = append(all, s)
		}
	}
	return p.End(all...)
}

// End ends sessions at once, and drops their output. Their transactions roll back, even if they are
// about to commit.
func (p *Process) End(sessions ...*Session) error {
	// All are killed first, because the end of one session can free the lock that another waits for.
	for _, s := range sessions {
		s.OnWake = nil
		s.flags |= isAtEnd | isAborted
		if s.State == Reading || s.State == Exited {
			continue
		}
		if err := p.keeper.Exec(fmt.Sprint("KILL ", s.ConnectionID)); err != nil {
			return err
		}
	}
	// DDL goes on in spite of KILL once it has its lock, so it must end before the holder of that lock.
	for _, s := range sessions {
		if s.State == OtherLock {
			s.Run(nil)
		}
	}
	for range maxStalls {
		haveEnded := true
		for _, s := range sessions {
			s.Run(nil)
			s.Output = nil
			haveEnded = haveEnded && s.State == Exited
		}
		if haveEnded {
			return p.err
		}
	}
	return errors.New("a session does not end after KILL")
}
