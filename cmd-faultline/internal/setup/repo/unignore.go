package repo

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
)

// IgnoreFile is the name of the files that tell git what to leave out.
const IgnoreFile = ".gitignore"

// Unignore makes git see a file or a directory below dir, by appending exceptions to the ignore
// file of dir. All other files stay ignored.
func (m *Module) Unignore(dir, name string) error {
	if !Exists(name) || !m.Ignored(name) {
		return nil
	}
	if dir != m.Top && m.Ignored(dir) {
		m.Note("git ignores all of %s, so a clone will lack the test", dir)
		return nil
	}
	file := filepath.Join(dir, IgnoreFile)
	text, err := os.ReadFile(file)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	if len(text) > 0 && text[len(text)-1] != '\n' {
		text = append(text, '\n')
	}
	if err != nil && m.Ignored(file) {
		text = append(text, m.exceptions(dir, file)...)
	}
	m.Note("added an exception for %s to %s, because a clone needs it", m.FromRoot(name), m.FromRoot(file))
	return m.Write(file, append(text, m.exceptions(dir, name)...))
}

// exceptions returns the lines that include a path again. Git does not look into an ignored
// directory, so the lines include each such directory, and then ignore its other contents.
func (m *Module) exceptions(dir, name string) string {
	escape := strings.NewReplacer(`\`, `\\`, "*", `\*`, "?", `\?`, "[", `\[`, " ", `\ `).Replace
	patternOf := func(path string) string { return "/" + escape(Relative(dir, path)) }
	lines := "!" + patternOf(name) + "\n"
	for above := filepath.Dir(name); above != dir && m.Ignored(above); above = filepath.Dir(above) {
		lines = "!" + patternOf(above) + "\n" + patternOf(above) + "/*\n" + lines
	}
	return lines
}
