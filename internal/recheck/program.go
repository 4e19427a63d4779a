package recheck

import (
	"crypto/sha256"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// Program identifies the code and the inputs that have had some findings. A pass shows a fix only if
// the program has changed, and its environment has not.
type Program struct {
	Binary string `json:"binary,omitempty"` // the SHA-256 of the test binary
	// Tests is a digest of the package's test files. It is empty if the sources are not known.
	Tests string `json:"tests,omitempty"`
	// Files has digests of the other inputs, by their paths from the package. A path that ends
	// in "..." stands for the code of a module.
	Files map[string]string `json:"files,omitempty"`
	// Variables has a checksum of each environment variable that was set and read. It is empty if the value is not known.
	Variables map[string]string `json:"variables,omitempty"`
}

const wholeModule = "..."

// NewProgram describes the program of this process. It has read the given variables.
func NewProgram(binary string, variables []string) *Program {
	p := &Program{Binary: binary, Files: map[string]string{}, Variables: map[string]string{}}
	for _, name := range variables {
		p.Variables[name] = checksum(os.Getenv(name))
	}
	return p
}

// checksum has only 8 bits, because a value can be a secret, and CI uploads the list.
func checksum(value string) string { return fmt.Sprintf("%.1x", sha256.Sum256([]byte(value))) }

// AddFiles adds the code of the package in dir, the modules of some source files, and those of the
// opened files that belong to the project. All paths are absolute. It keeps the digests that the program has already.
func (p *Program) AddFiles(dir string, sources, opened []string) {
	p.Tests = digestOfTests(dir)
	add := func(path string) {
		if name, err := filepath.Rel(dir, path); err == nil && p.Files[filepath.ToSlash(name)] == "" {
			p.Files[filepath.ToSlash(name)] = digestOf(path)
		}
	}
	roots := []string{above(dir, ".git")}
	for _, source := range append(sources, dir) {
		if module := above(source, "go.mod"); module != "" {
			add(filepath.Join(module, wholeModule))
			roots = append(roots, module)
		}
	}
	for _, path := range opened {
		if slices.ContainsFunc(roots, func(root string) bool { return isDataIn(root, path) }) {
			add(path)
		}
	}
}

// above returns the nearest directory, from a path upward, that has an entry of some name. It returns "" if there is none.
func above(path, name string) string {
	for ; path != filepath.Dir(path); path = filepath.Dir(path) {
		if _, err := os.Stat(filepath.Join(path, name)); err == nil {
			return path
		}
	}
	return ""
}

// isDataIn reports whether a path below a root can be an input of the program, such as a migration or a directory of them.
// Reports open source files and their directories too.
func isDataIn(root, path string) bool {
	name, err := filepath.Rel(root, path)
	if root == "" || err != nil || !filepath.IsLocal(name) || filepath.Ext(path) == ".go" {
		return false
	}
	entries, _ := os.ReadDir(path) // a file has none
	return !slices.ContainsFunc(entries, func(e fs.DirEntry) bool { return filepath.Ext(e.Name()) == ".go" })
}

func digestOfTests(dir string) string {
	sum := sha256.New()
	entries, _ := os.ReadDir(dir) // a binary can run without its sources
	for _, e := range entries {
		if strings.HasSuffix(e.Name(), "_test.go") {
			addContent(sum, filepath.Join(dir, e.Name()))
		}
	}
	return fmt.Sprintf("%.8x", sum.Sum(nil))
}

// digestOf returns a digest of a file, of the names in a directory, or of the code of a module without its tests.
func digestOf(path string) string {
	sum := sha256.New()
	if filepath.Base(path) == wholeModule {
		addCode(sum, filepath.Dir(path))
	} else if entries, err := os.ReadDir(path); err == nil {
		for _, e := range entries {
			_, _ = fmt.Fprintln(sum, e.Name())
		}
	} else {
		addContent(sum, path)
	}
	return fmt.Sprintf("%.8x", sum.Sum(nil))
}

// addCode writes the files of a module that can be a part of a program. A module often embeds its SQL.
func addCode(w io.Writer, module string) {
	_ = fs.WalkDir(os.DirFS(module), ".", func(name string, e fs.DirEntry, err error) error { // no error is returned
		switch {
		case err != nil:
		case e.IsDir() && name != "." && (e.Name()[0] == '.' || e.Name() == "node_modules"):
			return fs.SkipDir
		case slices.Contains([]string{".go", ".mod", ".sql"}, filepath.Ext(name)) && !strings.HasSuffix(name, "_test.go"):
			addContent(w, filepath.Join(module, name))
		}
		return nil
	})
}

// addContent writes the content of a regular file. A file that cannot be read counts as empty.
func addContent(w io.Writer, path string) {
	if info, err := os.Stat(path); err != nil || !info.Mode().IsRegular() {
		return
	}
	if f, err := os.Open(path); err == nil {
		_, _ = io.Copy(w, f)
		_ = f.Close()
	}
}

// Changes says how a program differs from a recorded program.
type Changes struct {
	hasBinary, hasTests, hasCode, hasData bool
	variables                             []string // a clause for each variable that differs
}

// ChangesSince compares today's program, whose package is in dir, with a recorded program. It reads the recorded files again.
func (p *Program) ChangesSince(was *Program, dir string) (c Changes) {
	c.hasBinary = p.Binary == "" || p.Binary != was.Binary
	c.hasTests = was.Tests != "" && was.Tests != digestOfTests(dir)
	for name, digest := range was.Files {
		switch path := filepath.Join(dir, filepath.FromSlash(name)); {
		case digestOf(path) == digest:
		case filepath.Base(path) == wholeModule:
			c.hasCode = true
		default:
			c.hasData = true
		}
	}
	for _, name := range slices.Sorted(maps.Keys(was.Variables)) {
		if value, sum := os.Getenv(name), was.Variables[name]; value == "" {
			c.variables = append(c.variables, name+" was set")
		} else if sum != "" && sum != checksum(value) {
			c.variables = append(c.variables, name+" had another value")
		}
	}
	for _, name := range slices.Sorted(maps.Keys(p.Variables)) {
		if _, wasSet := was.Variables[name]; !wasSet {
			c.variables = append(c.variables, name+" was not set")
		}
	}
	return c
}

// Doubt says why the changes cannot be the fix of a finding, or returns "". Only a place in a test file shows
// that the bug can be in such a file. undeclared names a check of the finding that no passing run shows, or is empty.
func (c Changes) Doubt(f Finding, undeclared string) string {
	isOutsideTests := !strings.Contains(f.Place, "_test.go:")
	switch {
	case len(c.variables) > 0:
		return "the environment differs: when the test failed, " + strings.Join(c.variables, ", and ") + "; use the same variables"
	case c.hasTests && undeclared != "":
		return fmt.Sprintf("its runs pass, but the test files have changed, and no passing run shows whether they still have the check %q; "+
			"recheck with the old test files, or see that they still use its World.Fail or Unexpected and run the whole test", undeclared)
	case c.hasData:
	case !c.hasBinary:
		return "its runs pass, but the program has not changed; something else differs from the failing test"
	case c.hasTests && !c.hasCode && isOutsideTests:
		return "its runs pass, but only the test has changed; run the whole test"
	}
	return ""
}
