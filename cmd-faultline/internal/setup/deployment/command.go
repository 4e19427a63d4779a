package deployment

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/hmdsefi/faultline/cmd-faultline/internal/setup/repo"
)

// Command is a main package with its configuration.
type Command struct {
	Name      string // of its node
	Dir       string // of its package, relative to the test; or an import path with a version
	Directive string // the comment with its build flags; may be empty
	Replicas  int
	Args      []string
	Env       []string
	WorkDir   string // empty for the root
	Job       bool   // it runs to completion
	Aliases   []string
	Files     []File
	Forwards  []Forward
	After     []*Command // start before it

	Port      int      // 0 if it is no server
	LocalPort int      // if not 0, the program listens there on localhost, and Port leads to it
	HTTP      bool     // the port speaks HTTP
	Paths     []string // that answer without an error, the best for a readiness probe first

	Main      *repo.Package // nil if it is from another module
	tags      []string
	image     layers // the files of its container
	Published bool   // the compose file publishes a port, so it must listen
	IsLocal   bool   // no container of the compose file runs it
	Guessed   bool   // nothing says that it is deployed

	Unset      []string   // variables that the compose file takes from the user's shell
	StartsWith []*Command // those of After for which the compose file waits only until they have started
	OtherPorts []Port     // on which it listens without a client

	Unseen          bool    // it has not been seen to work, so its port is a guess
	lacksExperiment *binary // set if the command does not ask for the GOEXPERIMENT of this binary
	LacksService    bool    // it needs an absent service
}

// Forward is a port that the compose file publishes on the developer's machine.
type Forward struct {
	Port    int
	Address string
	Host    string
}

// Port is a port on which a command has been seen to listen. The template of the survey has the same type.
type Port struct {
	Number         int
	Loopback, HTTP bool
	Paths          []string
}

// File is a call of Copy, File or Dir. The template of the survey has the same type.
type File struct {
	To   string
	From string  // relative to the test, for Copy
	Text *string // for File

	edits []substitution // that make Text of the file From
}

// String returns the call as Go.
func (f File) String() string {
	switch {
	case f.edits != nil:
		call := fmt.Sprintf("File(%q, edited(t, %q", f.To, f.From)
		for _, e := range f.edits {
			call += fmt.Sprintf(", %#q, %#q", e.pattern, e.replacement)
		}
		return call + "))"
	case f.From != "":
		return fmt.Sprintf("Copy(%q, %q)", f.From, f.To)
	case f.Text != nil:
		return fmt.Sprintf("File(%q, %q)", f.To, *f.Text)
	}
	return fmt.Sprintf("Dir(%q)", f.To)
}

// IsEdited reports whether the image edits the file that it has copied.
func (f File) IsEdited() bool { return f.edits != nil }

// AddFile adds a file to a command's disk. It reports whether the file is new.
func (c *Command) AddFile(f File) bool {
	isDir := f.From == "" && f.Text == nil
	_, holdsWorkDir := repo.Below(f.To, cmp.Or(c.WorkDir, "/"))
	if isDir && holdsWorkDir || slices.ContainsFunc(c.Files, func(other File) bool { return other.String() == f.String() }) {
		return false
	}
	c.Files = append(c.Files, f)
	return true
}

// Hosts returns the names of a command's nodes.
func (c *Command) Hosts() (names []string) {
	if c.Replicas == 1 {
		return []string{c.Name}
	}
	for i := range c.Replicas {
		names = append(names, fmt.Sprint(c.Name, "-", i))
	}
	return names
}

// HasClient reports whether the test sends requests to a command.
func (c *Command) HasClient() bool { return c.Main != nil && c.Port != 0 && !c.Job }

// ImageFile returns where the repository has a file of the command's image.
func (c *Command) ImageFile(name string) (host string, ok bool) {
	l, ok := c.image.find(name)
	return l.host, ok && l.kind == realFile
}

// Depth returns the length of the longest chain of commands that start before a command.
func (c *Command) Depth() (depth int) {
	for _, first := range c.After {
		depth = max(depth, first.Depth()+1)
	}
	return depth
}

// HasForward reports whether a port of the command's localhost leads to a service.
func (c *Command) HasForward(port int) bool {
	return slices.ContainsFunc(c.Forwards, func(f Forward) bool { return f.Port == port })
}
