package docs

import (
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

var nameSpan = regexp.MustCompile(`^([A-Za-z]+)\.([A-Z]\w*)(?:\(\))?$`)

// exported returns what the modules export, as pkg.Name and Type.Name, and the
// names of the packages.
func exported(t *testing.T) (names, packages map[string]bool) {
	names, packages = map[string]bool{}, map[string]bool{}
	top := root(t)
	err := filepath.WalkDir(top, func(path string, d fs.DirEntry, err error) error {
		if err != nil || !d.IsDir() {
			return err
		}
		if path != top && (strings.ContainsAny(d.Name()[:1], "._") || slices.Contains([]string{"internal", "testdata", "examples", "scripts"}, d.Name())) {
			return filepath.SkipDir
		}
		files, err := filepath.Glob(filepath.Join(path, "*.go"))
		for _, f := range files {
			if strings.HasSuffix(f, "_test.go") {
				continue
			}
			parsed, err := parser.ParseFile(token.NewFileSet(), f, nil, parser.SkipObjectResolution)
			if err != nil {
				return err
			}
			if pkg := parsed.Name.Name; pkg != "main" {
				packages[pkg] = true
				addExported(names, pkg, parsed)
			}
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return names, packages
}

// addExported adds the exported names that a file declares.
func addExported(names map[string]bool, pkg string, file *ast.File) {
	add := func(owner string, list ...*ast.Ident) {
		for _, n := range list {
			if n.IsExported() {
				names[owner+"."+n.Name] = true
			}
		}
	}
	for _, d := range file.Decls {
		if f, ok := d.(*ast.FuncDecl); ok {
			owner := pkg
			if f.Recv != nil {
				owner = typeName(f.Recv.List[0].Type)
			}
			add(owner, f.Name)
			continue
		}
		for _, spec := range d.(*ast.GenDecl).Specs {
			switch s := spec.(type) {
			case *ast.ValueSpec:
				add(pkg, s.Names...)
			case *ast.TypeSpec:
				add(pkg, s.Name)
				var members *ast.FieldList
				switch t := s.Type.(type) {
				case *ast.StructType:
					members = t.Fields
				case *ast.InterfaceType:
					members = t.Methods
				default:
					continue
				}
				for _, m := range members.List {
					add(s.Name.Name, m.Names...)
				}
			}
		}
	}
}

// typeName returns the name of a receiver's type.
func typeName(x ast.Expr) string {
	switch x := x.(type) {
	case *ast.StarExpr:
		return typeName(x.X)
	case *ast.IndexExpr:
		return typeName(x.X)
	case *ast.IndexListExpr:
		return typeName(x.X)
	case *ast.Ident:
		return x.Name
	}
	return ""
}

// embeds are the types whose methods another type of that name has too.
var embeds = map[string][]string{"Node": {"kernel.Node"}, "Client": {"Proc"}}

// A name of the API in a code span is one that is exported: `World.Judge`,
// `fault.Default()`. Names of other packages are let be.
func TestNamesInDocs(t *testing.T) {
	names, packages := exported(t)
	types := map[string]bool{}
	for n := range names {
		typ, _, _ := strings.Cut(n, ".")
		types[typ] = true
	}
	found := 0
	for _, page := range everyPage(t) {
		if strings.HasSuffix(page, "CHANGELOG.md") {
			continue // it speaks of what was
		}
		prose := codeBlock.ReplaceAllString(read(t, page), "")
		for _, span := range codeSpan.FindAllStringSubmatch(prose, -1) {
			m := nameSpan.FindStringSubmatch(span[1])
			if m == nil || !packages[m[1]] && !types[m[1]] {
				continue
			}
			found++
			name := m[1] + "." + m[2]
			if !names[name] && !slices.ContainsFunc(embeds[m[1]], func(e string) bool { return names[e+"."+m[2]] }) {
				t.Errorf("%s: %s is not exported", page, name)
			}
		}
	}
	if found < 80 {
		t.Errorf("only %d names were found; the pattern may be wrong", found)
	}
}

var pathSpan = regexp.MustCompile(`^[a-z][\w.-]*(/[\w.-]+)+/?$`)

// A path in a code span that begins with a folder of the repository is there, or beside the page.
func TestPathsInDocs(t *testing.T) {
	found := 0
	for _, page := range everyPage(t) {
		for _, span := range codeSpan.FindAllStringSubmatch(codeBlock.ReplaceAllString(read(t, page), ""), -1) {
			top, _, _ := strings.Cut(span[1], "/")
			if !pathSpan.MatchString(span[1]) {
				continue
			}
			if s, err := os.Stat(filepath.Join(root(t), top)); err != nil || !s.IsDir() || isKind(span[1]) {
				continue
			}
			found++
			_, err := os.Stat(filepath.Join(root(t), filepath.FromSlash(span[1])))
			if _, beside := os.Stat(filepath.Join(filepath.Dir(page), filepath.FromSlash(span[1]))); err != nil && beside != nil {
				t.Errorf("%s: %v", page, err)
			}
		}
	}
	if found == 0 {
		t.Errorf("only %d paths were found; the pattern may be wrong", found)
	}
}

// isKind reports whether it is a kind of records, not a path, or a tag.
func isKind(span string) bool {
	return regexp.MustCompile(`^(fault/(fire|end|skip|quiet)|[a-z-]+/v[0-9.]+)$`).MatchString(span)
}

var (
	plainWord = regexp.MustCompile(`^[a-z]+$`)
	symbol    = regexp.MustCompile(`(?:\.Sym|field)\("([a-z]+)"`)
)

// The trace page names no kind and no attribute that no code writes, and lacks
// none of those that are written by name.
func TestTraceAttributes(t *testing.T) {
	code := look(t).code
	_, page, _ := strings.Cut(read(t, filepath.Join(root(t), "artifact", "trace.md")), "\n## kernel\n")
	for _, r := range rows(strings.ReplaceAll(page, "`, `", "`; `")) {
		if len(r) != 3 || r[0] == "kind" || strings.HasPrefix(r[0], "---") {
			continue
		}
		for _, kind := range strings.Split(r[0], "; ") {
			if short := strings.TrimPrefix(kind, "disk/"); !strings.Contains(code, `"`+kind+`"`) && !strings.Contains(code, `"`+short+`"`) {
				t.Errorf("artifact/trace.md: no code writes records of %s", kind)
			}
		}
		attrs, _, _ := strings.Cut(r[2], " (")
		for _, a := range strings.Split(attrs, "; ") {
			if plainWord.MatchString(a) && !strings.Contains(code, `"`+a+`"`) {
				t.Errorf("artifact/trace.md: no code writes an attribute %q of %s", a, r[0])
			}
		}
	}
	for _, module := range []string{"kernel", "simnet", "simnet/stream", "simdisk", "fault", "internal/runner/world/*"} {
		files, err := filepath.Glob(filepath.Join(root(t), module, "*.go"))
		if err != nil {
			t.Fatal(err)
		}
		for _, f := range files {
			if strings.HasSuffix(f, "_test.go") {
				continue
			}
			for _, m := range symbol.FindAllStringSubmatch(read(t, f), -1) {
				if m[1] != "nil" && !strings.Contains(page, "`"+m[1]+"`") {
					t.Errorf("artifact/trace.md lacks %s, which %s writes", m[1], f)
				}
			}
		}
	}
}
