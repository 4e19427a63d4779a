//go:build amd64 || arm64

package linux

import (
	"slices"
	"syscall"

	"github.com/hmdsefi/faultline/kernel"
)

const (
	resources    = 16
	maxOpenFiles = 1 << 20 // fs.nr_open
	unlimited    = 1<<64 - 1
)

// Limit returns a resource limit of the process.
func (p *Process) Limit(resource int) syscall.Rlimit {
	limit := p.ownLimit(resource)
	for _, l := range p.System.limits {
		if resource == syscall.RLIMIT_NOFILE && l.node == p.Node {
			limit.Cur = min(limit.Cur, uint64(l.slots))
		}
	}
	return limit
}

// ownLimit returns a resource limit as it is without faults.
func (p *Process) ownLimit(resource int) syscall.Rlimit {
	if limit, set := p.limits[resource]; set {
		return limit
	}
	if resource == syscall.RLIMIT_NOFILE {
		return syscall.Rlimit{Cur: maxOpenFiles, Max: maxOpenFiles}
	}
	return syscall.Rlimit{Cur: unlimited, Max: unlimited}
}

// allowsSlot reports whether RLIMIT_NOFILE lets the process use a slot of its descriptor table.
func (p *Process) allowsSlot(i int) bool {
	allowed := i < int(p.ownLimit(syscall.RLIMIT_NOFILE).Cur)
	for _, l := range p.System.limits {
		if l.node == p.Node && i >= l.slots {
			l.affected++
			allowed = false
		}
	}
	return allowed
}

func (c *Call) getLimit() (int, syscall.Errno) {
	if c.Args[0] >= resources {
		return 0, syscall.EINVAL
	}
	return 0, Store(c, 1, c.Limit(c.Int(0)))
}

// setLimit answers setrlimit and prlimit64.
func (c *Call) setLimit() (int, syscall.Errno) {
	if c.Name == "setrlimit" {
		c.Args = [6]uintptr{0, c.Args[0], c.Args[1]}
	}
	resource := c.Int(1)
	switch {
	case c.Int(0) != 0 && c.Int(0) != c.ID:
		return 0, syscall.ESRCH
	case c.Args[1] >= resources:
		return 0, syscall.EINVAL
	}
	old := c.Limit(resource)
	if c.Args[2] != 0 {
		to := *Arg[syscall.Rlimit](c, 2)
		switch {
		case to.Cur > to.Max:
			return 0, syscall.EINVAL
		case to.Max > old.Max && !c.isRoot(), resource == syscall.RLIMIT_NOFILE && to.Max > maxOpenFiles:
			return 0, syscall.EPERM
		case c.limits == nil:
			c.limits = map[int]syscall.Rlimit{}
		}
		c.limits[resource] = to
	}
	storeOptional(c, 3, old)
	return 0, 0
}

// fileLimit is a fault that lowers RLIMIT_NOFILE for the processes of a node.
type fileLimit struct {
	node     *kernel.Node
	slots    int
	affected uint64
}

// LimitFiles lowers RLIMIT_NOFILE on a node to the number of descriptors that are open now, plus
// spare. The program cannot raise it, and it outlasts restarts. It lasts until end is called; hits
// counts the calls that have failed because of it.
func (s *System) LimitFiles(n *kernel.Node, spare int) (hits func() uint64, end func()) {
	open := standardStreams
	for _, p := range s.processes { //faultline:allow map-range a node has one running process
		if p.Node == n && p.Running() {
			open = 0
			for range p.Descriptors() {
				open++
			}
		}
	}
	l := &fileLimit{node: n, slots: open + spare}
	s.limits = append(s.limits, l)
	return func() uint64 { return l.affected }, func() {
		s.limits = slices.DeleteFunc(s.limits, func(other *fileLimit) bool { return other == l })
	}
}
