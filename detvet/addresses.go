package detvet

import (
	"go/ast"
	"go/constant"
	"go/types"
	"slices"
	"strings"
)

// checkPrinted reports text that holds an address.
func (c *checker) checkPrinted(stack []ast.Node) {
	const instead = "prints an address, which differs in each run: print a name, a number or the fields"
	call, ok := stack[len(stack)-1].(*ast.CallExpr)
	if !ok {
		return
	}
	if c.addressAsNumber(call) {
		c.report(call, "address", "uintptr turns an address into a number, which differs in each run: give the value a number")
		return
	}
	fn := c.callee(call)
	if fn == nil || !fn.Signature().Variadic() || call.Ellipsis.IsValid() || strings.Contains(fn.Name(), "can") && fn.Pkg().Path() == "fmt" {
		return
	}
	params := fn.Signature().Params()
	last := params.At(params.Len() - 1).Type().(*types.Slice)
	if i, ok := last.Elem().Underlying().(*types.Interface); !ok || i.NumMethods() > 0 || len(call.Args) < params.Len() {
		return
	}
	args := call.Args[params.Len()-1:]
	verbs := strings.Repeat("v", len(args))
	if strings.HasSuffix(fn.Name(), "f") {
		if params.Len() < 2 {
			return
		}
		format := c.TypesInfo.Types[call.Args[params.Len()-2]].Value
		if format == nil || format.Kind() != constant.String {
			return
		}
		verbs = verbsOf(constant.StringVal(format))
	} else if fn.Pkg() == nil || fn.Pkg().Path() != "fmt" && fn.Pkg().Path() != "log" {
		return
	}
	for i, arg := range args {
		if i >= len(verbs) {
			return
		}
		if verbs[i] == 'p' {
			c.report(arg, "address", "%p "+instead)
		} else if verbs[i] == 'v' && holdsAddress(c.TypesInfo.TypeOf(arg), 0, true, nil) {
			c.report(arg, "address", "%v of "+types.TypeString(c.TypesInfo.TypeOf(arg), types.RelativeTo(c.Pkg))+" "+instead+", or give the type a String method")
		}
	}
}

// addressAsNumber recognizes uintptr(unsafe.Pointer(p)).
func (c *checker) addressAsNumber(call *ast.CallExpr) bool {
	if !c.TypesInfo.Types[call.Fun].IsType() || len(call.Args) != 1 {
		return false
	}
	to, ok := c.TypesInfo.TypeOf(call).(*types.Basic)
	from, isBasic := c.TypesInfo.TypeOf(call.Args[0]).(*types.Basic)
	return ok && isBasic && to.Kind() == types.Uintptr && from.Kind() == types.UnsafePointer
}

// verbsOf returns the verb of each argument of a format, and '*' for a width. After an
// explicit index such as %[2]d it knows no more.
func verbsOf(format string) string {
	var verbs strings.Builder
	for i := 0; i < len(format); i++ {
		if format[i] != '%' {
			continue
		}
		for i++; i < len(format) && strings.IndexByte("+-# 0123456789.*", format[i]) >= 0; i++ {
			if format[i] == '*' {
				verbs.WriteByte('*')
			}
		}
		switch {
		case i == len(format) || format[i] == '[':
			return verbs.String()
		case format[i] != '%':
			verbs.WriteByte(format[i])
		}
	}
	return verbs.String()
}

// holdsAddress reports whether package fmt prints an address in a value of type t. It
// follows a pointer at the top only, and calls String and Error only on what it reaches
// through exported fields.
func holdsAddress(t types.Type, depth int, exported bool, seen []types.Type) bool {
	if t == nil || depth > 8 || isNamed(t, "time", "Time") || exported && describesItself(t) {
		return false
	}
	if slices.ContainsFunc(seen, func(s types.Type) bool { return types.Identical(s, t) }) {
		return false
	}
	seen = append(seen, t)
	switch u := t.Underlying().(type) {
	case *types.Pointer:
		switch u.Elem().Underlying().(type) {
		case *types.Struct, *types.Map, *types.Slice, *types.Array:
			return depth > 0 || holdsAddress(u.Elem(), depth+1, exported, seen)
		}
		return true
	case *types.Chan, *types.Signature:
		return true
	case *types.Basic:
		return u.Kind() == types.UnsafePointer
	case *types.Slice:
		return holdsAddress(u.Elem(), depth+1, exported, seen)
	case *types.Array:
		return holdsAddress(u.Elem(), depth+1, exported, seen)
	case *types.Map:
		return holdsAddress(u.Key(), depth+1, exported, seen) || holdsAddress(u.Elem(), depth+1, exported, seen)
	case *types.Struct:
		for f := range u.Fields() {
			if holdsAddress(f.Type(), depth+1, exported && f.Exported(), seen) {
				return true
			}
		}
	}
	return false
}

// describesItself reports whether package fmt calls a method of the type to print it.
func describesItself(t types.Type) bool {
	methods := types.NewMethodSet(t)
	return slices.ContainsFunc([]string{"String", "Error", "Format"}, func(name string) bool { return methods.Lookup(nil, name) != nil })
}
