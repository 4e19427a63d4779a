package detvet

import (
	"cmp"
	"go/ast"
	"go/types"
	"maps"
	"slices"
	"strings"

	"golang.org/x/tools/go/analysis"
	"golang.org/x/tools/go/types/typeutil"
)

const (
	repository    = "github.com/hmdsefi/faultline/"
	kernelPath    = repository + "kernel"
	faultlinePath = repository + "faultline"
)

// onNodes lists the calls that run a function of their arguments on a node, where its
// type does not show it.
var onNodes = []string{"Client", "Server", "Servers", "Node", "Spare", "Version", "Main", "Go", "AfterFunc", "NewTimerFunc"}

// ordinaryGo lists the calls whose functions may do what any Go program does.
var ordinaryGo = []string{"GoServer", "GoServers", "GoSpare", "GoVersion", "GoClient"}

// scope finds the code of a package that runs on callback nodes.
type scope struct {
	pass   *analysis.Pass
	decls  map[*types.Func]*ast.FuncDecl
	values map[types.Object][]ast.Node // initial values of package variables; functions in other variables
}

func newScope(pass *analysis.Pass) *scope {
	s := &scope{pass: pass, decls: map[*types.Func]*ast.FuncDecl{}, values: map[types.Object][]ast.Node{}}
	for _, file := range pass.Files {
		if ast.IsGenerated(file) {
			continue
		}
		ast.Inspect(file, func(n ast.Node) bool {
			switch n := n.(type) {
			case *ast.FuncDecl:
				if fn, ok := pass.TypesInfo.Defs[n.Name].(*types.Func); ok && n.Body != nil {
					s.decls[fn] = n
				}
			case *ast.ValueSpec:
				for i, name := range n.Names {
					if i < len(n.Values) {
						s.value(name, n.Values[i])
					}
				}
			case *ast.AssignStmt:
				for i, e := range n.Lhs {
					if id, ok := e.(*ast.Ident); ok && len(n.Lhs) == len(n.Rhs) {
						s.value(id, n.Rhs[i])
					}
				}
			case *ast.KeyValueExpr:
				if id, ok := n.Key.(*ast.Ident); ok {
					s.value(id, n.Value)
				}
			}
			return true
		})
	}
	return s
}

func (s *scope) value(id *ast.Ident, value ast.Expr) {
	obj, ok := s.pass.TypesInfo.ObjectOf(id).(*types.Var)
	if !ok {
		return
	}
	_, isFunc := value.(*ast.FuncLit)
	initial := s.pass.TypesInfo.Defs[id] != nil && obj.Parent() == s.pass.Pkg.Scope()
	if isFunc || initial {
		s.values[obj] = append(s.values[obj], value)
	}
}

// nodeCode returns the functions, and the initial values of variables, that run on
// callback nodes, in the order of the source. all says that the whole package does.
func (s *scope) nodeCode(all bool) []ast.Node {
	roots, ordinary := s.roots()
	reached := s.reach(roots)
	if all || s.marked() {
		exempt := s.reach(ordinary)
		for _, n := range s.declarations() {
			if !exempt[n] {
				reached[n] = true
			}
		}
	}
	return slices.SortedFunc(maps.Keys(reached), func(a, b ast.Node) int { return cmp.Compare(a.Pos(), b.Pos()) })
}

// marked reports whether the package has the comment //faultline:sim.
func (s *scope) marked() bool {
	for _, file := range s.pass.Files {
		for _, group := range file.Comments {
			if slices.ContainsFunc(group.List, func(c *ast.Comment) bool { return strings.TrimSpace(c.Text) == "//faultline:sim" }) {
				return true
			}
		}
	}
	return false
}

