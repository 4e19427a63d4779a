package detvet

import (
	"go/ast"
	"go/token"
	"go/types"
	"slices"
	"strings"
)

// checkWrites reports where node code writes a package variable.
func (c *checker) checkWrites(stack []ast.Node) {
	c.eachWrite(stack, func(n ast.Node, v *types.Var) {
		c.report(n, "global-state", "the package variable "+v.Name()+" is written here, but it outlives a crash and is shared by all nodes and runs: make it a field of the program")
	})
}

// eachWrite calls found for each package variable that the last node of stack writes, in
// whole or in part.
func (c *checker) eachWrite(stack []ast.Node, found func(n ast.Node, v *types.Var)) {
	written := func(n ast.Node, e ast.Expr) {
		if v := c.packageVar(e); v != nil {
			found(n, v)
		}
	}
	switch n := stack[len(stack)-1].(type) {
	case *ast.AssignStmt:
		if n.Tok != token.DEFINE {
			for _, e := range n.Lhs {
				written(n, e)
			}
		}
	case *ast.IncDecStmt:
		written(n, n.X)
	case *ast.RangeStmt:
		if n.Tok == token.ASSIGN {
			written(n, n.Key)
			written(n, n.Value)
		}
	case *ast.CallExpr:
		if slices.Contains([]string{"delete", "clear", "copy"}, c.builtin(n)) && len(n.Args) > 0 {
			written(n, n.Args[0])
		}
		fn := c.callee(n)
		if fn == nil {
			return
		}
		if sel, ok := ast.Unparen(n.Fun).(*ast.SelectorExpr); ok && c.writesReceiver(fn, sel) {
			written(n, sel.X)
		}
		for _, arg := range n.Args {
			if addr, ok := arg.(*ast.UnaryExpr); ok && addr.Op == token.AND && fillsPointer(fn) {
				written(n, addr.X)
			}
		}
	}
}

// packageVar returns the package variable that an expression is, or is a part of.
func (c *checker) packageVar(e ast.Expr) *types.Var {
	id := c.rootOf(e)
	if id == nil {
		return nil
	}
	v, ok := c.TypesInfo.Uses[id].(*types.Var)
	if !ok || v.Pkg() == nil || v.Parent() != v.Pkg().Scope() {
		return nil
	}
	return v
}

// writesReceiver reports whether a method changes what it is called on. Of methods of
// other packages it knows only that those with a pointer receiver can, and it assumes
// so for variables that hold the value itself.
func (c *checker) writesReceiver(fn *types.Func, sel *ast.SelectorExpr) bool {
	recv := fn.Signature().Recv()
	if recv == nil {
		return false
	}
	if _, ok := recv.Type().(*types.Pointer); !ok {
		return false
	}
	if decl := c.decls[fn.Origin()]; decl != nil {
		return c.assigns(decl)
	}
	if fn.Pkg().Path() == "sync" || slices.Contains([]string{"Load", "Len", "String", "Bytes"}, fn.Name()) {
		return fn.FullName() == "(*sync.Map).Store" || fn.FullName() == "(*sync.Once).Do"
	}
	t := c.TypesInfo.TypeOf(sel.X)
	if t == nil {
		return false
	}
	_, pointer := t.Underlying().(*types.Pointer)
	return !pointer
}

// assigns reports whether a method assigns to its receiver or a part of it.
func (c *checker) assigns(decl *ast.FuncDecl) bool {
	if len(decl.Recv.List[0].Names) == 0 {
		return false
	}
	recv := c.TypesInfo.Defs[decl.Recv.List[0].Names[0]]
	is := func(e ast.Expr) bool {
		id := c.rootOf(e)
		return id != nil && recv != nil && c.TypesInfo.Uses[id] == recv
	}
	return contains(decl.Body, func(s *ast.AssignStmt) bool { return slices.ContainsFunc(s.Lhs, is) }) ||
		contains(decl.Body, func(s *ast.IncDecStmt) bool { return is(s.X) })
}

// fillsPointer reports the functions of the standard library that write behind a
// pointer they are given.
func fillsPointer(fn *types.Func) bool {
	if fn.Pkg() == nil {
		return false
	}
	switch fn.Pkg().Path() {
	case "sync/atomic":
		return !strings.HasPrefix(fn.Name(), "Load")
	case "encoding/json", "encoding/xml", "encoding/gob":
		return fn.Name() == "Unmarshal" || fn.Name() == "Decode"
	}
	return false
}

// rootOf returns the variable of which an expression is a part: x of x.f[i], and for a
// variable of another package its own name.
func (c *checker) rootOf(e ast.Expr) *ast.Ident {
	for {
		switch x := e.(type) {
		case *ast.Ident:
			return x
		case *ast.SelectorExpr:
			if id, ok := x.X.(*ast.Ident); ok {
				if _, ok := c.TypesInfo.Uses[id].(*types.PkgName); ok {
					return x.Sel
				}
			}
			e = x.X
		case *ast.IndexExpr:
			e = x.X
		case *ast.SliceExpr:
			e = x.X
		case *ast.StarExpr:
			e = x.X
		case *ast.ParenExpr:
			e = x.X
		default:
			return nil
		}
	}
}
