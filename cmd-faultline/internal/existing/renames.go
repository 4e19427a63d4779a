package existing

import (
	"go/ast"
	"go/parser"
	"go/scanner"
	"go/token"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/hmdsefi/faultline/internal/protocol"
	"github.com/hmdsefi/faultline/internal/testpattern"
)

// A signature quotes the names of types, functions, variables and subtests. So --since must know what a change has renamed.
// It takes a name for renamed if the name has left its package, and one of its lines now has another name in its place.
// A wrong guess hides nothing, because the failure must still occur at the earlier revision.

// renames maps today's identifiers and string literals to their earlier spellings.
type renames map[string]string

// findRenames compares the Go files of two directories.
func findRenames(dir, earlierDir string) renames {
	current, earlier := readSource(dir), readSource(earlierDir)
	gone := map[string]string{} // by the rest of a line that has the name
	for _, line := range earlier.linesNotIn(current) {
		for _, name := range line {
			if earlier.names[name] && !current.names[name] {
				gone[line.without(name)] = name
			}
		}
	}
	found := renames{}
	for _, line := range current.linesNotIn(earlier) {
		for _, name := range line {
			if old, ok := gone[line.without(name)]; ok && current.names[name] {
				found[name] = old
			}
		}
	}
	return found
}

var identifier = regexp.MustCompile(`[\pL_][\pL\pN_]*`)

// undo returns a failure as it would have been before the renames. Its test function keeps its name; see earlierNames.
func (r renames) undo(f protocol.Failure) protocol.Failure {
	function := testpattern.Top(f.Test)
	check, rest, _ := strings.Cut(f.Signature, " ")
	rest = identifier.ReplaceAllStringFunc(rest, func(name string) string {
		if old, ok := r[name]; ok && name != function {
			return old
		}
		return name
	})
	f.Test, f.Signature = r.earlierSubtest(f.Test), r.earlierSubtest(check)+" "+rest
	return f
}

// earlierSubtest returns the earlier name of a subtest whose name is a string literal.
func (r renames) earlierSubtest(test string) string {
	nameOf := func(literal string) string {
		text, _ := strconv.Unquote(literal) // an identifier names no subtest
		return strings.ReplaceAll(text, " ", "_")
	}
	elements := strings.Split(test, "/")
	for _, literal := range slices.Sorted(maps.Keys(r)) {
		if i := slices.Index(elements[1:], nameOf(literal)); i >= 0 {
			elements[i+1] = nameOf(r[literal])
		}
	}
	return strings.Join(elements, "/")
}

// mostSimilar returns those functions in earlierDir whose lines differ least from those of a function in dir.
func mostSimilar(function, dir string, candidates []string, earlierDir string) (similar []string) {
	own, earlier := bodiesIn(dir)[function], bodiesIn(earlierDir)
	best := 0.0
	for _, name := range candidates {
		switch s := similarity(own, earlier[name]); {
		case s > best:
			best, similar = s, []string{name}
		case s == best:
			similar = append(similar, name)
		}
	}
	return similar
}

// similarity returns the fraction of all distinct lines that two bodies have in common.
func similarity(a, b source) float64 {
	onlyA := len(a.linesNotIn(b))
	return float64(len(a.lines)-onlyA) / float64(max(len(b.lines)+onlyA, 1))
}

// bodiesIn returns the bodies of the functions in the test files of a directory. It leaves out what it cannot read.
func bodiesIn(dir string) map[string]source {
	bodies := map[string]source{}
	entries, _ := os.ReadDir(dir)
	for _, entry := range entries {
		if !strings.HasSuffix(entry.Name(), "_test.go") {
			continue
		}
		text, _ := os.ReadFile(filepath.Join(dir, entry.Name()))
		files := token.NewFileSet()
		file, err := parser.ParseFile(files, "", text, parser.SkipObjectResolution)
		if err != nil {
			continue
		}
		for _, d := range file.Decls {
			if f, ok := d.(*ast.FuncDecl); ok && f.Recv == nil && f.Body != nil {
				body := newSource()
				body.add(text[files.Position(f.Body.Pos()).Offset:files.Position(f.Body.End()).Offset])
				bodies[f.Name.Name] = body
			}
		}
	}
	return bodies
}

// source is the code of a package or of a function, without its comments.
type source struct {
	lines map[string]sourceLine // by their text
	names map[string]bool       // identifiers and string literals
}

func newSource() source { return source{lines: map[string]sourceLine{}, names: map[string]bool{}} }

// sourceLine has the tokens of a line.
type sourceLine []string

// without returns the text of a line with gaps in place of a name.
func (l sourceLine) without(name string) string {
	rest := slices.Clone(l)
	for i := range rest {
		if rest[i] == name {
			rest[i] = ""
		}
	}
	return strings.Join(rest, " ")
}

// readSource reads the Go files of a directory. It leaves out what it cannot read, which the build reports.
func readSource(dir string) source {
	s := newSource()
	entries, _ := os.ReadDir(dir)
	for _, entry := range entries {
		if filepath.Ext(entry.Name()) == ".go" {
			text, _ := os.ReadFile(filepath.Join(dir, entry.Name()))
			s.add(text)
		}
	}
	return s
}

func (s source) add(text []byte) {
	file := token.NewFileSet().AddFile("", -1, len(text))
	var tokens scanner.Scanner
	tokens.Init(file, text, nil, 0)
	lines := map[int]sourceLine{}
	for pos, kind, spelling := tokens.Scan(); kind != token.EOF; pos, kind, spelling = tokens.Scan() {
		switch {
		case kind == token.IDENT, kind == token.STRING:
			s.names[spelling] = true
		case kind.IsOperator():
			spelling = kind.String()
		}
		lines[file.Line(pos)] = append(lines[file.Line(pos)], spelling)
	}
	for _, line := range lines {
		s.lines[strings.Join(line, " ")] = line
	}
}

// linesNotIn returns the lines that another source lacks, in a fixed order.
func (s source) linesNotIn(other source) (lines []sourceLine) {
	for _, text := range slices.Sorted(maps.Keys(s.lines)) {
		if other.lines[text] == nil {
			lines = append(lines, s.lines[text])
		}
	}
	return lines
}
