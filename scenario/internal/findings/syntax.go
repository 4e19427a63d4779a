package findings

import (
	"go/ast"
	"go/parser"
	"go/token"
	"slices"

	"github.com/hmdsefi/faultline/internal/runner/source"
)

// This file reads the user's source to choose among the lines of one stack. No verdict and no
// accepted entry depends on it.

// statement is the statement at a line.
type statement struct {
	ast.Stmt
	next     ast.Stmt      // follows it in its block; may be nil
	function *ast.FuncType // has the signature of the function around it
}

// statementAt returns the innermost statement of a block that has a line. The result is zero if the
// source cannot be read.
func statementAt(place string) (found statement) {
	files := token.NewFileSet()
	file, err := parser.ParseFile(files, source.PathOf(place), nil, parser.SkipObjectResolution)
	if err != nil {
		return found
	}
	line := source.NumberIn(place)
	hasLine := func(n ast.Node) bool {
		return n != nil && files.Position(n.Pos()).Line <= line && line <= files.Position(n.End()).Line
	}
	var function *ast.FuncType
	ast.Inspect(file, func(n ast.Node) bool {
		if !hasLine(n) {
			return false
		}
		var block []ast.Stmt
		switch n := n.(type) {
		case *ast.FuncDecl:
			function = n.Type
		case *ast.FuncLit:
			function = n.Type
		case *ast.BlockStmt:
			block = n.List
		case *ast.CaseClause:
			block = n.Body
		case *ast.CommClause:
			block = n.Body
		}
		if i := slices.IndexFunc(block, func(s ast.Stmt) bool { return hasLine(s) }); i >= 0 {
			found = statement{Stmt: block[i], function: function}
			if i+1 < len(block) {
				found.next = block[i+1]
			}
		}
		return true
	})
	return found
}

// firstToKeepError returns the index of the innermost line that does not plainly return the error
// of its call. It returns 0 if all lines do.
func firstToKeepError(stack []string) int {
	return max(slices.IndexFunc(stack, func(place string) bool { return !statementAt(place).returnsError() }), 0)
}

// returnsError reports whether a statement returns the result of its call, or assigns an error that
// is returned right away.
func (s statement) returnsError() bool {
	first, then := s.Stmt, s.next
	if check, ok := first.(*ast.IfStmt); ok {
		first, then = check.Init, check
	}
	switch first := first.(type) {
	case *ast.ReturnStmt:
		return true
	case *ast.AssignStmt:
		err, ok := first.Lhs[len(first.Lhs)-1].(*ast.Ident)
		return ok && passesOn(then, err.Name)
	}
	return false
}

// passesOn reports whether a statement returns a variable, or returns only errors if it is not nil.
func passesOn(s ast.Stmt, variable string) bool {
	switch s := s.(type) {
	case *ast.ReturnStmt:
		return mentions(s, variable)
	case *ast.IfStmt:
		test, ok := s.Cond.(*ast.BinaryExpr)
		return ok && test.Op == token.NEQ && isName(test.X, variable) && isName(test.Y, "nil") && returnsOnlyErrors(s.Body)
	}
	return false
}

func returnsOnlyErrors(block *ast.BlockStmt) (returns bool) {
	for n := range ast.Preorder(block) {
		if r, ok := n.(*ast.ReturnStmt); ok {
			if len(r.Results) == 0 || isName(r.Results[len(r.Results)-1], "nil") {
				return false
			}
			returns = true
		}
	}
	return returns
}

// panicsForCaller reports whether a line panics with a parameter of its function, as helpers
// such as must(err) do.
func panicsForCaller(place string) bool {
	s := statementAt(place)
	if s.Stmt == nil || !mentions(s.Stmt, "panic") {
		return false
	}
	for _, parameter := range s.function.Params.List {
		if isName(parameter.Type, "error") && slices.ContainsFunc(parameter.Names, func(name *ast.Ident) bool { return mentions(s.Stmt, name.Name) }) {
			return true
		}
	}
	return false
}

func mentions(root ast.Node, name string) bool {
	for n := range ast.Preorder(root) {
		if isName(n, name) {
			return true
		}
	}
	return false
}

func isName(n ast.Node, name string) bool {
	id, ok := n.(*ast.Ident)
	return ok && id.Name == name
}
