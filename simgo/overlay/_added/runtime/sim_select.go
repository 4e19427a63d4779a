package runtime

// simSelectRandn replaces the random numbers that order the cases of a select. In a
// simulation they stay in the order in which the compiler has put them: those that send, and
// then those that receive, the last first.
//
//go:nosplit
func simSelectRandn(n uint32) uint32 {
	if simOn(getg().bubble) {
		return n - 1
	}
	return cheaprandn(n)
}

// simRotateAfter is after how many selects of a goroutine, in one span of virtual time, the
// default becomes the next case. A loop may go on until its select takes a certain case. This ends such
// loops where sim_fair.go does not apply: among twins, and in the simulator.
const simRotateAfter = 1000

// simOrderSelect puts the ready case that is chosen first in the order in which a
// select looks at its cases. All of their channels are locked.
func simOrderSelect(gp *g, pc uintptr, scases []scase, pollorder []uint16, nsends int) {
	ready := uint32(0)
	for _, i := range pollorder {
		if int(i) >= nsends {
			simNoteReceiver(scases[i].c)
		}
		if simCaseReady(scases[i].c, int(i) < nsends) {
			ready++
		}
	}
	if ready < 2 {
		return
	}
	s := simSelect{scases, pollorder, nsends}
	var v uint32
	if gp.simWorksFor() == 0 {
		v = simChooseCase(gp, simChooseSelect, ready)
	} else {
		v = simChooseFairly(gp, pc, s, ready)
	}
	for number, at := range s.readyCases {
		if number == v {
			chosen := pollorder[at]
			copy(pollorder[1:at+1], pollorder[:at])
			pollorder[0] = chosen
			return
		}
	}
}

// simSelect is a select whose channels are locked.
type simSelect struct {
	cases []scase
	order []uint16 // in which it looks at them
	sends int      // how many of the cases send; they come first
}

// readyCases numbers the cases that could proceed, and yields their positions in s.order.
func (s simSelect) readyCases(yield func(number uint32, at int) bool) {
	number := uint32(0)
	for at, i := range s.order {
		if !simCaseReady(s.cases[i].c, int(i) < s.sends) {
			continue
		}
		if !yield(number, at) {
			return
		}
		number++
	}
}

// simBeforeSelectWaits does what would otherwise depend on lockorder, which is sorted by address. It adds
// the timers to their heap. It also orders twins, which are cases with the same channel: the first twin will proceed.
func simBeforeSelectWaits(gp *g, scases []scase, pollorder, lockorder []uint16) {
	most := 1 // twins of one channel
	for i := range lockorder {
		if c := scases[pollorder[i]].c; c.timer != nil {
			blockTimerChan(c)
		}
		for j := i; j > 0 && scases[lockorder[j-1]].c == scases[lockorder[j]].c; j-- {
			lockorder[j-1], lockorder[j] = max(lockorder[j-1], lockorder[j]), min(lockorder[j-1], lockorder[j])
			most = max(most, i-j+2)
		}
	}
	if most == 1 {
		return
	}
	v := int(simChooseCase(gp, simTwinSelects, uint32(most)))
	for i := len(lockorder) - 1 - v; i >= 0; i-- { // twin v of each channel goes first
		if c := scases[lockorder[i]].c; c == scases[lockorder[i+v]].c && (i == 0 || c != scases[lockorder[i-1]].c) {
			lockorder[i], lockorder[i+v] = lockorder[i+v], lockorder[i]
		}
	}
}

// simChooseCase chooses among n cases of a select.
func simChooseCase(gp *g, counter, n uint32) uint32 {
	v, choice := gp.bubble.sim.chooseCounted(gp, simChooseSelect, counter, n)
	if choice != nil {
		choice.stack()
	}
	return (v + uint32(gp.sim.counts[gp.simSide()][counter]/simRotateAfter)) % n
}

// simCaseReady reports whether a case could proceed.
func simCaseReady(c *hchan, send bool) bool {
	if c.closed != 0 {
		return true
	}
	partners := &c.sendq
	if send {
		partners = &c.recvq
	}
	for s := partners.first; s != nil; s = s.next {
		if !s.isSelect || s.g.selectDone.Load() == 0 {
			return true
		}
	}
	return send && c.qcount < c.dataqsiz || !send && c.qcount > 0
}
