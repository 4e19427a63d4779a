//go:build amd64 || arm64

package linux

import (
	"slices"
	"strings"
	"syscall"
)

// credentials say who runs a process. The zero value is root.
type credentials struct {
	uid, gid ids
	groups   []uint32
}

// ids are the real, the effective and the saved ID of a user or a group.
type ids [3]int

const (
	realID = iota
	effectiveID
	savedID

	unchanged = -1
)

// User returns the effective user and group of the process.
func (p *Process) User() (uid, gid int) { return p.user.uid[effectiveID], p.user.gid[effectiveID] }

func (p *Process) isRoot() bool { return p.user.uid[effectiveID] == 0 }

// ids returns the IDs that the call is about.
func (c *Call) ids() *ids {
	if strings.HasSuffix(c.Name, "gid") {
		return &c.user.gid
	}
	return &c.user.uid
}

func (c *Call) getID() (int, syscall.Errno) {
	if strings.HasPrefix(c.Name, "gete") {
		return c.ids()[effectiveID], 0
	}
	return c.ids()[realID], 0
}

func (c *Call) getIDs() (int, syscall.Errno) {
	for i, id := range c.ids() {
		if errno := Store(c, i, uint32(id)); errno != 0 {
			return 0, errno
		}
	}
	return 0, 0
}

// setIDs answers setuid, setreuid, setresuid and the same calls for groups.
func (c *Call) setIDs() (int, syscall.Errno) {
	old := c.ids()
	want := ids{c.Int(0), c.Int(1), c.Int(2)}
	switch c.Name {
	case "setuid", "setgid":
		if want = (ids{unchanged, c.Int(0), unchanged}); c.isRoot() {
			want = ids{c.Int(0), c.Int(0), c.Int(0)}
		}
	case "setreuid", "setregid":
		if want[effectiveID] == unchanged {
			want[effectiveID] = old[effectiveID]
		}
		if want[savedID] = unchanged; want[realID] != unchanged || c.Int(1) != unchanged && c.Int(1) != old[realID] {
			want[savedID] = want[effectiveID]
		}
	}
	for i, id := range want {
		switch {
		case id == unchanged:
			want[i] = old[i]
		case !c.isRoot() && !slices.Contains(old[:], id):
			return 0, syscall.EPERM
		}
	}
	*old = want
	return 0, 0
}

func (c *Call) getGroups() (int, syscall.Errno) {
	n := len(c.user.groups)
	if c.Int(0) != 0 && copy(Slice[uint32](c, 1, 0), c.user.groups) < n {
		return 0, syscall.EINVAL
	}
	return n, 0
}

func (c *Call) setGroups() (int, syscall.Errno) {
	if !c.isRoot() {
		return 0, syscall.EPERM
	}
	c.user.groups = append([]uint32(nil), Slice[uint32](c, 1, 0)...)
	return 0, 0
}
