package mutate

import (
	"go/ast"
	"go/token"
	"go/types"
	"slices"

	"golang.org/x/tools/go/types/typeutil"
)

// This file has the questions that the operators ask about expressions and statements.

const (
	library    = "github.com/hmdsefi/faultline/faultline"
	assertions = "github.com/antithesishq/antithesis-sdk-go/assert"
)

// callee returns what an expression calls. It returns nil if that is no call, or has no name.
func (w *walker) callee(e ast.Expr) types.Object {
	if call, ok := ast.Unparen(e).(*ast.CallExpr); ok {
		return typeutil.Callee(w.info, call)
	}
	return nil
}

func (w *walker) calleeName(e ast.Expr) string {
	if callee := w.callee(e); callee != nil {
		return callee.Name()
	}
	return ""
}

func (w *walker) callsPackage(e ast.Expr, paths ...string) bool {
	callee := w.callee(e)
	return callee != nil && callee.Pkg() != nil && slices.Contains(paths, callee.Pkg().Path())
}

func (w *walker) isAssertion(e ast.Expr) bool { return w.callsPackage(e, assertions) }

// makesError reports whether a call only constructs an error, or converts a value to one.
func (w *walker) makesError(call *ast.CallExpr) bool {
	return w.callsPackage(call, "errors", "fmt") || w.info.Types[call.Fun].IsType()
}

func (w *walker) isError(e ast.Expr) bool {
	t := w.info.TypeOf(e)
	return t != nil && types.Identical(t, types.Universe.Lookup("error").Type())
}

// findsError reports whether a condition is such as err != nil.
func (w *walker) findsError(condition ast.Expr) bool {
	e, ok := ast.Unparen(condition).(*ast.BinaryExpr)
	return ok && e.Op == token.NEQ && w.isError(e.X) && w.info.Types[e.Y].IsNil()
}

// testsPresence reports whether a condition is such as p != nil.
func (w *walker) testsPresence(condition ast.Expr) bool {
	e, ok := ast.Unparen(condition).(*ast.BinaryExpr)
	return ok && e.Op == token.NEQ && w.info.Types[e.Y].IsNil()
}

func (w *walker) isConstant(e ast.Expr) bool { return w.info.Types[e].Value != nil }

func (w *walker) hasType(e ast.Expr, kind types.BasicKind) bool {
	t := w.info.TypeOf(e)
	return t != nil && types.Identical(types.Default(t), types.Typ[kind])
}

// isPlainCondition reports whether a switch can be combined with a condition.
func (w *walker) isPlainCondition(e ast.Expr) bool {
	return w.hasType(e, types.Bool) && !w.isConstant(e)
}

// integerType returns the underlying type of an integer, or nil for other expressions.
func (w *walker) integerType(e ast.Expr) *types.Basic {
	if t := w.info.TypeOf(e); t != nil {
		if basic, ok := t.Underlying().(*types.Basic); ok && basic.Info()&types.IsInteger != 0 {
			return basic
		}
	}
	return nil
}

// mayVary reports whether a sum of a predeclared type can get an operand that is no constant.
func (w *walker) mayVary(e ast.Expr, stack []ast.Node) bool {
	if _, isPredeclared := types.Unalias(w.info.TypeOf(e)).(*types.Basic); !isPredeclared {
		return false
	}
	if !w.isConstant(e) {
		return true
	}
	// A constant takes its type from the expression around it, and an index in a literal must stay a constant.
	switch parent := stack[len(stack)-1].(type) {
	case *ast.BinaryExpr:
		_, isOrdering := comparisons[parent.Op]
		return (isOrdering || parent.Op == token.EQL || parent.Op == token.NEQ) && !w.isConstant(parent)
	case *ast.ReturnStmt, *ast.AssignStmt:
		return true
	}
	return false
}

// isLocal reports whether an expression names a variable of a function, or none.
func (w *walker) isLocal(e ast.Expr) bool {
	name, ok := ast.Unparen(e).(*ast.Ident)
	if !ok {
		return false
	}
	v, ok := w.info.ObjectOf(name).(*types.Var)
	return !ok || v.Kind() != types.PackageVar
}

// isPlainValue reports whether an expression is an integer or a boolean that can be read once more without any effect.
func (w *walker) isPlainValue(e ast.Expr) bool {
	t := w.info.TypeOf(e)
	if t == nil {
		return false
	}
	basic, ok := t.Underlying().(*types.Basic)
	return ok && basic.Info()&(types.IsInteger|types.IsBoolean) != 0 && isPath(e)
}

// isPath reports whether an expression is a literal, a name, or a field of such a path.
func isPath(e ast.Expr) bool {
	switch e := e.(type) {
	case *ast.Ident, *ast.BasicLit:
		return true
	case *ast.SelectorExpr:
		return isPath(e.X)
	}
	return false
}

// endsInJump reports whether the statements after a block do not follow it.
func (w *walker) endsInJump(b *ast.BlockStmt) bool {
	if len(b.List) == 0 {
		return false
	}
	switch last := b.List[len(b.List)-1].(type) {
	case *ast.ReturnStmt, *ast.BranchStmt:
		return true
	case *ast.ExprStmt:
		return w.calleeName(last.X) == "panic"
	}
	return false
}

// discardsCall reports whether an assignment is such as _ = f.Sync().
func discardsCall(s *ast.AssignStmt) bool {
	_, isCall := s.Rhs[0].(*ast.CallExpr)
	isKept := func(e ast.Expr) bool { return types.ExprString(e) != "_" }
	return isCall && len(s.Rhs) == 1 && !slices.ContainsFunc(s.Lhs, isKept)
}

// operandsOf splits a chain such as a && b && c.
func operandsOf(e ast.Expr, op token.Token) []ast.Expr {
	if chain, ok := ast.Unparen(e).(*ast.BinaryExpr); ok && chain.Op == op {
		return append(operandsOf(chain.X, op), operandsOf(chain.Y, op)...)
	}
	return []ast.Expr{e}
}

func isLiteral(e ast.Expr, values ...string) bool {
	literal, ok := ast.Unparen(e).(*ast.BasicLit)
	return ok && slices.Contains(values, literal.Value)
}

func isOne(e ast.Expr) bool { return isLiteral(e, "1") }

// isFraction reports whether an expression counts halves or thirds, as quorums do.
func isFraction(e ast.Expr) bool {
	quotient, ok := ast.Unparen(e).(*ast.BinaryExpr)
	return ok && quotient.Op == token.QUO && isLiteral(quotient.Y, "2", "3")
}

// hasShift reports whether an expression has a shift. The type of 1<<n depends on the expression around it.
func hasShift(e ast.Expr) bool {
	for n := range ast.Preorder(e) {
		if shift, ok := n.(*ast.BinaryExpr); ok && (shift.Op == token.SHL || shift.Op == token.SHR) {
			return true
		}
	}
	return false
}
