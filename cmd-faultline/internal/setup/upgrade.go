package setup

import (
	"errors"
	"os"
	"path"
	"path/filepath"
	"strings"
)

// renewCopy upgrades every module of the repository that has used the copy of the library, once the user has
// removed that copy. Until then the go command cannot load those modules.
func (m *module) renewCopy(from string) error {
	if exists(filepath.Join(m.root, copyDir)) {
		return nil
	}
	var users []string
	for _, goMod := range filesBelow(m.top, func(name string) bool { return path.Base(name) == "go.mod" }) {
		used, err := m.forgetCopy(goMod)
		if err != nil {
			return err
		}
		if used {
			users = append(users, filepath.Dir(goMod))
		}
	}
	for _, dir := range users { // only now, because a module inherits the requirements of the others
		if err := m.updateIn(dir, from); err != nil {
			return err
		}
		m.note("updated %s", m.fromRoot(filepath.Join(dir, "go.mod")))
		if vendor := filepath.Join(dir, "vendor"); exists(filepath.Join(vendor, "modules.txt")) {
			m.note("%s has the old library; run go mod vendor", m.fromRoot(vendor))
		}
	}
	return nil
}

// forgetCopy removes the replacements that lead from a go.mod file into the copy, and reports whether there were
// any. It also removes the requirements of our internal modules, because another version may have different ones.
func (m *module) forgetCopy(goMod string) (used bool, err error) {
	if text, _ := os.ReadFile(goMod); !strings.Contains(string(text), copyDir) { // other modules need not be valid
		return false, nil
	}
	file, err := m.readModFile("mod", goMod)
	if err != nil {
		return false, err
	}
	edit := []string{"mod", "edit"}
	for _, r := range file.Replace {
		target := absolute(filepath.Dir(goMod), r.New.Path)
		if !filepath.IsLocal(relative(filepath.Join(m.root, copyDir), target)) {
			continue
		}
		used = true
		edit = append(edit, "-dropreplace="+strings.TrimSuffix(r.Old.Path+"@"+r.Old.Version, "@"))
		if strings.HasPrefix(r.Old.Path, repository+"internal/") {
			edit = append(edit, "-droprequire="+r.Old.Path)
		}
	}
	if !used {
		return false, nil
	}
	if err := m.keep(goMod); err != nil {
		return false, err
	}
	_, err = m.run(m.root, "go", append(edit, goMod)...)
	return true, err
}

// updateIn does for the module in a directory what [module.update] does for the test.
func (m *module) updateIn(dir, from string) error {
	testDir, services := m.testDir, m.Services
	defer func() { m.testDir, m.Services = testDir, services }()
	m.testDir = dir
	return m.update(from)
}

// update points an existing test at another faultline. A test from an earlier release is in the application's module.
func (m *module) update(from string) error {
	dir := m.testDir
	if _, err := os.Stat(filepath.Join(dir, "go.mod")); err != nil {
		dir, m.testDir = m.root, m.root
	}
	if err := errors.Join(m.keep(filepath.Join(dir, "go.mod")), m.keep(filepath.Join(dir, "go.sum"))); err != nil {
		return err
	}
	before, err := m.readModFile("mod", filepath.Join(dir, "go.mod"))
	if err != nil {
		return err
	}
	for _, r := range before.Require { // so that they move to the same version
		if name, ok := strings.CutPrefix(r.Path, repository+"services/"); ok && !strings.Contains(name, "/") {
			m.Services = append(m.Services, &service{Package: name})
		}
	}
	if err := m.require(from); err != nil {
		return err
	}
	after, err := m.readModFile("mod", filepath.Join(dir, "go.mod"))
	if after.Go != before.Go {
		m.note("raised the go line of %s from %s to %s, which faultline needs; in a workspace, run go work use", m.fromRoot(filepath.Join(dir, "go.mod")), before.Go, after.Go)
	}
	return err
}
