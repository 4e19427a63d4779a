package detvet

import (
	"bytes"
	"go/ast"
	"go/format"
	"go/types"
	"slices"
	"strings"

	"golang.org/x/tools/go/analysis"
)

// replaceUse returns the fix for a call that has a counterpart on the node, if a node
// is at hand where it stands.
func (c *checker) replaceUse(fn *types.Func, stack []ast.Node) []analysis.SuggestedFix {
	call, parent := calledBy(stack)
	if call == nil {
		return nil
	}
	name := fn.FullName()
	switch name {
	case "time.Now", "time.Since", "time.Until":
		node := c.atHand(stack, "Now")
		if node == "" {
			return nil
		}
		text := node + ".Now()"
		switch name {
		case "time.Since":
			text += ".Sub(" + c.source(call.Args[0]) + ")"
		case "time.Until":
			text = c.operand(call.Args[0]) + ".Sub(" + text + ")"
		}
		return replaceWith(call, text)
	case "time.Sleep":
		return c.callInstead(call, stack, "Sleep", "")
	case "time.AfterFunc":
		if _, ok := parent.(*ast.ExprStmt); !ok {
			return nil // the timers have other types
		}
		return c.callInstead(call, stack, "AfterFunc", "")
	}
	if method := randMethod(fn); method != "" {
		return c.callInstead(call, stack, "Rand", "()."+method)
	}
	return nil
}

// randMethod returns the method of *rand.Rand in math/rand/v2 that does the same as a
// function of either version of math/rand, or "" if there is none.
func randMethod(fn *types.Func) string {
	method := fn.Name()
	if fn.Pkg().Path() == "math/rand" {
		method = strings.NewReplacer("31", "32", "63", "64").Replace(method)
		if bare, ok := strings.CutSuffix(method, "n"); ok {
			method = bare + "N"
		}
	}
	known := []string{
		"Int", "IntN", "Int32", "Int32N", "Int64", "Int64N", "Uint", "UintN", "Uint32", "Uint32N", "Uint64", "Uint64N",
		"Float32", "Float64", "NormFloat64", "ExpFloat64", "Perm", "Shuffle",
	}
	if !strings.HasPrefix(fn.Pkg().Path(), "math/rand") || !slices.Contains(known, method) {
		return ""
	}
	return method
}

// callInstead returns the fix that calls a method of the node or proc at hand with the same
// arguments; rest follows its name.
func (c *checker) callInstead(call *ast.CallExpr, stack []ast.Node, method, rest string) []analysis.SuggestedFix {
	if owner := c.atHand(stack, method); owner != "" {
		return replaceWith(call.Fun, owner+"."+method+rest)
	}
	return nil
}

func replaceWith(n ast.Node, text string) []analysis.SuggestedFix {
	return []analysis.SuggestedFix{{
		Message:   "Replace with " + text,
		TextEdits: []analysis.TextEdit{{Pos: n.Pos(), End: n.End(), NewText: []byte(text)}},
	}}
}

// operand returns the source of an expression so that a method can be called on it.
func (c *checker) operand(e ast.Expr) string {
	switch e.(type) {
	case *ast.Ident, *ast.SelectorExpr, *ast.CallExpr, *ast.IndexExpr, *ast.ParenExpr:
		return c.source(e)
	}
	return "(" + c.source(e) + ")"
}

// calledBy returns the call of the function that the last identifier of stack names, and
// the node around the call.
func calledBy(stack []ast.Node) (call *ast.CallExpr, parent ast.Node) {
	for i := len(stack) - 2; i > 0; i-- {
		if call, ok := stack[i].(*ast.CallExpr); ok && call.Fun == stack[i+1] {
			return call, stack[i-1]
		}
		if _, ok := stack[i].(*ast.SelectorExpr); !ok {
			break
		}
	}
	return nil, nil
}

// atHand returns the source text of a node or proc that has the method: a parameter of
// the innermost functions, or a field of their receiver. It is empty if there is none.
func (c *checker) atHand(stack []ast.Node, method string) string {
	for i := len(stack) - 1; i >= 0; i-- {
		var params []*ast.FieldList
		switch fn := stack[i].(type) {
		case *ast.FuncLit:
			params = []*ast.FieldList{fn.Type.Params}
		case *ast.FuncDecl:
			params = []*ast.FieldList{fn.Type.Params, fn.Recv}
		}
		for _, list := range params {
			if list == nil {
				continue
			}
			for _, field := range list.List {
				for _, name := range field.Names {
					if text := c.provider(name, method, stack); text != "" {
						return text
					}
				}
			}
		}
	}
	return ""
}

func (c *checker) provider(name *ast.Ident, method string, stack []ast.Node) string {
	obj := c.TypesInfo.Defs[name]
	if obj == nil || name.Name == "_" {
		return ""
	}
	// The name must mean the same where the fix goes.
	at := stack[len(stack)-1].Pos()
	if _, found := c.Pkg.Scope().Innermost(at).LookupParent(name.Name, at); found != obj {
		return ""
	}
	if provides(obj.Type(), method) {
		return name.Name
	}
	t := obj.Type()
	if p, ok := t.Underlying().(*types.Pointer); ok {
		t = p.Elem()
	}
	if s, ok := t.Underlying().(*types.Struct); ok {
		for f := range s.Fields() {
			if f.Pkg() == c.Pkg && provides(f.Type(), method) {
				return name.Name + "." + f.Name()
			}
		}
	}
	return ""
}

func provides(t types.Type, method string) bool {
	switch {
	case isNamed(t, kernelPath, "Proc"):
		return method == "Sleep"
	case isNamed(t, kernelPath, "Node"), isNamed(t, faultlinePath, "Node"):
		return method != "Sleep"
	}
	return false
}

func (c *checker) source(n ast.Node) string {
	var b bytes.Buffer
	if err := format.Node(&b, c.Fset, n); err != nil {
		return ""
	}
	return b.String()
}
