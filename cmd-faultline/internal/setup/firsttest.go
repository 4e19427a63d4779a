package setup

import (
	"bytes"
	"cmp"
	_ "embed"
	"encoding/json"
	"fmt"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"text/template"
)

//go:embed first_test.go.tmpl
var firstTestText string

const testFile = "faultline_test.go"

// test is the first test of a module.
type test struct {
	dir      string // relative to the module, with slashes
	exists   bool
	Commands []command
	URL      string // that the client gets
	Guessed  bool   // no command seems to listen
}

// command is a main package.
type command struct {
	Name string // of its node
	Dir  string // relative to the test
}

// firstTest finds the main packages, and plans their test.
func (m *module) firstTest(dir string) (*test, error) {
	t := &test{dir: path.Clean(filepath.ToSlash(dir)), Guessed: true}
	dir = filepath.Join(m.root, dir)
	if _, err := os.Lstat(filepath.Join(dir, testFile)); err == nil {
		t.exists = true
		return t, nil
	}
	entries, _ := os.ReadDir(dir) // it need not exist
	if slices.ContainsFunc(entries, func(e os.DirEntry) bool { return strings.HasSuffix(e.Name(), ".go") }) {
		return nil, fmt.Errorf("%s has Go files already; name a new directory for the test with --dir", dir)
	}
	text, err := run(m.ctx, m.root, "go", "list", "-e", "-find", "-json=Name,ImportPath,Dir,GoFiles", "./...")
	if err != nil {
		return nil, err
	}
	for d := json.NewDecoder(strings.NewReader(text)); d.More(); {
		var p struct {
			Name, ImportPath, Dir string
			GoFiles               []string
		}
		if err := d.Decode(&p); err != nil {
			return nil, fmt.Errorf("go list: %w", err)
		}
		if p.Name != "main" || len(p.GoFiles) == 0 {
			continue
		}
		rel, err := filepath.Rel(dir, p.Dir)
		if err != nil {
			return nil, err
		}
		if rel = filepath.ToSlash(rel); rel != ".." && !strings.HasPrefix(rel, "../") {
			rel = "./" + rel
		}
		c := command{t.nodeName(p.ImportPath), rel}
		t.Commands = append(t.Commands, c)
		if port := findPort(p.Dir, p.GoFiles); t.URL == "" || t.Guessed && port != "" {
			t.URL, t.Guessed = "http://"+c.Name+":"+cmp.Or(port, "8080")+"/", port == ""
		}
	}
	return t, nil
}

var (
	notInHostName = regexp.MustCompile(`[^a-z0-9]+`)
	majorVersion  = regexp.MustCompile(`/v\d+$`)
	listenAddress = regexp.MustCompile(`"(?:0\.0\.0\.0)?:([1-9]\d{1,4})"`)
)

// nodeName returns a host name for a main package that no other node has.
func (t *test) nodeName(importPath string) string {
	base := path.Base(majorVersion.ReplaceAllString(importPath, ""))
	base = cmp.Or(strings.Trim(notInHostName.ReplaceAllString(strings.ToLower(base), "-"), "-"), "server")
	name := base
	for i := 2; name == "client" || name == "localhost" || slices.ContainsFunc(t.Commands, func(c command) bool { return c.Name == name }); i++ {
		name = fmt.Sprint(base, "-", i)
	}
	return name
}

// findPort returns the port of the first address to listen on in the files of a package, or "".
func findPort(dir string, files []string) string {
	for _, name := range files {
		text, _ := os.ReadFile(filepath.Join(dir, name)) // the port is only a guess
		if m := listenAddress.FindSubmatch(text); m != nil {
			return string(m[1])
		}
	}
	return ""
}

// write writes the test, unless there is one or nothing to test.
func (m *module) write(t *test) error {
	name := path.Join(t.dir, testFile)
	switch {
	case t.exists:
		m.note("kept %s", name)
		return nil
	case len(t.Commands) == 0:
		m.note("found no main package to write a first test for; World.GoServer runs any function as a server")
		return nil
	}
	var text bytes.Buffer
	if err := template.Must(template.New("").Parse(firstTestText)).Execute(&text, t); err != nil {
		return err
	}
	if err := m.create(filepath.Join(m.root, name), text.Bytes()); err != nil {
		return err
	}
	var names []string
	for _, c := range t.Commands {
		names = append(names, c.Name)
	}
	m.note("wrote %s, which runs %s and gets %s", name, strings.Join(names, ", "), t.URL)
	if t.Guessed {
		m.note("that address is a guess: correct it in the test")
	}
	m.note("next, in %s: go test ./%s", m.root, t.dir)
	return nil
}
