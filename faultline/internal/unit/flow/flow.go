// Package flow follows values through the source of the package under test, to tell whether a failed check has
// looked at something that is not simulated.
package flow

import (
	"go/ast"
	"go/parser"
	"go/token"
	"path/filepath"
	"slices"
)

// Place is a line of a test file.
type Place struct {
	File string // without its directory
	Line int
}

// Flow has the values that come from one source. It knows local variables exactly, and all else by name.
type Flow struct {
	files  []*ast.File
	lines  *token.FileSet
	values map[any]bool // keys of the variables, fields and functions that have such a value
}

// Statistics follows the memory statistics that test files read. Libraries read them for their metrics.
func Statistics() *Flow {
	return newFlow("*_test.go", func(f *Flow, call *ast.CallExpr) {
		if name := nameOf(call.Fun); name == "ReadMemStats" || name == "ReadGCStats" || name == "Read" && receiverOf(call) == "metrics" {
			f.add(call.Args...)
		}
	})
}

// Collector follows weak pointers, and what finalizers and cleanups change.
func Collector() *Flow {
	return newFlow("*.go", func(f *Flow, call *ast.CallExpr) {
		f.values["weak"], f.values["NumGoroutine"] = true, true // finalizers often stop goroutines
		if name := nameOf(call.Fun); name != "SetFinalizer" && name != "AddCleanup" || len(call.Args) < 2 {
			return
		}
		f.add(call.Args[2:]...)
		f.addChanges(call.Args[1])
		f.each(func(n ast.Node) {
			if d, ok := n.(*ast.FuncDecl); ok && d.Name.Name == nameOf(call.Args[1]) {
				f.addChanges(d)
			}
		})
	})
}

// newFlow reads the files that match a pattern. begin sees each call, and adds the first values.
func newFlow(pattern string, begin func(*Flow, *ast.CallExpr)) *Flow {
	f := &Flow{lines: token.NewFileSet(), values: map[any]bool{}}
	names, _ := filepath.Glob(pattern) // the pattern is valid
	for _, name := range names {
		if file, err := parser.ParseFile(f.lines, name, nil, 0); err == nil {
			for _, global := range file.Scope.Objects { // other files know them only by name
				global.Kind = ast.Bad
			}
			f.files = append(f.files, file)
		}
	}
	for known := -1; known < len(f.values); {
		known = len(f.values)
		f.each(func(n ast.Node) {
			switch n := n.(type) {
			case *ast.CallExpr:
				begin(f, n)
			case *ast.AssignStmt:
				f.addIf(slices.ContainsFunc(n.Rhs, f.uses), n.Lhs...)
			case *ast.ValueSpec:
				f.addIf(slices.ContainsFunc(n.Values, f.uses), n.Names[0])
			case *ast.RangeStmt:
				f.addIf(f.uses(n.X), n.Value)
			case *ast.FuncDecl:
				f.addIf(n.Type.Results != nil && f.leaves(n), n.Name)
			}
		})
	}
	return f
}

func (f *Flow) each(visit func(ast.Node)) {
	for _, file := range f.files {
		for n := range ast.Preorder(file) {
			visit(n)
		}
	}
}

// Reaches reports whether one of the values decides a check or a wait at a place.
func (f *Flow) Reaches(at Place) (found bool) {
	spans := func(n ast.Node) bool {
		start := f.lines.Position(n.Pos())
		return start.Filename == at.File && start.Line <= at.Line && at.Line <= f.lines.Position(n.End()).Line
	}
	f.each(func(n ast.Node) {
		if !spans(n) {
			return
		}
		switch n := n.(type) {
		case *ast.FuncLit: // the statement around it is not the check
			found = found && f.lines.Position(n.Pos()).Line == at.Line
		case *ast.ExprStmt:
			found = found || f.uses(n.X) && !slices.Contains([]string{"Error", "Errorf", "Fatal", "Fatalf"}, nameOf(n.X)) // those only print it
		case *ast.AssignStmt:
			found = found || slices.ContainsFunc(n.Rhs, f.uses)
		case *ast.BlockStmt: // a loop polls, and the statement after it gives up
			if i := slices.IndexFunc(n.List, func(s ast.Stmt) bool { return spans(s) }); i > 0 {
				_, plain := n.List[i].(*ast.ExprStmt)
				found = found || plain && f.endsLoop(n.List[i-1])
			}
		default:
			found = found || f.decides(n) || f.endsLoop(n)
		}
	})
	return found
}

