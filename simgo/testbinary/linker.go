package testbinary

import (
	"bytes"
	"crypto/sha256"
	"embed"
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"runtime"
	"slices"

	"github.com/hmdsefi/faultline/simgo/internal/words"
)

// linkerEdits change the installation's own linker, with which test binaries are linked.
var linkerEdits = []struct{ file, old, new string }{
	// Go's linker leaves static data without a name out of the symbol table, unless another
	// linker follows. The simulated runtime needs these symbols to give each node its own
	// package variables.
	{linkerSymbols, "if (!ctxt.IsExternal() && ldr.IsFileLocal(s) &&", "if (false && ldr.IsFileLocal(s) &&"},
	// It sorts variables by their size. When another node runs, those of programs change
	// places, which is faster if they are side by side.
	{"src/cmd/link/internal/ld/data.go", "sl[k] = symNameSize{sz: ss, sym: s}", "sl[k] = symNameSize{sz: sortedSize(ldr, s), sym: s}"},
	{"src/cmd/link/internal/ld/data.go", "func (ctxt *Link) dodata(symGroupType []sym.SymKind) {", "func (ctxt *Link) dodata(symGroupType []sym.SymKind) { ctxt.groupVariables()"},
	// It takes the larger one of two functions with the same name. With -race only some of them
	// are instrumented.
	{"src/cmd/link/internal/loader/loader.go", "if oldsz < sz {", "if l.replaces(oldi, r, li, oldsz < sz) {"},
	// Package golang.org/x/sys/unix makes some system calls by itself.
	{"src/cmd/link/internal/loader/loader.go", "gi := l.LookupOrCreateSym(name, v)", "gi := l.LookupOrCreateSym(l.referenced(r, simulated(name, v), v), v)"},
	// It links what main imports, and initializes all of that. Commands come on top, see plan.
	{"src/cmd/link/internal/ld/lib.go", "// load internal packages, if not already", "ctxt.addCommands()"},
	{"src/cmd/link/internal/ld/inittask.go", `[]string{"main..inittask"}`, `append(ctxt.linkCommands(), "main..inittask")`},
	// C code would reach the real machine, see guard.c.
	{"src/cmd/link/internal/ld/lib.go", "\thostlinksetup(ctxt)", "\thostlinksetup(ctxt); ctxt.guardC()"},
	// It knows one package for each import path. A release of a command has its own packages.
	{"src/cmd/link/internal/ld/link.go", "addlib(ctxt, pkg, pn, imp.Pkg,", "addlib(ctxt, pkg, pn, loader.Imported(l.Pkg, imp.Pkg),"},
	{"src/cmd/link/internal/loader/loader.go", "pkg := r.Pkg(i)", "pkg := Imported(r.unit.Lib.Pkg, r.Pkg(i))"},
	{"src/cmd/link/internal/loader/loader.go", "st.addSym(name, v, r, i, kind, osym)", "st.addSym(defined(r, name), v, r, i, kind, osym)"},
	{"src/cmd/link/internal/loader/loader.go", "h = r.Hash(li - uint32(r.ndef+r.nhashed64def))", "h = salted(r, li, r.Hash(li-uint32(r.ndef+r.nhashed64def)))"},
	// Debug information finds types and packages by name. Those of a release need their own.
	{linkerDebugInfo, "d.ldr.SymName(gotype)\n\tif !strings.HasPrefix(sn", "d.ldr.ScopedName(gotype)\n\tif !strings.HasPrefix(sn"},
	{linkerDebugInfo, "d.ldr.SymName(gotype)\n\tname := sn[", "d.ldr.ScopedName(gotype)\n\tname := sn["},
	{linkerDebugInfo, `"producer."+unit.Lib.Pkg`, `"producer."+loader.Unscoped(unit.Lib.Pkg)`},
	{linkerDebugInfo, `"packagename."+unit.Lib.Pkg`, `"packagename."+loader.Unscoped(unit.Lib.Pkg)`},
}

const (
	linkerSymbols   = "src/cmd/link/internal/ld/symtab.go"
	linkerDebugInfo = "src/cmd/link/internal/ld/dwarf.go"
)

