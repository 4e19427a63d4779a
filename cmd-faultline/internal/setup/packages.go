package setup

import (
	"encoding/json"
	"fmt"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

// pkg is a package of the user's module.
type pkg struct {
	Name, ImportPath, Dir string
	GoFiles, Deps         []string
}

var majorVersion = regexp.MustCompile(`/v\d+$`)

// programName returns the name of the binary for an import path, without a domain such as .io.
func programName(importPath string) string {
	name, _, _ := strings.Cut(path.Base(majorVersion.ReplaceAllString(importPath, "")), ".")
	return name
}

// program returns the name of a main package's binary. A package in a directory such as cmd is named after
// what contains it.
func (p *pkg) program() string {
	if name := programName(p.ImportPath); name != "cmd" && name != "src" {
		return name
	}
	return programName(path.Dir(p.ImportPath))
}

// name returns the short name of the module, such as shop for example.com/shop/v2.
func (m *module) name() string { return programName(m.path) }

// describe returns a package as a user writes it in the root of the module.
func (m *module) describe(p *pkg) string {
	if p.Dir == m.root {
		return "the main package in the root"
	}
	return "./" + m.fromRoot(p.Dir)
}

// loadPackages lists the packages of the module.
func (m *module) loadPackages() error {
	file, err := m.readModFile("mod", filepath.Join(m.root, "go.mod"))
	if err != nil {
		return err
	}
	m.path = file.Module.Path
	text, err := m.run(m.root, "go", "list", "-e", "-json=Name,ImportPath,Dir,GoFiles,Deps", "./...")
	for d := json.NewDecoder(strings.NewReader(text)); err == nil && d.More(); {
		p := &pkg{}
		err = d.Decode(p)
		if m.packages = append(m.packages, p); p.Name == "main" && len(p.GoFiles) > 0 {
			m.mains = append(m.mains, p)
		}
	}
	return err
}

// listDeps applies a template of go list to a main package and to all packages that it imports.
func (m *module) listDeps(main *pkg, tags []string, template string) (string, error) {
	return m.run(m.root, "go", "list", "-e", "-deps", "-tags="+strings.Join(tags, ","), "-f", template, main.ImportPath)
}

// checkSources refuses commands that cannot be built. It drops such a command instead if it is only one of
// several that may be servers.
func (m *module) checkSources() error {
	for _, c := range m.ownCommands() {
		switch err := m.checkSource(c.main, c.tags); {
		case err == nil:
		case c.guessed && len(m.ownCommands()) > 1:
			m.note("skipped a main package, because %v", err)
			m.Commands = slices.DeleteFunc(m.Commands, func(other *command) bool { return other == c })
		default:
			return err
		}
	}
	return nil
}

// checkSource returns what is missing in the module's own packages for a command: usually generated code or
// embedded files, which a step of the real build makes.
func (m *module) checkSource(main *pkg, tags []string) error {
	text, err := m.listDeps(main, tags, `{{if .Error}}{{.ImportPath}}: {{.Error.Err}}{{end}}`)
	for line := range strings.Lines(text) {
		importPath, _, _ := strings.Cut(line, ": ")
		if _, isOwn := below(m.path, importPath); isOwn {
			const advice = "run the steps that generate code or embedded files, and then faultline init again"
			return fmt.Errorf("%s does not build: %s\n%s", m.describe(main), strings.TrimSpace(line), advice)
		}
	}
	return err
}

// forTest returns a binary as the test builds it. Settings that the test lacks are listed only if they matter.
func (m *module) forTest(b binary) binary {
	b.lacks = slices.Clone(b.lacks)
	if b.experiment != "" { // it costs a second build of every package, so the binary must need it
		if needed, _ := m.listDeps(b.main, b.tags, `{{if and .Standard .Error}}{{.ImportPath}}{{end}}`); needed == "" {
			b.experiment = ""
		}
	}
	if b.withoutC {
		if withC, _ := m.listDeps(b.main, b.tags, `{{if and .CgoFiles (not .Standard)}}{{.ImportPath}}{{end}}`); withC != "" {
			b.lacks = append(b.lacks, "CGO_ENABLED=0, which changes "+strings.Join(strings.Fields(withC), " and "))
		}
	}
	return b
}

// notDeployed matches the directories of examples and tools. Building them all would take long.
var notDeployed = regexp.MustCompile(`(^|[/_-])(examples?|samples?|demos?|tools?|tooling|hack|scripts?|contrib|docs?|tests?|e2e|bench\w*|gen|\w*generat\w+|codegen|cli|\w*ctl)($|[/_-])`)

// onlyMain returns the module's only main package, apart from examples and tools, or nil.
func (m *module) onlyMain() *pkg {
	mains := slices.DeleteFunc(slices.Clone(m.mains), func(p *pkg) bool { return notDeployed.MatchString(m.fromRoot(p.Dir)) })
	if len(mains) != 1 {
		return nil
	}
	return mains[0]
}

// mainNamed returns the main package that the name of a program stands for, or nil.
func (m *module) mainNamed(program string) *pkg {
	if i := slices.IndexFunc(m.mains, func(p *pkg) bool { return p.program() == program }); i >= 0 {
		return m.mains[i]
	}
	if main := m.prebuiltNamed(program); main != nil || program != m.name() {
		return main
	}
	return m.onlyMain()
}

// hasSource reports whether a path is a part of the module's Go code, or a directory with such code.
func (m *module) hasSource(name string) bool {
	if base := filepath.Base(name); filepath.Ext(base) == ".go" || base == "go.mod" || base == "go.sum" || base == "vendor" {
		return true
	}
	return slices.ContainsFunc(m.packages, func(p *pkg) bool { return filepath.IsLocal(relative(name, p.Dir)) })
}

// isConfiguration reports whether a test can copy a path: it is in the repository, and is neither a
// directory with a main package nor a directory of local data.
func (m *module) isConfiguration(name string) bool {
	info, err := os.Stat(name)
	if err != nil || !filepath.IsLocal(relative(m.top, name)) || filepath.Base(name) == ".git" {
		return false
	}
	hasMain := slices.ContainsFunc(m.mains, func(p *pkg) bool { return filepath.IsLocal(relative(name, p.Dir)) })
	hasTest := filepath.IsLocal(relative(name, m.testDir))
	return info.Mode().IsRegular() || info.IsDir() && !hasMain && !hasTest && !m.ignored(name)
}

// search returns the matches of a pattern's last group in a main package and what it imports of the module.
func (m *module) search(main *pkg, pattern *regexp.Regexp) (found []string) {
	for _, p := range m.packages {
		if p != main && !slices.Contains(main.Deps, p.ImportPath) {
			continue
		}
		for _, name := range p.GoFiles {
			text, _ := os.ReadFile(filepath.Join(p.Dir, name)) // a match is only a hint
			matches := pattern.FindAllSubmatch(text, -1)
			if matches == nil || m.isPrivate(filepath.Join(p.Dir, name)) { // asking git about each file would be slow
				continue
			}
			for _, match := range matches {
				found = append(found, string(match[len(match)-1]))
			}
		}
	}
	return found
}
