package detvet

import (
	"go/ast"
	"go/token"
	"go/types"
	"slices"
	"strings"

	"golang.org/x/tools/go/analysis"
)

// checkMapOrder reports a loop over a map, and a slice made of a map's keys or values,
// if others can see the order.
func (c *checker) checkMapOrder(root ast.Node, stack []ast.Node) {
	switch n := stack[len(stack)-1].(type) {
	case *ast.RangeStmt:
		if !isMap(c.TypesInfo.TypeOf(n.X)) && !c.isIterator(n.X) {
			return
		}
		if seen := c.orderSeen(n, root, 0); seen != "" {
			c.report(n, "map-range", "the order of this loop over a map differs in each run and reaches "+seen+": loop over slices.Sorted(maps.Keys(m))", c.sortLoop(n)...)
		}
	case *ast.CallExpr:
		fn := c.callee(n)
		if fn == nil || fn.FullName() != "(reflect.Value).MapKeys" && (fn.FullName() != "slices.Collect" || !c.isIterator(n.Args[0])) {
			return
		}
		seen := "the collected slice"
		switch parent := stack[max(len(stack)-2, 0)].(type) { // n itself, if it is the value of a variable
		case *ast.AssignStmt:
			if id, ok := parent.Lhs[0].(*ast.Ident); ok && len(parent.Lhs) == 1 {
				seen, _ = c.leak(c.TypesInfo.ObjectOf(id), n.End(), root, 0)
			}
		case *ast.CallExpr:
			if c.ignoresOrder(parent) {
				return
			}
		}
		if seen != "" {
			c.report(n, "map-range", shortName(fn)+" keeps the order of the map, which differs in each run and reaches "+seen+": sort the slice first, as slices.Sorted does", c.sortSlice(n)...)
		}
	}
}

func isMap(t types.Type) bool {
	if t == nil {
		return false
	}
	if p, ok := types.Unalias(t).(*types.TypeParam); ok {
		iface := p.Constraint().Underlying().(*types.Interface)
		for e := range iface.EmbeddedTypes() {
			if u, ok := e.(*types.Union); ok && u.Len() > 0 {
				e = u.Term(0).Type()
			}
			if _, ok := e.Underlying().(*types.Map); ok {
				return true
			}
		}
		return false
	}
	_, ok := t.Underlying().(*types.Map)
	return ok
}

// isIterator recognizes maps.Keys(m) and its kin.
func (c *checker) isIterator(e ast.Expr) bool {
	call, ok := ast.Unparen(e).(*ast.CallExpr)
	if !ok {
		return false
	}
	fn := c.callee(call)
	return fn != nil && slices.Contains([]string{"maps.Keys", "maps.Values", "maps.All"}, fn.FullName())
}

// leak says where the order of a slice's elements gets out after a position, or returns
// "" if the slice is sorted or replaced first, which done reports, or only used in ways
// that ignore the order.
func (c *checker) leak(slice types.Object, after token.Pos, root ast.Node, depth int) (out string, done bool) {
	if slice == nil || depth > 4 {
		return "a slice", true
	}
	c.inspect(root, func(stack []ast.Node) {
		id, ok := stack[len(stack)-1].(*ast.Ident)
		if !ok || done || id.Pos() < after || c.TypesInfo.Uses[id] != slice {
			return
		}
		out, done = c.useOfSlice(slice, stack, root, depth)
	})
	v, ok := slice.(*types.Var)
	if !done && ok && (v.IsField() || v.Kind() == types.ResultVar || v.Parent() == c.Pkg.Scope()) {
		return v.Name() + ", which is kept or returned", true
	}
	return out, done
}

// useOfSlice judges one use of a slice in map order. done means that later uses do not
// matter, because the slice is sorted or replaced, or the order has got out.
func (c *checker) useOfSlice(slice types.Object, stack []ast.Node, root ast.Node, depth int) (leak string, done bool) {
	i := len(stack) - 1
	if sel, ok := stack[i-1].(*ast.SelectorExpr); ok && sel.Sel == stack[i] {
		i--
	}
	use := stack[i]
	switch parent := stack[i-1].(type) {
	case *ast.CallExpr:
		return c.passedOn(parent, use, stack[:i], slice, depth)
	case *ast.RangeStmt:
		if parent.X == use {
			if c.sortsElements(parent) {
				return "", true
			}
			leak = c.orderSeen(parent, root, depth+1)
			return leak, leak != ""
		}
	case *ast.BinaryExpr:
		return "", false // a comparison with nil
	case *ast.AssignStmt:
		if slices.Contains(parent.Lhs, use.(ast.Expr)) {
			return "", !c.mentions(parent.Rhs[0], slice) // replaced, or extended
		}
	case *ast.ReturnStmt:
		return "the returned slice", true
	case *ast.IndexExpr:
		if isMap(c.TypesInfo.TypeOf(parent.X)) {
			return "", false
		}
		return "the choice of an element of " + slice.Name(), true
	}
	return "a use of " + slice.Name(), true
}

