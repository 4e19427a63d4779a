package simgo_test

import (
	"bytes"
	"encoding/json"
	"go/ast"
	"go/parser"
	"go/token"
	"image"
	"image/png"
	"os/exec"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/simgo"
)

// listedPackage is a package as go list describes it.
type listedPackage struct {
	ImportPath, Dir  string
	GoFiles, Imports []string
}

// A process begins with empty registries. So a package of the standard library that calls a package of the process
// during its initialization must be initialized in each process too.
func TestRegistrations(t *testing.T) {
	out, err := exec.Command("go", "list", "-json=ImportPath,Dir,GoFiles,Imports", "std").Output()
	if err != nil {
		t.Fatal(err)
	}
	var list []listedPackage
	imported := map[string]bool{}
	for d := json.NewDecoder(bytes.NewReader(out)); d.More(); {
		var p listedPackage
		if err := d.Decode(&p); err != nil {
			t.Fatal(err)
		}
		list = append(list, p)
	}
	var reach func(importPath string)
	reach = func(importPath string) {
		i := slices.IndexFunc(list, func(p listedPackage) bool { return p.ImportPath == importPath })
		if i >= 0 && !imported[importPath] {
			imported[importPath] = true
			for _, next := range list[i].Imports {
				reach(next)
			}
		}
	}
	for _, p := range list {
		if !strings.Contains(p.ImportPath, "internal") && !strings.HasPrefix(p.ImportPath, "vendor/") {
			reach(p.ImportPath)
		}
	}
	var registering []string
	for _, p := range list {
		if !imported[p.ImportPath] || !slices.ContainsFunc(p.Imports, func(i string) bool { return simgo.SharedState[i] }) {
			continue
		}
		if use := p.useDuringInit(t); use != "" {
			registering = append(registering, p.ImportPath)
			if !simgo.SharedState[p.ImportPath] {
				t.Errorf("%s uses %s during its initialization; add it to sharedState, and to libraryVariables of the linker",
					p.ImportPath, use)
			}
		}
	}
	if !slices.Contains(registering, "image/png") || !slices.Contains(registering, "expvar") {
		t.Errorf("the test finds only %v", registering)
	}
}

// useDuringInit returns something of a process's own packages that the initialization of p calls or assigns, or "".
// It follows the calls within p by their names.
func (p listedPackage) useDuringInit(t *testing.T) (use string) {
	bodies, own := map[string][]ast.Node{}, map[string]bool{}
	for _, name := range p.GoFiles {
		file, err := parser.ParseFile(token.NewFileSet(), filepath.Join(p.Dir, name), nil, parser.SkipObjectResolution)
		if err != nil {
			t.Fatal(err)
		}
		for _, spec := range file.Imports {
			if importPath := strings.Trim(spec.Path.Value, `"`); simgo.SharedState[importPath] && spec.Name != nil {
				own[spec.Name.Name] = true
			} else if simgo.SharedState[importPath] {
				own[path.Base(importPath)] = true
			}
		}
		for _, d := range file.Decls {
			name := "init" // for the initializers of variables
			if f, ok := d.(*ast.FuncDecl); ok {
				name = f.Name.Name
			}
			bodies[name] = append(bodies[name], d)
		}
	}
	var follow func(target ast.Expr)
	follow = func(target ast.Expr) {
		switch x := target.(type) {
		case *ast.SelectorExpr:
			if pkg, ok := x.X.(*ast.Ident); ok && own[pkg.Name] {
				use = pkg.Name + "." + x.Sel.Name
			} else if !ok {
				follow(x.X)
			}
		case *ast.Ident:
			nodes := bodies[x.Name]
			delete(bodies, x.Name)
			for _, body := range nodes {
				for n := range ast.Preorder(body) {
					switch n := n.(type) {
					case *ast.CallExpr:
						follow(n.Fun)
					case *ast.AssignStmt:
						follow(n.Lhs[0])
					}
				}
			}
		}
	}
	follow(ast.NewIdent("init"))
	return use
}

func TestProcessDecodesImages(t *testing.T) {
	var file bytes.Buffer
	if err := png.Encode(&file, image.NewGray(image.Rect(0, 0, 1, 1))); err != nil {
		t.Fatal(err)
	}
	var format string
	var err error
	simulate(t, kernel.Config{}, func(w *world) {
		w.AddNode("n1", w.rt.Main(func() { _, format, err = image.Decode(&file) }))
	}, runFor(time.Second)).mustPass(t)
	if format != "png" {
		t.Errorf("the format is %q: %v", format, err)
	}
}
