package setup

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/compose-spec/compose-go/v2/cli"
)

// This file finds the files that describe a deployment.

func exists(name string) bool {
	_, err := os.Stat(name)
	return err == nil
}

// sampleOf returns the file that users are meant to copy to a missing file, such as .env.example, or "".
func sampleOf(name string) string {
	dir, base := filepath.Split(name)
	extension, visible := filepath.Ext(base), strings.TrimPrefix(base, ".")
	for _, word := range []string{"example", "sample", "dist", "template", "default"} {
		for _, separator := range []string{".", "-", "_"} {
			for _, sample := range []string{
				base + separator + word,
				strings.TrimSuffix(base, extension) + separator + word + extension,
				visible + separator + word,
				word + separator + visible,
			} {
				if sample = filepath.Join(dir, sample); exists(sample) && !isDir(sample) {
					return sample
				}
			}
		}
	}
	return ""
}

// foreignDirs hold other people's code, or the input of tests.
var foreignDirs = []string{"node_modules", "testdata", "third_party", "vendor"}

// filesBelow returns the files whose paths from dir match, those with the shortest paths first. It skips hidden
// and foreign directories.
func filesBelow(dir string, matches func(path string) bool) (files []string) {
	_ = filepath.WalkDir(dir, func(name string, d fs.DirEntry, err error) error { // what cannot be read has no such file
		switch {
		case err != nil:
		case d.IsDir() && name != dir && (d.Name()[0] == '.' || slices.Contains(foreignDirs, d.Name())):
			return fs.SkipDir
		case !d.IsDir() && matches(relative(dir, name)):
			files = append(files, name)
		}
		return nil
	})
	slices.SortStableFunc(files, func(a, b string) int { return len(a) - len(b) })
	return files
}

// findModule returns the root of the module that has a directory. If there is none, it takes the only module
// below the directory in its repository, such as backend.
func (m *module) findModule(dir string) (string, error) {
	goMod, err := m.run(dir, "go", "env", "GOMOD")
	if err != nil || goMod != "" && goMod != os.DevNull {
		return filepath.Dir(goMod), err
	}
	var roots []string // relative to dir
	if dir = absolute(dir, "."); m.hasGit(dir) {
		for _, name := range filesBelow(dir, func(path string) bool { return filepath.Base(path) == "go.mod" }) {
			root := relative(dir, filepath.Dir(name))
			isNested := slices.ContainsFunc(roots, func(outer string) bool { return strings.HasPrefix(root, outer+"/") })
			if !isNested && !notDeployed.MatchString(root) {
				roots = append(roots, root)
			}
		}
	}
	switch len(roots) {
	case 0:
		return "", errors.New("this directory is in no Go module; go to your module, or run go mod init first")
	case 1:
		m.note("took the module in %s; the paths below start there", roots[0])
		return filepath.Join(dir, roots[0]), nil
	}
	return "", fmt.Errorf("this directory is in no Go module; go to one of these: %s", strings.Join(roots, ", "))
}

// scratch returns the module without a deployment and without notes, to try a way of reading one.
func (m *module) scratch() *module {
	s := newModule(m.ctx, Options{RunMake: m.mayRunMake, Say: func(string) {}})
	s.root, s.path, s.top, s.testDir = m.root, m.path, m.top, m.testDir
	s.packages, s.mains, s.prebuilt = m.packages, m.mains, m.prebuilt
	return s
}

// defaultCompose returns the file that docker compose takes in the root of the module, or its sample, or "".
func (m *module) defaultCompose() string {
	for dir := m.root; filepath.IsLocal(relative(m.top, dir)); dir = filepath.Dir(dir) {
		for _, name := range cli.DefaultFileNames {
			if exists(filepath.Join(dir, name)) {
				return filepath.Join(dir, name)
			}
		}
		if dir == m.top {
			break
		}
	}
	for _, name := range cli.DefaultFileNames {
		if sample := sampleOf(filepath.Join(m.root, name)); sample != "" {
			return sample
		}
	}
	return ""
}

var (
	composePath    = regexp.MustCompile(`(compose[^/]*|compose/[^/]+)\.ya?ml$`)
	dockerfilePath = regexp.MustCompile(`(?i)(docker|container)file[^/]*$`)
	// sidePurpose matches the names of files and profiles that are for something else than running the application.
	sidePurpose = regexp.MustCompile(`(^|[/_.-])(examples?|samples?|demos?|docs?|tests?|testing|e2e|integration|bench\w*|ci|debug|delve|tools?|override|dockerignore)($|[/_.-])`)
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

func (m *module) tryCompose(name, profile string) candidate {
	s := m.scratch()
	if err := s.addServices(name, profile); err != nil {
		return candidate{name: name, problem: "it cannot be read by itself"}
	}
	c := candidate{name: name, runsProgram: s.ownCommands() != nil, hasStandIns: s.Services != nil}
	for _, absent := range s.Absent {
		if p, isEssential := productOf(absent.image); isEssential {
			c.problem = "it has " + p.name
		}
	}
	return c
}

// chooseCompose returns the compose file for the test, or "", and names the others. The default file wins, unless it
// has a dependency that faultline lacks and another file runs the application without that.
func (m *module) chooseCompose() string {
	usual := m.defaultCompose()
	others := slices.DeleteFunc(filesBelow(m.top, composePath.MatchString), func(name string) bool {
		return name == usual || sidePurpose.MatchString(relative(m.top, name)) || m.ignored(name)
	})
	others = others[:min(len(others), maxCandidates)]
	var withProgram, withStandIns string
	isOpen := others != nil && (usual == "" || m.tryCompose(usual, "").problem != "")
	remarks := map[string]string{}
	for i := 0; isOpen && withProgram == "" && i < len(others); i++ {
		switch c := m.tryCompose(others[i], ""); {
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
			left = append(left, m.fromRoot(name)+remarks[name])
		}
	}
	if left != nil {
		m.note("left out these compose files, of which --compose takes one: %s", strings.Join(left, ", "))
	}
	return chosen
}

// chooseProfile returns the profile that starts the application, if the services without a profile do not.
func (m *module) chooseProfile(name string) string {
	f, err := m.scratch().loadCompose(name, "")
	if err != nil || len(f.DisabledServices) == 0 || m.tryCompose(name, "").runsProgram {
		return ""
	}
	for _, service := range slices.Sorted(maps.Keys(f.DisabledServices)) {
		profile := f.DisabledServices[service].Profiles[0]
		if !sidePurpose.MatchString(profile) && m.tryCompose(name, profile).runsProgram {
			return profile
		}
	}
	return ""
}

// dockerfiles returns the Dockerfiles of the module, those near its root first.
func (m *module) dockerfiles() []string {
	files := filesBelow(m.root, func(path string) bool { return dockerfilePath.MatchString(path) && !sidePurpose.MatchString(path) })
	return files[:min(len(files), maxCandidates)]
}

// lastProgram returns the last of the module's programs that the image of a Dockerfile starts, or nil. It makes no notes.
func (m *module) lastProgram(dockerfile string) *pkg {
	s := m.scratch()
	c, err := s.builtContainer("", recipe{file: dockerfile, context: m.root})
	if err != nil || c == nil {
		return nil
	}
	sh, err := s.startContainer(c)
	if err != nil || sh.starts == nil {
		return nil
	}
	return sh.starts[len(sh.starts)-1].binary.main
}
