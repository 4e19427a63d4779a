package mutate

import (
	"context"
	"encoding/json"
	"errors"
	"os"

	"github.com/hmdsefi/faultline/internal/protocol"
	"github.com/hmdsefi/faultline/internal/testpattern"
)

// repeaters are processes that repeat recorded runs with any mutants. Each pays for its start and its baseline only once.
type repeaters struct {
	binary *binary
	idle   chan *repeater // has nil for each that is yet to start
}

// repeater is such a process. It serves one test.
type repeater struct {
	test     string // full name
	requests *os.File
	answers  chan protocol.Observation // is closed when the process has ended
	kill     context.CancelFunc
	err      error // says that it could not run; valid when it has ended
}

func newRepeaters(b *binary, n int) *repeaters {
	all := &repeaters{binary: b, idle: make(chan *repeater, n)}
	for range n {
		all.idle <- nil
	}
	return all
}

// repeat makes a run. It returns nil if that run ends its process, as a mutant that spins does.
func (all *repeaters) repeat(ctx context.Context, run *comparedRun, q protocol.Repeat) (seen *protocol.Observation, err error) {
	r := <-all.idle
	defer func() { all.idle <- r }()
	if r == nil || r.test != run.Test {
		r.stop()
		if r, err = all.start(ctx, run); err != nil {
			return nil, err
		}
	}
	q.Details = run.Details
	if seen = r.ask(q); seen == nil {
		r.stop()
		r, err = nil, errors.Join(ctx.Err(), r.err)
	}
	return seen, err
}

func (all *repeaters) start(ctx context.Context, run *comparedRun) (*repeater, error) {
	input, requests, err := os.Pipe()
	if err != nil {
		return nil, err
	}
	r := &repeater{test: run.Test, requests: requests, answers: make(chan protocol.Observation, 1)}
	p := run.test.process()
	p.Mutation, p.pattern = protocol.Mutation{Repeats: run.Test, Limit: p.Limit}, testpattern.Exact(run.Test)
	p.input, p.repeated = input, func(seen protocol.Observation) { r.answers <- seen }
	ctx, r.kill = context.WithCancel(ctx)
	go func() {
		if _, err := all.binary.run(ctx, p); ctx.Err() == nil {
			r.err = err
		}
		_ = input.Close() // so no request waits for a reader
		close(r.answers)
	}()
	return r, nil
}

func (r *repeater) ask(q protocol.Repeat) *protocol.Observation {
	_ = json.NewEncoder(r.requests).Encode(q) // if the process has ended, the missing answer shows that
	seen, isRunning := <-r.answers
	if !isRunning {
		return nil
	}
	return &seen
}

// stop ends a process, and waits for it. r may be nil.
func (r *repeater) stop() {
	if r != nil {
		r.kill()
		<-r.answers
		_ = r.requests.Close()
	}
}

// stop ends all processes. No run may be in progress.
func (all *repeaters) stop() {
	for range cap(all.idle) {
		(<-all.idle).stop()
		all.idle <- nil
	}
}
