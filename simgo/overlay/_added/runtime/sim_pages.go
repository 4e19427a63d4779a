package runtime

import (
	"internal/runtime/atomic"
	"internal/runtime/syscall/linux"
	"unsafe"
)

// Most variables with an initial value never change: errors, tables and other literals. A page that
// holds only such variables is the same for all processes, so they share it. The page is
// write-protected. The first write to it causes a signal, and from then on the page is exchanged like
// all other variables. Package testbinary sorts the variables so that few pages are written.

// simPages has the state of each page of the variables with an initial value.
type simPages struct {
	start   uintptr
	states  []atomic.Uint32
	written atomic.Bool // a page may be in the state simPageWritten
}

const (
	simPageNeverShared = iota
	simPageExchanged   // it was shared once
	simPageShared
	simPageWritten // since the last exchange, so only the process in place can have changed it
)

func (l *simPages) init(low, high uintptr) {
	l.start = alignDown(low, physPageSize)
	l.states = make([]atomic.Uint32, (high-l.start)/physPageSize)
}

// isExchanged reports whether the variables in the page of an address are exchanged.
func (l *simPages) isExchanged(at uintptr) bool {
	i := (at - l.start) / physPageSize
	return i >= uintptr(len(l.states)) || l.states[i].Load() <= simPageExchanged
}

// share protects the whole pages of a range that are as the linker made them. With the race
// detector nothing is shared, because reads change what it knows of a variable.
func (v *simVariables) share(r simVariable) {
	from, to := alignUp(r.at, physPageSize), alignDown(min(r.end(), v.endOfInitial), physPageSize)
	if raceenabled || from >= to {
		return
	}
	for at := from; at < to; at += physPageSize {
		v.pages.states[(at-v.pages.start)/physPageSize].Store(simPageShared)
	}
	protected := simProtect(from, to-from, _PROT_READ)
	for at := from; at < to; at += physPageSize {
		if !protected || !memequal(unsafe.Pointer(at), unsafe.Pointer(v.initial+at-v.low), physPageSize) {
			v.pages.allowWrites(at)
		}
	}
}

//go:nosplit
func simProtect(at, size, access uintptr) bool {
	_, _, errno := linux.Syscall6(linux.SYS_MPROTECT, at, size, access, 0, 0, 0)
	return errno == 0
}

// allowWrites ends the protection of the page of an address. It reports whether a write that has
// failed there can be repeated. The signal handler calls it, on any thread.
//
//go:nosplit
func (l *simPages) allowWrites(at uintptr) bool {
	i := (at - l.start) / physPageSize
	if i >= uintptr(len(l.states)) {
		return false
	}
	if l.states[i].Load() == simPageNeverShared {
		return false
	}
	l.states[i].CompareAndSwap(simPageShared, simPageWritten)
	l.written.Store(true) // also if another thread has changed the state, and has not come this far
	return simProtect(l.start+i*physPageSize, physPageSize, _PROT_READ|_PROT_WRITE)
}

// simIsWriteToSharedPage handles a SIGSEGV that the protection of a page has caused. A jump
// into the page would fail again and again, so it is left to the usual handler.
//
//go:nosplit
func simIsWriteToSharedPage(c *sigctxt) bool {
	info := c.info
	return info != nil && info.si_code == _SEGV_ACCERR && uintptr(info.si_addr) != c.sigpc() && simVars.pages.allowWrites(uintptr(info.si_addr))
}

// simAllowAllWrites ends the protection of all pages, and reports whether a failed call is worth
// repeating. The real system raises no signal when it cannot write a result: the system call fails
// with EFAULT.
//
//go:linkname simAllowAllWrites
//go:nosplit
func simAllowAllWrites() bool {
	l := &simVars.pages
	for i := range l.states {
		if l.states[i].Load() == simPageShared {
			l.allowWrites(l.start + uintptr(i)*physPageSize)
		}
	}
	return len(l.states) > 0 // another thread may just have ended the protection
}

// ownWrittenPages exchanges the pages from now on that have lost their protection. All processes that
// are not in place still have the initial values there.
func (v *simVariables) ownWrittenPages() {
	l := &v.pages
	if !l.written.Load() {
		return
	}
	l.written.Store(false)
	for i := range l.states {
		if l.states[i].Load() != simPageWritten {
			continue
		}
		l.states[i].Store(simPageExchanged)
		page := l.start + uintptr(i)*physPageSize
		for _, m := range v.images[:v.used] {
			if m != nil {
				memmove(unsafe.Pointer(m.base+page-v.low), unsafe.Pointer(v.initial+page-v.low), physPageSize)
			}
		}
		for _, r := range v.all {
			if from, to := max(r.at, page), min(r.end(), page+physPageSize); from < to {
				v.own = append(v.own, simVariable{at: from, size: to - from})
			}
		}
	}
}
