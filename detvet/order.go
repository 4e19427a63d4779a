package detvet

import (
	"go/ast"
	"go/token"
	"go/types"
	"slices"
)

// loop finds out whether the order in which a loop visits its entries can be seen. What
// is declared within it belongs to one entry. Anything else it may only change in ways
// that give the same result in any order.
type loop struct {
	*checker
	*ast.RangeStmt
	root  ast.Node // function around the loop
	depth int      // of slices that are followed

	seen    string                // where the order gets out; "" as long as it does not
	totals  map[types.Object]bool // counted or added up in the loop
	partial bool                  // changes something for each entry
	exits   bool                  // can end before the last entry
	once    bool                  // what is judged happens for one entry at most, or alike for any
	inner   int                   // depth of statements that a break would end instead
	called  int                   // depth of functions that a return would end instead
}

// orderSeen says where the order of a loop gets out, or returns "".
func (c *checker) orderSeen(stmt *ast.RangeStmt, root ast.Node, depth int) string {
	if depth > 4 {
		return "a slice"
	}
	l := &loop{checker: c, RangeStmt: stmt, root: root, depth: depth, totals: map[types.Object]bool{}}
	if stmt.Tok == token.ASSIGN {
		return "a variable that keeps the last entry"
	}
	l.block(stmt.Body.List, nil)
	if l.seen == "" && l.exits && l.partial {
		return "the choice of entries before the loop ends early"
	}
	if l.seen == "" {
		l.findReads()
	}
	return l.seen
}

func (l *loop) out(where string) {
	if l.seen == "" && !l.once {
		l.seen = where
	}
}

// own reports whether an expression holds something that belongs to one entry.
func (l *loop) own(n ast.Node) bool {
	return contains(n, func(id *ast.Ident) bool { return l.declares(l.TypesInfo.ObjectOf(id)) })
}

func (l *loop) declares(obj types.Object) bool {
	return obj != nil && l.Pos() <= obj.Pos() && obj.Pos() < l.End()
}

func (l *loop) block(list []ast.Stmt, guards []ast.Expr) {
	for _, s := range list {
		l.stmt(s, guards)
	}
}

// stmt judges one statement; guards are the conditions under which it runs.
func (l *loop) stmt(s ast.Stmt, guards []ast.Expr) {
	switch s := s.(type) {
	case *ast.BlockStmt:
		l.block(s.List, guards)
	case *ast.LabeledStmt:
		l.stmt(s.Stmt, guards)
	case *ast.IfStmt:
		if s.Init != nil {
			l.stmt(s.Init, guards)
		}
		l.calls(s.Cond)
		l.branch(s.Body.List, append(slices.Clip(guards), s.Cond))
		if s.Else != nil {
			l.branch([]ast.Stmt{s.Else}, append(slices.Clip(guards), &ast.UnaryExpr{Op: token.NOT, X: s.Cond}))
		}
	case *ast.ForStmt, *ast.RangeStmt, *ast.SwitchStmt, *ast.TypeSwitchStmt, *ast.SelectStmt:
		l.inner++
		l.compound(s, guards)
		l.inner--
	case *ast.AssignStmt:
		l.assign(s, guards)
	case *ast.IncDecStmt:
		l.total(s.X)
	case *ast.ExprStmt:
		l.statement(s.X)
	case *ast.DeferStmt:
		l.statement(s.Call)
	case *ast.SendStmt:
		l.out("a channel")
	case *ast.GoStmt:
		l.out("a goroutine")
	case *ast.DeclStmt:
		l.calls(s)
	case *ast.ReturnStmt:
		l.result(s)
	case *ast.BranchStmt:
		l.exits = l.exits || l.leaves(s)
	}
}

// branch judges statements under the last of the guards.
func (l *loop) branch(list []ast.Stmt, guards []ast.Expr) {
	before := l.once
	l.once = before || l.happensOnce(list, guards)
	l.block(list, guards)
	l.once = before
}

// happensOnce reports whether statements do the same in any order of the entries, because they
// run for a certain key, or for the first entry that ends the loop, whichever that is. They
// must not depend on what the loop has changed by then, nor on whether it ends elsewhere.
func (l *loop) happensOnce(list []ast.Stmt, guards []ast.Expr) bool {
	body, conditions := &ast.BlockStmt{List: list}, &ast.CompositeLit{Elts: guards}
	ends := len(list) > 0 && l.leaves(list[len(list)-1]) && !l.own(body)
	if !ends && !l.onlyOne(guards) {
		return false
	}
	changed, endsToo := l.elsewhere(list)
	depends := func(n ast.Node) bool {
		return contains(n, func(id *ast.Ident) bool { return changed[l.TypesInfo.Uses[id]] })
	}
	// A count reaches its limit in any order, as for a majority.
	return !endsToo && !depends(body) && (!depends(conditions) || !l.own(conditions))
}

