package testbinary

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"go/version"
	"os"
	"path"
	"path/filepath"
	"runtime"
	"slices"
	"strconv"
	"strings"

	"github.com/hmdsefi/faultline/simgo/internal/words"
)

// CommandDirective begins a comment that names a main package which the scan of a test's sources
// cannot find, because its name is computed or another package adds it.
const CommandDirective = "//faultline:command"

// buildDirective begins a comment that gives a main package its build tags and the values of -ldflags=-X.
const buildDirective = "//faultline:build"

// packageArgument says which argument of faultline's methods is a main package.
var packageArgument = map[string]int{"Command": 1, "Commands": 2, "Version": 1, "Formerly": 0, "RunTool": 0}

// Commands returns the main packages that the Go files in a directory run with faultline's
// World.Command, in sorted order. It reads the sources, so it does not matter which calls a seed
// reaches.
func Commands(dir string) []string {
	s := scanDir(dir)
	for _, arg := range s.arguments {
		s.commands = append(s.commands, s.strings(arg, 0)...)
	}
	slices.Sort(s.commands)
	return slices.Compact(s.commands)
}

func scanDir(dir string) *scanner {
	s := &scanner{values: map[string][]ast.Expr{}, buildFlags: map[string][]string{}}
	entries, _ := os.ReadDir(dir) // a directory that cannot be read has no commands
	for _, e := range entries {
		if name := e.Name(); strings.HasSuffix(name, ".go") && name[0] != '.' && name[0] != '_' {
			s.scan(filepath.Join(dir, name))
		}
	}
	return s
}

// scanner collects what the files of a package say about commands. It works without types, so it
// may find too much. That does no harm: a command's problems only fail the tests that run it.
type scanner struct {
	commands  []string
	arguments []ast.Expr            // that are main packages
	upgrades  []ast.Expr            // the arguments of UpgradeFrom and RollingUpgradeFrom
	values    map[string][]ast.Expr // of constants, by name, whatever their scope

	buildFlags  map[string][]string // of the build directives, by command
	syntaxError error
}

func (s *scanner) scan(file string) {
	f, err := parser.ParseFile(token.NewFileSet(), file, nil, parser.SkipObjectResolution|parser.ParseComments)
	if err != nil {
		s.syntaxError = err // the compiler reports it, unless its Go is newer
		return
	}
	for _, group := range f.Comments {
		for _, c := range group.List {
			if rest, ok := strings.CutPrefix(c.Text, CommandDirective+" "); ok {
				s.commands = append(s.commands, strings.Fields(rest)...)
			}
			if list := words.Split(c.Text); len(list) > 1 && list[0] == buildDirective {
				s.buildFlags[list[1]] = append(s.buildFlags[list[1]], list[2:]...)
			}
		}
	}
	imported, hasWorlds := map[string]bool{}, false // exec.Command is something else
	for _, spec := range f.Imports {
		p, _ := strconv.Unquote(spec.Path.Value)
		hasWorlds = hasWorlds || p == repository+"faultline"
		if spec.Name != nil {
			p = spec.Name.Name
		}
		imported[path.Base(p)] = true
	}
	ast.Inspect(f, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.GenDecl:
			s.addConstants(n)
		case *ast.CallExpr:
			if hasWorlds {
				s.addCall(n, imported)
			}
			method, ok := n.Fun.(*ast.SelectorExpr)
			if ok && (method.Sel.Name == "UpgradeFrom" || method.Sel.Name == "RollingUpgradeFrom") {
				s.upgrades = append(s.upgrades, n.Args...)
			}
		}
		return true
	})
}

func (s *scanner) addConstants(d *ast.GenDecl) {
	for _, spec := range d.Specs {
		if v, ok := spec.(*ast.ValueSpec); ok && d.Tok == token.CONST && len(v.Values) == len(v.Names) {
			for i, id := range v.Names {
				s.values[id.Name] = append(s.values[id.Name], v.Values[i])
			}
		}
	}
}

func (s *scanner) addCall(call *ast.CallExpr, imported map[string]bool) {
	method, ok := call.Fun.(*ast.SelectorExpr)
	if !ok {
		return
	}
	if id, ok := method.X.(*ast.Ident); ok && imported[id.Name] {
		return
	}
	if i, ok := packageArgument[method.Sel.Name]; ok && i < len(call.Args) {
		s.arguments = append(s.arguments, call.Args[i])
	}
}

// revisions returns the revisions from which the package's scenarios upgrade.
func (s *scanner) revisions() (all []string) {
	for _, arg := range s.upgrades {
		all = append(all, s.strings(arg, 0)...)
	}
	return all
}

// strings returns the values that a constant string expression can have.
func (s *scanner) strings(e ast.Expr, depth int) (values []string) {
	const deepest = 10 // constants of different scopes can seem to define each other
	switch e := e.(type) {
	case *ast.BasicLit:
		if text, err := strconv.Unquote(e.Value); err == nil && e.Kind == token.STRING {
			return []string{text}
		}
	case *ast.ParenExpr:
		return s.strings(e.X, depth)
	case *ast.Ident:
		for _, value := range s.values[e.Name] {
			if depth < deepest {
				values = append(values, s.strings(value, depth+1)...)
			}
		}
	case *ast.BinaryExpr:
		for _, x := range s.strings(e.X, depth) {
			for _, y := range s.strings(e.Y, depth) {
				values = append(values, x+y)
			}
		}
	}
	return values
}

// checkSyntax returns an error if a directory may have commands in syntax that only the toolchain knows.
func (b *builder) checkSyntax(dir string) error {
	if version.Compare(version.Lang(b.version), version.Lang(runtime.Version())) <= 0 {
		return nil
	}
	if err := scanDir(dir).syntaxError; err != nil {
		return fmt.Errorf("%w; faultline was built with %s, so install it again with %s if this code is valid", err, runtime.Version(), b.version)
	}
	return nil
}
