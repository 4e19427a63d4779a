// Package failcalls finds calls of World.Fail in the source of a test. A passing run cannot show them. The
// answer only decides whether a test gets the warning that it has no check.
package failcalls

import (
	"go/ast"
	"go/parser"
	"go/token"
	"path/filepath"
	"reflect"
	"runtime"
	"slices"
	"strings"
	"sync"

	"github.com/hmdsefi/faultline/internal/runner/gotest"
)

// In reports whether a setup function calls World.Fail, by itself or through other functions of
// the package's test files.
func In(setup any) bool {
	name := runtime.FuncForPC(reflect.ValueOf(setup).Pointer()).Name() // such as example.com/bank.TestBank.func1
	parts := strings.Split(name[strings.LastIndexByte(name, '/')+1:], ".")
	return slices.ContainsFunc(parts[1:], func(part string) bool { return failing()[strings.TrimSuffix(part, "-fm")] })
}

var failing = sync.OnceValue(func() map[string]bool {
	var files []*ast.File
	_, dir := gotest.Directories()
	names, _ := filepath.Glob(filepath.Join(dir, "*_test.go"))
	for _, name := range names {
		if file, err := parser.ParseFile(token.NewFileSet(), name, nil, parser.SkipObjectResolution); err == nil {
			files = append(files, file)
		}
	}
	return failingFunctions(files)
})

// failingFunctions returns the names of the functions that call Fail on a parameter of type *World, and
// of the functions that use those.
func failingFunctions(files []*ast.File) map[string]bool {
	users := map[string][]string{} // by the name that they use
	var queue []string
	for _, file := range files {
		for _, decl := range file.Decls {
			f, ok := decl.(*ast.FuncDecl)
			if !ok {
				continue
			}
			worlds := map[string]bool{}
			for n := range ast.Preorder(f) {
				switch n := n.(type) {
				case *ast.Ident:
					users[n.Name] = append(users[n.Name], f.Name.Name)
				case *ast.Field:
					for _, name := range n.Names {
						worlds[name.Name] = worlds[name.Name] || lastName(n.Type) == "World"
					}
				case *ast.SelectorExpr:
					if n.Sel.Name == "Fail" && worlds[lastName(n.X)] {
						queue = append(queue, f.Name.Name)
					}
				}
			}
		}
	}
	found := map[string]bool{}
	for ; len(queue) > 0; queue = queue[1:] {
		if name := queue[0]; !found[name] {
			found[name], queue = true, append(queue, users[name]...)
		}
	}
	return found
}

// lastName returns World for an expression such as *faultline.World.
func lastName(e ast.Expr) (name string) {
	for n := range ast.Preorder(e) {
		if id, ok := n.(*ast.Ident); ok {
			name = id.Name
		}
	}
	return name
}
