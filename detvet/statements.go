package detvet

import (
	"go/ast"
	"go/token"
	"go/types"
)

// checkStatement reports what Go schedules or picks by itself, and operations on
// channels that can block.
func (c *checker) checkStatement(stack []ast.Node) {
	const wait = " can block the whole simulation: keep a queue in a field, and let a proc wait for a kernel.Signal"
	switch n := stack[len(stack)-1].(type) {
	case *ast.GoStmt:
		c.report(n, "goroutine", "the Go scheduler decides when a goroutine runs, and no seed repeats it: use Go of the node, or a timer")
	case *ast.SelectStmt:
		if !polls(n) {
			c.report(n, "select", "select blocks the simulation, or picks at random among the channels that are ready: let messages and timers call the node one at a time")
		}
	case *ast.SendStmt:
		if !inSelect(stack) {
			c.report(n, "blocking", "a send to a channel"+wait)
		}
	case *ast.UnaryExpr:
		if n.Op == token.ARROW && !inSelect(stack) {
			c.report(n, "blocking", "a receive from a channel"+wait)
		}
	case *ast.RangeStmt:
		if t := c.TypesInfo.TypeOf(n.X); t != nil {
			if _, ok := t.Underlying().(*types.Chan); ok {
				c.report(n, "blocking", "a loop over a channel"+wait)
			}
		}
	}
}

// polls reports a select that neither waits nor picks: one channel and a default.
func polls(s *ast.SelectStmt) bool {
	channels, fallback := 0, false
	for _, clause := range s.Body.List {
		if clause.(*ast.CommClause).Comm == nil {
			fallback = true
		} else {
			channels++
		}
	}
	return fallback && channels <= 1
}

// inSelect reports whether the last node of stack is the operation of a case of select,
// which is judged as a whole.
func inSelect(stack []ast.Node) bool {
	for i := len(stack) - 2; i >= 0; i-- {
		switch n := stack[i].(type) {
		case *ast.CommClause:
			return n.Comm == stack[i+1]
		case *ast.BlockStmt, *ast.CallExpr, *ast.FuncLit:
			return false
		}
	}
	return false
}

// checkSync reports a call of Sync on a file whose error nobody sees.
func (c *checker) checkSync(stack []ast.Node) {
	const why = " without a look at the error loses acknowledged data when the disk fails: handle the error before you respond, or stop the program"
	call, ok := stack[len(stack)-1].(*ast.CallExpr)
	if !ok || len(stack) < 2 {
		return
	}
	fn := c.callee(call)
	if fn == nil || fn.Signature().Recv() == nil || !isFile(fn.Signature().Recv().Type()) {
		return
	}
	switch fn.Name() {
	case "Sync", "SyncDir":
		if results := fn.Signature().Results(); results.Len() == 1 && dropsResult(stack[len(stack)-2]) {
			c.report(call, "sync-error", fn.Name()+why)
		}
	case "SyncThen":
		if len(call.Args) != 1 {
			return
		}
		if done, ok := ast.Unparen(call.Args[0]).(*ast.FuncLit); ok && c.ignoresFirst(done) {
			c.report(call, "sync-error", fn.Name()+why)
		}
	}
}

func dropsResult(parent ast.Node) bool {
	switch parent := parent.(type) {
	case *ast.ExprStmt, *ast.DeferStmt:
		return true
	case *ast.AssignStmt:
		id, ok := parent.Lhs[0].(*ast.Ident)
		return ok && id.Name == "_"
	}
	return false
}

// isFile reports a type that writes bytes, or is of package simdisk: other things have
// a method Sync too, such as loggers.
func isFile(t types.Type) bool {
	if isNamed(t, repository+"simdisk", "File") || isNamed(t, repository+"simdisk", "Volume") {
		return true
	}
	for _, name := range []string{"Write", "WriteAt", "Append"} {
		obj, _, _ := types.LookupFieldOrMethod(t, true, nil, name)
		if fn, ok := obj.(*types.Func); ok && fn.Signature().Params().Len() > 0 {
			if s, ok := fn.Signature().Params().At(0).Type().Underlying().(*types.Slice); ok && types.Identical(s.Elem(), types.Typ[types.Byte]) {
				return true
			}
		}
	}
	return false
}

// ignoresFirst reports whether a function never reads its first parameter.
func (c *checker) ignoresFirst(fn *ast.FuncLit) bool {
	if fn.Type.Params.NumFields() == 0 {
		return false
	}
	names := fn.Type.Params.List[0].Names
	return len(names) == 0 || !c.mentions(fn.Body, c.TypesInfo.Defs[names[0]])
}

func (c *checker) mentions(n ast.Node, obj types.Object) bool {
	return obj != nil && contains(n, func(id *ast.Ident) bool { return c.TypesInfo.Uses[id] == obj })
}
