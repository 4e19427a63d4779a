package main

import (
	"errors"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"golang.org/x/exp/apidiff"
	"golang.org/x/tools/go/packages"

	"github.com/hmdsefi/faultline/scripts/internal/workspace"
)

// notLibraries are the baselines' modules that nobody imports.
var notLibraries = []string{"docs", "simgo-grpctest", "timeline-browsertest", "docs/examples/services", "docs/examples/scenarios", "simgo/grpctest", "timeline/browsertest", "cmd-faultline"}

// hasMoved matches what apidiff says of a type that is now declared in an internal package,
// with an alias in the old place. Programs do not notice that.
var hasMoved = regexp.MustCompile(`^(\w+): changed from \w+ to \S+/internal/\S+\.\w+$`)

// resized matches what apidiff says of an array type with another number of elements.
var resized = regexp.MustCompile(`^\w+: changed from \[(\d+)\](\S+) to \[(\d+)\](\S+)$`)

// hasGrown reports whether an array type has got more elements, because there are more
// constants to index it with.
func hasGrown(change string) bool {
	m := resized.FindStringSubmatch(change)
	if m == nil || m[2] != m[4] {
		return false
	}
	before, errBefore := strconv.Atoi(m[1])
	now, errNow := strconv.Atoi(m[3])
	return errBefore == nil && errNow == nil && now > before
}

// isNewRevision reports whether a change is only a new value of fault.Revision. That number counts up so that older pins
// keep their meaning, which the check of the files shows.
func isNewRevision(path, change string) bool {
	return strings.HasSuffix(path, "/fault") && strings.HasPrefix(change, "Revision: value changed ")
}

// compareAPI returns an error for each exported name that is gone or has changed
// so that a program may not compile any more.
func compareAPI(before, today *workspace.Workspace) error {
	old, err := exportedPackages(before, before.Modules)
	if err != nil {
		return err
	}
	current, err := exportedPackages(today, before.Modules)
	if err != nil {
		return err
	}
	if len(old) == 0 {
		return errors.New("no package was found, so nothing was compared")
	}
	var errs []error
	for path, p := range old {
		q := current[path]
		if q == nil {
			errs = append(errs, fmt.Errorf("package %s is gone", path))
			continue
		}
		for _, c := range apidiff.Changes(p.Types, q.Types).Changes {
			if !c.Compatible && !hasMoved.MatchString(c.Message) && !hasGrown(c.Message) && !isNewRevision(path, c.Message) {
				errs = append(errs, fmt.Errorf("%s: %s", path, c.Message))
			}
		}
	}
	slices.SortFunc(errs, func(a, b error) int { return strings.Compare(a.Error(), b.Error()) })
	return errors.Join(errs...)
}

// exportedPackages loads the packages of the modules that programs can import.
func exportedPackages(w *workspace.Workspace, modules []workspace.Module) (map[string]*packages.Package, error) {
	var patterns []string
	for _, m := range modules {
		if !slices.Contains(notLibraries, m.Name) && w.Has(m.Name) {
			patterns = append(patterns, "./"+m.Name+"/...")
		}
	}
	cfg := &packages.Config{
		Dir:  w.Root,
		Env:  command("", []string{"GOWORK=" + w.Root + "/go.work"}, "go").Env,
		Mode: packages.NeedName | packages.NeedTypes | packages.NeedImports | packages.NeedDeps | packages.NeedSyntax | packages.NeedTypesInfo,
		ParseFile: func(fset *token.FileSet, name string, source []byte) (*ast.File, error) {
			file, err := parser.ParseFile(fset, name, source, parser.SkipObjectResolution)
			if err == nil && !strings.HasPrefix(name, w.Root) {
				dropBodies(file)
			}
			return file, err
		},
	}
	list, err := packages.Load(cfg, patterns...)
	if err != nil {
		return nil, err
	}
	out := map[string]*packages.Package{}
	for _, p := range list {
		if len(p.Errors) > 0 {
			return nil, fmt.Errorf("%s: %w", p.PkgPath, p.Errors[0])
		}
		if p.Name != "main" && !strings.Contains(p.PkgPath+"/", "/internal/") {
			out[p.PkgPath] = p
		}
	}
	return out, nil
}

// dropBodies removes the bodies of a dependency's functions. They do not affect any API, and checking
// their types takes most of the time.
func dropBodies(file *ast.File) {
	for _, d := range file.Decls {
		if f, ok := d.(*ast.FuncDecl); ok {
			f.Body = nil
		}
	}
}
