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

// isThreadLocal reports whether a symbol is a variable of each thread. On arm64 the compiler adds labels for those.
func isThreadLocal(s elf.Symbol) bool {
	return elf.ST_TYPE(s.Info) == elf.STT_TLS && !strings.HasPrefix(s.Name, ".L") && !strings.HasPrefix(s.Name, "$")
}

// stepCounter is the driver's only thread-local variable. The driver asks whether it is 0, which tells SQLite's sorter
// threads from the thread that has the connection. A node has no sorter threads, but its call can go on in any thread.
// So the counter starts far from 0 in each thread, and the answer does not depend on the real scheduler.
const (
	stepCounter      = "_sqlite3_stepping"
	stepCounterStart = 1 << 30
)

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
		if s.Flags&elf.SHF_TLS != 0 { // it has only stepCounter
			e.setContents(i, order.AppendUint32(nil, stepCounterStart))
			sections[e.sectionHeader(i)] = ".tdata"
		} else if name, ok := sectionFor(s); ok {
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

// setContents replaces the contents of a section. They move to the end of the file.
func (e *editor) setContents(section int, contents []byte) {
	header := e.data[e.sectionHeader(section):]
	if kind := header[unsafe.Offsetof(elf.Section64{}.Type):]; order.Uint32(kind) == uint32(elf.SHT_NOBITS) {
		order.PutUint32(kind, uint32(elf.SHT_PROGBITS))
	}
	order.PutUint64(header[unsafe.Offsetof(elf.Section64{}.Off):], uint64(len(e.data)))
	order.PutUint64(header[unsafe.Offsetof(elf.Section64{}.Size):], uint64(len(contents)))
	e.data = append(e.data, contents...)
}

// setNames renames the symbols or section headers at some offsets. Both begin with an index into a table of strings.
func (e *editor) setNames(table int, names map[uint64]string) {
	header := e.data[e.sectionHeader(table):]
	offset, size := header[unsafe.Offsetof(elf.Section64{}.Off):], header[unsafe.Offsetof(elf.Section64{}.Size):]
	text := slices.Clone(e.data[order.Uint64(offset):][:order.Uint64(size)])
	for _, at := range slices.Sorted(maps.Keys(names)) {
		order.PutUint32(e.data[at:], uint32(len(text)))
		text = append(text, names[at]+"\x00"...)
	}
	e.setContents(table, text)
}
