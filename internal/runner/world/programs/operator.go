package programs

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/hmdsefi/faultline/human"
	"github.com/hmdsefi/faultline/internal/runner/world/image"
	"github.com/hmdsefi/faultline/internal/runner/world/machines"
	"github.com/hmdsefi/faultline/simgo"
)

// Step is what an operator does on the machine of a server after its start.
type Step struct {
	Do     func(*Operator) error
	IsOnce bool // it is not repeated after it has succeeded
}

// ErrResultLost is the error with which a step declares that an operator would begin again with empty disks.
var ErrResultLost = errors.New("the result of an earlier try is lost")

// Operator takes the steps of a command on one of its machines, in a process beside the server.
type Operator struct {
	Machine *machines.Machine

	command  *Command
	done     map[int]bool // the steps that are never repeated, by their index
	boot     int          // of the machine when its steps have last succeeded
	err      error        // why they have not
	attempt  *attempt     // of a step that runs once; nil unless it is under way
	isUnsure bool         // a fault has interrupted such a step, which has not succeeded since
}

// attempt is one try of a step.
type attempt struct {
	faultChanges uint64 // at its beginning
}

// The pause before a step is tried again doubles from the shortest to the longest.
const shortestPause, longestPause = 10 * time.Millisecond, time.Second

// AddStep adds a step. It returns the operators that are new with it.
func (c *Command) AddStep(s Step) (added []*Operator) {
	if c.steps = append(c.steps, s); len(c.steps) > 1 {
		return nil
	}
	for _, m := range c.Machines {
		added = append(added, &Operator{Machine: m, command: c, done: map[int]bool{}})
	}
	c.set.operators = append(c.set.operators, added...)
	return added
}

// operatorOf returns nil for a machine without steps.
func (p *Set) operatorOf(m *machines.Machine) *Operator {
	if i := slices.IndexFunc(p.operators, func(o *Operator) bool { return o.Machine == m }); i >= 0 {
		return p.operators[i]
	}
	return nil
}

// begin starts the steps that follow a start of the server. o may be nil.
func (o *Operator) begin() {
	if o == nil {
		return
	}
	o.endAttempt()
	if len(o.done) == len(o.command.steps) {
		o.boot = o.Machine.Boot()
		return
	}
	o.err = errors.New("a step of its operator has not returned")
	guest := simgo.Guest{Main: o.takeSteps, Launch: o.command.launchBeside(o.Machine, nil)}
	_ = o.command.set.Runtime.StartGuest(o.Machine.Node, guest) // only a command can be missing
}

// takeSteps is the main function of the operator's process.
func (o *Operator) takeSteps() {
	set := o.command.set
	if dir := o.command.Dir; dir != "" {
		_ = os.Chdir(dir) // the server exits with the same error
	}
	for i := range o.command.steps {
		for pause := shortestPause; !o.try(i); pause = min(2*pause, longestPause) {
			time.Sleep(pause) //faultline:allow wall-clock ordinary Go sleeps in virtual time
		}
	}
	set.Call(func() { o.boot, o.err = o.Machine.Boot(), nil })
}

// try takes a step unless it is done, and reports whether it has succeeded.
func (o *Operator) try(index int) bool {
	set, step := o.command.set, o.command.steps[index]
	if o.done[index] {
		return true
	}
	if step.IsOnce {
		set.Call(func() { o.attempt = &attempt{set.machines.Injector.Changes()} })
	}
	err := step.Do(o)
	if err != nil {
		err = fmt.Errorf("step %d of its operator fails: %w", index+1, err)
		if err.Error() != o.err.Error() {
			_, _ = fmt.Fprintln(os.Stderr, "faultline:", err)
		}
	}
	set.Call(func() {
		switch o.endAttempt(); {
		case err != nil:
			o.err = err
		case step.IsOnce:
			o.done[index], o.isUnsure = true, false
		}
	})
	return err == nil
}

func (o *Operator) endAttempt() {
	if a := o.attempt; a != nil && a.faultChanges != o.command.set.machines.Injector.Changes() {
		o.isUnsure = true
	}
	o.attempt = nil
}

// Probe returns nil once the steps have succeeded since the server's latest start.
func (o *Operator) Probe(string) (err error) {
	o.command.set.Call(func() {
		if o.boot != o.Machine.Boot() {
			err = cmp.Or(o.err, errors.New("its program has not started"))
		}
	})
	return err
}

// RunTool runs a main package beside the server, and returns its standard output. The operator's process calls it.
func (o *Operator) RunTool(pkg string, args []string) (string, error) {
	const longest = 400
	var streams [3]strings.Builder
	var code int
	var err error
	o.command.set.Call(func() {
		exited := make(chan struct{})
		tool := simgo.Guest{
			Command: pkg,
			Launch:  o.command.launchBeside(o.Machine, args),
			Output:  func(stream int, b []byte) { streams[stream].Write(b) },
			Exited: func(exitCode int) {
				code = exitCode
				close(exited)
			},
		}
		if err = o.command.set.Runtime.StartGuest(o.Machine.Node, tool); err != nil {
			o.command.refuse("RunTool", pkg, err)
			return
		}
		<-exited
	})
	if code != 0 {
		complaint := strings.TrimSpace(cmp.Or(streams[2].String(), streams[1].String()))
		err = fmt.Errorf("%s exits with code %d: %q", pkg, code, human.Shorten(complaint, longest))
	}
	return strings.TrimSuffix(streams[1].String(), "\n"), err
}

// SetResult keeps the result of a step.
func (p *Set) SetResult(name, value string) {
	p.Call(func() {
		if p.results == nil {
			p.results = image.Results{}
		}
		p.results[strings.Clone(name)] = strings.Clone(value)
	})
}

// Result returns the result of a step, or "".
func (p *Set) Result(name string) (value string) {
	p.Call(func() { value = p.results[name] })
	return value
}

// InterruptedStep returns a server that runs, and whose one-time step has failed ever since a fault interrupted it. It returns
// nil if there is none, or if a program has failed, because no lost result explains that. isLost says that the last error of that
// step is [ErrResultLost]. Such a step comes first, because the steps of other servers may wait for its result.
func (p *Set) InterruptedStep() (server *machines.Machine, isLost bool) {
	if slices.ContainsFunc(p.Exits(), func(e simgo.Exit) bool { return e.Code != 0 }) {
		return nil, false
	}
	for _, o := range p.operators {
		if !o.isUnsure || !o.Machine.Alive() {
			continue
		}
		if errors.Is(o.err, ErrResultLost) {
			return o.Machine, true
		}
		server = cmp.Or(server, o.Machine)
	}
	return server, false
}

// Steps is what the operators of a run have done. It belongs to the disks of that run.
type Steps struct {
	results image.Results
	done    map[string]map[int]bool // by machine
}

// SaveSteps returns what the operators have done so far.
func (p *Set) SaveSteps() Steps {
	s := Steps{results: maps.Clone(p.results), done: map[string]map[int]bool{}}
	for _, o := range p.operators {
		s.done[o.Machine.Name()] = maps.Clone(o.done)
	}
	return s
}

// RestoreSteps lets the operators go on from where those of another run have stopped.
func (p *Set) RestoreSteps(s Steps) {
	p.results = maps.Clone(s.results)
	for _, o := range p.operators {
		maps.Copy(o.done, s.done[o.Machine.Name()])
	}
}
