package loader

import (
	"strings"

	"cmd/internal/goobj"
	"cmd/internal/objabi"
)

// A scope holds packages whose import paths are taken by other packages of the binary, such as
// those of an earlier release. The linker knows such a package by its path and a suffix, such as
// #1. It adds the suffix when it looks up a symbol whose name mentions the package. The names in
// the binary do not change, so reflection, gob and stack traces show the names of production.
var scopes = map[string]map[string]bool{} // paths by suffix, also as symbols spell them

// AddToScope adds a package to the scope of a suffix.
func AddToScope(suffix, path string) {
	if scopes[suffix] == nil {
		scopes[suffix] = map[string]bool{}
	}
	scopes[suffix][path], scopes[suffix][objabi.PathToPrefix(path)] = true, true
}

// suffixOf returns the suffix of a package's scope, or "". An import path has no #.
func suffixOf(pkg string) string {
	if i := strings.IndexByte(pkg, '#'); i >= 0 {
		return pkg[i:]
	}
	return ""
}

// Imported returns the package that an importer means by a path.
func Imported(importer, path string) string {
	if suffix := suffixOf(importer); scopes[suffix][path] {
		return path + suffix
	}
	return path
}

// defined returns the name under which a symbol of an object file is looked up.
func defined(r *oReader, name string) string {
	if suffix := suffixOf(r.unit.Lib.Pkg); suffix != "" && mentions(name, scopes[suffix]) {
		return name + suffix
	}
	return name
}

// referenced returns the name of the symbol that an object file refers to.
func (l *Loader) referenced(r *oReader, name string, version int) string {
	own := defined(r, name)
	if own == name || l.Lookup(own, version) != 0 {
		return own
	}
	// The linker makes the debug information of a type later, from the type of the same name.
	if typ, ok := strings.CutPrefix(own, "go:info."); ok && l.Lookup("type:"+typ, 0) != 0 {
		return own
	}
	return name
}

// ScopedName returns the name under which a symbol is looked up.
func (l *Loader) ScopedName(s Sym) string {
	name := l.SymName(s)
	for suffix := range scopes {
		if l.Lookup(name+suffix, 0) == s {
			return name + suffix
		}
	}
	return name
}

// Unscoped returns the import path of a package.
func Unscoped(pkg string) string { return strings.TrimSuffix(pkg, suffixOf(pkg)) }

// salted keeps symbols apart that the linker merges by a hash of their content. That hash covers
// only the names of the symbols that they point at.
func salted(r *oReader, li uint32, h *goobj.HashType) *goobj.HashType {
	suffix := suffixOf(r.unit.Lib.Pkg)
	if suffix == "" || r.NReloc(li) == 0 {
		return h
	}
	if name := r.Sym(li).Name(r.Reader); name != "" && !mentions(name, scopes[suffix]) {
		return h
	}
	other := *h
	for i := range len(suffix) {
		other[i] ^= suffix[i]
	}
	return &other
}

// mentions reports whether the name of a symbol contains one of the packages, or may hide one.
func mentions(name string, packages map[string]bool) bool {
	const shape = "go.shape." // the compiler replaces a long shape by its hash
	for _, rest := range strings.Split(name, shape)[1:] {
		if len(rest)-len(strings.TrimLeft(rest, "0123456789abcdef")) >= 32 {
			return true
		}
	}
	starts := append(make([]int, 0, 16), 0) // where the current path may have begun
	for i := range len(name) {
		switch c := name[i]; {
		case c == '.':
			for _, start := range starts {
				if packages[name[start:i]] {
					return true
				}
			}
			starts = append(starts, i+1)
		case 'a' <= c && c <= 'z', 'A' <= c && c <= 'Z', '0' <= c && c <= '9', strings.IndexByte("/_-%~+", c) >= 0:
		default:
			starts = append(starts[:0], i+1)
		}
	}
	return false
}
