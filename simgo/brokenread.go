package simgo

import "github.com/hmdsefi/faultline/kernel"

// BrokenRead is a read of the user's code that has met the end of an accepted connection, such as
// in the middle of a request's body. It serves faultline's runner, and may change in any release.
type BrokenRead struct {
	Time  kernel.Time
	Lines []string // the innermost line comes first
}

// BrokenReads returns those reads. Only a run that has a full trace and watches calls keeps them.
func (r *Runtime) BrokenReads() []BrokenRead { return r.brokenReads }

// NoteBrokenRead notes such a read of the running goroutine, unless a library reads for itself.
func (p *Process) NoteBrokenRead() {
	r := p.runtime
	if r.sim.Level() != kernel.LevelFull {
		return
	}
	if lines := p.FileCaller().Lines; len(lines) > 0 {
		r.brokenReads = append(r.brokenReads, BrokenRead{Time: r.sim.Now(), Lines: lines})
	}
}