// elsewhere returns the variables that the loop changes outside of some statements, and
// whether it can end there.
func (l *loop) elsewhere(list []ast.Stmt) (changed map[types.Object]bool, ends bool) {
	changed = map[types.Object]bool{}
	change := func(e ast.Expr) {
		if v := l.variable(e); v != nil && !l.own(e) {
			changed[v] = true
		}
	}
	l.inspect(l.Body, func(stack []ast.Node) {
		if slices.ContainsFunc(stack, func(n ast.Node) bool { s, ok := n.(ast.Stmt); return ok && slices.Contains(list, s) }) {
			return
		}
		switch n := stack[len(stack)-1].(type) {
		case *ast.AssignStmt:
			for _, to := range n.Lhs {
				change(to)
			}
		case *ast.IncDecStmt:
			change(n.X)
		case *ast.ReturnStmt, *ast.BranchStmt:
			ends = ends || endsLoop(stack)
		}
	})
	return changed, ends
}

// endsLoop reports whether the last statement of a stack that begins in the body of a loop ends
// the loop.
func endsLoop(stack []ast.Node) bool {
	branch, _ := stack[len(stack)-1].(*ast.BranchStmt)
	if branch != nil && branch.Tok != token.BREAK && branch.Tok != token.GOTO {
		return false
	}
	return !slices.ContainsFunc(stack, func(n ast.Node) bool {
		switch n.(type) {
		case *ast.FuncLit:
			return true
		case *ast.ForStmt, *ast.RangeStmt, *ast.SwitchStmt, *ast.TypeSwitchStmt, *ast.SelectStmt:
			return branch != nil && branch.Tok == token.BREAK && branch.Label == nil
		}
		return false
	})
}

// leaves reports whether a statement ends the loop.
func (l *loop) leaves(s ast.Stmt) bool {
	switch s := s.(type) {
	case *ast.ReturnStmt:
		return l.called == 0
	case *ast.BranchStmt:
		return s.Tok == token.BREAK && (l.inner == 0 || s.Label != nil) || s.Tok == token.GOTO
	}
	return false
}

// changes notes that something is changed for each entry, so that an early end shows the
// order.
func (l *loop) changes() { l.partial = l.partial || !l.once }

func (l *loop) compound(s ast.Stmt, guards []ast.Expr) {
	switch s := s.(type) {
	case *ast.ForStmt:
		for _, part := range []ast.Stmt{s.Init, s.Post, s.Body} {
			if part != nil {
				l.stmt(part, guards)
			}
		}
		if s.Cond != nil {
			l.calls(s.Cond)
		}
	case *ast.RangeStmt:
		l.calls(s.X)
		l.stmt(s.Body, guards)
	case *ast.SwitchStmt:
		if s.Init != nil {
			l.stmt(s.Init, guards)
		}
		if s.Tag != nil {
			l.calls(s.Tag)
		}
		for _, clause := range s.Body.List {
			clause := clause.(*ast.CaseClause)
			if len(clause.List) == 1 {
				l.branch(clause.Body, append(slices.Clip(guards), clause.List[0]))
			} else {
				l.block(clause.Body, guards)
			}
		}
	case *ast.TypeSwitchStmt:
		for _, clause := range s.Body.List {
			l.block(clause.(*ast.CaseClause).Body, guards)
		}
	}
}

// result judges a return: any entry may lead to the same constant, but not to a value of
// its own.
func (l *loop) result(s *ast.ReturnStmt) {
	l.exits = l.exits || l.leaves(s)
	for _, e := range s.Results {
		l.calls(e)
		if l.own(e) && l.called == 0 {
			l.out("the choice of what is returned")
		}
	}
}

