package mutate

import (
	"fmt"
	"go/ast"
	"go/token"
	"go/types"
	"slices"
	"strings"
)

// mutate adds the mutants of one node. stack has the nodes around it, and is not empty.
func (w *walker) mutate(n ast.Node, stack []ast.Node) {
	if s, ok := n.(ast.Stmt); ok && isInList(s, stack) {
		w.leaveOutStatement(s)
	}
	switch n := n.(type) {
	case *ast.IfStmt:
		w.leaveOutGuard(n)
	case *ast.SwitchStmt:
		w.leaveOutCases(n)
	case *ast.CallExpr:
		w.leaveOutCheckedCall(n, stack[len(stack)-1])
	case *ast.BinaryExpr:
		w.shiftComparison(n)
		w.shrinkMajority(n, stack)
	case *ast.IndexExpr:
		w.shiftMedian(n)
	}
}

// leaveOutStatement leaves out a call, an operation on a channel, or a store that outlives its function's variables.
func (w *walker) leaveOutStatement(s ast.Stmt) {
	op, matters := CallLeftOut, "true"
	switch s := s.(type) {
	case *ast.ExprStmt:
		op = w.operatorOfCall(s.X)
	case *ast.DeferStmt:
		op = w.operatorOfCall(s.Call)
	case *ast.GoStmt, *ast.SendStmt:
	case *ast.IncDecStmt:
		op = w.operatorOfStore(s.X)
	case *ast.AssignStmt:
		if discardsCall(s) {
			op = w.operatorOfCall(s.Rhs[0])
			break
		}
		op, matters = w.operatorOfStore(s.Lhs...), w.changes(s)
	default:
		return
	}
	if op != "" {
		w.wrap(s, fmt.Sprintf("if !faultlineAt(%d, %s) { ", w.add(op, s, ""), matters), " }")
	}
}

// operatorOfCall returns "" for a call that must stay. Half of a pair of Lock and Unlock is a mistake that any run shows.
func (w *walker) operatorOfCall(e ast.Expr) Operator {
	switch name := w.calleeName(e); {
	case slices.Contains([]string{"panic", "recover", "Lock", "Unlock", "RLock", "RUnlock"}, name):
		return ""
	case strings.HasPrefix(name, "Sync"), strings.HasPrefix(name, "sync"), strings.EqualFold(name, "fsync"), strings.EqualFold(name, "fdatasync"):
		return SyncLeftOut
	}
	return CallLeftOut
}

// operatorOfStore returns "" unless the statement assigns to a field, an element or a package variable.
func (w *walker) operatorOfStore(targets ...ast.Expr) Operator {
	if slices.ContainsFunc(targets, func(e ast.Expr) bool { return !w.isLocal(e) }) {
		return StoreLeftOut
	}
	return ""
}

// changes returns a condition that holds if an assignment changes its target. It is "true" unless that is free to evaluate.
func (w *walker) changes(s *ast.AssignStmt) string {
	if s.Tok != token.ASSIGN || len(s.Lhs) > 1 || !w.isPlainValue(s.Lhs[0]) || !w.isPlainValue(s.Rhs[0]) {
		return "true"
	}
	return fmt.Sprintf("(%s) != (%s)", types.ExprString(s.Lhs[0]), types.ExprString(s.Rhs[0]))
}

// leaveOutCheckedCall leaves out a call whose only result is an error that the code looks at. The call seems to succeed.
func (w *walker) leaveOutCheckedCall(call *ast.CallExpr, parent ast.Node) {
	switch parent := parent.(type) {
	case *ast.AssignStmt:
		if discardsCall(parent) || !slices.Contains(parent.Rhs, ast.Expr(call)) || w.operatorOfStore(parent.Lhs...) != "" {
			return
		}
	case *ast.ReturnStmt, *ast.BinaryExpr:
	default:
		return
	}
	op := w.operatorOfCall(call)
	if op == "" || !w.isError(call) || w.makesError(call) {
		return
	}
	n := w.add(op, call, "error(nil)")
	w.declare(fmt.Sprintf("var faultlineError%d faultlineError;", n))
	w.wrap(call, fmt.Sprintf("faultlineTake(&faultlineError%d, faultlineOn(%[1]d) || faultlineKeep(&faultlineError%[1]d, ", n), "))")
}

