package repo

import (
	"os"
	"path/filepath"
	"regexp"
)

// isPrivateWithoutGit decides about a file of a module that is in no git repository. Nobody has chosen yet what to
// commit. So every file of variables is private, and so is what a .gitignore lists.
func (m *Module) isPrivateWithoutGit(name string) bool {
	if isEnvFile(name) {
		return true
	}
	_, err := m.gitAsIfInitialized(m.Top, "check-ignore", "--quiet", "--", Relative(m.Top, name))
	return err == nil
}

var (
	envName    = regexp.MustCompile(`(?i)(^|\.)env(rc)?($|[._-])`)
	sampleName = regexp.MustCompile(`(?i)(^|[._-])(example|sample|dist|template|default)($|[._-])`)
)

// isEnvFile reports whether a file has a name such as .env, .env.local or prod.env, and is neither a sample nor source code.
func isEnvFile(name string) bool {
	base := filepath.Base(name)
	return envName.MatchString(base) && !sampleName.MatchString(base) && filepath.Ext(base) != ".go" && !IsDir(name)
}

// gitAsIfInitialized runs git as if the top of the module were a new repository. It changes nothing there.
func (m *Module) gitAsIfInitialized(dir string, args ...string) (string, error) {
	scratch, err := os.MkdirTemp("", "faultline-git-")
	if err != nil {
		return "", err
	}
	defer func() { _ = os.RemoveAll(scratch) }()
	if _, err := m.gitIn(scratch, "init", "--quiet", "--bare", "--template="); err != nil {
		return "", err
	}
	return m.gitIn(dir, append([]string{"--git-dir=" + scratch, "--work-tree=" + m.Top}, args...)...)
}
