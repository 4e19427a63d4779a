package repo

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

// Package is a package of the user's module.
type Package struct {
	Name, ImportPath, Dir string
	GoFiles, Deps         []string
}

// MajorVersion matches the end of a module's path from version 2 on.
var MajorVersion = regexp.MustCompile(`/v\d+$`)

// ProgramName returns the name of the binary for an import path, without a domain such as .io.
func ProgramName(importPath string) string {
	name, _, _ := strings.Cut(path.Base(MajorVersion.ReplaceAllString(importPath, "")), ".")
	return name
}

// Program returns the name of a main package's binary. A package in a directory such as cmd is named after
// what contains it.
func (p *Package) Program() string {
	if name := ProgramName(p.ImportPath); name != "cmd" && name != "src" {
		return name
	}
	return ProgramName(path.Dir(p.ImportPath))
}

// Name returns the short name of the module, such as shop for example.com/shop/v2.
func (m *Module) Name() string { return ProgramName(m.path) }

// Describe returns a package as a user writes it in the root of the module.
func (m *Module) Describe(p *Package) string {
	if p.Dir == m.Root {
		return "the main package in the root"
	}
	return "./" + m.FromRoot(p.Dir)
}

// LoadPackages lists the packages of the module.
func (m *Module) LoadPackages() error {
	file, err := m.ReadModFile("mod", filepath.Join(m.Root, "go.mod"))
	if err != nil {
		return err
	}
	m.path = file.Module.Path
	text, err := m.Run(m.Root, "go", "list", "-e", "-json=Name,ImportPath,Dir,GoFiles,Deps", "./...")
	for d := json.NewDecoder(strings.NewReader(text)); err == nil && d.More(); {
		p := &Package{}
		err = d.Decode(p)
		if m.packages = append(m.packages, p); p.Name == "main" && len(p.GoFiles) > 0 {
			m.Mains = append(m.Mains, p)
		}
	}
	return err
}

// ListDeps applies a template of go list to a main package and to all packages that it imports.
func (m *Module) ListDeps(main *Package, tags []string, template string) (string, error) {
	return m.Run(m.Root, "go", "list", "-e", "-deps", "-tags="+strings.Join(tags, ","), "-f", template, main.ImportPath)
}

// CheckSource returns what is missing in the module's own packages for a command: usually generated code or
// embedded files, which a step of the real build makes.
func (m *Module) CheckSource(main *Package, tags []string) error {
	text, err := m.ListDeps(main, tags, `{{if .Error}}{{.ImportPath}}: {{.Error.Err}}{{end}}`)
	for line := range strings.Lines(text) {
		importPath, _, _ := strings.Cut(line, ": ")
		if _, isOwn := Below(m.path, importPath); isOwn {
			const advice = "run the commands that generate code or embedded files, and then faultline init again"
			return fmt.Errorf("%s does not build: %s\n%s", m.Describe(main), strings.TrimSpace(line), advice)
		}
	}
	return err
}

// NotDeployed matches the directories of examples and tools. Building them all would take long.
var NotDeployed = regexp.MustCompile(`(^|[/_-])(examples?|samples?|demos?|tools?|tooling|hack|scripts?|contrib|docs?|tests?|e2e|bench\w*|gen|\w*generat\w+|codegen|cli|\w*ctl)($|[/_-])`)

// OnlyMain returns the module's only main package, apart from examples and tools, or nil.
func (m *Module) OnlyMain() *Package {
	mains := slices.DeleteFunc(slices.Clone(m.Mains), func(p *Package) bool { return NotDeployed.MatchString(m.FromRoot(p.Dir)) })
	if len(mains) != 1 {
		return nil
	}
	return mains[0]
}

// HasSource reports whether a path is a part of the module's Go code, or a directory with such code.
func (m *Module) HasSource(name string) bool {
	if base := filepath.Base(name); filepath.Ext(base) == ".go" || base == "go.mod" || base == "go.sum" || base == "vendor" {
		return true
	}
	return slices.ContainsFunc(m.packages, func(p *Package) bool { return filepath.IsLocal(Relative(name, p.Dir)) })
}

// IsConfiguration reports whether a test can copy a path: it is in the repository, and is neither a
// directory with a main package nor a directory of local data.
func (m *Module) IsConfiguration(name string) bool {
	info, err := os.Stat(name)
	if err != nil || !filepath.IsLocal(Relative(m.Top, name)) || filepath.Base(name) == ".git" {
		return false
	}
	hasMain := slices.ContainsFunc(m.Mains, func(p *Package) bool { return filepath.IsLocal(Relative(name, p.Dir)) })
	hasTest := filepath.IsLocal(Relative(name, m.TestDir))
	return info.Mode().IsRegular() || info.IsDir() && !hasMain && !hasTest && !m.Ignored(name)
}

// Search returns the matches of a pattern's last group in a main package and what it imports of the module.
func (m *Module) Search(main *Package, pattern *regexp.Regexp) (found []string) {
	for _, p := range m.packages {
		if p != main && !slices.Contains(main.Deps, p.ImportPath) {
			continue
		}
		for _, name := range p.GoFiles {
			text, _ := os.ReadFile(filepath.Join(p.Dir, name)) // a match is only a hint
			matches := pattern.FindAllSubmatch(text, -1)
			if matches == nil || m.IsPrivate(filepath.Join(p.Dir, name)) { // asking git about each file would be slow
				continue
			}
			for _, match := range matches {
				found = append(found, string(match[len(match)-1]))
			}
		}
	}
	return found
}
