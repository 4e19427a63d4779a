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

// checkSource returns what is missing in the module's own packages for a command: usually generated code or
// embedded files, which a step of the real build makes.
func (m *module) checkSource(c *command) error {
	const problem = `{{if .Error}}{{.ImportPath}}: {{.Error.Err}}{{end}}`
	text, err := m.run(m.root, "go", "list", "-e", "-deps", "-tags="+strings.Join(c.tags, ","), "-f", problem, c.main.ImportPath)
	for line := range strings.Lines(text) {
		importPath, _, _ := strings.Cut(line, ": ")
		if _, isOwn := below(m.path, importPath); isOwn {
			return fmt.Errorf("%s does not build: %s\nrun the steps that generate code or embedded files, and then faultline init again", m.describe(c.main), strings.TrimSpace(line))
		}
	}
	return err
}

// needsExperiment reports whether a binary imports a package of the standard library that exists only in an experiment.
func (m *module) needsExperiment(b binary) bool {
	const missing = `{{if and .Standard .Error}}{{.ImportPath}}{{end}}`
	text, _ := m.run(m.root, "go", "list", "-e", "-deps", "-tags="+strings.Join(b.tags, ","), "-f", missing, b.main.ImportPath) // checkSource reports errors
	return text != ""
}

// notDeployed matches the directories of examples and tools. Building them all would take long.
var notDeployed = regexp.MustCompile(`(^|[/_-])(examples?|samples?|demos?|tools?|hack|scripts?|contrib|docs?|tests?|e2e|bench\w*|gen|\w*generat\w+|codegen|cli|\w*ctl)($|[/_-])`)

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
	if program == m.name() {
		return m.onlyMain()
	}
	return nil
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
			for _, match := range pattern.FindAllSubmatch(text, -1) {
				found = append(found, string(match[len(match)-1]))
			}
		}
	}
	return found
}
