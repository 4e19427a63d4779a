package mutate

import (
	"crypto/sha256"
	"fmt"
	"go/ast"
	"go/token"
	"go/types"
	"path/filepath"
	"strings"
)

// walker finds the mutants of one file, and notes the edits that switch them.
type walker struct {
	file     *File
	fset     *token.FileSet
	info     *types.Info
	switches *int // how many the build has so far

	function *Function      // that is being walked
	body     *ast.BlockStmt // of the innermost function, which may be a literal
	seen     map[string]int // counts mutants that differ only in their position
}

func (w *walker) walkFile(syntax *ast.File) {
	w.seen = map[string]int{}
	for _, declaration := range syntax.Decls {
		d, ok := declaration.(*ast.FuncDecl)
		if !ok || d.Body == nil || hasCompilerDirective(d) || w.belongsToTest(d.Type) {
			continue
		}
		w.function = &Function{place: w.newSwitch(d.Name), Name: nameOf(d)}
		w.file.functions = append(w.file.functions, w.function)
		w.insert(d.Body.Lbrace+1, fmt.Sprintf("faultlineOn(%d);", w.function.number))
		w.walkBody(d.Body)
	}
}

// walkBody visits outer nodes before inner nodes, so that their edits nest.
func (w *walker) walkBody(body *ast.BlockStmt) {
	outer := w.body
	defer func() { w.body = outer }()
	w.body = body
	ast.PreorderStack(body, nil, func(n ast.Node, stack []ast.Node) bool {
		switch n := n.(type) {
		case *ast.FuncLit:
			if !w.belongsToTest(n.Type) {
				w.walkBody(n.Body)
			}
			return false
		case *ast.GenDecl:
			return n.Tok == token.VAR
		case *ast.ArrayType: // its length must stay a constant
			return false
		case *ast.ExprStmt:
			if w.isAssertion(n.X) && isInList(n, stack) {
				w.noteAssertion(n)
				return false
			}
		}
		if len(stack) > 0 {
			w.mutate(n, stack)
		}
		return true
	})
}

// noteAssertion gives an assertion a switch that only shows whether it is called.
func (w *walker) noteAssertion(s ast.Stmt) {
	p := w.newSwitch(s)
	w.file.assertions = append(w.file.assertions, p)
	w.insert(s.Pos(), fmt.Sprintf("faultlineOn(%d); ", p.number))
}

// add adds a mutant that replaces a node, and returns the number of its switch.
func (w *walker) add(op Operator, n ast.Node, replacement string) int {
	m := &Mutant{place: w.newSwitch(n), Function: w.function, Operator: op, Replacement: replacement}
	key := strings.Join([]string{w.file.pkg.ImportPath, filepath.Base(w.file.path), w.function.Name, string(op), oneLine(m.Text()), oneLine(replacement)}, "\n")
	w.seen[key]++
	m.ID = fmt.Sprintf("%.5x", sha256.Sum256(fmt.Appendln(nil, key, w.seen[key])))
	w.file.mutants = append(w.file.mutants, m)
	return m.number
}

func (w *walker) newSwitch(n ast.Node) place {
	*w.switches++
	return place{File: w.file, Start: w.position(n.Pos()), End: w.position(n.End()), number: *w.switches}
}

// position ignores line directives, because it describes the file itself.
func (w *walker) position(p token.Pos) token.Position { return w.fset.PositionFor(p, false) }

func (w *walker) text(from, to token.Pos) string {
	return string(w.file.Source[w.position(from).Offset:w.position(to).Offset])
}

func (w *walker) replace(from, to token.Pos, text string) {
	w.file.edits = append(w.file.edits, edit{w.position(from).Offset, w.position(to).Offset, text, len(w.file.edits) + 1})
}

func (w *walker) insert(at token.Pos, text string) { w.replace(at, at, text) }

func (w *walker) wrap(n ast.Node, before, after string) {
	w.insert(n.Pos(), before)
	end := w.position(n.End()).Offset
	w.file.edits = append(w.file.edits, edit{end, end, after, -len(w.file.edits)})
}

// declare inserts a declaration before all other text of the innermost function.
func (w *walker) declare(text string) {
	start := w.position(w.body.Lbrace).Offset + 1
	w.file.edits = append(w.file.edits, edit{from: start, to: start, text: text})
}

// nameOf returns the name of a function, after the name of its receiver's type.
func nameOf(d *ast.FuncDecl) string {
	if d.Recv == nil {
		return d.Name.Name
	}
	receiver, _, _ := strings.Cut(types.ExprString(d.Recv.List[0].Type), "[")
	return strings.Trim(receiver, "*()") + "." + d.Name.Name
}

// hasCompilerDirective reports whether a function has promised the compiler something that a switch could break.
func hasCompilerDirective(d *ast.FuncDecl) bool {
	if d.Doc == nil {
		return false
	}
	for _, c := range d.Doc.List {
		if strings.HasPrefix(c.Text, "//go:nosplit") {
			return true
		}
	}
	return false
}

// belongsToTest reports whether a function sets a test up or checks it, although it is in no test file.
func (w *walker) belongsToTest(f *ast.FuncType) bool {
	for _, field := range f.Params.List {
		switch strings.TrimPrefix(types.TypeString(types.Unalias(w.info.TypeOf(field.Type)), nil), "*") {
		case "testing.T", "testing.TB", library + ".World", library + ".Client":
			return true
		}
	}
	return false
}

// isInList reports whether a statement stands by itself, so that another kind of statement can take its place.
func isInList(s ast.Node, stack []ast.Node) bool {
	switch parent := stack[len(stack)-1].(type) {
	case *ast.BlockStmt, *ast.CaseClause:
		return true
	case *ast.CommClause:
		return parent.Comm != s
	}
	return false
}

func oneLine(text string) string { return strings.Join(strings.Fields(text), " ") }
