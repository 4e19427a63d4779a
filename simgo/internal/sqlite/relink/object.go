package relink

import (
	"bytes"
	"debug/elf"
	"encoding/binary"
	"errors"
	"maps"
	"slices"
	"strings"
	"unsafe"
)

// object is an ELF object file for amd64 or arm64.
type object struct {
	data    []byte
	file    *elf.File // as it was read
	symbols []elf.Symbol
}

func parse(data []byte) (*object, error) {
	file, err := elf.NewFile(bytes.NewReader(data))
	if err != nil {
		return nil, err
	}
	symbols, err := file.Symbols()
	if err != nil && !errors.Is(err, elf.ErrNoSymbols) {
		return nil, err
	}
	return &object{data, file, symbols}, nil
}

func isImport(s elf.Symbol) bool { return s.Section == elf.SHN_UNDEF && s.Name != "" }

func isExport(s elf.Symbol) bool { return !isImport(s) && elf.ST_BIND(s.Info) == elf.STB_GLOBAL }

// sectionFor returns the new name of a section that has variables. The C linker joins the sections of one name.
func sectionFor(s *elf.Section) (name string, ok bool) {
	switch {
	case s.Flags&elf.SHF_WRITE == 0, strings.HasPrefix(s.Name, ".data.rel.ro"):
		return "", false
	case s.Type == elf.SHT_NOBITS:
		return prefix + "bss", true
	}
	return prefix + "data", s.Type == elf.SHT_PROGBITS
}

// renamed returns the file with new names for its imports and its sections of variables.
func (o *object) renamed() []byte {
	e := editor{slices.Clone(o.data)}
	sections := map[uint64]string{}
	for i, s := range o.file.Sections {
		if name, ok := sectionFor(s); ok {
			sections[e.sectionHeader(i)] = name
		}
	}
	e.setNames(int(order.Uint16(e.data[unsafe.Offsetof(elf.Header64{}.Shstrndx):])), sections)

	if table := o.file.SectionByType(elf.SHT_SYMTAB); table != nil {
		imports := map[uint64]string{}
		for i, s := range o.symbols { // which lack the first entry of the table
			if name, ok := replacement(s.Name); ok && isImport(s) {
				imports[table.Offset+uint64(i+1)*elf.Sym64Size] = name
			}
		}
		e.setNames(int(table.Link), imports)
	}
	return e.data
}

var order = binary.LittleEndian

// editor changes the bytes of an object file.
type editor struct{ data []byte }

// sectionHeader returns where the header of a section is.
func (e *editor) sectionHeader(section int) uint64 {
	first := order.Uint64(e.data[unsafe.Offsetof(elf.Header64{}.Shoff):])
	return first + uint64(section)*uint64(unsafe.Sizeof(elf.Section64{}))
}

// setNames renames the symbols or section headers at some offsets. Both begin with an index into a table of strings.
// That table moves to the end of the file, where it can grow.
func (e *editor) setNames(table int, names map[uint64]string) {
	header := e.data[e.sectionHeader(table):]
	offset, size := header[unsafe.Offsetof(elf.Section64{}.Off):], header[unsafe.Offsetof(elf.Section64{}.Size):]
	text := slices.Clone(e.data[order.Uint64(offset):][:order.Uint64(size)])
	for _, at := range slices.Sorted(maps.Keys(names)) {
		order.PutUint32(e.data[at:], uint32(len(text)))
		text = append(text, names[at]+"\x00"...)
	}
	order.PutUint64(offset, uint64(len(e.data)))
	order.PutUint64(size, uint64(len(text)))
	e.data = append(e.data, text...)
}
