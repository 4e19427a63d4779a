package ld

import (
	"internal/abi"
	"slices"
	"strings"

	"cmd/internal/objabi"
	"cmd/internal/sys"
	"cmd/link/internal/loader"
	"cmd/link/internal/sym"
)

// The variables of programs come last in their sections, so that the simulated runtime can exchange
// them in a few pieces. It exchanges a page of initialized variables only after a write to that page. So
// these variables are sorted into groups by how likely a write is, and each group begins a page. The
// groups are guesses: a wrong one costs only time.
const (
	notOfProgram = iota
	onlyRead
	addressTaken
	besideTests // its package has test files, whose variables keep a page from being shared
	large       // see leastLarge
	written     // and the next two numbers, see listUses
)

// pageSize is the smallest page size of the supported systems.
const pageSize = 4096

// A large variable without an initial value is often a table that few processes fill. The linker gives it zeros as its initial value,
// so that only its written pages are exchanged. These zeros take room in the binary, so there is an upper limit.
const leastLarge, mostLarge = 16 * pageSize, 64 << 20

var withValue = map[sym.SymKind]sym.SymKind{sym.SBSS: sym.SDATA, sym.SNOPTRBSS: sym.SNOPTRDATA}

// groups has the group of each symbol, and leaders the first symbol of each group in its section.
var (
	groups  []uint8
	leaders = map[loader.Sym]bool{}
)

// sortedSize returns by what the linker sorts a symbol in its section.
func sortedSize(ldr *loader.Loader, s loader.Sym) int64 {
	if int(s) >= len(groups) || groups[s] == notOfProgram {
		return ldr.SymSize(s)
	}
	if leaders[s] {
		return int64(groups[s]) << 40
	}
	return int64(groups[s])<<40 + ldr.SymSize(s)
}

// groupVariables sets groups and leaders.
func (ctxt *Link) groupVariables() {
	ldr := ctxt.loader
	groups = make([]uint8, ldr.NSym())
	var initialized []loader.Sym
	tested := map[*sym.CompilationUnit]bool{}
	for _, lib := range ctxt.Library {
		for _, unit := range lib.Units {
			tested[unit] = slices.ContainsFunc(unit.FileTable, func(file string) bool { return strings.HasSuffix(file, "_test.go") })
		}
	}
	for s := loader.Sym(1); int(s) < len(groups); s++ {
		if !ldr.AttrReachable(s) {
			continue
		}
		kind := ldr.SymType(s)
		hasValue := kind == sym.SDATA || kind == sym.SNOPTRDATA
		if !hasValue && kind != sym.SBSS && kind != sym.SNOPTRBSS || ldr.SymSize(s) == 0 || !isOfProgram(ldr.SymName(s)) {
			continue
		}
		if size := ldr.SymSize(s); !hasValue && leastLarge <= size && size <= mostLarge {
			ldr.MakeSymbolUpdater(s).SetType(withValue[kind])
			groups[s], initialized = large, append(initialized, s)
			continue
		}
		if groups[s] = written; hasValue && !ctxt.holdsLock(ldr.SymGoType(s)) {
			if groups[s] = onlyRead; tested[ldr.SymUnit(s)] {
				groups[s] = besideTests
			}
		}
		if hasValue {
			initialized = append(initialized, s)
		}
	}
	for _, s := range initialized {
		ctxt.noteUses(s)
	}
	for _, s := range ctxt.Textp {
		ctxt.noteUses(s)
	}
	begun := map[[2]int]bool{}
	for _, s := range initialized {
		if group := [2]int{int(ldr.SymType(s)), int(groups[s])}; !begun[group] {
			begun[group], leaders[s] = true, true
			ldr.SetSymAlign(s, max(pageSize, ldr.SymAlign(s)))
		}
	}
	ctxt.listUses()
}

// noteUses raises the groups of the variables that a function or a variable refers to.
func (ctxt *Link) noteUses(s loader.Sym) {
	ldr := ctxt.loader
	relocs := ldr.Relocs(s)
	for i := range relocs.Count() {
		r := relocs.At(i)
		to := r.Sym()
		if r.Siz() == 0 || int(to) >= len(groups) || groups[to] == notOfProgram || groups[to] >= large {
			continue
		}
		use := uint8(addressTaken)
		if ldr.SymType(s).IsText() {
			use = useByInstruction(ctxt.Arch, ldr.Data(s), r)
		}
		if t := ldr.SymGoType(to); use == addressTaken && t != 0 && ldr.SymName(t) == "type:errors.errorString" {
			continue
		}
		groups[to] = max(groups[to], use)
	}
}

