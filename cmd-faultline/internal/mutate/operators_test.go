package mutate

import (
	"bytes"
	"go/ast"
	"go/importer"
	"go/parser"
	"go/token"
	"go/types"
	"os"
	"slices"
	"strings"
	"testing"
)

// compile checks the types of some sources, as an old version of the language would.
func compile(t *testing.T, sources ...[]byte) (*token.FileSet, []*ast.File, *types.Info) {
	t.Helper()
	fset := token.NewFileSet()
	var files []*ast.File
	for _, source := range sources {
		f, err := parser.ParseFile(fset, "shapes.go", source, parser.ParseComments)
		if err != nil {
			t.Fatalf("%v\n%s", err, source)
		}
		files = append(files, f)
	}
	info := &types.Info{Types: map[ast.Expr]types.TypeAndValue{}, Defs: map[*ast.Ident]types.Object{}, Uses: map[*ast.Ident]types.Object{}}
	config := types.Config{Importer: importer.Default(), GoVersion: "go1.13"}
	if _, err := config.Check("shapes", fset, files, info); err != nil {
		t.Fatalf("%v\n%s", err, sources[0])
	}
	return fset, files, info
}

func walked(t *testing.T, source []byte) *File {
	t.Helper()
	fset, files, info := compile(t, source)
	f := &File{Name: "shapes.go", Source: source, path: "shapes.go", pkg: &target{ImportPath: "shapes"}}
	(&walker{file: f, fset: fset, info: info, switches: new(int)}).walkFile(files[0])
	return f
}

func shapes(t *testing.T) []byte {
	t.Helper()
	source, err := os.ReadFile("testdata/shapes/shapes.go")
	if err != nil {
		t.Fatal(err)
	}
	return source
}

func TestOperators(t *testing.T) {
	f := walked(t, shapes(t))
	found := map[int][]string{}
	for _, m := range f.mutants {
		found[m.Start.Line] = append(found[m.Start.Line], m.Description())
	}
	for i, line := range strings.Split(string(f.Source), "\n") {
		var want []string
		if _, comment, ok := strings.Cut(line, " // "); ok {
			want = strings.Split(comment, "; ")
		}
		if got := found[i+1]; !slices.Equal(slices.Sorted(slices.Values(got)), slices.Sorted(slices.Values(want))) {
			t.Errorf("line %d has the mutants %q, want %q", i+1, got, want)
		}
	}
}

func TestSwitchesCompileAndMoveNothing(t *testing.T) {
	f := walked(t, shapes(t))
	text := f.rewritten()
	compile(t, text, helpers("shapes"))
	for _, kept := range []string{"\n", "func("} {
		if got, want := bytes.Count(text, []byte(kept)), bytes.Count(f.Source, []byte(kept)); got != want {
			t.Errorf("the source with switches has %q %d times, want %d\n%s", kept, got, want, text)
		}
	}
}

func TestIDsAreDistinctAndSurviveEdits(t *testing.T) {
	ids := func(source []byte) (all []string) {
		for _, m := range walked(t, source).mutants {
			all = append(all, m.ID)
		}
		return all
	}
	twice := bytes.Replace(shapes(t), []byte("restarts++"), []byte("restarts++; restarts++"), 1)
	before := ids(twice)
	if distinct := slices.Compact(slices.Sorted(slices.Values(before))); len(distinct) != len(before) {
		t.Errorf("some IDs are equal: %v", before)
	}
	after := ids(bytes.Replace(twice, []byte("var restarts int"), []byte("var restarts int\n\nfunc other() { restarts++ }"), 1))
	if !slices.Equal(after[1:], before) {
		t.Errorf("a new function has changed the IDs from %v to %v", before, after[1:])
	}
}
