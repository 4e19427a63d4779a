package detvet

import (
	"go/ast"
	"go/token"
	"go/types"
	"slices"
	"strings"
)

// effect is what a call does that shows when it happened relative to others.
type effect struct {
	what  string // such as "Send"; "" for none
	local bool   // it only changes what the method is called on
}

// telling are the first words of the names of methods whose calls show their order.
var telling = []string{
	"Send", "Write", "Print", "Fprint", "Append", "Encode", "Log", "Record", "Emit", "Push", "Enqueue", "Publish", "Propose",
	"Deliver", "Broadcast", "Call", "Invoke", "Buggify", "Point", "Submit", "Sync", "Create", "Remove", "Rename", "Open",
	"AfterFunc", "NewTimer", "Reset", "Go", "Sleep", "Await", "Recv", "Wait",
}

// quiet are the names of methods that can be called in any order although they are there
// for their effect.
var quiet = []string{"Add", "Delete", "Stop", "Close", "Store", "Lock", "Unlock", "RLock", "RUnlock", "Done", "Helper"}

// effectOf says how a call of a function shows its order. statement means that its result
// is not used.
func (c *checker) effectOf(fn *types.Func, statement bool) effect {
	fn = fn.Origin()
	if decl := c.decls[fn]; decl != nil {
		if e, ok := c.effects[fn]; ok {
			return e
		}
		c.effects[fn] = effect{} // for recursive functions
		e := c.effectIn(decl)
		c.effects[fn] = e
		return e
	}
	if fn.Pkg() == nil {
		return effect{}
	}
	begins := slices.ContainsFunc(telling, func(s string) bool {
		rest, ok := strings.CutPrefix(fn.Name(), s)
		return ok && (rest == "" || rest == "f" || rest == "ln" || rest[0] >= 'A' && rest[0] <= 'Z') // not Calls
	})
	recv := fn.Signature().Recv()
	switch path := fn.Pkg().Path(); {
	case recv == nil:
		writes := begins && slices.Contains([]string{"fmt", "log", "log/slog", "io", "encoding/binary", "container/heap"}, path) && !strings.HasPrefix(fn.Name(), "Append")
		if writes || strings.HasPrefix(path, repository) && begins {
			return effect{what: fn.Pkg().Name() + "." + fn.Name()}
		}
		return effect{}
	case strings.HasPrefix(path, "math/rand"):
		return effect{what: "a random draw"}
	case path == "time" || path == "sync" || path == "sync/atomic" || path == "reflect":
		return effect{}
	case begins || statement && !slices.Contains(quiet, fn.Name()):
		return effect{what: fn.Name()}
	}
	return effect{}
}

// effectIn looks for effects in the body of a function of the package.
func (c *checker) effectIn(decl *ast.FuncDecl) effect {
	var found effect
	c.inspect(decl.Body, func(stack []ast.Node) {
		if found.what != "" && !found.local {
			return
		}
		switch n := stack[len(stack)-1].(type) {
		case *ast.CallExpr:
			fn := c.callee(n)
			if fn == nil {
				return
			}
			_, statement := stack[max(len(stack)-2, 0)].(*ast.ExprStmt)
			e := c.effectOf(fn, statement)
			if sel, ok := ast.Unparen(n.Fun).(*ast.SelectorExpr); ok && c.within(decl, sel.X) && (e.local || isBuffer(c.TypesInfo.TypeOf(sel.X))) {
				return // it writes to a value of its own
			}
			if e.what != "" {
				found = effect{what: e.what, local: e.local}
				if !strings.Contains(e.what, " ") {
					found.what += " through " + decl.Name.Name
				}
			}
		case *ast.SendStmt:
			found = effect{what: "a channel through " + decl.Name.Name}
		case *ast.AssignStmt:
			if found.what == "" && c.keepsOrder(decl, n) {
				found = effect{what: c.source(n.Lhs[0]) + " through " + decl.Name.Name, local: true}
			}
		}
	})
	return found
}

// within reports whether an expression is of a variable that the body of a function
// declares.
func (c *checker) within(decl *ast.FuncDecl, e ast.Expr) bool {
	id := c.rootOf(e)
	if id == nil {
		return false
	}
	obj := c.TypesInfo.ObjectOf(id)
	return obj != nil && decl.Body.Pos() <= obj.Pos() && obj.Pos() < decl.Body.End()
}

// isBuffer reports a type that holds what is written in memory.
func isBuffer(t types.Type) bool {
	if t == nil || isNamed(t, "strings", "Builder") || isNamed(t, "bytes", "Buffer") {
		return t != nil
	}
	if p, ok := types.Unalias(t).(*types.Pointer); ok {
		t = p.Elem()
	}
	named, ok := types.Unalias(t).(*types.Named)
	return ok && named.Obj().Pkg() != nil && strings.HasPrefix(named.Obj().Pkg().Path()+"/", "hash/")
}

// keepsOrder reports an assignment that appends to a field or package variable, or sets
// it to a parameter, so that the last call wins.
func (c *checker) keepsOrder(decl *ast.FuncDecl, s *ast.AssignStmt) bool {
	if s.Tok != token.ASSIGN || len(s.Lhs) != 1 {
		return false
	}
	if _, ok := s.Lhs[0].(*ast.SelectorExpr); !ok || c.within(decl, s.Lhs[0]) {
		return false
	}
	if call, ok := s.Rhs[0].(*ast.CallExpr); ok {
		id, ok := call.Fun.(*ast.Ident)
		return ok && id.Name == "append" && c.source(call.Args[0]) == c.source(s.Lhs[0])
	}
	id, ok := s.Rhs[0].(*ast.Ident)
	return ok && slices.ContainsFunc(decl.Type.Params.List, func(param *ast.Field) bool {
		return slices.ContainsFunc(param.Names, func(name *ast.Ident) bool { return c.TypesInfo.Uses[id] == c.TypesInfo.Defs[name] })
	})
}