// passedOn judges a call that is given a slice in map order.
func (c *checker) passedOn(call *ast.CallExpr, arg ast.Node, stack []ast.Node, slice types.Object, depth int) (leak string, done bool) {
	builtin := c.builtin(call)
	if builtin == "append" && len(stack) > 1 {
		assign, ok := stack[len(stack)-2].(*ast.AssignStmt)
		if ok && c.mentions(assign.Lhs[0], slice) {
			return "", false
		}
		return "another slice", true
	}
	if builtin != "" {
		return "", false // len, cap, clear
	}
	fn := c.callee(call)
	if fn == nil {
		if c.TypesInfo.Types[call.Fun].IsType() && strings.HasPrefix(c.source(call.Fun), "sort.") {
			return "", true // sort.Sort(sort.StringSlice(s))
		}
		return "a call", true
	}
	if strings.Contains(strings.ToLower(fn.Name()), "sort") || fn.Pkg() != nil && fn.Pkg().Path() == "sort" {
		return "", true
	}
	if c.ignoresOrder(call) {
		return "", false
	}
	if decl := c.decls[fn.Origin()]; decl != nil {
		for i, a := range call.Args {
			if a == arg && i < fn.Signature().Params().Len() {
				return c.leak(fn.Origin().Signature().Params().At(i), decl.Body.Pos(), decl, depth+1)
			}
		}
	}
	return "a call of " + fn.Name(), true
}

// ignoresOrder recognizes calls whose result does not depend on the order of a slice.
func (c *checker) ignoresOrder(call *ast.CallExpr) bool {
	if c.builtin(call) == "len" {
		return true
	}
	fn := c.callee(call)
	return fn != nil && slices.Contains([]string{"slices.Contains", "slices.ContainsFunc", "slices.Max", "slices.Min", "slices.Sorted"}, fn.FullName())
}

// sortsElements recognizes a loop that sorts each element, as for slices in a map.
func (c *checker) sortsElements(loop *ast.RangeStmt) bool {
	return contains(loop.Body, func(call *ast.CallExpr) bool {
		fn := c.callee(call)
		return fn != nil && strings.Contains(strings.ToLower(fn.FullName()), "sort")
	})
}

// sortLoop returns the fix that loops over the sorted keys, if the keys have an order
// and the map is a plain variable or field.
func (c *checker) sortLoop(loop *ast.RangeStmt) []analysis.SuggestedFix {
	m, ok := types.Unalias(c.TypesInfo.TypeOf(loop.X)).Underlying().(*types.Map)
	key, isIdent := loop.Key.(*ast.Ident)
	if !ok || !isIdent || loop.Tok != token.DEFINE || c.rootOf(loop.X) == nil {
		return nil
	}
	if !isOrdered(m.Key()) {
		return nil
	}
	if _, ok := loop.X.(*ast.IndexExpr); ok || deletes(loop.Body) {
		return nil // the loop would visit what was deleted on the way
	}
	name, x, file := key.Name, c.source(loop.X), c.fileOf(loop)
	var edits []analysis.TextEdit
	if value, ok := loop.Value.(*ast.Ident); ok && value.Name != "_" {
		if scope := c.TypesInfo.Scopes[loop.Body]; scope != nil && scope.Lookup(value.Name) != nil {
			return nil // as in v := v, which would be the second declaration in the body
		}
		if name == "_" {
			name = "key"
			if _, taken := c.Pkg.Scope().Innermost(loop.Pos()).LookupParent(name, loop.Pos()); taken != nil || name == value.Name {
				return nil
			}
		}
		edits = append(edits, analysis.TextEdit{Pos: loop.Body.Lbrace + 1, End: loop.Body.Lbrace + 1, NewText: []byte("\n" + value.Name + " := " + x + "[" + name + "]")})
	}
	for _, path := range []string{"maps", "slices"} {
		_, taken := c.Pkg.Scope().Innermost(loop.Pos()).LookupParent(path, loop.Pos())
		if pkg, ok := taken.(*types.PkgName); ok && pkg.Imported().Path() == path {
			continue
		}
		if taken != nil || file == nil {
			return nil
		}
		edits = append(edits, importOf(path, file))
	}
	edits = append(edits, analysis.TextEdit{
		Pos: loop.Key.Pos(), End: loop.X.End(),
		NewText: []byte("_, " + name + " := range slices.Sorted(maps.Keys(" + x + "))"),
	})
	return []analysis.SuggestedFix{{Message: "Loop over the sorted keys", TextEdits: edits}}
}

// sortSlice returns the fix that collects in order, if the elements have one.
func (c *checker) sortSlice(collect *ast.CallExpr) []analysis.SuggestedFix {
	sel, ok := ast.Unparen(collect.Fun).(*ast.SelectorExpr)
	slice, isSlice := c.TypesInfo.TypeOf(collect).(*types.Slice)
	if !ok || !isSlice || sel.Sel.Name != "Collect" || !isOrdered(slice.Elem()) {
		return nil
	}
	return replaceWith(sel.Sel, "Sorted")
}

// isOrdered reports a type that slices.Sorted accepts.
func isOrdered(t types.Type) bool {
	b, ok := t.Underlying().(*types.Basic)
	return ok && b.Info()&types.IsOrdered != 0
}

func deletes(body *ast.BlockStmt) bool {
	return contains(body, func(id *ast.Ident) bool { return id.Name == "delete" || id.Name == "clear" })
}

// importOf returns the edit that imports a package of the standard library.
func importOf(path string, file *ast.File) analysis.TextEdit {
	at, text := file.Name.End(), "\n\nimport \""+path+"\""
	if len(file.Decls) > 0 {
		if block, ok := file.Decls[0].(*ast.GenDecl); ok && block.Tok == token.IMPORT {
			at, text = block.End(), "\nimport \""+path+"\""
			if block.Lparen.IsValid() {
				at, text = block.Lparen+1, "\n\""+path+"\""
			}
		}
	}
	return analysis.TextEdit{Pos: at, End: at, NewText: []byte(text)}
}

func (c *checker) fileOf(n ast.Node) *ast.File {
	for _, file := range c.Files {
		if file.FileStart <= n.Pos() && n.Pos() < file.FileEnd {
			return file
		}
	}
	return nil
}
