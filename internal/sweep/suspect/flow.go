package suspect

import (
	"go/ast"
	"go/token"
	"go/types"
	"slices"
)

// flow is a walk over a file that notes what each value depends on.
type flow struct {
	*source
	stack []ast.Node // from the file to the node that is visited
}

// find fills hazards and from.
func (s *source) find() {
	f := &flow{source: s}
	for _, file := range s.files {
		ast.Inspect(file, func(n ast.Node) bool {
			if n == nil {
				f.stack = f.stack[:len(f.stack)-1]
				return true
			}
			f.stack = append(f.stack, n)
			f.visit(n)
			return true
		})
	}
}

// hazard returns the hazard that a node is, or nil.
func (f *flow) hazard(n ast.Node) *hazard {
	h, seen := f.found[n]
	if !seen {
		h = f.hazardOf(n)
		f.found[n] = h
		if h != nil {
			if f.inPackageVar() && h.class == EachRun {
				h.class = EachBuild
			}
			f.hazards = append(f.hazards, h)
		}
	}
	return h
}

// inPackageVar reports whether the walk is in the first value of a package variable, which a
// process computes once.
func (f *flow) inPackageVar() bool {
	return !slices.ContainsFunc(f.stack, func(n ast.Node) bool {
		switch n.(type) {
		case *ast.FuncDecl, *ast.FuncLit:
			return true
		}
		return false
	})
}

func (f *flow) visit(n ast.Node) {
	f.hazard(n)
	switch n := n.(type) {
	case *ast.AssignStmt:
		for i, to := range n.Lhs {
			from := n.Rhs[0]
			if len(n.Rhs) == len(n.Lhs) {
				from = n.Rhs[i]
			}
			f.assign(n, to, f.mentions(from))
		}
	case *ast.IncDecStmt:
		f.assign(n, n.X, nil)
	case *ast.ValueSpec:
		for i, name := range n.Names {
			if i < len(n.Values) {
				f.add(f.info.Defs[name], f.mentions(n.Values[i]))
			}
		}
	case *ast.RangeStmt:
		uses := f.mentions(n.X)
		if h := f.hazard(n); h != nil {
			uses = append(uses, use{what: h})
		}
		for _, e := range []ast.Expr{n.Key, n.Value} {
			if e != nil {
				f.add(f.target(e), uses)
			}
		}
	case *ast.KeyValueExpr:
		if id, ok := n.Key.(*ast.Ident); ok {
			f.add(f.info.Uses[id], f.mentions(n.Value))
		}
	case *ast.ReturnStmt:
		if fn := f.function(); fn != nil {
			for _, e := range n.Results {
				f.add(fn, f.mentions(e))
			}
			f.add(fn, guards(f, f.stack))
		}
	case *ast.SendStmt:
		f.add(f.target(n.Chan), append(f.mentions(n.Value), guards(f, f.stack)...))
	case *ast.CallExpr:
		f.call(n)
	}
}

// assign notes what a statement sets a variable or field to.
func (f *flow) assign(stmt ast.Stmt, to ast.Expr, from []use) {
	obj := f.target(to)
	f.add(obj, append(from, guards(f, f.stack)...))
	if index, ok := to.(*ast.IndexExpr); ok {
		f.add(obj, f.mentions(index.Index))
	}
	if a, ok := stmt.(*ast.AssignStmt); !ok || a.Tok != token.DEFINE {
		f.writes(stmt, to)
	}
}

// writes notes a package variable that changes. It outlives the run.
func (f *flow) writes(at ast.Node, e ast.Expr) {
	v, ok := f.root(e).(*types.Var)
	if !ok || v.Pkg() == nil || v.Parent() != v.Pkg().Scope() || f.inPackageVar() {
		return
	}
	h := &hazard{at: f.fset.Position(at.Pos()), class: Later, why: "the package variable " + v.Name() + " is written, and outlives a run"}
	f.hazards = append(f.hazards, h)
	f.add(v, []use{{what: h}})
}

