package gotest

import (
	"go/ast"
	"go/parser"
	"go/token"
	"path/filepath"
	"slices"
	"sync"
)

// CallsFail reports whether a test file of the package has a call that looks like World.Fail.
//
//faultline:allow package-var it is only called
var CallsFail = sync.OnceValue(func() bool {
	files, _ := filepath.Glob(filepath.Join(startDir, "*_test.go"))
	return slices.ContainsFunc(files, func(name string) bool { return callsFail(name, nil) })
})

// callsFail looks for a method Fail with a name and a message. Other methods of this name, such as
// that of an operation, have fewer arguments.
func callsFail(name string, source any) bool {
	file, err := parser.ParseFile(token.NewFileSet(), name, source, parser.SkipObjectResolution)
	if err != nil {
		return false
	}
	for n := range ast.Preorder(file) {
		if call, ok := n.(*ast.CallExpr); ok && len(call.Args) >= 2 {
			if s, ok := call.Fun.(*ast.SelectorExpr); ok && s.Sel.Name == "Fail" {
				return true
			}
		}
	}
	return false
}
