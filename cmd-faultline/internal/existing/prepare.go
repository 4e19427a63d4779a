package existing

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/hmdsefi/faultline/internal/protocol"
)

// Binary says how to build and run the test binaries of a request.
type Binary struct {
	Flags []string // of the go command
	Work  string   // GOWORK of the go command
	Env   []string // of a binary that runs without the go command
	Args  []string // of such a binary

	suite    *protocol.Suite
	overlay  string // path of the file
	packages []testPackage
	leftOut  map[string][]string // see Result.LeftOut
}

// file returns the path of a file beside the reports.
func (b *Binary) file(name string) string { return filepath.Join(filepath.Dir(b.suite.Reports), name) }

// testPackage is a package of a request, as the go command lists it.
type testPackage struct {
	ImportPath, Dir, Name                     string
	TestGoFiles, XTestGoFiles, IgnoredGoFiles []string
	Module                                    struct{ Path, Dir string }
}

func (p *testPackage) hasTests() bool { return len(p.TestGoFiles)+len(p.XTestGoFiles) > 0 }

// hasAllTests reports whether no build constraint leaves out a file with tests.
func (p *testPackage) hasAllTests() bool {
	return !slices.ContainsFunc(p.IgnoredGoFiles, func(name string) bool { return strings.HasSuffix(name, "_test.go") })
}

// Prepare writes to dir the workspace and the overlay that the test binaries of a request need. Its packages
// are named from the current directory. version is the version of this command.
func Prepare(ctx context.Context, r *Request, dir, version string) (*Binary, error) {
	if err := r.checkServers(); err != nil {
		return nil, err
	}
	files, err := r.ownOverlay()
	if err != nil {
		return nil, err
	}
	b := &Binary{suite: r.suite(dir), overlay: filepath.Join(dir, "overlay.json")}
	if err := b.readSchema(r.Schema); err != nil {
		return nil, err
	}
	if b.Work, err = r.writeWorkspace(ctx, dir, version, files); err != nil {
		return nil, err
	}
	b.Env = append(b.suite.Environment(), r.serverEnvironment()...)
	list := append([]string{"list", "-C", cmp.Or(r.dir, "."), "-find", "-json=ImportPath,Dir,Name,TestGoFiles,XTestGoFiles,IgnoredGoFiles,Module"}, r.build()...)
	if r.Mod != "" {
		list = append(list, "-mod="+r.Mod)
	}
	if b.packages, err = goJSON[testPackage](ctx, append(list, r.Packages...)...); err != nil {
		return nil, err
	}
	if err := files.importLibrary(dir, b.packages, r.imports()); err != nil {
		return nil, err
	}
	b.Flags = slices.Concat([]string{"-mod=readonly"}, r.build(), []string{"-overlay=" + b.overlay})
	if r.flagIsOn("short") {
		b.Args = append(b.Args, "-test.short")
	}
	if len(r.Args) > 0 {
		b.Args = append(b.Args, r.Args[1:]...)
	}
	text, err := json.Marshal(files)
	return b, cmp.Or(err, os.WriteFile(b.overlay, text, 0o600))
}

// overlay is the file that the flag -overlay of the go command names.
type overlay struct{ Replace map[string]string }

// ownOverlay returns the overlay that the user has given, or an empty one.
func (r *Request) ownOverlay() (*overlay, error) {
	files := &overlay{map[string]string{}}
	for _, flag := range r.Flags {
		if path, ok := strings.CutPrefix(flag, "-overlay="); ok {
			text, err := os.ReadFile(path)
			if err = cmp.Or(err, json.Unmarshal(text, files)); err != nil {
				return nil, fmt.Errorf("cannot read the overlay %s: %w", path, err)
			}
		}
	}
	return files, nil
}

// add makes the go command see a file with that text at a path. The text is kept in dir.
func (o *overlay) add(dir, path, text string) error {
	file := filepath.Join(dir, fmt.Sprintf("overlay-%d.txt", len(o.Replace)))
	o.Replace[path] = file
	return os.WriteFile(file, []byte(text), 0o600)
}

// importLibrary adds a file to the tests of each package, which imports the library and its servers.
func (o *overlay) importLibrary(dir string, packages []testPackage, imports []string) error {
	text := ""
	for _, path := range imports {
		text += fmt.Sprintf("import _ %q\n", path)
	}
	for _, p := range packages {
		if !p.hasTests() {
			continue
		}
		if err := o.add(dir, filepath.Join(p.Dir, "faultline_simulated_test.go"), "package "+p.Name+"_test\n\n"+text); err != nil {
			return err
		}
	}
	return nil
}

func isFile(path string) bool {
	info, err := os.Stat(path)
	return err == nil && !info.IsDir()
}
