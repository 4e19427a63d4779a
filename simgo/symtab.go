package simgo

import (
	"debug/elf"
	"errors"
	"iter"
	"slices"
	"strings"
)

// objectSymbols returns the data objects in the symbol table of a 64-bit binary. Every process that simulates needs them,
// and [elf.File.Symbols] would also allocate an entry and a name for each function.
func objectSymbols(f *elf.File) (iter.Seq[elf.Symbol], error) {
	section := f.SectionByType(elf.SHT_SYMTAB)
	if section == nil {
		return nil, elf.ErrNoSymbols
	}
	table, tableErr := section.Data()
	nameData, namesErr := f.Sections[section.Link].Data()
	names := string(nameData)
	return func(yield func(elf.Symbol) bool) {
		for entry := range slices.Chunk(table, elf.Sym64Size) { // each has the layout of an elf.Sym64
			if elf.ST_TYPE(entry[4]) != elf.STT_OBJECT {
				continue
			}
			s := elf.Symbol{
				Section: elf.SectionIndex(f.ByteOrder.Uint16(entry[6:])),
				Value:   f.ByteOrder.Uint64(entry[8:]),
				Size:    f.ByteOrder.Uint64(entry[16:]),
			}
			s.Name, _, _ = strings.Cut(names[f.ByteOrder.Uint32(entry):], "\x00")
			if !yield(s) {
				return
			}
		}
	}, errors.Join(tableErr, namesErr)
}
