package suspect

import (
	"go/ast"
	"go/build"
	"go/parser"
	"go/token"
	"go/types"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
)

// source is what is known of the code under test: the packages of some directories, and what
// these import from their own module.
type source struct {
	fset     *token.FileSet
	files    []*ast.File
	info     *types.Info
	packages map[string]*types.Package // by directory; nil while one is loaded
	module   module                    // of the package that is loaded

	hazards []*hazard
	found   map[ast.Node]*hazard      // nil for nodes that are none
	fields  map[string][]types.Object // fields and variables by name
	methods map[string][]types.Object // of types that are no interfaces, by name
	from    map[any][]use             // what decides the value of an object
}

// use is something that a value depends on: an object of package types, or a hazard.
type use struct {
	what any
	far  int // steps more than one
}

// load reads directories. Those without source are left out, as where a test binary runs on
// another machine.
func load(dirs []string) *source {
	s := &source{fset: token.NewFileSet(), packages: map[string]*types.Package{}, found: map[ast.Node]*hazard{},
		fields: map[string][]types.Object{}, methods: map[string][]types.Object{}, from: map[any][]use{},
		info: &types.Info{Types: map[ast.Expr]types.TypeAndValue{}, Defs: map[*ast.Ident]types.Object{}, Uses: map[*ast.Ident]types.Object{}}}
	for _, dir := range dirs {
		s.module = moduleOf(dir)
		s.add(dir)
	}
	for _, obj := range s.info.Defs {
		switch obj := obj.(type) {
		case *types.Var:
			s.fields[obj.Name()] = append(s.fields[obj.Name()], obj)
		case *types.Func:
			if recv := obj.Signature().Recv(); recv != nil && !types.IsInterface(recv.Type()) {
				s.methods[obj.Name()] = append(s.methods[obj.Name()], obj)
			}
		}
	}
	s.find()
	return s
}

// maxPackages is how many packages are read at most. The nearest ones come first.
const maxPackages = 100

// add reads a directory, with its tests, and returns its package; nil if it has none.
func (s *source) add(dir string) *types.Package {
	if p, ok := s.packages[dir]; ok || len(s.packages) == maxPackages {
		return p
	}
	s.packages[dir] = nil // tests may import what imports this package
	entries, err := os.ReadDir(dir)
	if err != nil {
		return nil
	}
	files := map[string][]*ast.File{}
	for _, e := range entries {
		if ok, err := build.Default.MatchFile(dir, e.Name()); err != nil || !ok || !strings.HasSuffix(e.Name(), ".go") {
			continue
		}
		f, err := parser.ParseFile(s.fset, filepath.Join(dir, e.Name()), nil, parser.SkipObjectResolution)
		if err != nil {
			continue
		}
		files[f.Name.Name] = append(files[f.Name.Name], f)
		s.files = append(s.files, f)
	}
	names := make([]string, 0, len(files))
	for name := range files {
		names = append(names, name)
	}
	slices.Sort(names) // the package comes before its external tests, which import it
	for _, name := range names {
		config := types.Config{Importer: s, Error: func(error) {}, FakeImportC: true, DisableUnusedImportCheck: true}
		p, _ := config.Check("./"+dir+"/"+name, s.fset, files[name], s.info) // not all other packages are known, so there are errors
		if !strings.HasSuffix(name, "_test") {
			s.packages[dir] = p
		}
	}
	return s.packages[dir]
}

// known lists the types of the standard library whose methods are hazards.
var known = map[string][]string{"sync": {"Map", "Pool"}, "hash/maphash": {"Hash"}}

// Import reads packages of the same module. Of others it makes packages without contents.
func (s *source) Import(importPath string) (*types.Package, error) {
	if dir, ok := s.module.dir(importPath); ok {
		if p := s.add(dir); p != nil {
			return p, nil
		}
	}
	name := path.Base(importPath)
	if len(name) > 1 && name[0] == 'v' && strings.Trim(name[1:], "0123456789") == "" {
		name = path.Base(path.Dir(importPath))
	}
	p := types.NewPackage(importPath, name)
	for _, t := range known[importPath] {
		obj := types.NewTypeName(token.NoPos, p, t, nil)
		types.NewNamed(obj, types.NewStruct(nil, nil), nil)
		p.Scope().Insert(obj)
	}
	p.MarkComplete()
	return p, nil
}

// module is a Go module: its path, and where it is. The zero module has no packages.
type module struct{ path, root string }

// moduleOf returns the module that a directory is in.
func moduleOf(dir string) module {
	for root := dir; ; root = filepath.Dir(root) {
		data, err := os.ReadFile(filepath.Join(root, "go.mod"))
		if err == nil {
			for line := range strings.Lines(string(data)) {
				if name, ok := strings.CutPrefix(line, "module "); ok {
					return module{strings.Trim(strings.TrimSpace(name), `"`), root}
				}
			}
		}
		if root == filepath.Dir(root) {
			return module{}
		}
	}
}

func (m module) dir(importPath string) (dir string, ok bool) {
	rest, ok := strings.CutPrefix(importPath+"/", m.path+"/")
	return filepath.Join(m.root, filepath.FromSlash(rest)), ok && m.path != ""
}
