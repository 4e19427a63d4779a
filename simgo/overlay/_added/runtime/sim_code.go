package runtime

import (
	"internal/abi"
	"internal/stringslite"
	"unsafe"
)

// simCode is what the symbol table says of a return address. Functions that are inlined there
// are looked at one by one, from the inside.
type simCode struct {
	pc       uintptr
	place    uint64  // its name, see simPlaceAt
	function uint64  // the name of the function that has the place
	trusted  bool    // the innermost function is trusted
	caller   uintptr // the innermost address that is not in package sync or runtime; 0 for none
	program  uintptr // the innermost address in code that is not trusted; 0 for none
}

// simNowhere stands for an address outside of all functions.
const simNowhere = 1

// simCodes is a hash table of what has been looked up. Goroutines come by the same places
// over and over, and the symbol table is slow. Only the goroutine that has the turn uses it.
var simCodes [1 << simCodeBits]simCode

const (
	simCodeBits   = 13
	simCodeProbes = 8 // how many slots in a row an address can be in
)

// simCodeAt returns what the symbol table says of a return address.
func simCodeAt(pc uintptr) *simCode {
	at := uint32(pc) * 0x9e3779b1 >> (32 - simCodeBits)
	for i := range uint32(simCodeProbes) {
		c := &simCodes[(at+i)%uint32(len(simCodes))]
		if c.pc == pc {
			return c
		}
		if c.pc == 0 {
			c.find(pc)
			return c
		}
	}
	c := &simCodes[at]
	c.find(pc)
	return c
}

// simSite is the part of simCode that each interleaving point needs.
type simSite struct {
	pc      uint32 // the lower half
	trusted bool
	place   uint64
}

// simSites is a cache in front of simCodes. Its list is in the order of first use, so the sites of one
// path through a program are in few lines of the processor's cache.
var simSites struct {
	index [1 << simSiteBits]uint16 // into list, by the hash of an address
	list  [1<<simSiteBits + 1]simSite
	used  uint16
}

const simSiteBits = 14

func simIndexOf(pc uintptr) *uint16 {
	return &simSites.index[(pc>>3^pc>>(3+simSiteBits))%(1<<simSiteBits)] // neighbors share a line of the cache
}

// simSlotOf returns the site of an address if it is in the cache, and otherwise another site.
func simSlotOf(pc uintptr) *simSite { return &simSites.list[*simIndexOf(pc)] }

// simSiteAt returns the site of a return address.
func simSiteAt(pc uintptr) *simSite {
	if s := simSlotOf(pc); s.pc == uint32(pc) {
		return s
	}
	return simFindSite(pc)
}

func simFindSite(pc uintptr) *simSite {
	c, index := simCodeAt(pc), simIndexOf(pc)
	if *index == 0 {
		simSites.used++
		*index = simSites.used
	}
	s := &simSites.list[*index]
	*s = simSite{uint32(pc), c.trusted, c.place}
	return s
}

// find asks the symbol table. It writes the answer as a whole, since the goroutine may be
// interrupted before.
func (c *simCode) find(pc uintptr) { *c = simFindCode(pc) }

func simFindCode(pc uintptr) simCode {
	fn := findfunc(pc)
	if !fn.valid() {
		return simCode{pc: pc, trusted: true, caller: simNowhere, program: simNowhere}
	}
	c := simCode{pc: pc, place: simPlaceOfCaller}
	u, uf := newInlineUnwinder(fn, pc-1)
	for first := true; uf.valid(); uf, first = u.next(uf), false {
		f := u.srcFunc(uf)
		file, line := u.fileLine(uf)
		inSync, trusted := simWrittenBy(file, f.name())
		c.trusted = c.trusted || first && trusted
		if c.caller == 0 && !inSync {
			c.caller, c.place = uf.pc+1, 0
			if !trusted {
				c.place = simPlace(file, f.name(), uint64(line)-uint64(f.startLine))
				c.function = simPlace(file, f.name(), 0)
			}
		}
		if c.program == 0 && !trusted {
			c.program = uf.pc + 1
		}
	}
	return c
}

// simPlaceOfCaller is the name of places in packages sync and runtime, which work for
// their callers.
const simPlaceOfCaller = 2

// simPlaceAt names the place of an operation in the same way in every build. It returns 0 for
// the standard library, where goroutines do not stall: what it does only once in a real process
// must not change anything. at is pc, or where the caller of package sync returns to.
func simPlaceAt(pc uintptr) (place uint64, at uintptr) {
	if s := simSlotOf(pc); s.pc == uint32(pc) && s.place != simPlaceOfCaller {
		return s.place, pc
	}
	return simFindPlace(pc)
}

// simPlace makes the name of a place: the source file, the function as it was declared, and
// the line within the function or closure.
func simPlace(file, function string, line uint64) uint64 {
	h := line
	for _, s := range [...]string{file[simLastIndex(file, '/')+1:], simDeclared(function)} {
		for i := range len(s) {
			h = (h ^ uint64(s[i])) * simDigestFactor
		}
	}
	return simMix(h, 1) | 1
}

