//go:build amd64 || arm64

package linux

import (
	"cmp"
	"syscall"

	"github.com/hmdsefi/faultline/simgo"
)

// Refusal is something that a program has used and that is not simulated.
type Refusal struct {
	Node  string
	Call  string // the system call, if there was one
	At    string // the line of the program that used it first
	Times int
	Do    string // what to do about it
	What  string // the feature or file; empty if the whole system call is refused

	IsMissingFile bool // the call has failed with ENOENT
}

// Refused returns the refusals of the run, in the order in which they first happened.
func (s *System) Refused() []Refusal { return s.refused }

// Refuse fails a call because of something that is not simulated. The text of the error and the
// summary of the run name it, and give the advice.
//
// It leaves no record in the trace: the standard library probes some files only in its first run.
func (c *Call) Refuse(errno syscall.Errno, what, advice string) syscall.Errno {
	c.count(Refusal{Call: c.Name, What: what, Do: advice, IsMissingFile: errno == syscall.ENOENT})
	return c.explained(errno, what, advice)
}

// Refused reports whether the call was refused.
func (c *Call) Refused() bool { return c.refused }

// refuseCall answers a system call without a handler.
func (c *Call) refuseCall(row *Syscall) syscall.Errno {
	advice := cmp.Or(row.Note, "leave it out in the test, or replace what makes it")
	c.count(Refusal{Call: c.Name, Do: advice})
	return c.explained(syscall.ENOSYS, "the system call "+c.Name, advice)
}

func (c *Call) explained(errno syscall.Errno, what, advice string) syscall.Errno {
	if c.reasons == nil {
		c.reasons = map[syscall.Errno]string{}
	}
	c.refused, c.reasons[errno] = true, "not simulated: "+what+"; "+advice
	return errno
}

func (p *Process) count(r Refusal) {
	const most = 10 // a program can ask for any number of files
	s, name, same := p.System, p.Node.Name(), 0
	for i := range s.refused {
		old := &s.refused[i]
		if old.Node != name || old.Do != r.Do {
			continue
		}
		if same++; old.What == r.What && (r.What != "" || old.Call == r.Call) {
			old.Times++
			return
		}
	}
	if same < most {
		r.Node, r.At, r.Times = name, simgo.Caller(), 1
		s.refused = append(s.refused, r)
	}
}

// refuseFeature notes a refusal of the runtime or the standard library.
func refuseFeature(what, advice string) {
	p := Enter()
	defer p.Leave()
	p.count(Refusal{What: what, Do: advice})
}

// explain returns the reason if the last call of the program that failed with errno was refused.
func explain(errno syscall.Errno) string {
	p := Enter()
	defer p.Leave()
	return p.reasons[errno]
}
