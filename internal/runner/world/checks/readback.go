package checks

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/hmdsefi/faultline/internal/runner/failure"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/internal/runner/world/clients"
	"github.com/hmdsefi/faultline/internal/runner/world/machines"
	"github.com/hmdsefi/faultline/internal/runner/world/programs"
	"github.com/hmdsefi/faultline/kernel"
)

var errUnanswered = errors.New("it has not returned; give its requests a time limit")

// ReadBack adds a client that calls check from the beginning of the quiet phase until it passes.
func (s *Set) ReadBack(name string, within time.Duration, check func() error) {
	s.readBack("ReadBack", &eventually{name: name, within: within}, check)
}

// ReadBackAtEnd is like [Set.ReadBack], but begins when only within is left of the run.
func (s *Set) ReadBackAtEnd(name string, within time.Duration, check func() error) {
	s.readBack("ReadBackAtEnd", &eventually{name: name, within: within, atEnd: true}, check)
}

func (s *Set) readBack(call string, e *eventually, check func() error) {
	if check == nil {
		s.sim.Misuse(fmt.Errorf("faultline: %s %q is given no check", call, e.name))
		return
	}
	if !s.machines.InSetup(call) {
		return
	}
	last := errUnanswered
	e.check, e.overdue = func() error { return last }, e.readBackFailure
	if !s.clients.OnlyListed() { // otherwise the check is skipped
		s.phases.ExtendQuiet(e.within)
	}
	s.addEventually(call, e)
	s.addReader(func(c *clients.Process) {
		c.SleepUntil(kernel.Time(s.begins(e)))
		if last == nil { // before the reader was restarted
			return
		}
		c.Repeat(func() bool {
			s.noteReadBack(e.name)
			last = check()
			return last == nil
		})
	})
}

// addReader adds a client in ordinary Go.
func (s *Set) addReader(main func(*clients.Process)) {
	name := "reader"
	for i := 2; s.sim.Node(name) != nil; i++ {
		name = fmt.Sprint("reader-", i)
	}
	program := s.programs.Main(func(n *kernel.Node) { main(s.clients.NewProcess(n, nil)) })
	s.machines.Join(machines.Clients, s.machines.Add(name, machines.GoClient, program))
}

// readBackFailure describes a check that has not passed in time.
func (e *eventually) readBackFailure(last error) kernel.Failure {
	if errors.Is(last, errUnanswered) {
		message := fmt.Sprintf("the check began when the faults were over, and after %v %v", e.within, last)
		return kernel.Failure{Kind: failure.KindLiveness, Message: message}
	}
	period := "after the faults"
	if e.atEnd {
		period = "at the end of the run"
	}
	message := fmt.Sprintf("%v\nthe check has failed each time in the %v %s", last, e.within, period)
	return kernel.Failure{Kind: failure.KindReadBack, Message: message}
}

// noteReadBack notes for the summary that a check begins to read back.
func (s *Set) noteReadBack(name string) {
	defer programs.Leave(s.programs.Enter())
	ready := s.phases.Ready
	s.readBacks = slices.DeleteFunc(s.readBacks, func(r run.ReadBack) bool { return r.Name == name })
	s.readBacks = append(s.readBacks, run.ReadBack{Name: name, Last: s.sim.Now().Sub(0) - ready, End: s.phases.End - ready})
}