// useByInstruction returns the group that an instruction suggests for its operand.
func useByInstruction(arch *sys.Arch, code []byte, r loader.Reloc) uint8 {
	switch at := r.Off(); {
	case arch.Family == sys.AMD64 && at >= 2:
		switch opcode, operation := code[at-2], code[at-1]>>3&7; opcode {
		case 0x8d: // LEA
			return addressTaken
		case 0x01, 0x11, 0x88, 0x89, 0xc6, 0xc7, 0xff: // ADD, MOVUPS, MOV and INC to memory
			return written
		case 0x80, 0x81, 0x83: // arithmetic with a constant
			if operation != 7 { // CMP
				return written
			}
		}
		return onlyRead
	case arch.Family == sys.ARM64 && r.Type() != objabi.R_ADDRARM64 && r.Siz() == 8: // ADRP and a load or store
		if arch.ByteOrder.Uint32(code[at+4:])>>22&3 == 0 {
			return written
		}
		return onlyRead
	}
	return addressTaken
}

// holdsLock reports whether a type is a struct with a part from package sync or sync/atomic.
func (ctxt *Link) holdsLock(t loader.Sym) bool {
	ldr := ctxt.loader
	if t == 0 || len(ldr.Data(t)) == 0 {
		return false
	}
	switch decodetypeKind(ctxt.Arch, ldr.Data(t)) {
	case abi.Array:
		return ctxt.holdsLock(decodetypeArrayElem(ctxt, ctxt.Arch, t))
	case abi.Struct:
		if name := ldr.SymName(t); strings.HasPrefix(name, "type:sync.") || strings.HasPrefix(name, "type:sync/atomic.") {
			return true
		}
		for i := range decodetypeStructFieldCount(ldr, ctxt.Arch, t) {
			if ctxt.holdsLock(decodetypeStructFieldType(ctxt, ctxt.Arch, t, i)) {
				return true
			}
		}
	}
	return false
}

// isOfProgram reports whether each process probably has a variable for itself. Package simgo knows exactly.
func isOfProgram(name string) bool {
	for _, shared := range [...]string{"..inittask", "..typeAssert.", "..interfaceSwitch.", "..dict.", "_test."} {
		if strings.Contains(name, shared) {
			return false
		}
	}
	if path, ours := strings.CutPrefix(name, "github.com/hmdsefi/faultline/"); ours {
		return strings.HasPrefix(path, "docs/") || strings.HasPrefix(path, "simgo/internal/testprogram")
	}
	first, _, _ := strings.Cut(name, "/")
	if first != name && strings.Contains(first, ".") && !strings.Contains(first, ":") {
		return true // a module with a domain
	}
	for _, prefix := range libraryVariables {
		if strings.HasPrefix(name, prefix) {
			return true
		}
	}
	return false
}

// libraryVariables are how the names of such variables begin in the standard library.
var libraryVariables = [...]string{
	"archive/zip.", "database/sql.", "encoding/gob.", "expvar.", "flag.", "image.", "log.", "log/internal.", "log/slog.", "math/rand.", "mime.",
	"net/http.", "net/http/cookiejar.", "net/http/pprof.", "net/rpc.", "net/smtp.",
	"image/gif.", "image/jpeg.", "image/png.", "net/http/httptest.", "testing/quick.", "testing/slogtest.", "uuid.",
	"crypto/rand.Reader", "crypto/x509.once", "crypto/x509.systemRoots", "crypto/x509.fallbacksSet", "crypto/x509.useFallbackRoots",
	"net/http/internal/http2.LocalAddrContextKey", "net/http/internal/http2.NoBody",
	"net.DefaultResolver", "os.Args", "os.Std", "os/user.cache", "runtime.simSettings", "runtime/pprof.profiles", "runtime/pprof.simProfile",
	"syscall.env", "syscall.origRlimitNofile", "syscall.SocketDisableIPv6", "time.Local",
	"archive/tar.groupMap", "archive/tar.userMap", "net.zoneCache", "time.zoneinfo",
}
