package accepted

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

var (
	majorVersion    = regexp.MustCompile(`^/v\d+$`)
	moduleDirective = regexp.MustCompile(`(?m)^\s*module\s+(?:\(\s*)?"?([^\s"]+)`)
)

// followRename gives the entries today's import paths if the module in dir has been renamed, and
// reports that. The old name is the prefix under which most entries find their tests.
func followRename(entries []Entry, dir string) bool {
	text, _ := os.ReadFile(filepath.Join(dir, "go.mod")) // without it nothing is renamed
	m := moduleDirective.FindSubmatch(text)
	if m == nil {
		return false
	}
	module := string(m[1])
	hasPackage := func(e Entry) bool {
		below, ok := cutModule(e.Package, module)
		_, err := os.Stat(filepath.Join(dir, below))
		return ok && err == nil
	}
	if slices.ContainsFunc(entries, hasPackage) {
		return false
	}
	old := formerModule(entries, dir)
	if below, ok := cutModule(old, module); ok && !majorVersion.MatchString(below) {
		return false // a package was removed, and another package has a test of the same name
	}
	for i, e := range entries {
		if below, ok := cutModule(e.Package, old); ok {
			entries[i].Package = module + below
		}
	}
	return old != ""
}

// formerModule returns that prefix, or "".
func formerModule(entries []Entry, dir string) (best string) {
	votes := map[string]int{}
	for _, e := range entries {
		parts := strings.Split(e.Package, "/")
		for n := 1; n <= len(parts); n++ {
			tests, _ := DeclaredTests(filepath.Join(dir, filepath.Join(parts[n:]...))) // most of these do not exist
			if !tests[e.Test] && (e.Test != AllTests || len(tests) == 0) {
				continue
			}
			prefix := strings.Join(parts[:n], "/")
			if votes[prefix]++; votes[prefix] > votes[best] {
				best = prefix
			}
		}
	}
	return best
}

// cutModule returns the rest of an import path within a module. It is empty or begins with a slash.
func cutModule(path, module string) (below string, ok bool) {
	below, ok = strings.CutPrefix(path, module)
	return below, ok && module != "" && (below == "" || below[0] == '/')
}