// onlyOne reports whether a condition compares the key with something else, which is
// true for one entry at most.
func (l *loop) onlyOne(guards []ast.Expr) bool {
	key, ok := l.Key.(*ast.Ident)
	if !ok || !isMap(l.TypesInfo.TypeOf(l.X)) {
		return false
	}
	is := func(e ast.Expr) bool {
		id, ok := ast.Unparen(e).(*ast.Ident)
		return ok && key.Name != "_" && l.TypesInfo.Uses[id] == l.TypesInfo.Defs[key]
	}
	var one func(e ast.Expr, equal token.Token) bool
	one = func(e ast.Expr, equal token.Token) bool {
		switch e := ast.Unparen(e).(type) {
		case *ast.UnaryExpr:
			return e.Op == token.NOT && equal == token.EQL && one(e.X, token.NEQ)
		case *ast.BinaryExpr:
			if e.Op == token.LAND && equal == token.EQL {
				return one(e.X, equal) || one(e.Y, equal)
			}
			return e.Op == equal && (is(e.X) && !l.own(e.Y) || is(e.Y) && !l.own(e.X))
		}
		return false
	}
	return slices.ContainsFunc(guards, func(e ast.Expr) bool { return one(e, token.EQL) })
}

// statement judges a call whose result nobody uses, so that it is there for its effect.
func (l *loop) statement(e ast.Expr) {
	call, ok := ast.Unparen(e).(*ast.CallExpr)
	if !ok {
		l.calls(e)
		return
	}
	for _, arg := range call.Args {
		l.calls(arg)
	}
	l.call(call, true)
}

// calls judges the calls within an expression.
func (l *loop) calls(n ast.Node) {
	ast.Inspect(n, func(n ast.Node) bool {
		if call, ok := n.(*ast.CallExpr); ok {
			l.call(call, false)
		}
		_, isFunc := n.(*ast.FuncLit)
		return !isFunc
	})
}

func (l *loop) call(call *ast.CallExpr, statement bool) {
	if l.TypesInfo.Types[call.Fun].IsType() {
		return
	}
	if fun, ok := ast.Unparen(call.Fun).(*ast.FuncLit); ok {
		l.inner++
		l.called++
		l.block(fun.Body.List, nil)
		l.inner--
		l.called--
		return
	}
	if name := l.builtin(call); name != "" {
		switch {
		case name == "delete" && !l.declares(l.object(call.Args[0])):
			l.changes()
		case name == "panic" && l.own(call.Args[0]):
			l.out("a panic")
		}
		return
	}
	fn := l.callee(call)
	if fn == nil {
		if name := l.source(call.Fun); statement || name == "yield" {
			l.out("the function " + name)
		}
		return
	}
	e := l.effectOf(fn, statement)
	if sel, ok := ast.Unparen(call.Fun).(*ast.SelectorExpr); ok && (e.local || isBuffer(l.TypesInfo.TypeOf(sel.X))) && l.own(sel.X) {
		return // it changes the entry alone
	}
	if e.what != "" {
		l.out(e.what)
	} else if statement {
		l.changes()
	}
}

func (l *loop) object(e ast.Expr) types.Object {
	if id := l.rootOf(e); id != nil {
		return l.TypesInfo.ObjectOf(id)
	}
	return nil
}

// findReads reports the use of a running total: it depends on the entries so far.
// Comparing it with a limit is fine.
func (l *loop) findReads() {
	l.inspect(l.Body, func(stack []ast.Node) {
		id, ok := stack[len(stack)-1].(*ast.Ident)
		if !ok || !l.totals[l.TypesInfo.Uses[id]] {
			return
		}
		if sel, ok := stack[len(stack)-2].(*ast.SelectorExpr); ok && l.own(sel.X) {
			return // the same field of an entry
		}
		for i := len(stack) - 2; i >= 0; i-- {
			switch n := stack[i].(type) {
			case *ast.IncDecStmt:
				return
			case *ast.IndexExpr:
				if assign, ok := stack[i-1].(*ast.AssignStmt); ok && n.Index == id && assign.Lhs[0] == n && !isMap(l.TypesInfo.TypeOf(n.X)) {
					return // judged as append
				}
			case *ast.AssignStmt:
				if n.Tok != token.DEFINE && len(n.Lhs) == 1 && l.variable(n.Lhs[0]) == l.TypesInfo.Uses[id] {
					return
				}
				l.out("the running total " + id.Name)
				return
			case *ast.BinaryExpr:
				switch n.Op {
				case token.LSS, token.GTR, token.LEQ, token.GEQ, token.EQL, token.NEQ:
					return
				}
			case ast.Stmt:
				l.out("the running total " + id.Name)
				return
			}
		}
	})
}
