package delve

import (
	"context"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"path/filepath"
	"slices"
	"strings"
)

// Optimized code calls a deferred method value, such as unlock := mu.Unlock, from the line that
// returns, and a goroutine can stall there. Without optimization the runtime makes the call, and
// that place does not exist. So a package in which the recorded run stalls at such a line must stay
// optimized. Inlining has no effect on a run, and neither has the line that cancels a context.

// Place is a line of a source file, which is named without its directory.
type Place struct {
	File string
	Line int
}

// stayOptimized returns the flags that exempt such packages, and tells the user.
func (s *Session) stayOptimized(ctx context.Context) (flags []string, err error) {
	if len(s.Stalls) == 0 || len(s.Debugged) == 0 {
		return nil, nil
	}
	const format = `-f={{.ImportPath}}	{{.Dir}}	{{join .GoFiles "\t"}}	{{join .TestGoFiles "\t"}}	{{join .XTestGoFiles "\t"}}`
	out, err := goCommand(ctx, s.Dir, s.BuildEnv, slices.Concat([]string{"list", "-e", "-find", format}, s.Flags, []string{"--"}, s.Debugged)...)
	if err != nil {
		return nil, err
	}
	for line := range strings.Lines(string(out)) {
		fields := strings.Split(strings.TrimRight(line, "\r\n"), "\t")
		pkg, dir, files := fields[0], fields[1], fields[2:]
		if i := slices.IndexFunc(s.Stalls, func(p Place) bool {
			return slices.Contains(files, p.File) && runsDeferredValue(filepath.Join(dir, p.File), p.Line)
		}); i >= 0 {
			flags = append(flags, "-gcflags="+pkg+"=-l")
			_, _ = fmt.Fprintf(s.Err, "faultline: %s stays optimized, so some of its variables cannot be read: this run stalls in a deferred call at %s:%d, "+
				"which only optimized code can do\n", pkg, s.Stalls[i].File, s.Stalls[i].Line)
		}
	}
	return flags, nil
}

// runsDeferredValue reports whether a function returns at a line, and defers a call without arguments
// that may be the call of a function value.
func runsDeferredValue(path string, line int) (found bool) {
	files := token.NewFileSet()
	file, err := parser.ParseFile(files, path, nil, parser.SkipObjectResolution)
	if err != nil {
		return false // the compiler reports it
	}
	at := func(from, to token.Pos) bool {
		return files.Position(from).Line <= line && line <= files.Position(to).Line
	}
	check := func(body *ast.BlockStmt) {
		defers, returns := false, at(body.Rbrace, body.Rbrace)
		ast.Inspect(body, func(n ast.Node) bool {
			switch n := n.(type) {
			case *ast.DeferStmt:
				defers = defers || mayCallValue(n.Call)
			case *ast.ReturnStmt:
				returns = returns || at(n.Pos(), n.End())
			}
			_, inner := n.(*ast.FuncLit)
			return !inner
		})
		found = found || defers && returns
	}
	for n := range ast.Preorder(file) {
		switch n := n.(type) {
		case *ast.FuncDecl:
			if n.Body != nil {
				check(n.Body)
			}
		case *ast.FuncLit:
			check(n.Body)
		}
	}
	return found
}

func mayCallValue(call *ast.CallExpr) bool {
	switch f := call.Fun.(type) {
	case *ast.FuncLit:
		return false
	case *ast.Ident:
		return len(call.Args) == 0 && f.Name != "cancel"
	case *ast.SelectorExpr: // the usual methods are called through a wrapper
		return len(call.Args) == 0 && !slices.Contains([]string{"Unlock", "RUnlock", "Done", "Close"}, f.Sel.Name)
	}
	return len(call.Args) == 0
}
