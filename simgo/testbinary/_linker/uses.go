package ld

import (
	"strings"

	"cmd/internal/objabi"
	"cmd/internal/sys"
	"cmd/link/internal/loader"
	"cmd/link/internal/sym"
)

// Many variables are set by init functions and are only read later, or never used again. The simulated
// runtime need not save these when another process runs. Unlike the groups of order.go this is no guess:
// a variable counts only if every reference to it is understood, and none takes its address.

// What code can do with a variable after initialization. The simulated runtime has a copy.
const (
	useAny = iota
	useRead
	useNone
)

// listUses fills in simgo.linkedUses, and sorts the variables of each use side by side.
func (ctxt *Link) listUses() {
	ldr := ctxt.loader
	header := ldr.Lookup("github.com/hmdsefi/faultline/simgo.linkedUses", 0)
	if header == 0 || !ldr.AttrReachable(header) || ctxt.Arch.Family != sys.AMD64 || ctxt.DynlinkingGo() || *flagRace {
		return
	}
	uses := ctxt.findUses()
	list, n := ldr.MakeSymbolBuilder("go:faultline.uses"), 0
	list.SetType(sym.SNOPTRDATA)
	list.SetAlign(8)
	list.SetReachable(true)
	for i, use := range uses {
		if s := loader.Sym(i); groups[s] == written && use != useAny && !leaders[s] {
			groups[s] += use
			list.AddAddr(ctxt.Arch, s)
			list.AddUint(ctxt.Arch, uint64(use))
			n++
		}
	}
	slice := ldr.MakeSymbolUpdater(header)
	slice.SetSize(0)
	slice.SetType(sym.SNOPTRDATA)
	slice.AddAddr(ctxt.Arch, list.Sym())
	slice.AddUint(ctxt.Arch, uint64(n))
	slice.AddUint(ctxt.Arch, uint64(n))
}

// findUses returns the use of each symbol of the group written.
func (ctxt *Link) findUses() []uint8 {
	ldr := ctxt.loader
	uses, initOnly := make([]uint8, len(groups)), ctxt.findInitFunctions()
	for s := range uses {
		uses[s] = useNone
	}
	ctxt.eachReference(func(from loader.Sym, r loader.Reloc) {
		to := r.Sym()
		if groups[to] != written {
			return
		}
		use := uint8(useAny)
		if ldr.SymType(from).IsText() && !ldr.IsFromAssembly(from) && r.Type() == objabi.R_PCREL && r.Off() >= 3 {
			use = useByOperand([3]byte(ldr.Data(from)[r.Off()-3:]), initOnly[from])
		}
		uses[to] = min(uses[to], use)
	})
	return uses
}

// useByOperand returns the use of a memory operand on amd64. code is the three bytes before its
// displacement: they end with the opcode and the ModRM byte.
func useByOperand(code [3]byte, inInit bool) uint8 {
	twoBytes, opcode, operation := code[0] == 0x0f, code[1], code[2]>>3&7
	switch {
	case code[2]&0xc7 != 0x05, opcode == 0x8d: // not relative to the instruction pointer, or LEA
		return useAny
	case inInit:
		return useNone
	case opcode == 0x8b, // MOV to a register
		twoBytes && (opcode == 0x10 || opcode == 0xb6),       // MOVUPS and MOVZX to a register
		(opcode == 0x80 || opcode == 0x83) && operation == 7: // CMP with a constant
		return useRead
	}
	return useAny
}

// findInitFunctions reports for each symbol whether it is a function that runs only while
// packages are initialized: an init function, or one that only such functions call.
func (ctxt *Link) findInitFunctions() []bool {
	ldr := ctxt.loader
	initOnly := make([]bool, len(groups))
	var mark func(s loader.Sym, to bool)
	mark = func(s loader.Sym, to bool) {
		if initOnly[s] == to {
			return
		}
		initOnly[s] = to
		relocs := ldr.Relocs(s)
		for i := range relocs.Count() {
			if r := relocs.At(i); r.Type().IsDirectCall() && r.Sym() != 0 {
				mark(r.Sym(), to)
			}
		}
	}
	var escaping []loader.Sym // functions whose address is taken
	ctxt.eachReference(func(from loader.Sym, r loader.Reloc) {
		switch {
		case r.Type().IsDirectCall() || !ldr.SymType(r.Sym()).IsText():
		case strings.HasSuffix(ldr.SymName(from), "..inittask"):
			mark(r.Sym(), true)
		default:
			escaping = append(escaping, r.Sym())
		}
	})
	for _, s := range escaping {
		mark(s, false)
	}
	for _, s := range ctxt.Textp {
		if !initOnly[s] {
			initOnly[s] = true
			mark(s, false) // and all that it calls
		}
	}
	return initOnly
}

// eachReference calls f for each reference by code or data of the binary.
func (ctxt *Link) eachReference(f func(from loader.Sym, r loader.Reloc)) {
	ldr := ctxt.loader
	for s := loader.Sym(1); int(s) < len(groups); s++ {
		if !ldr.AttrReachable(s) || ldr.SymType(s).IsDWARF() {
			continue
		}
		relocs := ldr.Relocs(s)
		for i := range relocs.Count() {
			if r := relocs.At(i); r.Siz() != 0 && r.Sym() != 0 {
				f(s, r)
			}
		}
	}
}