// decides reports whether one of the values chooses the branch of a statement.
func (f *Flow) decides(n ast.Node) bool {
	switch n := n.(type) {
	case *ast.IfStmt:
		return f.uses(n.Cond)
	case *ast.SwitchStmt:
		return f.uses(n.Tag)
	case *ast.CaseClause:
		return slices.ContainsFunc(n.List, f.uses)
	case *ast.SelectStmt:
		return slices.ContainsFunc(n.Body.List, func(s ast.Stmt) bool { return f.mentions(s.(*ast.CommClause).Comm) })
	}
	return false
}

// endsLoop reports whether n is a loop that one of the values ends.
func (f *Flow) endsLoop(n ast.Node) bool {
	switch n := n.(type) {
	case *ast.ForStmt:
		return f.uses(n.Cond) || f.leaves(n)
	case *ast.RangeStmt:
		return f.uses(n.X) || f.leaves(n)
	}
	return false
}

// leaves reports whether a function or a loop returns one of the values, or is left because of one.
func (f *Flow) leaves(outer ast.Node) (found bool) {
	ast.PreorderStack(outer, nil, func(n ast.Node, around []ast.Node) bool {
		switch n := n.(type) {
		case *ast.ReturnStmt:
			found = found || f.mentions(n) || slices.ContainsFunc(around, f.decides)
		case *ast.BranchStmt:
			found = found || n.Tok == token.BREAK && slices.ContainsFunc(around, f.decides)
		case *ast.FuncLit:
			return n == outer
		}
		return true
	})
	return found
}

func (f *Flow) uses(e ast.Expr) bool { return f.mentions(e) }

// mentions reports whether n has one of the values, or a function literal that returns one. n may be nil.
func (f *Flow) mentions(n ast.Node) (found bool) {
	if n == nil {
		return false
	}
	ast.Inspect(n, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.Ident:
			found = found || f.values[n.Name] || f.values[keyOf(n)]
		case *ast.FuncLit:
			found = found || n.Type.Results != nil && f.leaves(n)
			return false
		}
		return true
	})
	return found
}

// addChanges adds what a function changes.
func (f *Flow) addChanges(function ast.Node) {
	for n := range ast.Preorder(function) {
		switch n := n.(type) {
		case *ast.AssignStmt:
			f.add(n.Lhs...)
		case *ast.IncDecStmt:
			f.add(n.X)
		case *ast.SendStmt:
			f.add(n.Chan)
		case *ast.CallExpr:
			if name := nameOf(n); len(n.Args) > 0 && (name == "close" || name == "delete" || receiverOf(n) == "atomic") {
				f.add(n.Args[0])
			} else if method, ok := n.Fun.(*ast.SelectorExpr); ok {
				_, computed := method.X.(*ast.CallExpr)
				f.addIf(!computed && slices.Contains([]string{"Add", "Done", "Store", "Delete"}, name), method.X)
			}
		}
	}
}

func (f *Flow) add(targets ...ast.Expr) { f.addIf(true, targets...) }

func (f *Flow) addIf(condition bool, targets ...ast.Expr) {
	for _, e := range targets {
		if id := identOf(e); condition && id != nil && id.Name != "_" {
			f.values[keyOf(id)] = true
		}
	}
}

// keyOf returns the declaration of a local variable, and the name of anything else.
func keyOf(id *ast.Ident) any {
	if id.Obj != nil && id.Obj.Kind == ast.Var {
		return id.Obj
	}
	return id.Name
}

// identOf returns b for an expression such as &a.b[i] or a.b(), or nil.
func identOf(e ast.Expr) *ast.Ident {
	switch e := e.(type) {
	case *ast.Ident:
		return e
	case *ast.SelectorExpr:
		return e.Sel
	case *ast.CallExpr:
		return identOf(e.Fun)
	case *ast.IndexExpr:
		return identOf(e.X)
	case *ast.SliceExpr:
		return identOf(e.X)
	case *ast.StarExpr:
		return identOf(e.X)
	case *ast.UnaryExpr:
		return identOf(e.X)
	}
	return nil
}

func nameOf(e ast.Expr) string { return identOf(e).String() }

// receiverOf returns a for the call a.b().
func receiverOf(call *ast.CallExpr) string {
	if method, ok := call.Fun.(*ast.SelectorExpr); ok {
		return nameOf(method.X)
	}
	return ""
}