// leaveOutGuard mutates the condition of an if statement. A guard either turns something away, and then the mutant never
// takes the branch. Or it protects its branch, and then the mutant always takes it.
func (w *walker) leaveOutGuard(s *ast.IfStmt) {
	if !w.isPlainCondition(s.Cond) {
		return
	}
	turnsAway := w.endsInJump(s.Body)
	switch {
	case w.findsError(s.Cond):
		w.never(ErrorIgnored, s.Cond)
		return
	case turnsAway:
		for _, reason := range operandsOf(s.Cond, token.LOR) {
			w.never(w.operatorOfReason(reason), reason)
		}
	case s.Else != nil:
		w.never(BranchLeftOut, s.Cond)
	}
	demands := operandsOf(s.Cond, token.LAND)
	if len(demands) == 1 && (turnsAway || s.Else != nil) {
		return
	}
	for _, demand := range demands {
		if !w.testsPresence(demand) { // without that test the branch only panics
			w.always(demand)
		}
	}
}

func (w *walker) operatorOfReason(reason ast.Expr) Operator {
	if w.findsError(reason) {
		return ErrorIgnored
	}
	return GuardLeftOut
}

// leaveOutCases mutates a switch that stands for a chain of if statements.
func (w *walker) leaveOutCases(s *ast.SwitchStmt) {
	if s.Tag != nil {
		return
	}
	for _, clause := range s.Body.List {
		for _, condition := range clause.(*ast.CaseClause).List {
			if w.findsError(condition) {
				w.never(ErrorIgnored, condition)
			} else {
				w.never(BranchLeftOut, condition)
			}
		}
	}
}

// never makes a condition false. A run reaches that mutant only if the condition holds.
func (w *walker) never(op Operator, condition ast.Expr) {
	if w.isPlainCondition(condition) {
		w.wrap(condition, "((", fmt.Sprintf(") && !faultlineOn(%d))", w.add(op, condition, "false")))
	}
}

// always makes a condition true. A run reaches that mutant only if the condition does not hold.
func (w *walker) always(condition ast.Expr) {
	if w.isPlainCondition(condition) {
		w.wrap(condition, "((", fmt.Sprintf(") || faultlineOn(%d))", w.add(GuardLeftOut, condition, "true")))
	}
}

// comparisons has the helper of each comparison, and the operator that differs from it for equal operands.
var comparisons = map[token.Token]struct {
	helper  string
	shifted token.Token
}{
	token.LSS: {"Less", token.LEQ},
	token.LEQ: {"AtMost", token.LSS},
	token.GTR: {"Greater", token.GEQ},
	token.GEQ: {"AtLeast", token.GTR},
}

// shiftComparison moves the boundary of a comparison of integers by one.
func (w *walker) shiftComparison(e *ast.BinaryExpr) {
	c, isOrdering := comparisons[e.Op]
	integer := w.integerType(e.X)
	if !isOrdering || integer == nil || !w.isPlainCondition(e) || hasShift(e) {
		return
	}
	kind := "Int"
	if integer.Info()&types.IsUnsigned != 0 {
		kind = "Uint"
	}
	op := OffByOne
	if e.Op == token.GTR && isFraction(e.Y) || e.Op == token.LEQ && isFraction(e.Y) {
		op = SmallQuorum
	}
	afterOperator := e.OpPos + token.Pos(len(e.Op.String()))
	n := w.add(op, e, w.text(e.Pos(), e.OpPos)+c.shifted.String()+w.text(afterOperator, e.End()))
	w.wrap(e, fmt.Sprintf("faultline%s%s(%d, faultline%[2]s(", c.helper, kind, n), "))")
	w.replace(e.OpPos, afterOperator, "), faultline"+kind+"(")
}

// shrinkMajority takes the 1 out of a sum such as n/2 + 1.
func (w *walker) shrinkMajority(e *ast.BinaryExpr, stack []ast.Node) {
	fraction, one := e.X, e.Y
	if isOne(fraction) {
		fraction, one = one, fraction
	}
	integer := w.integerType(e)
	if e.Op != token.ADD || !isOne(one) || !isFraction(fraction) || integer == nil || !w.mayVary(e, stack) {
		return
	}
	n := w.add(SmallQuorum, e, w.text(fraction.Pos(), fraction.End()))
	w.wrap(one, "(", fmt.Sprintf(" - %s(faultlineOne(%d)))", types.Default(integer), n))
}

// shiftMedian takes a neighbor of an element such as sorted[n/2]. The order of the list decides which of the two is the
// one that too few servers have.
func (w *walker) shiftMedian(e *ast.IndexExpr) {
	if !isFraction(e.Index) || !w.hasType(e.Index, types.Int) || w.isConstant(e.Index) {
		return
	}
	index := w.text(e.Index.Pos(), e.Index.End())
	above, below := w.add(OffByOne, e.Index, index+" + 1"), w.add(OffByOne, e.Index, index+" - 1")
	w.wrap(e.Index, "", fmt.Sprintf(" + faultlineOne(%d) - faultlineOne(%d)", above, below))
}