// declarations returns the functions and variables of the package, apart from those of
// tests and generated files.
func (s *scope) declarations() []ast.Node {
	var all []ast.Node
	for _, file := range s.pass.Files {
		if ast.IsGenerated(file) || strings.HasSuffix(s.pass.Fset.Position(file.Pos()).Filename, "_test.go") {
			continue
		}
		for _, decl := range file.Decls {
			switch decl := decl.(type) {
			case *ast.FuncDecl:
				if decl.Body != nil && (decl.Name.Name != "init" || decl.Recv != nil) {
					all = append(all, decl)
				}
			case *ast.GenDecl:
				all = append(all, decl)
			}
		}
	}
	return all
}

// roots returns the functions that nodes call, and those that run as ordinary Go.
func (s *scope) roots() (nodes, ordinary []ast.Node) {
	for fn, decl := range s.decls {
		recv := fn.Signature().Recv()
		if recv != nil && isHandler(recv.Type()) || runsOnNode(fn.Signature()) {
			nodes = append(nodes, decl)
		}
	}
	for _, file := range s.pass.Files {
		ast.Inspect(file, func(n ast.Node) bool {
			switch n := n.(type) {
			case *ast.FuncLit:
				if sig, ok := s.pass.TypesInfo.TypeOf(n).(*types.Signature); ok && runsOnNode(sig) {
					nodes = append(nodes, n)
				}
			case *ast.CallExpr:
				if s.calls(n, ordinaryGo) {
					ordinary = append(ordinary, s.functions(n.Args)...)
				} else if s.calls(n, onNodes) {
					nodes = append(nodes, s.functions(n.Args)...)
				}
			}
			return true
		})
	}
	return nodes, ordinary
}

// isHandler reports whether a type, or a pointer to it, implements kernel.Handler.
func isHandler(t types.Type) bool {
	if _, ok := t.Underlying().(*types.Interface); ok {
		return false
	}
	if _, ok := t.(*types.Pointer); !ok {
		t = types.NewPointer(t)
	}
	methods := types.NewMethodSet(t)
	for _, name := range []string{"Start", "Receive"} {
		if methods.Lookup(nil, name) == nil {
			return false
		}
	}
	timer := methods.Lookup(nil, "Timer")
	if timer == nil {
		return false
	}
	params := timer.Obj().(*types.Func).Signature().Params()
	return params.Len() == 1 && isNamed(params.At(0).Type(), kernelPath, "Timer")
}

// runsOnNode reports a signature that only functions on nodes have: they take a proc
// or make a handler.
func runsOnNode(sig *types.Signature) bool {
	for v := range sig.Params().Variables() {
		if isNamed(v.Type(), kernelPath, "Proc") {
			return true
		}
	}
	return sig.Results().Len() == 1 && isNamed(sig.Results().At(0).Type(), kernelPath, "Handler")
}

// isNamed reports whether t is the named type, or a pointer to it.
func isNamed(t types.Type, path, name string) bool {
	if p, ok := types.Unalias(t).(*types.Pointer); ok {
		t = p.Elem()
	}
	named, ok := types.Unalias(t).(*types.Named)
	return ok && named.Obj().Name() == name && named.Obj().Pkg() != nil && named.Obj().Pkg().Path() == path
}

// calls reports whether a call is of one of these functions of kernel or faultline.
func (s *scope) calls(call *ast.CallExpr, names []string) bool {
	fn := s.callee(call)
	return fn != nil && fn.Pkg() != nil && (fn.Pkg().Path() == kernelPath || fn.Pkg().Path() == faultlinePath) &&
		slices.Contains(names, fn.Name())
}

// functions returns the functions of the package that arguments stand for.
func (s *scope) functions(args []ast.Expr) []ast.Node {
	var out []ast.Node
	for _, arg := range args {
		if t := s.pass.TypesInfo.TypeOf(arg); t == nil {
			continue
		} else if _, ok := t.Underlying().(*types.Signature); !ok {
			continue
		}
		arg = ast.Unparen(arg)
		if call, ok := arg.(*ast.CallExpr); ok { // of a function that makes the function
			arg = ast.Unparen(call.Fun)
		}
		switch arg := arg.(type) {
		case *ast.FuncLit:
			out = append(out, arg)
		case *ast.Ident:
			out = append(out, s.named(arg)...)
		case *ast.SelectorExpr:
			out = append(out, s.named(arg.Sel)...)
		}
	}
	return out
}

