package suspect

import (
	"go/ast"
	"go/token"
	"go/types"
	"slices"
	"strings"
)

// hazard is a place whose value or effect no seed decides.
type hazard struct {
	at      token.Position
	why     string
	class   Class // when it changes; Unknown: it depends
	penalty int   // for what is mostly harmless
}

// calls are functions of the standard library, by package and name; a star stands for all
// others of the package.
var calls = map[string]struct {
	why   string
	class Class
}{
	"time.Now": {"time.Now reads the real clock", EachRun}, "time.Since": {"time.Since reads the real clock", EachRun},
	"time.Until": {"time.Until reads the real clock", EachRun}, "time.Sleep": {"time.Sleep waits in real time", EachRun},
	"time.After": {"time.After waits in real time", EachRun}, "time.AfterFunc": {"time.AfterFunc waits in real time", EachRun},
	"time.NewTimer": {"time.NewTimer waits in real time", EachRun}, "time.NewTicker": {"time.NewTicker ticks in real time", EachRun},
	"time.Tick":      {"time.Tick ticks in real time", EachRun},
	"math/rand.*":    {"math/rand draws from a source that the seed does not decide", EachRun},
	"math/rand/v2.*": {"math/rand/v2 draws from a source that the seed does not decide", EachRun},
	"math/rand.New":  {}, "math/rand.NewSource": {}, "math/rand.NewZipf": {},
	"math/rand/v2.New": {}, "math/rand/v2.NewPCG": {}, "math/rand/v2.NewChaCha8": {}, "math/rand/v2.NewZipf": {},
	"hash/maphash.*": {"hash/maphash hashes with a seed of this process", Unknown},
	"os.Getpid":      {"os.Getpid differs in each process", EachBuild},
	"os.*":           {"package os reaches the real machine", Unknown},
	"os.IsNotExist":  {}, "os.IsExist": {}, "os.IsPermission": {}, "os.IsTimeout": {},
	"net.*":            {"package net reaches the real network", Unknown},
	"net.JoinHostPort": {}, "net.SplitHostPort": {}, "net.ParseIP": {}, "net.ParseCIDR": {}, "net.IPv4": {},
	"runtime.NumGoroutine": {"runtime.NumGoroutine counts what the Go scheduler does", Unknown},
	"runtime.ReadMemStats": {"runtime.ReadMemStats depends on the garbage collector", EachRun},
	"runtime.SetFinalizer": {"a finalizer runs when the garbage collector decides to", EachRun},
	"runtime.AddCleanup":   {"a cleanup runs when the garbage collector decides to", EachRun},
	"context.WithTimeout":  {"context.WithTimeout ends in real time", EachRun},
	"context.WithDeadline": {"context.WithDeadline ends in real time", EachRun},
}

// hazardOf recognizes an expression or a statement.
func (s *source) hazardOf(n ast.Node) *hazard {
	h := &hazard{at: s.fset.Position(n.Pos()), class: EachRun}
	switch n := n.(type) {
	case *ast.SelectorExpr:
		return s.selected(n, h)
	case *ast.GoStmt:
		h.why = "a goroutine, which the Go scheduler runs when it likes"
	case *ast.SelectStmt:
		if len(n.Body.List) < 2 {
			return nil
		}
		h.why = "a select, which picks at random among the channels that are ready"
	case *ast.RangeStmt:
		if !s.overMap(n.X) || s.sortedLater(n) {
			return nil
		}
		h.why = "a range over a map, whose order differs in each run"
		if harmless(n.Body.List) {
			h.penalty = 3 * step
		}
	case *ast.CallExpr:
		return s.addressIn(n, h)
	default:
		return nil
	}
	return h
}

// selected recognizes pkg.Function, and methods whose names tell enough.
func (s *source) selected(n *ast.SelectorExpr, h *hazard) *hazard {
	if id, ok := n.X.(*ast.Ident); ok {
		if pkg, ok := s.info.Uses[id].(*types.PkgName); ok {
			name := pkg.Imported().Path()
			c, ok := calls[name+"."+n.Sel.Name]
			if !ok && n.Sel.IsExported() && !isTypeName(name, n.Sel.Name) {
				c = calls[name+".*"]
			}
			h.why, h.class = c.why, c.class
			if h.why == "" {
				return nil
			}
			return h
		}
	}
	switch of := typeText(s.info.TypeOf(n.X)); {
	case of == "sync.Map" && n.Sel.Name == "Range":
		h.why = "sync.Map.Range visits the entries in another order in each run"
	case of == "sync.Pool" && n.Sel.Name == "Get":
		h.why = "sync.Pool.Get returns a used value or a new one, as the garbage collector decides"
	case of == "hash/maphash.Hash" && strings.HasPrefix(n.Sel.Name, "Sum"):
		h.why, h.class = calls["hash/maphash.*"].why, Unknown
	case n.Sel.Name == "MapKeys" || n.Sel.Name == "MapRange":
		h.why = "reflection visits a map in another order in each run"
	default:
		return nil
	}
	return h
}