//go:embed _linker
var linkerFiles embed.FS

// addedToLinker says where the files of _linker belong.
var addedToLinker = map[string]string{
	"_linker/toolexec.go":   "src/cmd/link/faultline_toolexec.go",
	"_linker/commands.go":   "src/cmd/link/internal/ld/faultline_commands.go",
	"_linker/guard.go":      "src/cmd/link/internal/ld/faultline_guard.go",
	"_linker/guard.c":       "src/cmd/link/internal/ld/faultline_guard.txt",
	"_linker/scopes.go":     "src/cmd/link/internal/loader/faultline_scopes.go",
	"_linker/rewrite.go":    "src/cmd/link/faultline_rewrite.go",
	"_linker/uses.go":       "src/cmd/link/internal/ld/faultline_uses.go",
	"_linker/order.go":      "src/cmd/link/internal/ld/faultline_order.go",
	"_linker/duplicates.go": "src/cmd/link/internal/loader/faultline_duplicates.go",
	"_linker/syscalls.go":   "src/cmd/link/internal/loader/faultline_syscalls.go",
}

// linkerSources returns the files of the linker that differ from those of the installation,
// by their paths there.
func (b *builder) linkerSources() (map[string][]byte, error) {
	files := map[string][]byte{}
	for _, e := range linkerEdits {
		source := files[e.file]
		if source == nil {
			var err error
			if source, err = os.ReadFile(filepath.Join(b.goroot, e.file)); err != nil {
				return nil, fmt.Errorf("the Go installation has no source of its linker, which must be patched; install Go from https://go.dev/dl: %w", err)
			}
		}
		if n := bytes.Count(source, []byte(e.old)); n != 1 {
			return nil, fmt.Errorf("%s is not supported: %s has %q %d times, not once; use a Go release that faultline supports",
				b.version, e.file, e.old, n)
		}
		files[e.file] = bytes.Replace(source, []byte(e.old), []byte(e.new), 1)
	}
	for name, to := range addedToLinker {
		text, err := linkerFiles.ReadFile(name)
		if err != nil {
			return nil, err
		}
		files[to] = text
	}
	return files, nil
}

// linker returns the path of a linker for -toolexec, and builds it if it is not there.
func (b *builder) linker() (string, error) {
	files, err := b.linkerSources()
	if err != nil {
		return "", err
	}
	names := slices.Sorted(maps.Keys(files))
	hash := sha256.New()
	_, _ = fmt.Fprintf(hash, "%s\n", b.version) // a hash accepts everything
	for _, name := range names {
		_, _ = fmt.Fprintf(hash, "%s %d\n%s", name, len(files[name]), files[name])
	}
	path := filepath.Join(b.cache, fmt.Sprintf("link-%s-%x", b.version, hash.Sum(nil)[:6]))
	if runtime.GOOS == "windows" {
		path += ".exe"
	}
	if touch(path) {
		return path, nil
	}
	replace := map[string]string{}
	for _, name := range names {
		file := filepath.Join(b.temp, filepath.Base(name))
		if err := os.WriteFile(file, files[name], 0o600); err != nil {
			return "", err
		}
		replace[filepath.Join(b.goroot, name)] = file
	}
	list, err := json.Marshal(map[string]any{"Replace": replace})
	if err != nil {
		return "", err
	}
	overlay := filepath.Join(b.temp, "linker.json")
	if err := os.WriteFile(overlay, list, 0o600); err != nil {
		return "", err
	}
	built := filepath.Join(b.temp, "link")
	// It runs on this machine and depends on nothing of the user's module.
	host := []string{"GOFLAGS=" + words.Join(nil), "GOWORK=off", "GOOS=", "GOARCH=", "CGO_ENABLED=0"}
	if err := b.goCommand(b.temp, host, "build", "-overlay="+overlay, "-o", built, "cmd/link"); err != nil {
		return "", fmt.Errorf("cannot build the linker: %w", err)
	}
	return path, os.Rename(built, path)
}
