package deployment

import (
	"cmp"
	"maps"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/compose-spec/compose-go/v2/cli"

	"github.com/hmdsefi/faultline/cmd-faultline/internal/setup/repo"
)

// This file finds the files that describe a deployment.

// defaultCompose returns the file that docker compose takes in the root of the module, or its sample, or "".
func (r *reader) defaultCompose() string {
	for dir := r.Root; filepath.IsLocal(repo.Relative(r.Top, dir)); dir = filepath.Dir(dir) {
		for _, name := range cli.DefaultFileNames {
			if repo.Exists(filepath.Join(dir, name)) {
				return filepath.Join(dir, name)
			}
		}
		if dir == r.Top {
			break
		}
	}
	for _, name := range cli.DefaultFileNames {
		if sample := repo.SampleOf(filepath.Join(r.Root, name)); sample != "" {
			return sample
		}
	}
	return ""
}

var (
	composePath    = regexp.MustCompile(`(compose[^/]*|compose/[^/]+)\.ya?ml$`)
	dockerfilePath = regexp.MustCompile(`(?i)(docker|container)file[^/]*$`)
	// SidePurpose matches the names of files and profiles that are for something else than running the application.
	SidePurpose = regexp.MustCompile(`(^|[/_.-])(examples?|samples?|demos?|docs?|tests?|testing|e2e|integration|bench\w*|ci|debug|delve|tools?|override|dockerignore)($|[/_.-])`)
)

// maxCandidates limits the compose files and the Dockerfiles that are tried.
const maxCandidates = 12

// candidate is what a trial has shown of a compose file.
type candidate struct {
	name        string
	runsProgram bool // of the module
	hasStandIns bool
	problem     string // why the test could not run it
}

func (r *reader) tryCompose(name, profile string) candidate {
	s := r.scratch()
	if err := s.addServices(name, profile); err != nil {
		return candidate{name: name, problem: "it cannot be read by itself"}
	}
	c := candidate{name: name, runsProgram: s.OwnCommands() != nil, hasStandIns: s.Services != nil}
	for _, absent := range s.Absent {
		if p, isEssential := ProductOf(absent.Image); isEssential {
			c.problem = "it has " + p.Name
		}
	}
	return c
}

// chooseCompose returns the compose file for the test, or "", and names the others. The default file wins, unless it
// has a dependency that faultline lacks and another file runs the application without that.
func (r *reader) chooseCompose() string {
	usual := r.defaultCompose()
	others := slices.DeleteFunc(repo.FilesBelow(r.Top, composePath.MatchString), func(name string) bool {
		return name == usual || SidePurpose.MatchString(repo.Relative(r.Top, name)) || r.Ignored(name)
	})
	others = others[:min(len(others), maxCandidates)]
	var withProgram, withStandIns string
	isOpen := others != nil && (usual == "" || r.tryCompose(usual, "").problem != "")
	remarks := map[string]string{}
	for i := 0; isOpen && withProgram == "" && i < len(others); i++ {
		switch c := r.tryCompose(others[i], ""); {
		case c.problem != "":
			remarks[c.name] = " (" + c.problem + ")"
		case c.runsProgram:
			withProgram = c.name
		case c.hasStandIns:
			withStandIns = cmp.Or(withStandIns, c.name)
		}
	}
	chosen := cmp.Or(withProgram, usual, withStandIns)
	var left []string
	for _, name := range slices.Concat([]string{usual}, others) {
		if name != "" && name != chosen {
			left = append(left, r.FromRoot(name)+remarks[name])
		}
	}
	if left != nil {
		r.Note("left out these compose files, of which --compose takes one: %s", strings.Join(left, ", "))
	}
	return chosen
}

// chooseProfile returns the profile that starts the application, if the services without a profile do not.
func (r *reader) chooseProfile(name string) string {
	f, err := r.scratch().loadCompose(name, "")
	if err != nil || len(f.DisabledServices) == 0 || r.tryCompose(name, "").runsProgram {
		return ""
	}
	for _, service := range slices.Sorted(maps.Keys(f.DisabledServices)) {
		profile := f.DisabledServices[service].Profiles[0]
		if !SidePurpose.MatchString(profile) && r.tryCompose(name, profile).runsProgram {
			return profile
		}
	}
	return ""
}

// dockerfiles returns the Dockerfiles of the module, those near its root first.
func (r *reader) dockerfiles() []string {
	files := repo.FilesBelow(r.Root, func(path string) bool { return dockerfilePath.MatchString(path) && !SidePurpose.MatchString(path) })
	return files[:min(len(files), maxCandidates)]
}

// lastProgram returns the last of the module's programs that the image of a Dockerfile starts, or nil. It makes no notes.
func (r *reader) lastProgram(dockerfile string) *repo.Package {
	s := r.scratch()
	c, err := s.builtContainer("", recipe{file: dockerfile, context: r.Root})
	if err != nil || c == nil {
		return nil
	}
	sh, err := s.startContainer(c)
	if err != nil || sh.starts == nil {
		return nil
	}
	return sh.starts[len(sh.starts)-1].binary.main
}
