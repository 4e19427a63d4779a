package detvet

import (
	"go/ast"
	"go/token"
	"go/types"
	"slices"
)

// assign judges assignments to what is not of one entry. Fine are sums of integers,
// constants, places of their own for each entry, largest and smallest values, and
// slices whose order nobody sees.
func (l *loop) assign(s *ast.AssignStmt, guards []ast.Expr) {
	for _, e := range s.Rhs {
		l.calls(e)
	}
	if s.Tok == token.DEFINE {
		return
	}
	for i, to := range s.Lhs {
		obj := l.object(to)
		if id, ok := to.(*ast.Ident); ok && id.Name == "_" || l.declares(obj) {
			continue
		}
		from := s.Rhs[0]
		if len(s.Rhs) == len(s.Lhs) {
			from = s.Rhs[i]
		}
		if s.Tok != token.ASSIGN {
			l.fold(to, s.Tok)
			continue
		}
		l.set(to, from, guards)
	}
}

// set judges to = from.
func (l *loop) set(to, from ast.Expr, guards []ast.Expr) {
	name := l.source(to)
	isTo := func(e ast.Expr) bool { return l.source(e) == name }
	if call, ok := ast.Unparen(from).(*ast.CallExpr); ok && slices.ContainsFunc(call.Args, isTo) {
		switch l.builtin(call) {
		case "append":
			l.collect(to, call)
			return
		case "min", "max":
			return
		}
	}
	if b, ok := ast.Unparen(from).(*ast.BinaryExpr); ok && (isTo(b.X) || isTo(b.Y)) {
		l.fold(to, b.Op)
		return
	}
	if index, ok := to.(*ast.IndexExpr); ok && !l.own(index.Index) && l.fills(index) {
		return
	}
	if l.indexed(to) {
		l.changes()
		return
	}
	if !l.own(from) || l.onlyOne(guards) || l.compared(name, guards) {
		return
	}
	l.out("the choice of " + name)
}

// fills judges s[i] = x, where i counts the entries, as append.
func (l *loop) fills(to *ast.IndexExpr) bool {
	i, ok := to.Index.(*ast.Ident)
	if !ok || isMap(l.TypesInfo.TypeOf(to.X)) {
		return false
	}
	if _, ok := l.TypesInfo.Uses[i].(*types.Var); !ok {
		return false // a constant place
	}
	l.changes()
	if leak, _ := l.leak(l.object(to.X), l.End(), l.root, l.depth); leak != "" {
		l.out(leak)
	}
	return true
}

// indexed reports whether an expression is a place of its own for each entry.
func (l *loop) indexed(e ast.Expr) bool {
	for {
		switch x := e.(type) {
		case *ast.IndexExpr:
			if l.own(x.Index) {
				return true
			}
			e = x.X
		case *ast.SelectorExpr:
			e = x.X
		case *ast.StarExpr:
			e = x.X
		case *ast.ParenExpr:
			e = x.X
		default:
			return false
		}
	}
}

// compared reports whether a guard orders the variable against the entry, as for the
// largest value. A second variable set under the same guard is a choice among equals.
func (l *loop) compared(name string, guards []ast.Expr) bool {
	holds := func(n ast.Node) bool {
		return contains(n, func(e ast.Expr) bool { return l.source(e) == name })
	}
	orders := func(e ast.Expr) bool {
		switch e := e.(type) {
		case *ast.BinaryExpr:
			return slices.Contains([]token.Token{token.LSS, token.GTR, token.LEQ, token.GEQ}, e.Op) &&
				(holds(e.X) && l.own(e.Y) || holds(e.Y) && l.own(e.X))
		case *ast.CallExpr: // a.Before(b), less(a, b)
			return holds(e) && l.own(e)
		}
		return false
	}
	return slices.ContainsFunc(guards, func(guard ast.Expr) bool { return contains(guard, orders) })
}

// fold judges to = to op x. Integers and bits can be combined in any order.
func (l *loop) fold(to ast.Expr, op token.Token) {
	t := l.TypesInfo.TypeOf(to)
	if t == nil {
		return
	}
	b, ok := t.Underlying().(*types.Basic)
	switch {
	case ok && b.Info()&types.IsString != 0:
		l.out("the text " + l.source(to))
	case ok && b.Info()&(types.IsFloat|types.IsComplex) != 0 && !l.indexed(to):
		l.out("the last bits of the sum " + l.source(to))
	case slices.Contains([]token.Token{token.QUO, token.QUO_ASSIGN, token.REM, token.REM_ASSIGN, token.SHL, token.SHL_ASSIGN, token.SHR, token.SHR_ASSIGN}, op):
		l.out("the result " + l.source(to))
	default:
		l.total(to)
	}
}

// total remembers a variable that adds up over the entries.
func (l *loop) total(e ast.Expr) {
	if v := l.variable(e); v != nil && !l.own(e) {
		l.totals[v] = true
	}
}

// variable returns the variable or field that an expression is, or nil if it is a part of
// one.
func (l *loop) variable(e ast.Expr) types.Object {
	switch e := ast.Unparen(e).(type) {
	case *ast.Ident:
		return l.TypesInfo.Uses[e]
	case *ast.SelectorExpr:
		return l.TypesInfo.Uses[e.Sel]
	}
	return nil
}

// collect judges to = append(to, …): the order is in the slice from then on.
func (l *loop) collect(to ast.Expr, call *ast.CallExpr) {
	l.changes()
	if !slices.ContainsFunc(call.Args[1:], func(e ast.Expr) bool { return l.own(e) }) {
		return
	}
	if index, ok := to.(*ast.IndexExpr); ok {
		if key, ok := l.Key.(*ast.Ident); ok && l.object(index.Index) == l.TypesInfo.Defs[key] && l.object(index.Index) != nil {
			return // one slice for each entry
		}
		to = index.X
	}
	obj := l.object(to)
	if sel, ok := to.(*ast.SelectorExpr); ok {
		obj = l.TypesInfo.Uses[sel.Sel]
	}
	if leak, _ := l.leak(obj, l.End(), l.root, l.depth); leak != "" {
		l.out(leak)
	}
}