func (s *scope) named(id *ast.Ident) []ast.Node {
	switch obj := s.pass.TypesInfo.Uses[id].(type) {
	case *types.Func:
		if decl := s.decls[obj.Origin()]; decl != nil {
			return []ast.Node{decl}
		}
	case *types.Var:
		return s.values[obj]
	}
	return nil
}

// reach returns the roots and everything in the package that they use: functions,
// initial values of package variables, and the methods that interfaces call on types
// of which a value is made on the way.
func (s *scope) reach(roots []ast.Node) map[ast.Node]bool {
	reached := map[ast.Node]bool{}
	made := map[*types.Named]bool{}
	dynamic := map[*types.Func]bool{}
	for queue := roots; len(queue) > 0; {
		n := queue[len(queue)-1]
		queue = queue[:len(queue)-1]
		if !reached[n] {
			reached[n] = true
			s.inspect(n, func(stack []ast.Node) {
				switch n := stack[len(stack)-1].(type) {
				case *ast.Ident:
					obj := s.pass.TypesInfo.Uses[n]
					if fn, ok := obj.(*types.Func); ok && fn.Signature().Recv() != nil && types.IsInterface(fn.Signature().Recv().Type()) {
						dynamic[fn] = true
					}
					if v, ok := obj.(*types.Var); !ok || !v.IsField() {
						queue = append(queue, s.named(n)...)
					}
				case *ast.CompositeLit:
					if named, ok := types.Unalias(s.pass.TypesInfo.TypeOf(n)).(*types.Named); ok {
						made[named] = true
					}
				}
			})
		}
		if len(queue) == 0 {
			queue = s.implementations(made, dynamic, reached)
		}
	}
	return reached
}

// implementations returns the methods not reached yet that calls through interfaces
// can run.
func (s *scope) implementations(made map[*types.Named]bool, dynamic map[*types.Func]bool, reached map[ast.Node]bool) []ast.Node {
	var out []ast.Node
	for t := range made {
		methods := types.NewMethodSet(types.NewPointer(t))
		for fn := range dynamic {
			iface := fn.Signature().Recv().Type().Underlying().(*types.Interface)
			method := methods.Lookup(fn.Pkg(), fn.Name())
			if method == nil || !types.Implements(types.NewPointer(t), iface) {
				continue
			}
			if decl := s.decls[method.Obj().(*types.Func).Origin()]; decl != nil && !reached[decl] {
				out = append(out, decl)
			}
		}
	}
	return out
}

// inspect walks code with the path of nodes that leads to each: the last element of
// stack is the node itself. It leaves out what runs as ordinary Go.
func (s *scope) inspect(root ast.Node, visit func(stack []ast.Node)) {
	ast.PreorderStack(root, nil, func(n ast.Node, stack []ast.Node) bool {
		if len(stack) > 0 {
			if call, ok := stack[len(stack)-1].(*ast.CallExpr); ok && n != call.Fun && s.calls(call, ordinaryGo) {
				return false
			}
		}
		visit(append(stack, n))
		return true
	})
}

// callee returns the function or method that a call names, or nil for a call of a
// value, a conversion or a builtin.
func (s *scope) callee(call *ast.CallExpr) *types.Func {
	fn, _ := typeutil.Callee(s.pass.TypesInfo, call).(*types.Func)
	return fn
}

// builtin returns the name of the built-in function that a call names, or "" for any other call.
func (s *scope) builtin(call *ast.CallExpr) string {
	if b, ok := typeutil.Callee(s.pass.TypesInfo, call).(*types.Builtin); ok && b.Pkg() == nil { // not of package unsafe
		return b.Name()
	}
	return ""
}

// contains reports whether a syntax tree has a node of type N that fits.
func contains[N ast.Node](root ast.Node, fits func(N) bool) bool {
	for node := range ast.Preorder(root) {
		if n, ok := node.(N); ok && fits(n) {
			return true
		}
	}
	return false
}
