package mutate

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"golang.org/x/tools/go/packages"

	"github.com/hmdsefi/faultline/internal/protocol"
	"github.com/hmdsefi/faultline/simgo/testbinary"
)

// target is a package as go list prints it.
type target struct {
	ImportPath, Name, Dir string
	GoFiles               []string
	Module                *module // nil in the standard library
}

type module struct {
	Path, Version string
	Dir           string // empty for a vendored module
	Replace       *module
}

// version returns the version whose code is compiled. It is empty for a directory.
func (m *module) version() string { return cmp.Or(m.Replace, m).Version }

// isInCache reports whether the module is in the module cache, whose files no overlay may replace.
func (m *module) isInCache() bool { return m.version() != "" && m.Dir != "" }

// project is a test with the code to mutate.
type project struct {
	test  *target
	files []*File
}

// load finds the mutants of the packages that the options name.
func load(ctx context.Context, o *Options) (*project, error) {
	test, linked, err := listTest(ctx, o)
	if err != nil {
		return nil, err
	}
	targets := slices.DeleteFunc(linked, func(t *target) bool { return !t.isOwnCodeOf(test) })
	if len(o.Targets) > 0 {
		if targets, err = list(ctx, o.Dir, o.listFlags(), o.Targets); err != nil {
			return nil, err
		}
	}
	for _, t := range targets {
		if t.Module == nil || t.isSimulator() && t.Module.Path != test.Module.Path {
			return nil, fmt.Errorf("--target: %s is a part of the simulation; name your own packages, or their dependencies", t.ImportPath)
		}
	}
	if len(targets) == 0 {
		return nil, fmt.Errorf("the tests of %s use no package of their module; name the packages to mutate with --target", test.ImportPath)
	}
	p := &project{test: test}
	return p, p.findMutants(ctx, o, targets)
}

// listTest returns the package of the test, and all packages that its binary has.
func listTest(ctx context.Context, o *Options) (test *target, linked []*target, err error) {
	named, err := list(ctx, o.Dir, o.listFlags(), []string{o.Package})
	if err != nil {
		return nil, nil, err
	}
	if len(named) != 1 || named[0].Module == nil {
		return nil, nil, fmt.Errorf("%s is not one package of a module; name the package of the test", o.Package)
	}
	test = named[0]
	if linked, err = list(ctx, test.Dir, append(o.listFlags(), "-test", "-deps"), []string{"."}); err != nil {
		return nil, nil, err
	}
	has := func(path string) bool {
		return slices.ContainsFunc(linked, func(t *target) bool { return t.ImportPath == path })
	}
	switch {
	case !has(library):
		return nil, nil, fmt.Errorf("no test of %s uses %s; name a package with simulation tests", test.ImportPath, library)
	case !has(switchPackage):
		return nil, nil, fmt.Errorf("%s uses a library that is older than this command; upgrade %s", test.ImportPath, library)
	}
	isRelease := func(command string) bool { return strings.Contains(command, "@") }
	if commands := slices.DeleteFunc(testbinary.Commands(test.Dir), isRelease); len(commands) > 0 {
		more, err := list(ctx, test.Dir, append(o.listFlags(), "-e", "-deps"), commands) // the test reports a wrong command
		if err != nil {
			return nil, nil, err
		}
		linked = append(linked, more...)
	}
	return test, linked, nil
}

func (t *target) isSimulator() bool { return strings.HasPrefix(t.ImportPath, path.Dir(library)+"/") }

// isOwnCodeOf reports whether a package is in the test's module, or in another directory of the user.
func (t *target) isOwnCodeOf(test *target) bool {
	isVariant := strings.Contains(t.ImportPath, " ") || strings.HasSuffix(t.ImportPath, ".test")
	if t.Module == nil || isVariant || len(t.GoFiles) == 0 {
		return false
	}
	return t.Module.Path == test.Module.Path || t.Module.version() == "" && !t.isSimulator()
}