// simDeclared returns the name of the function or method whose source code a function is
// from. The rest of the name of a closure tells where the compiler has put it, which differs
// between builds: it is named after the functions that the one around it was inlined in.
func simDeclared(name string) string {
	for {
		if name != "" && name[len(name)-1] == ']' { // type arguments
			depth := 0
			for i := len(name) - 1; i >= 0; i-- {
				if name[i] == ']' {
					depth++
				} else if name[i] == '[' {
					if depth--; depth == 0 {
						name = name[:i]
						break
					}
				}
			}
		}
		at := simLastIndex(name, '.')
		last := name[at+1:]
		if i := simLastIndex(last, '-'); i >= 0 { // -range1, the body of a loop
			last = last[:i]
		}
		if at < 0 || !simIsClosure(last) {
			return last
		}
		name = name[:at]
	}
}

// simIsClosure reports whether a part of the name of a function is a number of a closure.
func simIsClosure(part string) bool {
	for _, prefix := range [...]string{"func", "gowrap", "deferwrap"} {
		if stringslite.HasPrefix(part, prefix) {
			part = part[len(prefix):]
			break
		}
	}
	for i := range len(part) {
		if part[i] < '0' || part[i] > '9' {
			return false
		}
	}
	return part != ""
}

func simLastIndex(s string, c byte) int {
	for i := len(s) - 1; i >= 0; i-- {
		if s[i] == c {
			return i
		}
	}
	return -1
}

// simFindPlace is the slow path of simPlaceAt. It follows the frame pointers out of package sync.
// Methods such as RWMutex.Lock call those of Mutex, and with the race detector none is inlined.
func simFindPlace(pc uintptr) (place uint64, at uintptr) {
	type frame struct {
		caller *frame
		pc     uintptr
	}
	f := (*frame)(unsafe.Pointer(getfp()))
	for f != nil && f.pc != pc {
		f = f.caller
	}
	for ; f != nil; f = f.caller {
		s := simSlotOf(f.pc)
		if s.pc != uint32(f.pc) {
			s = simFindSite(f.pc)
		}
		if s.place != simPlaceOfCaller {
			return s.place, f.pc
		}
	}
	return simSiteAt(pc).place, pc
}

// simProgramCaller returns the innermost return address on the stack that is not in trusted
// code, or 0.
func simProgramCaller() uintptr {
	var pcs [16]uintptr
	for _, x := range pcs[:fpTracebackPCs(unsafe.Pointer(getfp()), pcs[:])] {
		if at := simCodeAt(x).program; at > simNowhere {
			return at
		} else if at == simNowhere {
			break
		}
	}
	return 0
}

// simWrittenBy says whose code a function is. inSync is set for packages runtime and sync, and
// for what the compiler has made, which all work for their callers. trusted is set for these,
// the rest of the standard library, and the simulator. The source file decides, and not the
// package that the function is named after: see simDeclared.
func simWrittenBy(file, function string) (inSync, trusted bool) {
	if file == "<autogenerated>" {
		return true, true
	}
	if stringslite.HasPrefix(file, simLibrary) {
		file = file[len(simLibrary):]
		switch file[:max(simLastIndex(file, '/'), 0)] {
		case "runtime", "sync", "internal/sync":
			return true, true
		}
		if simLibrary != "" || simInLibrary(file) {
			return false, true
		}
	}
	ours, ok := stringslite.CutPrefix(function, "github.com/hmdsefi/faultline/")
	return false, ok && !stringslite.HasPrefix(ours, "docs/") && !stringslite.HasPrefix(ours, "simgo/internal/testprogram")
}

// simLibrary is the folder of the standard library's source code, with a slash at its end. It
// is empty if the binary was built with -trimpath.
var simLibrary string

// simFindLibrary sets simLibrary.
func simFindLibrary() {
	fn := findfunc(abi.FuncPCABIInternal(simFindLibrary))
	file, _ := funcline(fn, fn.entry())
	simLibrary = stringslite.TrimSuffix(file, "runtime/sim_code.go")
}

// simInLibrary reports whether a file without the path of a module is of the standard library.
func simInLibrary(file string) bool {
	first, _, _ := stringslite.Cut(file, "/")
	switch first {
	case "archive", "bufio", "bytes", "cmp", "compress", "container", "context", "crypto", "database", "debug", "embed", "encoding", "errors", "expvar",
		"flag", "fmt", "go", "hash", "html", "image", "index", "internal", "io", "iter", "log", "maps", "math", "mime", "net", "os", "path", "plugin",
		"reflect", "regexp", "runtime", "slices", "sort", "strconv", "strings", "structs", "sync", "syscall", "testing", "text", "time", "unicode",
		"unique", "unsafe", "vendor", "weak":
		return true
	}
	return false
}
