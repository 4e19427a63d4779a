package main

import (
	"go/ast"
	"path"
	"regexp"
	"slices"
	"strconv"
)

// kindless has the packages that serve every kind of test. What differs between the kinds belongs behind driver.Kind.
var kindless = []string{
	"internal/runner/accept",
	"internal/runner/driver",
	"internal/runner/postmortem",
	"internal/runner/report",
}

var (
	kindName    = regexp.MustCompile(`(?i)scenario|ordinary|breach`)
	kindPackage = regexp.MustCompile(`/internal/runner/(system|ordinary|suite|unit)(/|$)`)
)

// checkKinds refuses code in those packages that names a kind of test, or imports one.
func checkKinds(s source, r *report) {
	isAbove := func(root string) bool { return below(path.Dir(s.name), root) }
	if s.test || !slices.ContainsFunc(kindless, isAbove) {
		return
	}
	const advice = "this package must know no kind of test; let a method of driver.Kind decide"
	for n := range ast.Preorder(s.file) {
		switch n := n.(type) {
		case *ast.Ident:
			if kindName.MatchString(n.Name) {
				r.at(s.fset, n.Pos(), "kinds", "%s: %s", n.Name, advice)
			}
		case *ast.ImportSpec:
			if imported, _ := strconv.Unquote(n.Path.Value); kindPackage.MatchString(imported) {
				r.at(s.fset, n.Pos(), "kinds", "it imports %s: %s", path.Base(imported), advice)
			}
		}
	}
}
