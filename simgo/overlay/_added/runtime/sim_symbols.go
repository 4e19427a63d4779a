package runtime

import (
	"internal/goarch"
	"internal/runtime/atomic"
	"internal/stringslite"
	"unsafe"
)

// simSymbol is a package variable, or static data that one points at. Its address differs
// between builds, such as with the race detector; its number does not.
type simSymbol struct {
	at, size uintptr
	id       uint64 // made of its name; 0 for static data without a number yet
	next     uint64 // the id that static data gets at the end of a round, see numberStaticData
}

// simSymbols are those of this binary by address, once somebody has asked for one. They are
// empty in a binary without a symbol table.
type simSymbols []simSymbol

var simSymbolTable atomic.Pointer[simSymbols]

// simStaticNumber returns a number for what p points at, outside of the heap: the same one in
// every build for a package variable, a part of one, and static data that one points at.
func simStaticNumber(p uintptr) uint64 {
	list := simSymbolTable.Load()
	if list == nil {
		list = (*simSymbols)(persistentalloc(unsafe.Sizeof(simSymbols{}), 0, &memstats.other_sys))
		*list = simReadSymbols()
		simSymbolTable.StoreNoWB(list) // another goroutine may have done the same
	}
	if s := list.find(p); s != nil {
		return simMix(s.id, uint64(p-s.at))
	}
	if simSQLiteEntries != nil && (p < firstmoduledata.text || p >= firstmoduledata.end) {
		return uint64(uint32(p)) // the heaps of SQLite differ only in the upper half of their addresses
	}
	return uint64(p - firstmoduledata.text)
}

// find returns the symbol that an address is in, or nil.
func (list simSymbols) find(p uintptr) *simSymbol {
	i, j := 0, len(list)
	for i < j {
		h := int(uint(i+j) >> 1)
		if list[h].at+list[h].size <= p {
			i = h + 1
		} else {
			j = h
		}
	}
	if i == len(list) || p < list[i].at {
		return nil
	}
	return &list[i]
}

// simReadSymbols reads the symbol table of this binary.
func simReadSymbols() simSymbols {
	path := []byte("/proc/self/exe\x00")
	fd := open(&path[0], 0, 0)
	if fd < 0 {
		return nil
	}
	defer closefd(fd)
	var header elfEhdr
	if n := int32(unsafe.Sizeof(header)); read(fd, noescape(unsafe.Pointer(&header)), n) != n {
		return nil
	}
	size := uintptr(header.e_shoff) + uintptr(header.e_shnum)*unsafe.Sizeof(elfShdr{})
	file, failed := mmap(nil, size, _PROT_READ, _MAP_PRIVATE, fd, 0)
	if failed != 0 {
		return nil
	}
	sections := unsafe.Slice((*elfShdr)(add(file, uintptr(header.e_shoff))), header.e_shnum)
	var symbols, names elfShdr
	for _, s := range sections {
		const symbolTable = 2
		if s.sh_type == symbolTable {
			symbols, names = s, sections[s.sh_link]
		}
	}
	munmap(file, size)
	if symbols.sh_size == 0 {
		return nil
	}
	size = uintptr(max(symbols.sh_offset+symbols.sh_size, names.sh_offset+names.sh_size))
	if file, failed = mmap(nil, size, _PROT_READ, _MAP_PRIVATE, fd, 0); failed != 0 {
		return nil
	}
	table := unsafe.Slice((*elfSym)(add(file, uintptr(symbols.sh_offset))), symbols.sh_size/uint64(unsafe.Sizeof(elfSym{})))
	list := simNameSymbols(table, add(file, uintptr(names.sh_offset)))
	munmap(file, size)
	list.sort()
	list.numberStaticData()
	return list
}

// simNameSymbols returns the variables of a symbol table. Their names are at names.
func simNameSymbols(table []elfSym, names unsafe.Pointer) simSymbols {
	const object = 1
	count, shift := uintptr(0), uintptr(0) // shift is between the file and the memory
	for i := range table {
		if s := &table[i]; _ELF_ST_TYPE(s.st_info) == object && s.st_size > 0 {
			count++
			if gostringnocopy((*byte)(add(names, uintptr(s.st_name)))) == "runtime.firstmoduledata" {
				shift = uintptr(unsafe.Pointer(&firstmoduledata)) - uintptr(s.st_value)
			}
		}
	}
	if count == 0 {
		return nil
	}
	memory := sysAlloc(count*unsafe.Sizeof(simSymbol{}), &memstats.other_sys, "simulated symbols")
	list := unsafe.Slice((*simSymbol)(memory), count)[:0]
	for i := range table {
		if s := &table[i]; _ELF_ST_TYPE(s.st_info) == object && s.st_size > 0 {
			name := gostringnocopy((*byte)(add(names, uintptr(s.st_name))))
			list = append(list, simSymbol{at: uintptr(s.st_value) + shift, size: uintptr(s.st_size), id: simNameNumber(name)})
		}
	}
	return list
}

// simNameNumber returns a number made of the name of a symbol, or 0 for static data: the
// compiler numbers what it has no name for, and differently with the race detector.
func simNameNumber(name string) uint64 {
	if stringslite.Index(name, "..stmp_") >= 0 {
		return 0
	}
	h := uint64(1)
	for i := range len(name) {
		h = (h ^ uint64(name[i])) * simDigestFactor
	}
	return h | 1
}

// sort sorts by address. Package sort is not for the runtime.
func (list simSymbols) sort() {
	for gap := len(list) / 2; gap > 0; gap /= 2 {
		for i := gap; i < len(list); i++ {
			s, k := list[i], i
			for ; k >= gap && list[k-gap].at > s.at; k -= gap {
				list[k] = list[k-gap]
			}
			list[k] = s
		}
	}
}

// numberStaticData numbers static data by the variable that pointed at it in the beginning, and
// where in the variable. What only other static data points at comes in a later round.
func (list simSymbols) numberStaticData() {
	initial := simVars.initial - simVars.low // from a variable to what the linker made
	d := &firstmoduledata
	for found := true; found; {
		found = false
		for i := range list {
			from := &list[i]
			if from.id == 0 || from.at < d.data || from.at+from.size > d.edata {
				continue
			}
			for at := alignUp(from.at, goarch.PtrSize); at+goarch.PtrSize <= from.at+from.size; at += goarch.PtrSize {
				p := *(*uintptr)(unsafe.Pointer(at + initial))
				if p < simVars.low || p >= d.ebss {
					continue
				}
				if to := list.find(p); to != nil && to.id == 0 {
					id := simMix(from.id, uint64(at-from.at)) | 1
					if to.next == 0 || id < to.next { // whatever comes first in this build
						to.next = id
					}
					found = true
				}
			}
		}
		for i := range list {
			if s := &list[i]; s.id == 0 {
				s.id = s.next
			}
		}
	}
}