// changing are methods that change a value of a type which is not known, such as those of
// package sync/atomic.
var changing = []string{"Add", "Store", "Swap", "CompareAndSwap", "LoadOrStore", "LoadAndDelete", "Delete", "Set", "Put", "Push", "Inc", "Do", "Write", "WriteString", "Append", "Reset"}

// call notes what the parameters of a function are, and package variables that a call changes.
func (f *flow) call(n *ast.CallExpr) {
	fun := n.Fun
	if sel, ok := fun.(*ast.SelectorExpr); ok {
		if slices.Contains(changing, sel.Sel.Name) {
			f.writes(n, sel.X)
		}
		fun = sel.Sel
	}
	id, ok := fun.(*ast.Ident)
	if !ok {
		return
	}
	if (id.Name == "delete" || id.Name == "clear" || id.Name == "copy") && len(n.Args) > 0 {
		f.writes(n, n.Args[0])
	}
	fn, _ := f.info.Uses[id].(*types.Func)
	for i, arg := range n.Args {
		if addr, ok := arg.(*ast.UnaryExpr); ok && addr.Op == token.AND {
			f.writes(n, addr.X)
		}
		if fn != nil && i < fn.Signature().Params().Len() {
			f.add(fn.Signature().Params().At(i), f.mentions(arg))
		}
	}
}

func (f *flow) add(obj types.Object, uses []use) {
	if obj != nil {
		f.from[obj] = append(f.from[obj], uses...)
	}
}

// function returns the declared function that the walk is in.
func (f *flow) function() types.Object {
	for _, n := range f.stack {
		if fn, ok := n.(*ast.FuncDecl); ok {
			return f.info.Defs[fn.Name]
		}
	}
	return nil
}

// target returns the field or variable that an expression stands for: f for x.f[i].
func (s *source) target(e ast.Expr) types.Object {
	switch e := operand(e).(type) {
	case *ast.Ident:
		return s.info.ObjectOf(e)
	case *ast.SelectorExpr:
		return s.info.ObjectOf(e.Sel)
	}
	return nil
}

// root returns the variable that an expression begins with: x for x.f[i].
func (s *source) root(e ast.Expr) types.Object {
	switch e := operand(e).(type) {
	case *ast.Ident:
		return s.info.ObjectOf(e)
	case *ast.SelectorExpr:
		return s.root(e.X)
	case *ast.SliceExpr:
		return s.root(e.X)
	}
	return nil
}

// operand removes indexes, dereferences and parentheses: x.f for (*x.f)[i].
func operand(e ast.Expr) ast.Expr {
	switch x := e.(type) {
	case *ast.IndexExpr:
		return operand(x.X)
	case *ast.StarExpr:
		return operand(x.X)
	case *ast.ParenExpr:
		return operand(x.X)
	}
	return e
}

// mentions returns the objects and hazards in an expression, without those in functions that
// it defines.
func (f *flow) mentions(n ast.Node) []use {
	var uses []use
	ast.Inspect(n, func(n ast.Node) bool {
		if n == nil {
			return false
		}
		if h := f.hazard(n); h != nil {
			uses = append(uses, use{what: h})
		}
		switch n := n.(type) {
		case *ast.FuncLit:
			return false
		case *ast.SelectorExpr:
			if obj := f.info.Uses[n.Sel]; obj != nil {
				uses = append(uses, use{what: obj})
				if fn, ok := obj.(*types.Func); ok && fn.Signature().Recv() != nil && types.IsInterface(fn.Signature().Recv().Type()) {
					for _, m := range f.methods[fn.Name()] {
						uses = append(uses, use{m, 1})
					}
				}
				for _, u := range f.mentions(n.X) {
					u.far++ // the field says more than what has it
					uses = append(uses, u)
				}
				return false
			}
		case *ast.Ident:
			if obj := f.info.ObjectOf(n); obj != nil {
				uses = append(uses, use{what: obj})
			}
		}
		return true
	})
	return uses
}

