package runtime

import "unsafe"

// simRaceShadow swaps the race detector's metadata together with the package variables. For each byte of
// memory the detector keeps simShadowSize bytes of access history, and half a byte for mutexes and
// atomic variables. Each process needs its own copy. Otherwise an unlock in one process would
// overwrite the happens-before edges that an unlock in another process has left.
type simRaceShadow struct {
	base  uintptr // the access history of address 0, or 0 without the race detector
	syncs uintptr // the same for mutexes and atomic variables

	// The detector resets its metadata from time to time. That clears the history of canary,
	// and a new epoch begins.
	canary [2]uint64
	epoch  uint32
}

const simShadowSize = 2

// simImageSize returns the memory needed for variables of this size, including race detector metadata.
func simImageSize(variables uintptr) uintptr {
	if raceenabled {
		return variables*(1+simShadowSize) + variables/2
	}
	return variables
}

var simShadow simRaceShadow

// find finds the shadow memory.
func (s *simRaceShadow) find() {
	if raceenabled && GOARCH == "amd64" && GOOS == "linux" {
		s.base, s.syncs = 0x200000000000, 0x300000000000
	}
}

// of returns the shadow of a variable.
func (s *simRaceShadow) of(r *simVariable) (start, offset, size uintptr) {
	first := r.at &^ 7
	last := (r.at + r.size + 7) &^ 7
	return s.base + simShadowSize*first, simShadowSize * (first - simVars.low), simShadowSize * (last - first)
}

func (s *simRaceShadow) exchange(list []simVariable, from, to *simImage) {
	if s.base == 0 {
		return
	}
	canary := (*uint64)(unsafe.Pointer(s.base + simShadowSize*((uintptr(unsafe.Pointer(&s.canary))+7)&^7)))
	if *canary == 0 {
		*canary = 1
		s.epoch++
	}
	from.epoch = s.epoch
	behind := simVars.high - simVars.low // the variables themselves
	for i := range list {
		start, offset, size := s.of(&list[i])
		memmove(unsafe.Pointer(from.base+behind+offset), unsafe.Pointer(start), size)
		if to.epoch == s.epoch {
			memmove(unsafe.Pointer(start), unsafe.Pointer(to.base+behind+offset), size)
		} else {
			memclrNoHeapPointers(unsafe.Pointer(start), size)
		}

		// The next process that gets the image uses the same ones again: there would be too
		// many otherwise.
		start, offset, size = s.syncs+(start-s.base)/4, behind*(1+simShadowSize)+offset/4, size/4
		memmove(unsafe.Pointer(from.base+offset), unsafe.Pointer(start), size)
		memmove(unsafe.Pointer(start), unsafe.Pointer(to.base+offset), size)
	}
}

// forget clears the access history of variables.
func (s *simRaceShadow) forget(list []simVariable) {
	if s.base == 0 {
		return
	}
	for i := range list {
		start, _, size := s.of(&list[i])
		memclrNoHeapPointers(unsafe.Pointer(start), size)
	}
}