// isTypeName recognizes the types of packages that are refused as a whole.
func isTypeName(pkg, name string) bool {
	return slices.Contains([]string{"os.File", "os.FileMode", "os.FileInfo", "os.PathError", "os.ErrNotExist", "os.ErrExist", "net.IP", "net.Conn", "net.Addr",
		"net.Listener", "net.Error", "math/rand.Rand", "math/rand.Source", "math/rand/v2.Rand", "math/rand/v2.Source", "hash/maphash.Hash", "hash/maphash.Seed"}, pkg+"."+name) ||
		pkg == "os" && strings.HasPrefix(name, "O_")
}

func typeText(t types.Type) string {
	if t == nil {
		return ""
	}
	return strings.TrimPrefix(t.String(), "*")
}

// overMap recognizes maps, and iterators over them that package maps makes.
func (s *source) overMap(e ast.Expr) bool {
	if call, ok := e.(*ast.CallExpr); ok {
		if sel, ok := call.Fun.(*ast.SelectorExpr); ok {
			if id, ok := sel.X.(*ast.Ident); ok {
				if pkg, ok := s.info.Uses[id].(*types.PkgName); ok && pkg.Imported().Path() == "maps" {
					return true
				}
			}
		}
	}
	t := s.info.TypeOf(e)
	if t == nil {
		return false
	}
	_, ok := t.Underlying().(*types.Map)
	return ok
}

// sortedLater reports whether the loop only collects into a slice that is sorted later.
func (s *source) sortedLater(loop *ast.RangeStmt) bool {
	var slice types.Object
	ast.Inspect(loop.Body, func(n ast.Node) bool {
		if assign, ok := n.(*ast.AssignStmt); ok && len(assign.Rhs) == 1 {
			if call, ok := assign.Rhs[0].(*ast.CallExpr); ok {
				if id, ok := call.Fun.(*ast.Ident); ok && id.Name == "append" {
					if to, ok := assign.Lhs[0].(*ast.Ident); ok {
						slice = s.info.ObjectOf(to)
					}
				}
			}
		}
		return true
	})
	if slice == nil {
		return false
	}
	sorted := false
	for _, f := range s.files {
		if loop.Pos() < f.FileStart || f.FileEnd <= loop.Pos() {
			continue
		}
		ast.Inspect(f, func(n ast.Node) bool {
			call, ok := n.(*ast.CallExpr)
			if !ok || call.Pos() < loop.End() || len(call.Args) == 0 {
				return true
			}
			sel, ok := call.Fun.(*ast.SelectorExpr)
			id, isIdent := call.Args[0].(*ast.Ident)
			if ok && isIdent && s.info.Uses[id] == slice {
				pkg, _ := sel.X.(*ast.Ident)
				sorted = sorted || strings.Contains(sel.Sel.Name, "Sort") || pkg != nil && pkg.Name == "sort"
			}
			return true
		})
	}
	return sorted
}

// harmless reports a loop body that counts, deletes, or has one place for each entry.
func harmless(body []ast.Stmt) bool {
	return !slices.ContainsFunc(body, func(s ast.Stmt) bool {
		switch s := s.(type) {
		case *ast.IncDecStmt:
			return false
		case *ast.AssignStmt:
			_, indexed := s.Lhs[0].(*ast.IndexExpr)
			return !indexed && s.Tok != token.ADD_ASSIGN && s.Tok != token.OR_ASSIGN
		case *ast.IfStmt:
			return s.Else != nil || !harmless(s.Body.List)
		case *ast.BranchStmt:
			return s.Tok != token.CONTINUE
		case *ast.ExprStmt:
			call, ok := s.X.(*ast.CallExpr)
			if !ok {
				return true
			}
			id, ok := call.Fun.(*ast.Ident)
			return !ok || id.Name != "delete"
		}
		return true
	})
}

// addressIn recognizes calls that print an address or make a number of it.
func (s *source) addressIn(call *ast.CallExpr, h *hazard) *hazard {
	h.why = "an address, which differs in each run"
	if id, ok := call.Fun.(*ast.Ident); ok {
		if id.Name == "uintptr" {
			return h
		}
		return nil
	}
	sel, ok := call.Fun.(*ast.SelectorExpr)
	if !ok {
		return nil
	}
	for _, arg := range call.Args {
		if lit, ok := arg.(*ast.BasicLit); ok && lit.Kind == token.STRING && strings.Contains(lit.Value, "%p") {
			return h
		}
		id, _ := sel.X.(*ast.Ident)
		if id == nil || id.Name != "fmt" && id.Name != "log" {
			continue
		}
		if t := s.info.TypeOf(arg); t != nil && printsAddress(t, true) {
			return h
		}
	}
	return nil
}

// printsAddress reports whether package fmt writes an address for a value.
func printsAddress(t types.Type, top bool) bool {
	if types.NewMethodSet(t).Lookup(nil, "String") != nil || types.NewMethodSet(t).Lookup(nil, "Error") != nil {
		return false
	}
	switch u := t.Underlying().(type) {
	case *types.Chan, *types.Signature:
		return true
	case *types.Pointer:
		_, isStruct := u.Elem().Underlying().(*types.Struct)
		return !top || !isStruct
	case *types.Slice:
		return printsAddress(u.Elem(), false)
	case *types.Map:
		return printsAddress(u.Key(), false) || printsAddress(u.Elem(), false)
	}
	return false
}