// guards returns what decides whether the last node of stack runs, how often, and when.
func guards(f *flow, stack []ast.Node) []use {
	var uses []use
	far := 0
	for i := len(stack) - 2; i >= 0; i-- {
		var conditions []ast.Node
		switch n := stack[i].(type) {
		case *ast.IfStmt:
			conditions = []ast.Node{n.Cond}
		case *ast.ForStmt:
			if n.Cond != nil {
				conditions = []ast.Node{n.Cond}
			}
		case *ast.RangeStmt:
			conditions = []ast.Node{n.X}
		case *ast.SwitchStmt:
			if n.Tag != nil {
				conditions = []ast.Node{n.Tag}
			}
		case *ast.CaseClause:
			for _, e := range n.List {
				conditions = append(conditions, e)
			}
		case *ast.BlockStmt:
			conditions = exits(n, stack[i+1])
		case *ast.FuncLit:
			far++
		}
		switch stack[i].(type) {
		case *ast.RangeStmt, *ast.GoStmt, *ast.SelectStmt:
			if h := f.hazard(stack[i]); h != nil {
				uses = append(uses, use{h, far})
			}
		}
		for _, c := range conditions {
			for _, u := range f.mentions(c) {
				uses = append(uses, use{u.what, u.far + far + 1})
			}
		}
	}
	return uses
}

// exits returns the conditions under which a block ends before a statement.
func exits(block *ast.BlockStmt, before ast.Node) []ast.Node {
	var out []ast.Node
	for _, stmt := range block.List {
		if stmt == before {
			break
		}
		check, ok := stmt.(*ast.IfStmt)
		if !ok || len(check.Body.List) == 0 {
			continue
		}
		switch check.Body.List[len(check.Body.List)-1].(type) {
		case *ast.ReturnStmt, *ast.BranchStmt:
			out = append(out, check.Cond)
		}
	}
	return out
}

// usedAt returns what the statement at a line depends on.
func (s *source) usedAt(file string, line int) []use {
	f := &flow{source: s}
	var best []ast.Node
	for _, parsed := range s.files {
		if s.fset.Position(parsed.Pos()).Filename != file {
			continue
		}
		var stack []ast.Node
		ast.Inspect(parsed, func(n ast.Node) bool {
			if n == nil {
				stack = stack[:len(stack)-1]
				return true
			}
			stack = append(stack, n)
			switch n.(type) {
			case *ast.BlockStmt:
			case ast.Stmt:
				if s.fset.Position(n.Pos()).Line <= line && line <= s.fset.Position(n.End()).Line {
					best = slices.Clone(stack)
				}
			}
			return true
		})
	}
	if best == nil {
		return nil
	}
	uses := guards(f, best)
	switch n := best[len(best)-1].(type) {
	case *ast.IfStmt, *ast.ForStmt, *ast.SwitchStmt, *ast.RangeStmt, *ast.SelectStmt:
		return append(uses, f.heads(n)...)
	default:
		return append(uses, f.mentions(n)...)
	}
}

// heads returns what is mentioned in a statement outside of its blocks.
func (f *flow) heads(n ast.Node) []use {
	var uses []use
	ast.Inspect(n, func(part ast.Node) bool {
		switch part := part.(type) {
		case *ast.BlockStmt:
			return false
		case ast.Expr:
			uses = append(uses, f.mentions(part)...)
			return false
		}
		return true
	})
	return uses
}

// nextTo returns the hazards in the declared function around a line.
func (s *source) nextTo(file string, line int) []*hazard {
	var out []*hazard
	for _, parsed := range s.files {
		if s.fset.Position(parsed.Pos()).Filename != file {
			continue
		}
		for _, decl := range parsed.Decls {
			from, to := s.fset.Position(decl.Pos()).Line, s.fset.Position(decl.End()).Line
			if _, ok := decl.(*ast.FuncDecl); !ok || line < from || to < line {
				continue
			}
			for _, h := range s.hazards {
				if h.at.Filename == file && from <= h.at.Line && h.at.Line <= to {
					out = append(out, h)
				}
			}
		}
	}
	return out
}
