// Package deployment reads how an application is deployed: from its compose file, its Dockerfiles and their scripts, or
// its main packages. It makes dry runs of them, and builds nothing.
//
// The first source that has a program of the module wins:
//
//  1. The command line that the user has given.
//  2. The compose file that the user has named, or the file that docker compose takes, with its override file.
//  3. Another compose file of the repository. It also wins if the default file has a dependency that faultline lacks.
//  4. The Dockerfile in the root of the module, or else the module's other Dockerfiles.
//  5. Every main package, without arguments. Directories such as examples and tools are skipped, because building
//     them takes long.
package deployment

import (
	"cmp"
	"fmt"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/hmdsefi/faultline/cmd-faultline/internal/setup/repo"
)

// Deployment is what the first test runs.
type Deployment struct {
	*repo.Module

	Services []*Service
	Commands []*Command
	Absent   []*AbsentService
	Problems []string // why the test does not run the whole application

	hosts    []string // names that nodes have
	composed []string // kinds of services that the compose file starts, such as postgres
}

// New returns an empty deployment of a module.
func New(m *repo.Module) *Deployment { return &Deployment{Module: m} }

// HasHost reports whether a node has that name.
func (d *Deployment) HasHost(name string) bool { return slices.Contains(d.hosts, name) }

// Service is a dependency that a module of faultline provides.
type Service struct {
	Name    string
	Package string // such as "postgres"
	Options string // fields of its Options, as Go
	Aliases []string

	LacksSchema bool // it is a database, and nothing says how it gets its tables
}

// AbsentService is a service that the test does not run.
type AbsentService struct {
	Name    string
	Aliases []string
	Decoy   bool // no compose file has it; the survey finds out what a program expects at that name
	Image   string
	Place   string
}

// CopyTo puts a file or directory on the disk of a command. It reports whether the file is new.
func (d *Deployment) CopyTo(c *Command, from, to string) bool {
	if d.Ignored(from) {
		d.Note("%s needs %s, which git ignores; give colleagues and CI a copy", c.Name, d.FromRoot(from))
	}
	return c.AddFile(File{From: d.FromTest(from), To: InDir(c.WorkDir, to)})
}

// OwnCommands returns the commands that come from the user's module.
func (d *Deployment) OwnCommands() (own []*Command) {
	for _, c := range d.Commands {
		if c.Main != nil {
			own = append(own, c)
		}
	}
	return own
}

var notInHostName = regexp.MustCompile(`[^a-z0-9]+`)

// FreeName reserves a host name that resembles a text.
func (d *Deployment) FreeName(text string) string {
	const longest = 40
	base := strings.Trim(notInHostName.ReplaceAllString(strings.ToLower(text), "-"), "-")
	base = cmp.Or(strings.TrimSuffix(base[:min(len(base), longest)], "-"), "server")
	name := base
	for i := 2; name == "localhost" || name == "readiness" || slices.Contains(d.hosts, name); i++ {
		name = fmt.Sprint(base, "-", i)
	}
	d.hosts = append(d.hosts, name)
	return name
}

// AbsentNamed returns the absent service with that name, or nil.
func (d *Deployment) AbsentNamed(name string) *AbsentService {
	if i := slices.IndexFunc(d.Absent, func(s *AbsentService) bool { return s.Name == name }); i >= 0 {
		return d.Absent[i]
	}
	return nil
}

// Modules returns the packages of the services, in order.
func (d *Deployment) Modules() (names []string) {
	for _, s := range d.Services {
		names = append(names, s.Package)
	}
	return slices.Compact(slices.Sorted(slices.Values(names)))
}

// IsPlaceholder reports whether the test has none of the user's programs.
func (d *Deployment) IsPlaceholder() bool { return d.OwnCommands() == nil }

// MayWrite reports whether the test may have texts that a program has sent. They could come from a file that git ignores.
func (d *Deployment) MayWrite(texts ...string) bool {
	return !d.copiesPrivateFiles() || !slices.ContainsFunc(texts, func(text string) bool {
		return text != "" && !slices.Contains(d.Grep([]string{text}, "-o", "-w"), text)
	})
}

// copiesPrivateFiles reports whether a command gets a private file, also within a directory.
func (d *Deployment) copiesPrivateFiles() bool {
	return slices.ContainsFunc(d.Commands, func(c *Command) bool {
		return slices.ContainsFunc(c.Files, func(f File) bool { return f.From != "" && d.HasPrivate(filepath.Join(d.TestDir, f.From)) })
	})
}

// ComposeHas reports whether the compose file starts the service of a port. A container that dials it on localhost then
// has a mistake, which the test must show. Otherwise the deployment leaves that service to its user.
func (d *Deployment) ComposeHas(port int) bool {
	return slices.Contains(d.composed, UsualPorts[port])
}
