// Package clients records the operations of clients in the history and the trace. In a replay, it decides which
// operations they carry out.
package clients

import (
	"time"

	"github.com/hmdsefi/faultline/history"
	"github.com/hmdsefi/faultline/internal/runner/choice"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/internal/runner/world/plan"
	"github.com/hmdsefi/faultline/internal/runner/world/programs"
	"github.com/hmdsefi/faultline/kernel"
)

// Set holds what the clients of a run have done.
type Set struct {
	History *history.History

	sim      *kernel.Sim
	programs *programs.Set
	plan     *plan.Plan
	syms     symbols

	load           choice.LoadMode       // which operations clients carry out
	leftOut        bool                  // see LeftOut
	clientOps      map[string]*clientOps // of clients that have operations
	recording      bool                  // the choices are kept
	unscheduled    []kernel.Choice       // operations of a replay that its schedule does not list
	operationTexts map[choice.Operation]string
	rounds         map[int]choice.Operation // see run.Words
}

// symbols are the words of the trace for the operations of clients.
type symbols struct {
	invoke, ret, attempt                        kernel.Sym
	op, function, input, output, status, target kernel.Sym
}

// New returns a set with an empty history.
func New(sim *kernel.Sim, programs *programs.Set, plan *plan.Plan) *Set {
	s := &Set{
		History:        history.New(func() (time.Duration, uint64) { return sim.Now().Sub(0), sim.Event() }),
		sim:            sim,
		programs:       programs,
		plan:           plan,
		load:           choice.LoadModeOf(plan.Replay),
		clientOps:      map[string]*clientOps{},
		recording:      sim.Level() == kernel.LevelFull,
		operationTexts: map[choice.Operation]string{},
		rounds:         map[int]choice.Operation{},
	}
	s.History.OnMisuse(sim.Misuse)
	s.History.IgnoreWhile(sim.Unwinding)
	y := &s.syms
	y.invoke, y.ret, y.attempt = sim.Sym("op/invoke"), sim.Sym("op/return"), sim.Sym("op/attempt")
	y.op, y.function, y.input, y.output = sim.Sym("op"), sim.Sym("function"), sim.Sym("input"), sim.Sym("output")
	y.status, y.target = sim.Sym("status"), sim.Sym("target")
	return s
}

// OnlyListed reports whether clients carry out only the operations that a replayed schedule lists.
func (s *Set) OnlyListed() bool { return s.load == choice.LoadListed }

// LeftOut reports whether a replay has left out an operation that a client would have carried out by itself.
func (s *Set) LeftOut() bool { return s.leftOut }

// Choices returns the choices of the run that were not the default, with all operations, in the order in which they
// were made.
func (s *Set) Choices() []kernel.Choice {
	made := s.plan.LaterOperations(s.sim.Choices())
	if len(s.unscheduled) == 0 {
		return made
	}
	out := make([]kernel.Choice, 0, len(made)+len(s.unscheduled))
	own := s.unscheduled
	for _, c := range made {
		for len(own) > 0 && own[0].Time < c.Time {
			out, own = append(out, own[0]), own[1:]
		}
		out = append(out, c)
	}
	return append(out, own...)
}

// Report adds the clients to what a run has left.
func (s *Set) Report(system *run.System) {
	system.History, system.Words.Operations, system.Words.Rounds = s.History, s.operationTexts, s.rounds
}