// findMutants checks the types of the targets, and walks their files. It leaves out files that are generated or use cgo.
func (p *project) findMutants(ctx context.Context, o *Options, targets []*target) error {
	byPath := map[string]*target{}
	var paths []string
	for _, t := range targets {
		byPath[t.ImportPath], paths = t, append(paths, t.ImportPath)
	}
	// Dependencies are read from their source. Their export data would take a second build, without the simulated runtime.
	config := &packages.Config{Context: ctx, Dir: p.test.Dir, Mode: packages.LoadAllSyntax, BuildFlags: o.listFlags(), ParseFile: parserFor(targets)}
	loaded, err := packages.Load(config, paths...)
	if err != nil {
		return err
	}
	slices.SortFunc(loaded, func(a, b *packages.Package) int { return strings.Compare(a.PkgPath, b.PkgPath) })
	switches := 0
	for _, pkg := range loaded {
		if len(pkg.Errors) > 0 {
			return fmt.Errorf("%s does not compile: %w", pkg.PkgPath, pkg.Errors[0])
		}
		t := byPath[pkg.PkgPath]
		for _, syntax := range pkg.Syntax {
			name := pkg.Fset.File(syntax.FileStart).Name()
			if filepath.Dir(name) != t.Dir || !slices.Contains(t.GoFiles, filepath.Base(name)) || ast.IsGenerated(syntax) {
				continue
			}
			f := &File{Name: t.nameOf(name, o.Dir), path: name, pkg: t}
			if f.Source, err = os.ReadFile(name); err != nil {
				return err
			}
			(&walker{file: f, fset: pkg.Fset, info: pkg.TypesInfo, switches: &switches}).walkFile(syntax)
			p.files = append(p.files, f)
		}
	}
	if switches >= protocol.MostSwitches {
		return fmt.Errorf("the packages need %d switches, and a build has %d; name fewer with --target", switches, protocol.MostSwitches)
	}
	return nil
}

// parserFor returns a parser that drops the bodies of functions outside of the targets, because only their types matter.
func parserFor(targets []*target) func(*token.FileSet, string, []byte) (*ast.File, error) {
	return func(fset *token.FileSet, name string, source []byte) (*ast.File, error) {
		syntax, err := parser.ParseFile(fset, name, source, parser.ParseComments|parser.SkipObjectResolution)
		isGenerated := !strings.HasSuffix(name, ".go") // by cgo, perhaps for a target
		if err != nil || isGenerated || slices.ContainsFunc(targets, func(t *target) bool { return t.Dir == filepath.Dir(name) }) {
			return syntax, err
		}
		for _, declaration := range syntax.Decls {
			if f, ok := declaration.(*ast.FuncDecl); ok {
				f.Body = nil
			}
		}
		return syntax, nil
	}
}

// nameOf returns what reports call a file of the package.
func (t *target) nameOf(file, dir string) string {
	if relative, err := filepath.Rel(dir, file); err == nil && !t.Module.isInCache() {
		return filepath.ToSlash(relative)
	}
	return path.Join(t.ImportPath, filepath.Base(file))
}

// list runs go list.
func list(ctx context.Context, dir string, flags, patterns []string) (listed []*target, err error) {
	out, err := output(ctx, dir, "go", slices.Concat([]string{"list", "-json=ImportPath,Name,Dir,GoFiles,Module"}, flags, []string{"--"}, patterns)...)
	if err != nil {
		return nil, err
	}
	for d := json.NewDecoder(bytes.NewReader(out)); d.More(); {
		t := new(target)
		if err := d.Decode(t); err != nil {
			return nil, fmt.Errorf("go list: %w", err)
		}
		listed = append(listed, t)
	}
	return listed, nil
}

// output runs a program, and returns what it prints.
func output(ctx context.Context, dir, program string, args ...string) ([]byte, error) {
	cmd := exec.CommandContext(ctx, program, args...)
	var problem bytes.Buffer
	cmd.Dir, cmd.Stderr = dir, &problem
	out, err := cmd.Output()
	if err != nil {
		return nil, fmt.Errorf("%s %s: %w\n%s", filepath.Base(program), args[0], err, bytes.TrimSpace(problem.Bytes()))
	}
	return out, nil
}
